/** Makes a restored cluster the owner of the bucket. That locks the old cluster out, and gives up what it has uploaded after the point. */
import { counted, forEachParallel, ObjectStoreError, randomHex } from '@ottla/base';
import type { BucketState } from '@ottla/metadata-core';
import { Archive, type ArchivePlace } from '../archive/archive.ts';
import { type Bucket, isLost } from '../bucket/bucket.ts';
import { listPoints, newestClaim, pointsInClaim, stateAfterTakeOver, writeClaim } from '../bucket/catalog.ts';
import { type PartitionObject, parsePartitionKey, partitionFolder } from '../bucket/layout.ts';
import type { StoragePorts } from '../context.ts';
import { restoredPartitionsMax, signOfLifeMs } from '../limits.ts';
import type { OffsetRange, OpenPoint, Part } from './open-point.ts';

interface Taking {
  readonly bucket: Bucket;
  readonly ports: StoragePorts;
  readonly open: OpenPoint;
  readonly parts: readonly Part[];
  readonly isForced: boolean;
}

/** Resolves with the tiered offsets after the point. Throws with all reasons against the take-over, unless it is forced. */
export async function mustBeSafeToTakeOver(taking: Taking): Promise<OffsetRange[]> {
  const { bucket, ports, open, isForced } = taking;
  const { id, takenAtMs, intervalMs } = open.point;
  const { ranges, uploadedAtMs } = await laterRecords(taking);
  if (isForced) return ranges;
  const reasons: string[] = [];
  const [claim, points] = await Promise.all([newestClaim(bucket), listPoints(bucket, () => undefined)]);
  const silentMs = ports.clock.wallMs() - Math.max(claim?.writtenAtMs ?? 0, points.at(-1)?.takenAtMs ?? 0);
  if (silentMs < signOfLifeMs)
    reasons.push(
      `the old cluster has written to the bucket ${Math.max(0, Math.round(silentMs / 1000))} s ago, so it may still run; stop all of its nodes`,
    );
  if (uploadedAtMs - takenAtMs > 2 * intervalMs) {
    const records = counted(
      ranges.reduce((sum, one) => sum + one.endOffset - one.startOffset, 0),
      'record',
    );
    const [from, to] = [takenAtMs, uploadedAtMs].map((ms) => new Date(ms).toISOString());
    reasons.push(
      `point ${id} is from ${from}, and tiered topics such as ${ranges[0]?.topic} have ${records} up to ${to} in the bucket, which would be deleted`,
    );
  }
  if (reasons.length === 0) return ranges;
  throw new ObjectStoreError(
    'refused',
    `${reasons.join('. Also, ')}. Nothing was changed. Add --force to take the bucket over all the same, or leave --take-over out to get a copy`,
  );
}

export async function takeOver(taking: Taking): Promise<{ state: BucketState; discarded: OffsetRange[] }> {
  const { bucket, open } = taking;
  const { randomness } = taking.ports;
  const { id, clusterId } = open.point;
  // The downloads may have taken hours.
  const discarded = await mustBeSafeToTakeOver(taking);
  const state = await stateAfterTakeOver(bucket, randomHex(randomness), open.image.bucket.version);
  if (!state.points.some((point) => point.id === id))
    throw new ObjectStoreError('refused', `the old cluster has deleted point ${id} meanwhile; stop all of its nodes`);
  const { claim: number, owner } = state;
  await writeClaim(bucket, {
    number,
    clusterId,
    owner,
    nonce: randomHex(randomness),
    writtenAtMs: 0,
    ...pointsInClaim(state, open.image),
  });
  return { state, discarded };
}

/** A topic may have become tiered after the point. */
async function laterRecords({ bucket, parts, open }: Taking): Promise<{ ranges: OffsetRange[]; uploadedAtMs: number }> {
  const found = { ranges: [] as OffsetRange[], uploadedAtMs: 0 };
  await forEachParallel(parts, restoredPartitionsMax, async ({ topic, topicId, partition, endOffset: startOffset }) => {
    let endOffset = startOffset;
    for await (const { manifest } of newestArchives(
      { bucket, folder: partitionFolder(topicId, partition) },
      open.image.bucket.era,
    )) {
      if (!manifest.isTiered || manifest.endOffset <= startOffset) continue;
      endOffset = Math.max(endOffset, manifest.endOffset);
      found.uploadedAtMs = Math.max(found.uploadedAtMs, manifest.segments.at(-1)?.uploadedAtMs ?? 0);
    }
    if (endOffset > startOffset) found.ranges.push({ topic, partition, startOffset, endOffset });
  });
  return found;
}

/** The newest readable one of each era from this one on. An earlier restore has left an era that ends at its point. */
async function* newestArchives(place: ArchivePlace, firstEra: number): AsyncGenerator<Archive> {
  const objects: PartitionObject[] = [];
  for await (const key of place.bucket.keys(`${place.folder}manifests/`)) {
    const object = parsePartitionKey(key);
    if (object !== undefined && object.era >= firstEra) objects.push(object);
  }
  let doneEra: number | undefined;
  for (const { era, name } of objects.reverse()) {
    if (era === doneEra) continue;
    try {
      yield await Archive.open(place, { manifest: name, endOffset: 0 });
      doneEra = era;
    } catch (error) {
      if (!isLost(error)) throw error;
    }
  }
}
