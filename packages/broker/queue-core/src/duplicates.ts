/**
 * Decides whether a new record is kept, if it has an id or is a copy. A copy moves a waiting job to the end of the log (`moves.ts`).
 * Each record is decided once, so a load or a redrive drops none.
 */
import { replaceUntilDeadline } from './debounce.ts';
import { Phase, Trait } from './record-table.ts';
import type { Records } from './state/records.ts';
import type { RecordOptions } from './types.ts';

/** Finishes the record and returns true, if it is a duplicate. All earlier records with a key or an id must be read. */
export function dropIfDuplicate(
  records: Records,
  offset: number,
  options: RecordOptions,
  dueMs: number | undefined,
): boolean {
  const { customId, copyOf } = options;
  const { table, moves, unseen } = records;
  if (copyOf === undefined) return dropIfIdIsTaken(records, offset, options, dueMs);
  if (moves.originalOf(offset) === copyOf && table.phase(copyOf) === Phase.finished) {
    records.takenIds.move(copyOf, offset);
    return false;
  }
  if (table.phase(copyOf) === Phase.finished && !moves.beganAt(copyOf) && unseen.has(copyOf)) {
    if (dropIfIdIsTaken(records, offset, options, dueMs)) return true;
    moves.add(copyOf, offset, dueMs ?? 0);
    return false;
  }
  if (!moves.mayAdd(copyOf) || !isMovable(records, copyOf, customId, dueMs)) {
    records.dropDuplicate(offset, copyOf, customId);
    return true;
  }
  moves.add(copyOf, offset, table.hasOwnTime(copyOf) ? table.time(copyOf) : 0);
  records.takenIds.move(copyOf, offset);
  records.dropDuplicate(copyOf, offset, customId);
  return false;
}

/**
 * Whether a copy may still replace this record. Since it was copied, the record may have been cancelled, promoted or delivered, or a record
 * with its key or id may have been added.
 */
function isMovable(
  { table, chains, ids, checkpoints }: Records,
  offset: number,
  customId: string | undefined,
  dueMs: number | undefined,
): boolean {
  const phase = table.phase(offset);
  if (table.deliveries(offset) > 0 || chains.hasSuccessor(offset) || checkpoints.of(offset) !== undefined) return false;
  if (ids.idOf(offset) !== customId || (customId !== undefined && ids.offsetsOf(customId).length > 1)) return false;
  if (table.hasOwnTime(offset)) return phase === Phase.waiting && table.time(offset) === dueMs;
  // After a load, a delayed record is available until its time is read again.
  return phase === Phase.waiting || phase === Phase.available;
}

/**
 * Drops the record and returns true if another one has its id. Otherwise the record stays, replaces the earlier records that its options
 * allow it to, and takes the id for `periodMs`.
 */
function dropIfIdIsTaken(records: Records, offset: number, options: RecordOptions, dueMs: number | undefined): boolean {
  const { customId } = options;
  if (customId === undefined) return false;
  const { table, ids, takenIds, now } = records;
  const { keepsOneMore = false, debounces = false, periodMs, maxWaitMs, addedMs = now.wallMs } = options;
  // A cancelled record that is still held stands for no other one. The new record only waits for its handler to stop.
  const unfinished = ids.offsetsOf(customId).filter((other) => !records.cancellations.has(other));
  const replaces = debounces || (keepsOneMore && unfinished.some((other) => hasBegun(records, other)));
  // A record that has ended meanwhile may have been held when this one was added.
  const ended = keepsOneMore ? undefined : ids.endedAfter(customId, offset);
  const original = takenIds.ownerOf(customId, offset, addedMs) ?? (replaces ? undefined : (unfinished.at(-1) ?? ended));
  if (original !== undefined) {
    records.dropDuplicate(offset, original, customId);
    return true;
  }
  // Several records with one id are held if they were delivered before the group began to read options.
  const replaced = unfinished.filter((other) =>
    debounces ? table.phase(other) !== Phase.held : table.has(other, Trait.keepsOneMore) && !hasBegun(records, other),
  );
  if (debounces && maxWaitMs !== undefined)
    replaceUntilDeadline(records, { offset, customId, addedMs, dueMs, maxWaitMs }, replaced);
  else for (const other of replaced) records.dropDuplicate(other, offset, customId);
  if (periodMs !== undefined)
    takenIds.take({ offset, customId, untilMs: addedMs + periodMs, expiresMs: Math.ceil(now.wallMs + periodMs) });
  return false;
}

/**
 * A job that was interrupted after page 50 continues with page 51, so it cannot stand for a newer job that needs all pages. A
 * postponement, a stall and a redrive leave no counted delivery, but a note. Unlike a note, a checkpoint is never dropped.
 */
function hasBegun({ table, checkpoints, history }: Records, offset: number): boolean {
  return table.deliveries(offset) > 0 || checkpoints.of(offset) !== undefined || history.noteOf(offset) !== undefined;
}
