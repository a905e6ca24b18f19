/** Durations as applications write them. */

import { type Logger, parseTypedSetting } from '@ottla/base';
import { InvalidOptionError } from '../errors/errors.ts';
import { delayMsMax, timerMsMax } from '../limits.ts';
import { shown } from './arguments.ts';

/**
 * A number of milliseconds, or text with a unit, such as '30s', '15m' or '7d'. Calls accept both forms.
 *
 * In an options type, the `…Ms` fields have the type of its `Time` parameter. That is `number` by default, so that you
 * can calculate with them. To allow text too, write `QueueOptions<Duration>`. `bufferMemory` and `maxRequestSize`
 * of a producer or a stream application use `Time` in the same way.
 */
export type Duration = number | string;

const declaration = { kind: 'duration', name: 'duration', documentation: '', default: 0, applies: 'dynamic' } as const;

/** NaN for a value that is no duration. */
export function millisecondsOf(duration: unknown): number {
  if (typeof duration === 'number') return duration;
  const parsed = typeof duration === 'string' ? parseTypedSetting(declaration, duration) : undefined;
  return parsed?.ok === true ? parsed.value : Number.NaN;
}

/** Returns whole milliseconds within the bounds, or throws an `InvalidOptionError`. */
export function durationOption(name: string, value: Duration, least: number, most = 2_147_483_647): number {
  const ms = millisecondsOf(value);
  // Text without a unit, such as '30' from an environment variable, may mean seconds.
  const hasUnit = typeof value !== 'string' || /[a-z]/i.test(value);
  if (hasUnit && Number.isInteger(ms) && ms >= least && ms <= most) return ms;
  const given = typeof value === 'number' ? value : shown(value);
  throw new InvalidOptionError(
    `${name} is ${given}; it must be an integer from ${least} to ${most} milliseconds, or text such as '30s'`,
  );
}

/** Returns a timeout in milliseconds, 0 or more; `Infinity` means no limit. Throws an `InvalidOptionError`. */
export function timeoutArgument(name: string, value: unknown): number {
  const ms = millisecondsOf(value);
  if (ms >= 0) return ms;
  throw new InvalidOptionError(
    `${name} is ${shown(value)}; it must be a number of milliseconds from 0 on, or Infinity, or text such as '30s'`,
  );
}

/** Like `timeoutArgument`, for a wait that takes every number: `poll(deadlineMs - nowMs)` is negative after the deadline. */
export function waitArgument(name: string, value: Duration): number {
  return typeof value === 'string' ? timeoutArgument(name, value) : value;
}

/**
 * The argument of a `close`; undefined without one. An invalid one is only named in a warning, because
 * `process.on('SIGTERM', consumer.close.bind(consumer))` passes the name of the signal, and must still close.
 */
export function closeTimeoutOf(logger: Logger, timeout: Duration | undefined): number | undefined {
  const ms = millisecondsOf(timeout);
  if (ms >= 0) return Math.min(ms, timerMsMax);
  const advice = `close ignores ${shown(timeout)}; it takes milliseconds, or text such as '30s'`;
  if (timeout !== undefined) logger.warn('client.timeout.invalid', { advice });
  return undefined;
}

/** A duration of a queue, rounded up to whole milliseconds. Throws an `InvalidOptionError` outside of the bounds. */
export function jobMsOf(name: string, duration: Duration, least: number, most: number): number {
  const ms = millisecondsOf(duration);
  if (ms >= least && ms <= most) return Math.ceil(ms);
  throw new InvalidOptionError(
    `${name} is ${shown(duration)}; it must be from ${least} to ${most} milliseconds${most === delayMsMax ? ' (366 days)' : ''}, as a number or as text such as '15m'`,
  );
}

/** The delay of a job. A negative number counts as 0, because `dueMs - Date.now()` is negative once that time has passed. */
export function delayMsOf(name: string, delay: Duration): number {
  return jobMsOf(name, typeof delay === 'number' ? Math.max(0, delay) : delay, 0, delayMsMax);
}
