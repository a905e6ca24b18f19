/**
 * Decides which backup points are kept. The next sweep of the bucket deletes the objects of the others.
 *
 * Points are frequent, so they are thinned out. The retention time is divided into `olderPointsMax` periods, and the first point of each
 * period stays for all of that time. With a retention of 24 hours and a point each minute, that leaves one point for each hour, and the
 * two newest.
 */
import { assert } from '@ottla/base';
import { deletionPointsMax, isKeptForDeletion, type KeptPoint, namedPointsMax } from '@ottla/metadata-core';
import { olderPointsMax } from '../limits.ts';

export interface PointRetention {
  readonly backupEnable: boolean;
  readonly backupRetentionMs: number;
}

/**
 * `expiryMs` is the time by which points expire: the wall time, or -Infinity while the clock may be wrong.
 *
 * An incomplete point stays until a later one is complete. Its node may have failed after it wrote the point to the bucket, where a
 * restore would find it.
 */
export function keptPoints(
  points: readonly KeptPoint[],
  expiryMs: number,
  { backupEnable, backupRetentionMs }: PointRetention,
): readonly KeptPoint[] {
  // An operator has named these, or the restore of a topic needs them for a time.
  const held = points.filter(({ name, heldUntilMs = -Infinity }) => name !== undefined || expiryMs < heldUntilMs);
  if (!backupEnable && backupRetentionMs === 0) return held;
  const complete = points.filter(({ isComplete }) => isComplete);
  const newest = complete.slice(backupEnable ? -2 : -1);
  const periodic = complete.filter(
    (point, index) =>
      expiryMs - point.takenAtMs < backupRetentionMs && isFirstOfPeriod(point, complete[index - 1], backupRetentionMs),
  );
  // The last point before a topic or records were deleted. Without it, a mistake that is noticed after ten minutes would cost up to a
  // period of records, or all of a new topic.
  const beforeDeletions = complete.filter(
    (point) => isKeptForDeletion(point) && expiryMs - point.takenAtMs < backupRetentionMs,
  );
  const incomplete = points.filter(({ id }) => id > (newest.at(-1)?.id ?? 0));
  const kept = new Set([
    ...held,
    ...newest,
    ...periodic.slice(-2 * olderPointsMax),
    ...beforeDeletions.slice(-deletionPointsMax),
    ...incomplete.slice(-olderPointsMax),
  ]);
  assert(
    complete.slice(-1).every((point) => kept.has(point)),
    'the newest complete point stays',
  );
  return points.filter((point) => kept.has(point));
}

/** Whether a point is the first one in its period of the retention time, and so stays for all of that time. */
export function isFirstOfPeriod(point: KeptPoint, previous: KeptPoint | undefined, retentionMs: number): boolean {
  const periodOf = ({ takenAtMs }: KeptPoint): number => Math.floor((takenAtMs * olderPointsMax) / retentionMs);
  return retentionMs > 0 && (previous === undefined || periodOf(point) !== periodOf(previous));
}

/** Why a point cannot be kept under this name; undefined if it can, or is already. The id 0 stands for a point that is yet to be taken. */
export function namingProblem(points: readonly KeptPoint[], id: number, name: string): string | undefined {
  // `--point` takes an id or a name, so a name is never a number.
  if (!/^[a-z][\w.-]{0,63}$/i.test(name))
    return 'the name of a point begins with a letter, and has at most 64 letters, digits, ".", "_" and "-"';
  const named = points.filter((one) => one.name !== undefined);
  const other = named.find((one) => one.name === name || one.id === id);
  if (other?.id === id && other.name === name) return undefined;
  if (other !== undefined) return `point ${other.id} is already kept as "${other.name}"`;
  const point = points.find((one) => one.id === id && one.isComplete);
  if (point === undefined && id !== 0) return `the backup has no point ${id}; "ottla backup status" lists its points`;
  if (point?.damage !== undefined) return `point ${id} is damaged, so choose another one: ${point.damage}`;
  if (named.length >= namedPointsMax)
    return `${namedPointsMax} points are kept already; release one with "ottla backup release NAME"`;
  return undefined;
}
