/** Classifies a failed call or stream. All SDKs decide by this table whether to repeat a request, and what its effect was. */
import { ErrorCode, errorByCode, type RpcError, type RpcStatusName } from '@ottla/base';
import type { FailureOutcome } from './client-error.ts';

/**
 * - `broken`: the stream ended for a reason that has nothing to do with its requests. The connection was lost, a proxy reset
 *   the stream, the node is stopping, or a renewable token expired.
 * - `timedOut`: no response arrived in time.
 * - `fault`: the node or the client met an unexpected error.
 * - `rejected`: the node gave a reason for not doing the work.
 */
type CallFailureKind = 'broken' | 'timedOut' | 'fault' | 'rejected';

export interface CallFailure {
  readonly kind: CallFailureKind;
  /** Whether a new stream may succeed. A write with an unknown outcome must also be safe to repeat. */
  readonly isRetriable: boolean;
  /** The effect of the requests that were sent and have no response. */
  readonly outcome: FailureOutcome;
}

const broken: CallFailure = { kind: 'broken', isRetriable: true, outcome: 'unknown' };
const fault: CallFailure = { kind: 'fault', isRetriable: false, outcome: 'unknown' };
const rejected: CallFailure = { kind: 'rejected', isRetriable: false, outcome: 'definitelyFailed' };

const byStatus: Readonly<Record<RpcStatusName, CallFailure>> = {
  unavailable: broken,
  cancelled: broken,
  aborted: broken,
  deadlineExceeded: { ...broken, kind: 'timedOut' },
  // One request can end a stream with this status, and the other requests on it are not to blame.
  internal: { ...fault, isRetriable: true },
  unknown: fault,
  dataLoss: fault,
  resourceExhausted: { ...rejected, isRetriable: true },
  // A rejected login has a Kafka code. Without one, a token that cannot be renewed has expired, possibly during a write.
  unauthenticated: { ...rejected, outcome: 'unknown' },
  invalidArgument: rejected,
  notFound: rejected,
  alreadyExists: rejected,
  permissionDenied: rejected,
  failedPrecondition: rejected,
  outOfRange: rejected,
  unimplemented: rejected,
};

/** A Kafka code is more exact than the gRPC status, so it decides if there is one. */
export function classifyFailure({ code, kafkaCode, isUnprocessed }: RpcError): CallFailure {
  const failure = kafkaCode === undefined ? byStatus[code] : byKafkaCode(kafkaCode);
  return isUnprocessed ? { ...failure, outcome: 'definitelyFailed' } : failure;
}

function byKafkaCode(code: number): CallFailure {
  return { kind: 'rejected', isRetriable: errorByCode(code)?.retriable ?? false, outcome: outcomeOfCode(code) };
}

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
