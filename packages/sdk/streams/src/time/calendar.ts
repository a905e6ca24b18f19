/** The days of a time zone. A day lasts 23 or 25 hours when the clocks change, and need not begin at 00:00. */
import { cachedDaysMax } from '../limits.ts';

export interface Day {
  readonly start: number;
  readonly end: number;
}

/** No day has been longer, not even where a country has moved across the date line. */
const dayMsMax = 49 * 3_600_000;

/** Returns a function that gives the day of a time. Throws a `RangeError` for an unknown time zone. */
export function daysIn(timeZone: string): (timeMs: number) => Day {
  const format = new Intl.DateTimeFormat('en-US', { timeZone });
  const known: Day[] = [];
  return (timeMs) => {
    for (const day of known) if (day.start <= timeMs && timeMs < day.end) return day;
    const date = format.format(timeMs);
    const start = firstWhere(timeMs - dayMsMax, timeMs, (atMs) => format.format(atMs) === date);
    const end = firstWhere(timeMs, timeMs + dayMsMax, (atMs) => format.format(atMs) !== date);
    if (known.unshift({ start, end }) > cachedDaysMax) known.pop();
    return { start, end };
  };
}

/** The test fails at `failingMs`, and passes from the result up to `passingMs`. */
function firstWhere(failingMs: number, passingMs: number, passes: (timeMs: number) => boolean): number {
  let low = failingMs;
  let high = passingMs;
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (passes(middle)) high = middle;
    else low = middle;
  }
  return high;
}
