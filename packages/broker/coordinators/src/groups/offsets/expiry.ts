/** Which committed offsets have expired, as in Kafka (KIP-211). */
import { noTopicId } from '@ottla/base';
import type { CoordinatorRecord } from '../../machine.ts';
import { type ClassicGroup, GroupState } from '../classic/classic-group.ts';
import type { ConsumerGroup } from '../consumer/consumer-group.ts';
import { type Group, isSubscribedTo } from '../group.ts';
import { offsetRecord } from '../records.ts';
import type { Turn } from '../turn.ts';
import type { CommittedOffset } from './committed-offset.ts';

/**
 * Deletes the expired offsets of a group, and returns the records for that. Offsets of a deleted topic are deleted too, because no
 * coordinator was loaded if they are still there.
 */
export function expireOffsets(turn: Turn, group: Group): CoordinatorRecord[] {
  const records: CoordinatorRecord[] = [];
  const { id, offsets } = group;
  const since = group.consumer === undefined ? retentionStart(group.classic) : consumerRetentionStart(group.consumer);
  for (const topic of [...offsets.topics]) {
    const mayExpire = since !== undefined && !isSubscribedTo(group, topic);
    for (const [partition, offset] of offsets.ofTopic(topic)) {
      const isExpired = mayExpire && hasExpired(turn, offset, since(offset));
      // The deletion would also remove the offset of the open transaction.
      if (offsets.isPending(topic, partition)) continue;
      if (!isExpired && !isOfDeletedTopic(turn, offset)) continue;
      offsets.delete(topic, partition);
      records.push(offsetRecord(id, topic, partition, undefined));
    }
  }
  return records;
}

/**
 * When the retention of an offset begins. In a group without members it begins when the last one has left, so a consumer
 * that was stopped for a night finds its offsets although it committed them weeks ago. Undefined during a rebalance and
 * for members with unknown topics: then nothing expires.
 */
function retentionStart(group: ClassicGroup): ((offset: CommittedOffset) => number) | undefined {
  if (group.state === GroupState.empty) {
    const onlyStoresOffsets = group.protocolType === undefined;
    return ({ committedMs }) => (onlyStoresOffsets ? committedMs : Math.max(committedMs, group.stateSinceMs));
  }
  return group.state === GroupState.stable && group.topics !== undefined ? ({ committedMs }) => committedMs : undefined;
}

function consumerRetentionStart({ size, emptySinceMs }: ConsumerGroup): (offset: CommittedOffset) => number {
  return ({ committedMs }) => (size === 0 ? Math.max(committedMs, emptySinceMs) : committedMs);
}

/** The metadata of this node contain all topics for which offsets were committed before it became the coordinator. */
function isOfDeletedTopic({ topics }: Turn, { topicId }: CommittedOffset): boolean {
  return topicId !== noTopicId && topics.nameOf(topicId) === undefined;
}

function hasExpired({ now, settings }: Turn, { expiresMs }: CommittedOffset, sinceMs: number): boolean {
  return now.wallMs >= (expiresMs >= 0 ? expiresMs : sinceMs + settings.offsetsRetentionMs);
}
