/** The errors of stream processing. */
import { OttlaClientError } from '@ottla/client-core';

/**
 * - `invalidTopology`: the program describes something that cannot run.
 * - `incompatibleTopology`: it does not fit the topics or the state in the cluster.
 * - `recordFailed`: a record could not be processed; `cause` has the error.
 * - `inputMissed`: input was deleted before it was read. See `onMissedInput`.
 * - `notHere`: this instance does not have the state now; see `locate`.
 * - `stateInUse`: another instance uses the state directory or the application.
 */
export type StreamsErrorCode =
  'invalidTopology' | 'incompatibleTopology' | 'recordFailed' | 'inputMissed' | 'notHere' | 'stateInUse';

/** A topology, a record or a query has failed. `code` is a `StreamsErrorCode`. */
export class StreamsError extends OttlaClientError<StreamsErrorCode> {
  static override readonly ottlaName: string = 'StreamsError';
}

/**
 * Whether the error comes from the instance's own producer, consumer or admin. A `recordFailed` does not, even if its cause is the
 * timeout of a client that the application's function uses. It must stop the instance, and not be repeated for ever.
 */
export function isClusterError(error: unknown): error is OttlaClientError {
  return error instanceof OttlaClientError && !(error instanceof StreamsError);
}

export function invalidTopology(message: string): StreamsError {
  return new StreamsError('invalidTopology', message);
}

/** For a message that advises a reset. */
export function resetCommand(applicationId: string): string {
  return `"ottla streams reset ${applicationId} --execute" (without --execute, it tells whether the inputs have lost records)`;
}
