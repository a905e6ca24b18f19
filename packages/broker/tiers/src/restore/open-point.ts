import { assert } from '@ottla/base';
import { type MetadataImage, noBroker, resolveTopicConfig } from '@ottla/metadata-core';
import type { Point, PointContent, PointPartition } from '../bucket/catalog.ts';

/** A point with its metadata. */
export interface OpenPoint extends PointContent {
  readonly point: Point;
  readonly image: MetadataImage;
}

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
