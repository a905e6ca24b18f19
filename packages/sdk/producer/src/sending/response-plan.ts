/**
 * Decides what follows from the response for a batch. It is pure, and contains the rules of idempotent producers
 * (KIP-98, KIP-360) and of retries.
 */
import { ErrorCode } from '@ottla/base';
import { type Failure, planRetry, type RetryState } from '@ottla/client-core';

/** What is known about the batch when the response arrives. */
export interface ResponseState extends RetryState {
  readonly idempotent: boolean;
  /** The epoch cannot change within a transaction. */
  readonly transactional: boolean;
  /** Whether all earlier batches of the partition have their responses. */
  readonly isFirst: boolean;
  readonly recordCount: number;
}

export type ResponsePlan =
  | { readonly kind: 'stored' }
  /** Wait behind earlier batches that failed, and send again after them. This does not count as an attempt. */
  | { readonly kind: 'behind' }
  | {
      readonly kind: 'retry';
      readonly afterMs: number;
      readonly refreshMetadata: boolean;
      readonly mayHaveTakenEffect: boolean;
    }
  /** The batch is too large for its topic and was not stored. Its halves may be small enough. */
  | { readonly kind: 'split' }
  /**
   * The broker accepts no more batches with these sequence numbers, so a new epoch is needed. The batch itself was not
   * stored.
   */
  | { readonly kind: 'newEpoch' }
  | { readonly kind: 'fail'; readonly outcome: 'definitelyFailed' | 'unknown' };

/** Error codes after which the sequence numbers must restart. */
const epochLost: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_PRODUCER_ID,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
]);

const tooLarge: ReadonlySet<number> = new Set([ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE]);

/**
 * Splits an oversized batch, handles errors of sequence and epoch, and leaves the rest to `planRetry`. No `failure` means it was stored.
 */
export function planResponse(failure: Failure | undefined, state: ResponseState): ResponsePlan {
  if (failure === undefined) return { kind: 'stored' };
  if (isTooLarge(failure) && state.recordCount > 1 && !state.mayHaveTakenEffect && state.leftMs > 0)
    return { kind: 'split' };
  if (failure.kind === 'code' && state.idempotent) {
    // The log already contains the batch. An earlier attempt stored it, but its response was lost.
    if (failure.code === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) return { kind: 'stored' };
    if (failure.code === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
      return state.isFirst ? epochOrFailure(state) : { kind: 'behind' };
    if (epochLost.has(failure.code)) return epochOrFailure(state);
  }
  const plan = planRetry(failure, state);
  if (plan.kind === 'fail') return plan;
  return {
    kind: 'retry',
    afterMs: plan.afterMs,
    refreshMetadata: plan.refreshMetadata,
    mayHaveTakenEffect: plan.outcome === 'unknown',
  };
}

function isTooLarge(failure: Failure): boolean {
  return failure.kind === 'code' && tooLarge.has(failure.code);
}

/** With a new epoch the log would not detect that an earlier attempt had stored the batch. */
function epochOrFailure(state: ResponseState): ResponsePlan {
  if (state.mayHaveTakenEffect) return { kind: 'fail', outcome: 'unknown' };
  return state.leftMs > 0 && !state.transactional
    ? { kind: 'newEpoch' }
    : { kind: 'fail', outcome: 'definitelyFailed' };
}
