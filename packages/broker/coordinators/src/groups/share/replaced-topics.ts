/**
 * When a restore replaces a topic, the state of its share groups moves to the new topic. Otherwise all restored jobs would run again, also
 * the cancelled ones.
 */
import type { TopicId } from '@ottla/base';
import type { CoordinatorRecord } from '../../machine.ts';
import type { ShareHead } from '../share-messages.ts';
import type { TopicsView } from '../topics-view.ts';
import type { Turn } from '../turn.ts';
import type { ShareGroup } from './share-group.ts';
import { deleteTopic, storeHead, storePage, storeTopic } from './share-records.ts';

/** Moves the state of all replaced topics. Call it before each use of the state: a coordinator misses deletions while it is loading. */
export function followReplacedTopics(turn: Turn, group: ShareGroup): void {
  const { topics } = turn;
  for (const id of group.topics.keys())
    if (topics.nameOf(id) === undefined && topics.continuationOf?.(id) !== undefined)
      turn.append(leaveTopic(group, id, topics));
}

/** Moves a deleted topic's state to its replacement, if any. The old state is deleted last, so an interrupted move can be completed. */
export function leaveTopic(group: ShareGroup, topicId: TopicId, topics: TopicsView): CoordinatorRecord[] {
  const state = group.topics.get(topicId);
  const next = state && topics.continuationOf?.(topicId);
  if (state === undefined || next === undefined) return deleteTopic(group, topicId);
  const records = [storeTopic(group, next.id, Math.min(state.addedFrom, next.endOffsets.length))];
  for (const [partition, endOffset] of next.endOffsets.entries()) {
    const { head, pages = [] } = state.partitions.get(partition) ?? {};
    if (head === undefined || group.partition(next.id, partition)?.head !== undefined) continue;
    const id = { topicId: next.id, partition };
    for (const [index, bytes] of pages) records.push(storePage(group, id, { index, bytes }));
    records.push(storeHead(group, id, restoredHead(head, endOffset)));
  }
  return records.concat(deleteTopic(group, topicId));
}

/** A restored topic has other leader epochs. Its leader drops what the pages record about offsets from `nextOffset` on. */
export function restoredHead(head: ShareHead, endOffset: number = Infinity): ShareHead {
  return {
    ...head,
    owner: '',
    leaderEpoch: -1,
    writtenEpoch: -1,
    sequence: 0,
    nextOffset: Math.min(head.nextOffset, endOffset),
    startOffset: Math.min(head.startOffset, endOffset),
    keptOffset: Math.min(head.keptOffset, endOffset),
  };
}
