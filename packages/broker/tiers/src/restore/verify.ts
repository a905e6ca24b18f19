/** Reads all that a restore of a point would read, as a copy or as a take-over, and writes nothing. */
import { forEachParallel, ObjectStoreError } from '@ottla/base';
import { Archive, type ArchiveLocation } from '../archive/archive.ts';
import { ArchiveCheck, type Loss } from '../archive/check.ts';
import type { Bucket } from '../bucket/bucket.ts';
import { claimLoss, readClaims, readPoint, unlessLost } from '../bucket/catalog.ts';
import { partitionFolder } from '../bucket/layout.ts';
import { copiedChunksMax, restoredPartitionsMax } from '../limits.ts';
import { type OffsetRange, type OpenPoint, type Part, partsOf } from './open-point.ts';

interface LostObject {
  readonly key: string;
  readonly reason: string;
  /** The records that depend on it; undefined for a claim. */
  readonly offsets: OffsetRange | undefined;
  /** False if only producer states are damaged which no restore of this point reads. */
  readonly stopsRestore: boolean;
}

export interface Verification {
  /** Of the batches that were read. */
  readonly bytes: number;
  readonly lost: readonly LostObject[];
}

/** Downloads and checks the objects of a recovery point. Returns the missing or damaged ones, and whether each stops a restore. */
export async function verifyPoint(
  bucket: Bucket,
  open: OpenPoint,
  progressed?: (bytes: number, allBytes: number) => void,
): Promise<Verification> {
  const parts = partsOf(open).filter(({ startOffset, endOffset }) => startOffset < endOffset);
  const locationOf = ({ topicId, partition }: Part): ArchiveLocation => ({
    bucket,
    folder: partitionFolder(topicId, partition),
  });
  let allBytes = 0;
  await forEachParallel(parts, restoredPartitionsMax, async (part) => {
    const archive = await unlessLost(Archive.open(locationOf(part), part));
    allBytes += archive?.manifest.bytes ?? 0;
  });
  let bytes = 0;
  const downloaded = (count: number): undefined => {
    bytes += count;
    progressed?.(bytes, allBytes);
  };
  const lost: LostObject[] = [];
  await forEachParallel(parts, restoredPartitionsMax, async (part) => {
    const { topic, partition, manifest } = part;
    for (const loss of await new ArchiveCheck(locationOf(part), { parallel: copiedChunksMax, downloaded }).losses(
      manifest,
      part,
    )) {
      const offsets = {
        topic,
        partition,
        startOffset: Math.max(loss.startOffset, part.startOffset),
        endOffset: Math.min(loss.endOffset, part.endOffset),
      };
      const stopsRestore = (await unlessLost(isNeeded(loss, part, locationOf(part)))) ?? true;
      lost.push({ key: loss.key, reason: loss.reason, offsets, stopsRestore });
    }
  });
  if (lost.length > 0 && (await unlessLost(readPoint(bucket, open.point.id))) === undefined)
    throw new ObjectStoreError(
      'refused',
      `the cluster has deleted point ${open.point.id} meanwhile; keep one with "ottla backup keep NAME", and verify it with --point NAME`,
    );
  const claim = claimLoss(bucket, await readClaims(bucket));
  if (claim !== undefined) lost.push({ ...claim, offsets: undefined, stopsRestore: true });
  return { bytes, lost: lost.sort((left, right) => (left.key < right.key ? -1 : 1)) };
}

/** A copy computes the producer states from the batches. A take-over reads those at the offset where the log of a tiered partition begins. */
async function isNeeded(loss: Loss, part: Part, location: ArchiveLocation): Promise<boolean> {
  if (loss.part !== 'producers') return true;
  const archive = await (await Archive.open(location, part)).upTo(part.endOffset);
  return part.isTiered && loss.endOffset === (await archive.stableOffset());
}
