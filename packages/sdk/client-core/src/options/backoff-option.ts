/** The `backoff` option of queues, jobs and consumers. */
import { backoffMs, type QueueOption, queueOptionTable as table } from '@ottla/base';
import { objectArgument } from '../arguments/arguments.ts';
import type { Duration } from '../arguments/duration.ts';
import { delayMsMax } from '../limits.ts';
import { storedValue } from './stored-option.ts';
import { rejectUnknownOptions } from './unknown-options.ts';

/** The delay between the attempts of a job or a record. */
export interface Backoff {
  /** 'exponential' doubles the delay after each attempt. Default: 'exponential'. */
  readonly type?: 'fixed' | 'exponential' | undefined;
  /** The delay after the first attempt. Default: 1 s. */
  readonly delay?: Duration | undefined;
  /** The maximum delay. Default: 1 h. */
  readonly maxDelay?: Duration | undefined;
  /** Each delay is randomly shortened by up to this fraction, from 0 to 1. Default: 0.2. */
  readonly jitter?: number | undefined;
}

/** A `Backoff` with its effective values. */
export interface BackoffSettings {
  readonly type: 'fixed' | 'exponential';
  readonly delayMs: number;
  readonly maxDelayMs: number;
  readonly jitterPercent: number;
}

/** Sets the defaults. Throws an `InvalidOptionError`. */
export function resolveBackoff(backoff: Backoff): BackoffSettings {
  const { type = 'exponential', delayMs = 1_000, maxDelayMs = 3_600_000, jitterPercent = 20 } = checkBackoff(backoff);
  return { type, delayMs, maxDelayMs, jitterPercent };
}

/** The wait after this failed attempt, from 1. `chance` is from 0 to below 1. */
export function retryDelayMs(
  { type, delayMs, maxDelayMs, jitterPercent }: BackoffSettings,
  attempt: number,
  chance: number,
): number {
  const maxMs = Math.min(type === 'fixed' ? delayMs : Math.max(delayMs, maxDelayMs), delayMsMax);
  return Math.ceil(backoffMs({ firstMs: delayMs, maxMs, jitter: [1, 1 - jitterPercent / 100] }, attempt, chance));
}

/** Validates the option and converts its fields to numbers, without defaults. Throws an `InvalidOptionError`. */
export function checkBackoff(
  backoff: Backoff,
): Record<'delayMs' | 'maxDelayMs' | 'jitterPercent', number | undefined> & { type: Backoff['type'] } {
  const { type, delay, maxDelay, jitter } = objectArgument(
    'backoff',
    backoff,
    "an object, for example { type: 'fixed', delay: '5s' }",
  );
  rejectUnknownOptions(backoff, { of: 'backoff', names: { type: true, delay: true, maxDelay: true, jitter: true } });
  if (type !== undefined) storedValue(table.backoffType, type);
  const delayMs = numberOf(table.backoffMs, delay);
  const maxDelayMs = numberOf(table.backoffMsMax, maxDelay);
  return {
    type,
    // Nodes never wait less than the first delay, so `{ maxDelay: 200 }` must lower that one too.
    delayMs: (maxDelayMs ?? Infinity) < (delayMs ?? 1_000) ? maxDelayMs : delayMs,
    maxDelayMs,
    jitterPercent: numberOf(table.jitterPercent, jitter),
  };
}

function numberOf(option: QueueOption, value: unknown): number | undefined {
  return value === undefined ? undefined : Number(storedValue(option, value));
}
