/** Parses the value of `--time`: a date, milliseconds since 1970, or an age. */

import { parseTime } from '@ottla/base';
import { notice } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';

/** Returns milliseconds since 1970. Throws a `UsageError` with the correct format. */
export function timeFrom(text: string, nowMs: number): number {
  const time = parseTime(text, nowMs);
  if ('problem' in time) throw new UsageError(`--time ${text} ${time.problem}`);
  if (time.doubt !== undefined) notice(`--time ${text} ${time.doubt}`);
  return time.timeMs;
}
