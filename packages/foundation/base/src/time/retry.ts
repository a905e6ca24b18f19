/** The two loops that try again: `retry` after an error, and `pollUntil` while a condition does not hold yet. */
import type { CancelSignal } from '../budget.ts';
import type { Clock } from '../ports/clock.ts';
import type { Timers } from '../ports/timers.ts';
import { wait } from './wait.ts';

/** Both loops measure and wait on the platform's clock, so a simulation controls them. */
export interface TimePorts {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Pick<Timers, 'after'>;
}

export interface RetryOptions {
  /** Called after each failure. `attempt` counts from 1. */
  readonly shouldRetry: (error: unknown, attempt: number) => boolean;
  /** The pause after a failed attempt. With 0, the next attempt starts at once. */
  readonly pauseMs: number | ((attempt: number) => number);
  /** No attempt starts later than this after the first. A running attempt is not interrupted. Default: no limit. */
  readonly timeoutMs?: number | undefined;
}

/**
 * Calls `work` until it succeeds. Rejects with the last error if `shouldRetry` returns false, or if the time is up.
 *
 * @example
 * await retry(platform, { shouldRetry: isTransient, pauseMs: 100, timeoutMs: 5000 }, () => admin.listTopics());
 */
export async function retry<Result>(
  { clock, timers }: TimePorts,
  { shouldRetry, pauseMs, timeoutMs = Infinity }: RetryOptions,
  work: (attempt: number) => Promise<Result>,
): Promise<Result> {
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await work(attempt);
    } catch (error) {
      if (!shouldRetry(error, attempt)) throw error;
      const delayMs = typeof pauseMs === 'number' ? pauseMs : pauseMs(attempt);
      if (clock.monotonicMs() + delayMs > deadlineMs) throw error;
      if (delayMs > 0) await wait(timers, delayMs);
    }
  }
}

export interface PollOptions {
  /** The pause between the end of a check and the start of the next. */
  readonly intervalMs: number;
  /** The polling ends after the first check that finishes this late. So there is always one check. Default: no limit. */
  readonly timeoutMs?: number | undefined;
  /** An abort ends the pause, and no further check starts. */
  readonly signal?: CancelSignal | undefined;
}

/** `attempt` counts from 1. */
type Check<Result> = (attempt: number) => Result | undefined | false | Promise<Result | undefined | false>;

/**
 * Calls `check` at once and then after each pause, until it returns something other than `undefined` or `false`. Resolves with that
 * value, or with `undefined` after the timeout or an abort. Rejects if `check` throws.
 *
 * @example
 * const leader = await pollUntil(platform, { intervalMs: 50, timeoutMs: 5000 }, () => node.status().leader);
 */
export function pollUntil<Result>(
  time: TimePorts,
  options: PollOptions & { readonly timeoutMs?: undefined; readonly signal?: undefined },
  check: Check<Result>,
): Promise<Result>;
export function pollUntil<Result>(
  time: TimePorts,
  options: PollOptions,
  check: Check<Result>,
): Promise<Result | undefined>;
export async function pollUntil<Result>(
  { clock, timers }: TimePorts,
  { intervalMs, timeoutMs = Infinity, signal }: PollOptions,
  check: Check<Result>,
): Promise<Result | undefined> {
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  for (let attempt = 1; signal?.aborted !== true; attempt += 1) {
    const result = await check(attempt);
    if (result !== undefined && result !== false) return result;
    if (clock.monotonicMs() >= deadlineMs) break;
    await wait(timers, intervalMs, signal);
  }
  return undefined;
}
