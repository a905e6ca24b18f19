import { assert, messageOf, ObjectStoreError, type TopicId } from '@ottla/base';
import {
  decodeRecords,
  emptyImage,
  type LifeAtPoint,
  lifeOf,
  type MetadataImage,
  noBroker,
  replayAll,
  resolveTopicConfig,
} from '@ottla/metadata-core';
import { type Bucket, isLost } from '../bucket/bucket.ts';
import {
  listPoints,
  type Point,
  type PointContent,
  type PointPartition,
  readClaims,
  readPoint,
  readPointContent,
  readPointRecords,
} from '../bucket/catalog.ts';
import { isGivenUpPoint } from '../core/given-up.ts';

export interface OpenPoint extends PointContent {
  readonly point: Point;
  readonly image: MetadataImage;
}

/** One partition of a backup point, with the name and the configs of its topic. */
export interface Part extends PointPartition {
  readonly topic: string;
  readonly isTiered: boolean;
  readonly segmentBytes: number;
}

export interface OffsetRange {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

/** The point with this id or name, or the newest one. If that is lost, no other is taken instead: the error names one. */
export async function openPoint(bucket: Bucket, wanted?: number | string): Promise<OpenPoint> {
  // The claim is read first, because a sweep may delete its newest point only after later ones are listed.
  const {
    names = [],
    newestPointId = 0,
    restored,
  } = (typeof wanted === 'number' ? undefined : (await readClaims(bucket)).readable) ?? {};
  const damaged: number[] = [];
  const ids = (await listPoints(bucket, (id) => damaged.push(id))).map(({ id }) => id);
  const known = [...ids, ...damaged, ...names.map(({ id }) => id), newestPointId].filter((id) => id > 0);
  const id =
    typeof wanted === 'string'
      ? names.find(({ name }) => name === wanted)?.id
      : (wanted ?? Math.max(...known.filter((one) => !isGivenUpPoint(one, restored))));
  if (id === undefined || !known.includes(id)) {
    const choices = [...ids, ...names.map(({ name }) => name)].join(', ');
    const advice =
      ids.length === 0
        ? 'check the URL, and that the cluster had backup.enable=true'
        : `for --point, it has ${choices}`;
    throw new ObjectStoreError(
      'refused',
      `${bucket.url} has no backup point${wanted === undefined ? '' : ` ${wanted}`}; ${advice}`,
    );
  }
  try {
    return await readOpenPoint(bucket, id);
  } catch (error) {
    if (!isLost(error)) throw error;
    const usable = ids.filter((one) => !isGivenUpPoint(one, restored));
    const other = usable.findLast((one) => one < id) ?? usable.find((one) => one > id);
    const advice =
      other === undefined
        ? 'the bucket has no other point'
        : `or continue with the ${other < id ? 'earlier' : 'later'} --point ${other}`;
    throw new ObjectStoreError('refused', `point ${id} is lost (${messageOf(error)}); put the object back, ${advice}`, {
      cause: error,
    });
  }
}

/** For a caller that knows the points. It reads three objects, while `openPoint` reads one of each point too. */
export async function readOpenPoint(bucket: Bucket, id: number): Promise<OpenPoint> {
  const point = await readPoint(bucket, id);
  const image = replayAll(emptyImage, decodeRecords(await readPointRecords(bucket, point)));
  return { point, image, ...(await readPointContent(bucket, point.snapshot)) };
}

export function partsOf({ image, partitions }: OpenPoint): Part[] {
  const node = { brokerId: noBroker, texts: new Map<string, string>() };
  const configs = new Map(
    [...image.topics.values()].map(({ id, name }) => [
      id as string,
      { name, ...resolveTopicConfig(image, name, node) },
    ]),
  );
  return partitions.map((part) => {
    const config = configs.get(part.topicId);
    assert(config !== undefined, 'the partitions of a point are those of its metadata');
    return { ...part, topic: config.name, isTiered: config.remoteStorageEnable, segmentBytes: config.segmentBytes };
  });
}

/** Each topic's life (its incarnation, which changes when a restore reuses its offsets) and end offsets at the point, by topic id. */
export function livesAt({ image, partitions }: OpenPoint): ReadonlyMap<TopicId, LifeAtPoint> {
  const lives = new Map(
    [...image.topics].map(([id, topic]) => [id, { life: lifeOf(topic), endOffsets: topic.partitions.map(() => 0) }]),
  );
  for (const { topicId, partition, endOffset } of partitions) {
    const endOffsets = lives.get(topicId as TopicId)?.endOffsets;
    if (endOffsets !== undefined) endOffsets[partition] = endOffset;
  }
  return lives;
}
