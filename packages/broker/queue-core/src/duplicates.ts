/** Decides whether a new record with an id is kept. Each record is decided once, so a load or a redrive drops none. */
import { Phase, Trait } from './record-table.ts';
import type { Records } from './records.ts';
import type { RecordOptions } from './types.ts';

/** Finishes the record and returns true, if it is a duplicate. All earlier records with an id must be read. */
export function dropIfDuplicate(records: Records, offset: number, customId: string, options: RecordOptions): boolean {
  const { table, ids, takenIds, now } = records;
  const { keepsOneMore = false, debounces = false, periodMs, copyOf, addedMs = now.wallMs } = options;
  // A cancelled record that is still held stands for no other one. The new record only waits for its handler to stop.
  const unfinished = ids.offsetsOf(customId).filter((other) => !records.cancellations.has(other));
  const isHeld = (other: number | undefined): boolean => other !== undefined && table.phase(other) === Phase.held;
  const drop = (dropped: number, duplicateOf: number): void => {
    records.totals.duplicate += 1;
    records.addEvent(dropped, { kind: 'duplicate', customId, duplicateOf });
    records.finish(dropped);
  };
  if (copyOf !== undefined && unfinished.length === 1 && unfinished[0] === copyOf && !isHeld(copyOf)) {
    takenIds.move(copyOf, offset);
    drop(copyOf, offset);
    return false;
  }
  const replaces = debounces || (keepsOneMore && isHeld(unfinished[0]));
  // A record that has ended meanwhile may have been held when this one was added.
  const ended = keepsOneMore ? undefined : ids.endedAfter(customId, offset);
  const original = takenIds.ownerOf(customId, offset, addedMs) ?? (replaces ? undefined : (unfinished.at(-1) ?? ended));
  if (original !== undefined) {
    drop(offset, original);
    return true;
  }
  // Several records with one id are held if they were delivered before the group began to read options.
  for (const other of unfinished)
    if (!isHeld(other) && (debounces || table.has(other, Trait.keepsOneMore))) drop(other, offset);
  if (periodMs !== undefined)
    takenIds.take({ offset, customId, untilMs: addedMs + periodMs, expiresMs: Math.ceil(now.wallMs + periodMs) });
  return false;
}
