/** A standby with the topic `orders`, whose one partition has the offsets 10 to 99 in its point. */
import type { TopicId } from '@ottla/base';
import { emptyImage, type MetadataImage, replayAll, type Site, type StandbyState } from '@ottla/metadata-core';
import type { SiteCut } from '@ottla/rpc';
import { cutOf } from '../../src/cuts.ts';

export const orders = '1'.repeat(32) as TopicId;
export const point = { takenAtMs: 1, isFinal: false, generation: 0, incomplete: [] };

export function siteWith(change: Partial<Site> = {}): StandbyState {
  const other = { clusterId: 'east', addresses: 'east:9093', connection: '{}' };
  const seen = { serial: 50, generation: 0 };
  const site: Site = {
    version: 1,
    phase: 'following',
    era: 1,
    leaderEpoch: 9,
    generation: 0,
    other,
    point,
    seen,
    ...change,
  };
  return replayAll(emptyImage, [
    { kind: 'siteSet', site },
    { kind: 'pointRangesSet', topicId: orders, ranges: { startOffsets: [10], endOffsets: [100] } },
  ]).standby!;
}

export function topicsWith(partitions: number): MetadataImage['topics'] {
  const { topics } = replayAll(emptyImage, [{ kind: 'topicCreated', topicId: orders, name: 'orders' }]);
  return topics.set(orders, { ...topics.get(orders)!, partitions: Array.from({ length: partitions }) });
}

export function cutAt(startOffset: number, endOffset: number, partition = 0): SiteCut {
  return { ...cutOf(orders, partition, undefined), startOffset, endOffset };
}
