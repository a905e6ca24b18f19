/**
 * INV-ELECT-1: no election loses a committed record that a reachable replica holds, unless the topic allows unclean ones. A replica that
 * comes too late for that sets the record aside (INV-REPAIR-2). Each list has the leader epochs of records, by offset.
 */
import { batchBaseOffset, batchEndOffset, batchLeaderEpoch, forEachBatch } from '@ottla/record-batch';
import type { Violation } from '../checkers/violation.ts';

export interface Holder {
  readonly host: string;
  /** Its log at the end of the outage. */
  readonly held: readonly number[];
  /** Whether the election had to consider it. */
  readonly counts: boolean;
  readonly setAside: readonly Uint8Array[];
}

export function checkHeld(
  committed: readonly number[],
  final: readonly number[],
  holder: Holder,
): Violation | undefined {
  const { host, held, counts, setAside } = holder;
  const lost = [...committed.keys()].filter(
    (offset) => held[offset] === committed[offset] && final[offset] !== committed[offset],
  );
  const text = (offsets: readonly number[]): string =>
    `${host} held ${offsets.length} committed records from offset ${offsets[0]} on`;
  if (counts && lost.length > 0)
    return { invariant: 'INV-ELECT-1', message: `${text(lost)}, and the partition has lost them` };
  const erased = new Set(lost);
  for (const bytes of setAside) {
    forEachBatch(bytes, (at) => {
      for (let offset: number = batchBaseOffset(bytes, at); offset < batchEndOffset(bytes, at); offset += 1)
        if (batchLeaderEpoch(bytes, at) === committed[offset]) erased.delete(offset);
    });
  }
  return erased.size === 0
    ? undefined
    : { invariant: 'INV-REPAIR-2', message: `${text([...erased])}, and has erased them` };
}
