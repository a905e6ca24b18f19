/**
 * Decides what follows a failure: a retry after a pause, or an error with what is known about the effect. It is pure.
 */
import { backoffMs, chanceOf, clientJitter, errorByCode, type Randomness, type RpcError } from '@ottla/base';
import { classifyFailure, outcomeOfCode } from '../errors/call-failure.ts';
import type { FailureOutcome } from '../errors/client-error.ts';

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

/** What this failure alone implies about the effect. */
export function outcomeOf(failure: Failure): FailureOutcome {
  if (failure.kind === 'code') return outcomeOfCode(failure.code);
  return failure.sent ? classifyFailure(failure.error).outcome : 'definitelyFailed';
}

function isRetriable(failure: Failure): boolean {
  if (failure.kind === 'call') return classifyFailure(failure.error).isRetriable;
  return errorByCode(failure.code)?.retriable ?? false;
}

function needsMetadata(failure: Failure): boolean {
  const code = failure.kind === 'code' ? failure.code : failure.error.kafkaCode;
  if (code !== undefined) return errorByCode(code)?.refreshMetadata ?? false;
  return true;
}
