import type { LostObjects } from '../bucket/catalog.ts';
import { reportedFoldersMax, reportedObjectsPerFolderMax } from '../limits.ts';

/** The folder under which a point is noted, by its id, if one of its own three objects is suspect. */
export const pointsFolder = 'points/';

/**
 * Objects that were missing or damaged when they were read. That alone is no damage: a sweep may have deleted them since the reading
 * began, or the operator has put them back.
 */
export class Suspects {
  /** The random parts of the objects' names (nonces), by folder. No set is empty. */
  readonly byFolder: Map<string, Set<number>> = new Map();

  add(folder: string, nonces: Iterable<number>): void {
    for (const nonce of nonces) this.byFolder.getOrInsertComputed(folder, () => new Set()).add(nonce);
  }

  /** A bounded list to publish in the bucket's next claim. It has the suspects found last, whose records a log most likely still has. */
  report(): LostObjects {
    const folders = [...this.byFolder].slice(-reportedFoldersMax);
    return Object.fromEntries(
      folders.map(([folder, nonces]) => [folder, [...nonces].slice(-reportedObjectsPerFolderMax)]),
    );
  }
}
