/**
 * A restore that takes the bucket over gives up everything that was written after its backup point. These rules count those records, and
 * keep them away from the new cluster.
 *
 * Points and take-overs get their numbers from one counter, and the number of a take-over is called its era. Suppose the bucket has the points
 * 40 and 50, and an operator restores 40, in era 1050. Point 50 is then given up, and so are the uploads after 40: the new cluster writes
 * other records at these offsets. The rules delete nothing, so the old cluster can take the bucket back until the new one collects garbage.
 */
import type { BucketRestore, BucketState, KeptPoint } from '@ottla/metadata-core';
import type { Manifest } from '../archive/manifest.ts';

interface Offsets {
  readonly startOffset: number;
  readonly endOffset: number;
}

export type ArchiveHistory = Pick<Manifest, 'epochs' | 'firstOffset' | 'endOffset'>;

/** `before` is the state in the point. If that cluster came from a restore too, it may not have swept what that one gave up. */
export function restoreAt(pointId: number, before: BucketState, era: number): BucketRestore {
  return { era, pointId, firstEra: before.restored?.era === before.era ? before.restored.firstEra : before.era };
}

/** A later restore uses such a point only if an operator asks for it. */
export function isGivenUpPoint(id: number, restored: BucketRestore | undefined): boolean {
  return restored !== undefined && restored.pointId < id && id < restored.era;
}

/**
 * The points in the bucket that a cluster keeps in a take-over. From before its restore, these are only the ones that it knows. A named
 * point stays until it is released.
 */
export function inheritedPoints(found: readonly KeptPoint[], { restored, points }: BucketState): KeptPoint[] {
  return found.filter(
    ({ id, name }) => name !== undefined || id > (restored?.era ?? 0) || points.some((own) => own.id === id),
  );
}

/**
 * Whether the archive is not from the restored cluster. Its era does not tell that alone: the old cluster may have taken the bucket back for
 * a while, and listed its later records again.
 */
export function isGivenUpArchive(
  { restoredEra = 0 }: Pick<Manifest, 'restoredEra'>,
  era: number,
  restored: BucketRestore | undefined,
): boolean {
  return restored !== undefined && era !== restored.era && restoredEra < restored.era;
}

/**
 * The offsets of one partition after its end in the point. `archives` has the newest one of each era, the oldest first. Ranges may
 * overlap: if the old cluster has written 10 to 15, and a restored one 10 to 13, these are eight records. `pointsEnd` is the highest end in
 * a later point, which also knows of records that were deleted since.
 */
export function laterOffsets(end: number, archives: readonly ArchiveHistory[], pointsEnd: number): Offsets[] {
  const ranges: Offsets[] = [];
  const add = (startOffset: number, endOffset: number): void => {
    if (endOffset <= startOffset) return;
    const continued = ranges.at(-1)?.endOffset === startOffset ? ranges.pop() : undefined;
    ranges.push({ startOffset: continued?.startOffset ?? startOffset, endOffset });
  };
  for (const [index, archive] of archives.entries())
    add(Math.max(end, ...archives.slice(0, index).map((earlier) => commonEnd(earlier, archive))), archive.endOffset);
  add(Math.max(end, ...archives.map(({ endOffset }) => endOffset)), pointsEnd);
  return ranges;
}

/** Records with the same offset and leader epoch count once. So do those that the later archive no longer has. */
function commonEnd(earlier: ArchiveHistory, later: ArchiveHistory): number {
  const endOf = ({ epochs, endOffset }: ArchiveHistory, epoch: number | undefined): number => {
    const index = epochs.findIndex(([own]) => own === epoch);
    return index < 0 ? 0 : (epochs[index + 1]?.[1] ?? endOffset);
  };
  const ends = later.epochs.map(([epoch]) => Math.min(endOf(earlier, epoch), endOf(later, epoch)));
  return Math.max(Math.min(earlier.endOffset, later.firstOffset), ...ends);
}
