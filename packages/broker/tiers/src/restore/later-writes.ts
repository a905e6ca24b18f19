/** Finds all that the bucket has from after a point. The point knows no later topics and partitions, so the whole bucket is listed. */
import { forEachParallel, type TopicId } from '@ottla/base';
import type { Manifest } from '../archive/manifest.ts';
import type { Bucket } from '../bucket/bucket.ts';
import { listPoints, type Point, readPointContent, unlessLost } from '../bucket/catalog.ts';
import { type PartitionObject, parsePartitionKey, partitionFolder } from '../bucket/layout.ts';
import { isDeletedTopic } from '../core/garbage.ts';
import { laterOffsets } from '../core/given-up.ts';
import { restoredPartitionsMax } from '../limits.ts';
import type { OffsetRange, OpenPoint } from './open-point.ts';

export interface LaterWrites {
  readonly ranges: readonly OffsetRange[];
  /** The time of the last upload of these records; 0 if it is unknown. */
  readonly uploadedAtMs: number;
  /** The oldest first. They also have the later changes of the metadata. */
  readonly points: readonly Point[];
}

interface LaterPartition {
  readonly topicId: TopicId;
  readonly partition: number;
  /** The oldest first. */
  readonly manifests: PartitionObject[];
  /** The highest end in a later point. */
  pointsEnd: number;
}

export async function findLaterWrites(bucket: Bucket, open: OpenPoint): Promise<LaterWrites> {
  const points = (await listPoints(bucket, () => undefined)).filter(({ id }) => id > open.point.id);
  const ends = new Map(open.partitions.map((one) => [partitionFolder(one.topicId, one.partition), one.endOffset]));
  const ranges: OffsetRange[] = [];
  let uploadedAtMs = 0;
  await forEachParallel(
    [...(await laterPartitions(bucket, open, points))],
    restoredPartitionsMax,
    async ([folder, later]) => {
      const { topicId, partition, pointsEnd } = later;
      const end = ends.get(folder) ?? 0;
      const manifests = await newestOfEachEra(bucket, folder, later.manifests);
      const topic = open.image.topics.get(topicId)?.name ?? manifests[0]?.topic ?? topicId;
      for (const offsets of laterOffsets(end, manifests, pointsEnd)) ranges.push({ topic, partition, ...offsets });
      for (const { endOffset, segments } of manifests)
        if (endOffset > end) uploadedAtMs = Math.max(uploadedAtMs, segments.at(-1)?.uploadedAtMs ?? 0);
    },
  );
  ranges.sort((left, right) => left.topic.localeCompare(right.topic) || left.partition - right.partition);
  return { ranges, uploadedAtMs, points };
}

/** The partitions that may have later writes, by folder. Topics that were deleted before the point are left out. */
async function laterPartitions(
  bucket: Bucket,
  { image }: OpenPoint,
  points: readonly Point[],
): Promise<Map<string, LaterPartition>> {
  const found = new Map<string, LaterPartition>();
  const entryOf = (topicId: TopicId, partition: number): LaterPartition => {
    const folder = partitionFolder(topicId, partition);
    return found.getOrInsert(folder, { topicId, partition, manifests: [], pointsEnd: 0 });
  };
  for await (const key of bucket.keys('topics/')) {
    const object = key.includes('/manifests/') ? parsePartitionKey(key) : undefined;
    if (object !== undefined && object.era >= image.bucket.era && !isDeletedTopic(image, object.topicId))
      entryOf(object.topicId, object.partition).manifests.push(object);
  }
  for (const { snapshot } of points)
    for (const { topicId, partition, endOffset } of (await unlessLost(readPointContent(bucket, snapshot)))
      ?.partitions ?? []) {
      const entry = entryOf(topicId as TopicId, partition);
      entry.pointsEnd = Math.max(entry.pointsEnd, endOffset);
    }
  return found;
}

/** The oldest era first. An earlier restore has left an era that ends at its point, so the newest manifest alone is not enough. */
async function newestOfEachEra(
  bucket: Bucket,
  folder: string,
  objects: readonly PartitionObject[],
): Promise<Manifest[]> {
  const manifests = new Map<number, Manifest>();
  for (const { era, name } of objects.toReversed()) {
    const manifest = manifests.get(era) ?? (await unlessLost(bucket.read<Manifest>(`${folder}manifests/${name}`)));
    if (manifest !== undefined) manifests.set(era, manifest);
  }
  return [...manifests.values()].reverse();
}
