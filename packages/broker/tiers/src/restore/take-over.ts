/** Makes a restored cluster the owner of the bucket. That locks the old cluster out, and gives up what it has uploaded after the point. */
import { counted, forEachParallel, ObjectStoreError, randomHex } from '@ottla/base';
import type { BucketState } from '@ottla/metadata-core';
import { Archive } from '../archive/archive.ts';
import { type Bucket, isLost } from '../bucket/bucket.ts';
import { listPoints, newestClaim, stateAfterTakeOver, writeClaim } from '../bucket/catalog.ts';
import { parsePartitionKey, partitionFolder } from '../bucket/layout.ts';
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
  await writeClaim(bucket, { number, clusterId, owner, nonce: randomHex(randomness), writtenAtMs: 0 });
  return { state, discarded };
}

async function laterRecords({ bucket, parts }: Taking): Promise<{ ranges: OffsetRange[]; uploadedAtMs: number }> {
  const found = { ranges: [] as OffsetRange[], uploadedAtMs: 0 };
  const tiered = parts.filter(({ isTiered }) => isTiered);
  await forEachParallel(tiered, restoredPartitionsMax, async ({ topic, topicId, partition, endOffset }) => {
    const folder = partitionFolder(topicId, partition);
    let manifest = '';
    for await (const key of bucket.keys(`${folder}manifests/`)) manifest = parsePartitionKey(key)?.name ?? manifest;
    const newest = await Archive.open({ bucket, folder }, { manifest, endOffset }).catch((error: unknown) => {
      if (!isLost(error)) throw error;
    });
    const last = newest?.manifest.segments.at(-1);
    if (last === undefined || last.endOffset <= endOffset) return;
    found.ranges.push({ topic, partition, startOffset: endOffset, endOffset: last.endOffset });
    found.uploadedAtMs = Math.max(found.uploadedAtMs, last.uploadedAtMs);
  });
  return found;
}
