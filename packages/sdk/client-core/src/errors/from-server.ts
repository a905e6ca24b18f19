/** Creates client errors from errors of the server or the network. */
import { ErrorCode, errorByCode, isError, RpcError } from '@ottla/base';
import type { ItemError } from '@ottla/rpc';
import { type FailureOutcome, isMarkedError, OttlaClientError } from './client-error.ts';
import { ConnectionFailedError, RequestFailedError, TimedOutError } from './errors.ts';

/** Error codes after which it is unknown whether a write took effect. */
const unknownOutcomes: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_SERVER_ERROR,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  // After a disk failure, the data may still be on the disk after a restart.
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

/** Whether a write with this error code certainly had no effect. */
export function outcomeOfCode(code: number): FailureOutcome {
  return unknownOutcomes.has(code) ? 'unknown' : 'definitelyFailed';
}

/** The error of one item in a response. `about` names it: `topic orders`, `partition orders-3`. */
export function errorOfItem(item: ItemError, about: string): OttlaClientError {
  const known = errorByCode(item.code);
  const sentence = item.message === '' ? (known?.sentence ?? `error ${item.code}`) : item.message;
  const details = { kafkaError: known?.name, retriable: known?.retriable ?? false, outcome: outcomeOfCode(item.code) };
  if (item.code === ErrorCode.REQUEST_TIMED_OUT) return new TimedOutError(`${about}: ${sentence}`, details);
  return new RequestFailedError(`${about}: ${sentence}`, details);
}

/** The error of a failed call. `about` says what was requested. */
export function errorOfRpc(error: RpcError, about: string): OttlaClientError {
  const message = `${about}: ${error.message}`;
  if (error.kafkaCode !== undefined) {
    const known = errorByCode(error.kafkaCode);
    return new RequestFailedError(message, {
      cause: error,
      kafkaError: known?.name,
      retriable: known?.retriable ?? false,
      outcome: outcomeOfCode(error.kafkaCode),
    });
  }
  switch (error.code) {
    case 'deadlineExceeded':
      return new TimedOutError(message, { cause: error, outcome: 'unknown' });
    case 'unavailable':
    case 'cancelled':
    case 'aborted':
      return new ConnectionFailedError(message, {
        cause: error,
        outcome: error.isUnprocessed ? 'definitelyFailed' : 'unknown',
      });
    case 'unknown':
    case 'internal':
    case 'dataLoss':
      return new RequestFailedError(message, { cause: error, outcome: 'unknown' });
    case 'unimplemented':
      return new RequestFailedError(
        `${message}; is this the gRPC port of a node (9093 unless set otherwise), and is its version new enough?`,
        { cause: error },
      );
    case 'resourceExhausted':
      return new RequestFailedError(message, { cause: error, retriable: true });
    default:
      return new RequestFailedError(message, { cause: error });
  }
}

/** Whether the server has refused the client's login. Waiting does not help then. */
export function isLoginRefused(error: unknown): error is OttlaClientError {
  return error instanceof OttlaClientError && error.kafkaError === 'SASL_AUTHENTICATION_FAILED';
}

/** Converts any thrown value to a client error. */
export function asClientError(thrown: unknown, about: string): OttlaClientError {
  if (thrown instanceof OttlaClientError && !isMarkedError(thrown)) return thrown as OttlaClientError;
  if (thrown instanceof RpcError) return errorOfRpc(thrown, about);
  return new RequestFailedError(`${about}: ${isError(thrown) ? thrown.message : String(thrown)}`, {
    cause: thrown,
    outcome: 'unknown',
  });
}

/** The error of a serializer's load. Nothing was sent, and any error may say that it is `retriable`. */
export function errorOfLoad(thrown: unknown, topic: string): OttlaClientError {
  if (thrown instanceof OttlaClientError && !isMarkedError(thrown)) return thrown as OttlaClientError;
  const retriable = isError(thrown) && 'retriable' in thrown && thrown.retriable === true;
  const message = `the serializer for ${topic} is not ready: ${isError(thrown) ? thrown.message : String(thrown)}`;
  return new RequestFailedError(message, { cause: thrown, retriable });
}
