import { type Duration, InvalidOptionError, millisecondsOf, shown } from '@ottla/client-core';
import { delayMsMax, timeoutMsMax } from './limits.ts';

export type { Duration };

/** Throws an `InvalidOptionError` outside of the bounds. */
export function msOf(name: string, duration: Duration, least: number, most: number): number {
  const ms = millisecondsOf(duration);
  if (ms >= least && ms <= most) return Math.ceil(ms);
  throw new InvalidOptionError(
    `${name} is ${shown(duration)}; it must be from ${least} to ${most} milliseconds${most === delayMsMax ? ' (366 days)' : ''}, as a number or as text such as '15m'`,
  );
}

/** The `timeout` option of `work` and `result`; Infinity without one. */
export function timeLimitMsOf(timeout: Duration | undefined): number {
  return timeout === undefined ? Infinity : msOf('timeout', timeout, 1, timeoutMsMax);
}
