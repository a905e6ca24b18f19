/**
 * Decides what follows a failure: a retry after a pause, or an error with what is known about the effect. It is pure.
 */
import { backoffMs, chanceOf, clientJitter, ErrorCode, errorByCode, type Randomness, type RpcError } from '@ottla/base';
import type { FailureOutcome } from '../errors/client-error.ts';
import { outcomeOfCode } from '../errors/from-server.ts';

/** The failure: the server's error code for an item, or an error of the whole call. */
export type Failure =
  | { readonly kind: 'code'; readonly code: number }
  | { readonly kind: 'call'; readonly error: RpcError; readonly sent: boolean };

/** What is known at the time of a failure. */
export interface RetryState {
  /** The number of failed attempts, including this one. */
  readonly attempts: number;
  /** The maximum number of retries. */
  readonly retries: number;
  /** The remaining time in milliseconds. */
  readonly leftMs: number;
  readonly backoffMs: number;
  readonly backoffMsMax: number;
  /** Whether an earlier attempt may have taken effect. */
  readonly mayHaveTakenEffect: boolean;
  /** A random number from 0 (inclusive) to 1 (exclusive), so that clients do not retry at the same time. */
  readonly chance: number;
}

export type RetryDecision =
  | {
      readonly kind: 'retry';
      readonly afterMs: number;
      readonly refreshMetadata: boolean;
      readonly outcome: FailureOutcome;
    }
  | { readonly kind: 'fail'; readonly outcome: FailureOutcome };

/** The rule for the retries of all clients. */
export function planRetry(failure: Failure, state: RetryState): RetryDecision {
  const outcome = state.mayHaveTakenEffect ? 'unknown' : outcomeOf(failure);
  if (!isRetriable(failure) || state.attempts > state.retries) return { kind: 'fail', outcome };
  const afterMs = backoff(state);
  if (afterMs >= state.leftMs) return { kind: 'fail', outcome };
  return { kind: 'retry', afterMs, refreshMetadata: needsMetadata(failure), outcome };
}

/** The pause before the next attempt. It doubles each time up to a maximum, and varies randomly by up to a fifth. */
export function backoff(state: Pick<RetryState, 'attempts' | 'backoffMs' | 'backoffMsMax' | 'chance'>): number {
  const rule = { firstMs: state.backoffMs, maxMs: state.backoffMsMax, jitter: clientJitter };
  return Math.round(backoffMs(rule, state.attempts, state.chance));
}

/** The settings and the randomness of a client. A `Connection` has both. */
interface RetryingClient {
  readonly settings: { readonly retryBackoffMs: number; readonly retryBackoffMaxMs: number };
  readonly platform: { readonly randomness: Randomness };
}

/** The pause of a client after this many failed attempts. */
export function retryPauseMs({ settings, platform }: RetryingClient, attempts: number): number {
  const chance = chanceOf(platform.randomness);
  return backoff({ attempts, backoffMs: settings.retryBackoffMs, backoffMsMax: settings.retryBackoffMaxMs, chance });
}

/** What this failure alone says about the effect. */
export function outcomeOf(failure: Failure): FailureOutcome {
  if (failure.kind === 'code') return outcomeOfCode(failure.code);
  if (!failure.sent || failure.error.isUnprocessed) return 'definitelyFailed';
  const definite = failure.error.kafkaCode === undefined ? definiteStatus.has(failure.error.code) : undefined;
  if (definite !== undefined) return definite ? 'definitelyFailed' : 'unknown';
  return outcomeOfCode(failure.error.kafkaCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
}

const definiteStatus: ReadonlySet<string> = new Set([
  'invalidArgument',
  'notFound',
  'alreadyExists',
  'permissionDenied',
  'resourceExhausted',
  'failedPrecondition',
  'outOfRange',
  'unimplemented',
  'unauthenticated',
]);

const retriableStatus: ReadonlySet<string> = new Set([
  'unavailable',
  'deadlineExceeded',
  'aborted',
  'cancelled',
  'resourceExhausted',
  'internal',
]);

function isRetriable(failure: Failure): boolean {
  const code = failure.kind === 'code' ? failure.code : failure.error.kafkaCode;
  if (code !== undefined) return errorByCode(code)?.retriable ?? false;
  return failure.kind === 'call' && retriableStatus.has(failure.error.code);
}

function needsMetadata(failure: Failure): boolean {
  const code = failure.kind === 'code' ? failure.code : failure.error.kafkaCode;
  if (code !== undefined) return errorByCode(code)?.refreshMetadata ?? false;
  return true;
}
