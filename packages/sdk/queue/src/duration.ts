import { parseTypedSetting } from '@ottla/base';
import { InvalidOptionError, shown } from '@ottla/client-core';
import { delayMsMax } from './limits.ts';

/** Milliseconds, or text with a unit such as '30s', '15m' or '7d'. */
export type Duration = number | string;

/** Throws an `InvalidOptionError` outside of the bounds. */
export function msOf(name: string, duration: Duration, least: number, most: number): number {
  const declaration = { kind: 'duration', name, documentation: '', default: 0, applies: 'dynamic' } as const;
  const parsed = typeof duration === 'string' ? parseTypedSetting(declaration, duration) : undefined;
  const ms = parsed?.ok === true ? parsed.value : duration;
  if (typeof ms === 'number' && ms >= least && ms <= most) return Math.ceil(ms);
  throw new InvalidOptionError(
    `${name} is ${shown(duration)}; it must be from ${least} to ${most} milliseconds${most === delayMsMax ? ' (366 days)' : ''}, as a number or as text such as '15m'`,
  );
}
