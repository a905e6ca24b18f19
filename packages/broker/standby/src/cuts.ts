/** Converts the offset ranges of a recovery point between two forms: cuts, one per partition, in messages, and ranges in the metadata. */
import type { TopicId } from '@ottla/base';
import type { MetadataRecord, PointRanges, StandbyState } from '@ottla/metadata-core';
import type { SiteCut } from '@ottla/rpc';
import { ifChanged } from './followed-metadata.ts';

export function cutsByTopic(cuts: readonly SiteCut[]): Map<TopicId, SiteCut[]> {
  return Map.groupBy(cuts, ({ topicId }) => topicId as TopicId);
}

/** The cut of one partition, without leader or epochs (-1). It is empty if the point lacks that partition. */
export function cutOf(topicId: TopicId, partition: number, ranges: PointRanges | undefined): SiteCut {
  const startOffset = ranges?.startOffsets[partition] ?? 0;
  const endOffset = ranges?.endOffsets[partition] ?? 0;
  return {
    topicId,
    partition,
    startOffset,
    endOffset,
    stableOffset: endOffset,
    uncommittedOffsets: 0,
    lastEpoch: -1,
    leaderId: -1,
    leaderEpoch: -1,
    replicas: 0,
    deleteRetentionMs: 0,
  };
}

/** The records that replace the ranges of a site by those of these cuts. */
export function* rangeChanges({ ranges: before }: StandbyState, cuts: readonly SiteCut[]): Generator<MetadataRecord> {
  const topics = cutsByTopic(cuts);
  for (const topicId of new Set([...before.keys(), ...topics.keys()])) {
    const own = topics.get(topicId) ?? [];
    const after: PointRanges = {
      startOffsets: own.map(({ startOffset }) => startOffset),
      endOffsets: own.map(({ endOffset }) => endOffset),
    };
    yield* ifChanged(before.get(topicId), after, (ranges) => ({ kind: 'pointRangesSet', topicId, ranges }));
  }
}
