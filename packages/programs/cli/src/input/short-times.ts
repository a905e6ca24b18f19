/** Warns of times that are a few milliseconds because their unit was forgotten. */
import { notice } from '../output/print.ts';

/** Settings that are hours or days in practice, of topics and of nodes. */
const longTimes: ReadonlySet<string> = new Set([
  'retention.ms',
  'segment.ms',
  'delete.retention.ms',
  'min.compaction.lag.ms',
  'max.compaction.lag.ms',
  'log.retention.ms',
  'log.roll.ms',
  'log.cleaner.delete.retention.ms',
  'log.cleaner.min.compaction.lag.ms',
  'log.cleaner.max.compaction.lag.ms',
]);

/** 0 and 1 are in use for "at once", and compaction is often tried out with 100 ms. */
const suspiciousMs = { from: 2, to: 99 };

/** Prints a warning if `text` is a small number without a unit. */
export function warnOfShortTime(name: string, text: string): void {
  const typed = text.trim();
  if (!longTimes.has(name) || !/^\d+$/.test(typed)) return;
  const ms = Number(typed);
  if (ms < suspiciousMs.from || ms > suspiciousMs.to) return;
  notice(
    `${name}=${ms} means ${ms} milliseconds; write ${name}=${ms}d for days or ${ms}h for hours, or ${ms}ms if this is intended`,
  );
}
