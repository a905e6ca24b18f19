/** Decides whether a new record with an id is kept. Each record is decided once, so a load or a redrive drops none. */
import { Phase, Trait } from './record-table.ts';
import type { Records } from './records.ts';

/** Finishes the record and returns true, if it is a duplicate. All earlier records with an id must be read. */
export function dropIfDuplicate(records: Records, offset: number, customId: string): boolean {
  const { table, ids } = records;
  // A cancelled record that is still held stands for no other one. The new record only waits for its handler to stop.
  const offsets = ids.offsetsOf(customId).filter((other) => !records.cancellations.has(other));
  const [first, ...waiting] = offsets;
  const keepsOneMore = table.has(offset, Trait.keepsOneMore);
  const drop = (dropped: number, duplicateOf: number): void => {
    records.totals.duplicate += 1;
    records.addEvent(dropped, { kind: 'duplicate', customId, duplicateOf });
    records.finish(dropped);
  };
  if (keepsOneMore && first !== undefined && table.phase(first) === Phase.held) {
    // Several records with one id are held if they were delivered before the group began to read options.
    for (const replaced of waiting)
      if (table.has(replaced, Trait.keepsOneMore) && table.phase(replaced) !== Phase.held) drop(replaced, offset);
    return false;
  }
  // A record that has ended meanwhile may have been held when this one was added.
  const original = offsets.at(-1) ?? (keepsOneMore ? undefined : ids.endedAfter(customId, offset));
  if (original !== undefined) drop(offset, original);
  return original !== undefined;
}
