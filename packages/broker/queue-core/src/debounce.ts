/**
 * A debounced record replaces the waiting records with its id (`duplicates.ts`), and a held one as soon as that returns from its
 * worker (`Records.offerAfter`). This file handles two further cases: the deadline (`maxWaitMs`) of a burst, which is a series of
 * records that replace each other, and a held record that returns while a new leader still reads the log.
 */
import { Phase, Trait } from './record-table.ts';
import type { Records } from './state/records.ts';

interface DebouncedRecord {
  readonly offset: number;
  readonly customId: string;
  readonly addedMs: number;
  readonly dueMs: number | undefined;
  readonly maxWaitMs: number;
}

/**
 * The new record replaces the waiting ones, and inherits their deadline. A record whose deadline has passed stays if it is next
 * in turn, and the new one starts another burst. Otherwise a steady stream would move the job to the end of a backlog for ever.
 */
export function replaceUntilDeadline(records: Records, record: DebouncedRecord, waiting: readonly number[]): void {
  const { offset, customId, addedMs, dueMs = 0, maxWaitMs } = record;
  let deadlineMs = addedMs + maxWaitMs;
  for (const other of waiting) {
    const otherDeadlineMs = deadlineOf(records, other, addedMs);
    if (otherDeadlineMs <= addedMs && !records.ids.mustWait(other)) {
      if (records.table.phase(other) === Phase.waiting) records.promote(other);
      continue;
    }
    deadlineMs = Math.min(deadlineMs, otherDeadlineMs);
    records.dropDuplicate(other, offset, customId);
  }
  deadlineMs = Math.ceil(deadlineMs);
  records.takenIds.noteDeadline(offset, customId, deadlineMs);
  if (dueMs <= deadlineMs) return;
  records.table.setTrait(offset, Trait.ownTime, true);
  if (deadlineMs > records.now.wallMs) records.wait(offset, deadlineMs);
  else records.table.setTime(offset, Math.max(0, deadlineMs));
}

/** A burst ends with the first delivery. A deadline is forgotten when it passes, so a record that is due and has none is overdue. */
function deadlineOf({ table, takenIds }: Records, offset: number, nowMs: number): number {
  if (table.deliveries(offset) > 0) return Infinity;
  return takenIds.deadlineOf(offset) ?? (table.phase(offset) === Phase.available ? nowMs : Infinity);
}

/**
 * Drops the earlier records with this id that are back from a worker. After a load, the failure of a record can arrive before the debounced
 * record behind it is read again.
 */
export function replaceFailed(records: Records, offset: number, customId: string): void {
  const { table, ids } = records;
  for (const other of ids.offsetsOf(customId))
    if (other < offset && table.deliveries(other) > 0 && table.phase(other) !== Phase.held)
      records.dropDuplicate(other, offset, customId);
}
