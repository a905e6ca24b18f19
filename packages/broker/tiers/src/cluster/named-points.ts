/**
 * Gives a backup point a name, such as `before-upgrade`, and releases it. A named point does not expire.
 *
 * A restore has only the bucket, so the names are stored in the claims, the objects by which a cluster shows that it owns the bucket. Any
 * node may write such a claim. A point that is being taken at that moment then fails to commit, and is taken again.
 */
import { messageOf } from '@ottla/base';
import { type KeptPoint, levelProblem } from '@ottla/metadata-core';
import type { StorageContext } from '../context.ts';
import { namingProblem } from '../core/points.ts';
import { failurePauseMsMin, namingAttemptsMax } from '../limits.ts';
import type { Ownership } from './ownership.ts';

/** The request is invalid, so a retry would not help. */
class NamingRefused extends Error {
  override readonly name = 'NamingRefused';
}

/** Gives the point a name. With the id 0, it only checks that a new point could get this name, and throws if not. */
export async function keepPoint(
  context: StorageContext,
  ownership: Ownership,
  id: number,
  name: string,
): Promise<void> {
  const named = (points: readonly KeptPoint[]): readonly KeptPoint[] => {
    const problem = levelProblem(context.metadata.image(), 'backupProofs')?.message ?? namingProblem(points, id, name);
    if (problem !== undefined) throw new NamingRefused(problem);
    return points.map((point) => (point.id === id ? { ...point, name } : point));
  };
  if (id !== 0) return changeNames(context, ownership, named);
  await context.metadata.caughtUp();
  named(context.metadata.image().bucket.points);
}

/** Resolves with the id of the point, or with 0 if none has this name. */
export async function releasePoint(context: StorageContext, ownership: Ownership, name: string): Promise<number> {
  let id = 0;
  await changeNames(context, ownership, (points) => {
    id ||= points.find((point) => point.name === name)?.id ?? 0;
    return points.map((point) => (point.id === id ? { ...point, name: undefined } : point));
  });
  return id;
}

/** Writes two claims, so that a cluster which takes the bucket over knows the names even if the newest claim is lost. */
async function changeNames(
  { bucket }: StorageContext,
  ownership: Ownership,
  change: (points: readonly KeptPoint[]) => readonly KeptPoint[],
): Promise<void> {
  for (let written = 0, failures = 0; written < 2;) {
    try {
      await ownership.claim(({ points }) => change(points));
      written += 1;
    } catch (error) {
      if (error instanceof NamingRefused) throw error;
      failures += 1;
      // Without a problem of the bucket, the coordinator has committed a claim or a point at the same time.
      if (failures === namingAttemptsMax || ownership.problem !== undefined)
        throw new Error(`the name may be unchanged in the bucket, so repeat the request: ${messageOf(error)}`, {
          cause: error,
        });
      await bucket.pause(failurePauseMsMin);
    }
  }
}
