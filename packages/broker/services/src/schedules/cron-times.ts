/**
 * The times of a cron expression in a time zone. `cron-parser` only parses it: its own search does not get past a change of
 * the clocks by 30 minutes, and takes a second to give up. Here the calendar is searched without a zone, and the offset of
 * the zone is applied afterwards. A "local time" is what the clocks of the zone show, as milliseconds since their 1970.
 */
import type { CronFieldCollection } from 'cron-parser';
import { cronSearchYearsMax } from '../limits.ts';

const dayMs = 86_400_000;

/** The cached formatters, by the name of the zone in lower case. So there are a few hundred at most. */
const formats = new Map<string, Intl.DateTimeFormat>();

/** The first run after `afterMs`. Throws if there is none. */
export function nextCronMs(fields: CronFieldCollection, timeZone: string, afterMs: number): number {
  for (let fromMs = afterMs; fromMs < afterMs + cronSearchYearsMax * 366 * dayMs;) {
    const runMs = nextByNearOffsets(fields, timeZone, fromMs);
    if (runMs <= fromMs + dayMs) return runMs;
    // The zone may have another offset by then, which differs by a day at most.
    fromMs = Math.max(fromMs + dayMs, runMs - 2 * dayMs);
  }
  throw new Error(`it has no run within ${cronSearchYearsMax} years`);
}

/**
 * The next run by the offsets that the zone has within a day of `afterMs`. If the clocks go from 2:00 to 3:00, a run of 2:30
 * is at 3:30. If they go back, only the first 2:30 counts. An expression for every hour keeps its pace instead.
 */
function nextByNearOffsets(fields: CronFieldCollection, timeZone: string, afterMs: number): number {
  const oldOffsetMs = offsetMs(timeZone, afterMs - dayMs);
  const newOffsetMs = offsetMs(timeZone, afterMs + dayMs);
  const byOldMs = nextLocalMs(fields, afterMs + oldOffsetMs) - oldOffsetMs;
  if (oldOffsetMs === newOffsetMs) return byOldMs;
  const changeMs = firstSecondMs(afterMs - dayMs, afterMs + dayMs, (ms) => offsetMs(timeZone, ms) !== oldOffsetMs);
  const shiftMs = fields.hour.values.length === 24 ? 0 : newOffsetMs - oldOffsetMs;
  const newFromMs = Math.max(afterMs, changeMs - 1 + Math.max(0, -shiftMs));
  const byNewMs = nextLocalMs(fields, newFromMs + newOffsetMs) - newOffsetMs;
  return byOldMs < changeMs + Math.max(0, shiftMs) ? Math.min(byOldMs, byNewMs) : byNewMs;
}

/** The first whole second from `fromMs` to `untilMs` that passes a test which stays true once it is true. */
export function firstSecondMs(fromMs: number, untilMs: number, test: (ms: number) => boolean): number {
  let low = Math.floor(fromMs / 1_000);
  let high = Math.ceil(untilMs / 1_000);
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (test(1_000 * middle)) high = middle;
    else low = middle + 1;
  }
  return 1_000 * low;
}

function offsetMs(timeZone: string, atMs: number): number {
  const name = timeZone.toLowerCase();
  if (name === 'utc') return 0;
  const format = formats.get(name) ?? new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  formats.set(name, format);
  const [, sign, hours = 0, minutes = 0] = /GMT(\D)(\d+):(\d+)/.exec(format.format(atMs)) ?? [];
  return (sign === '+' ? 60_000 : -60_000) * (60 * Number(hours) + Number(minutes));
}

/** The first local time after `afterMs` that matches the expression; Infinity if no day matches. */
function nextLocalMs(fields: CronFieldCollection, afterMs: number): number {
  const date = new Date(Math.floor(afterMs / dayMs) * dayMs);
  const lastYear = date.getUTCFullYear() + cronSearchYearsMax;
  while (date.getUTCFullYear() <= lastYear) {
    if (!has(fields.month, date.getUTCMonth() + 1)) {
      date.setUTCMonth(date.getUTCMonth() + 1, 1);
      continue;
    }
    const second = matchesDay(fields, date) ? nextSecondOfDay(fields, (afterMs - date.getTime()) / 1_000) : undefined;
    if (second !== undefined) return date.getTime() + 1_000 * second;
    date.setTime(date.getTime() + dayMs);
  }
  return Infinity;
}

function nextSecondOfDay(fields: CronFieldCollection, afterSecond: number): number | undefined {
  for (const hour of fields.hour.values) {
    for (const minute of fields.minute.values) {
      const start = 3_600 * hour + 60 * minute;
      const second =
        start + 60 > afterSecond ? fields.second.values.find((one) => start + one > afterSecond) : undefined;
      if (second !== undefined) return start + second;
    }
  }
  return undefined;
}

/** As in every cron, one of the two fields for days is enough if both are restricted. */
function matchesDay({ dayOfMonth, dayOfWeek }: CronFieldCollection, date: Date): boolean {
  const day = date.getUTCDate();
  const weekday = date.getUTCDay();
  const isAmongLast = (days: number): boolean => new Date(date.getTime() + days * dayMs).getUTCDate() < day;
  const byMonth = has(dayOfMonth, day) || (dayOfMonth.hasLastChar && isAmongLast(1));
  if (dayOfWeek.isWildcard) return byMonth;
  const isInWeek = dayOfWeek.nthDay <= 0 || dayOfWeek.nthDay === Math.ceil(day / 7);
  // Sunday is 0 or 7, and "5L" is the last Friday.
  const byWeek = dayOfWeek.values.some(
    (value) =>
      Number.parseInt(String(value), 10) % 7 === weekday && (typeof value === 'number' ? isInWeek : isAmongLast(7)),
  );
  return byWeek || (byMonth && !dayOfMonth.isWildcard);
}

function has(field: { readonly values: readonly (number | string)[] }, value: number): boolean {
  return field.values.includes(value);
}
