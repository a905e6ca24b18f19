import type { BrokerId, TopicId, TopicLife } from '@ottla/base';
import type { TopicMirror } from './mirror.ts';
import type { PartitionState } from './partition.ts';

/** Where the replication factor of a topic comes from. With `default`, it grows with the cluster. */
export type ReplicationSource = 'default' | 'chosen';

/** A topic. The index of a partition is its position in the list. */
export interface TopicState {
  readonly id: TopicId;
  readonly name: string;
  readonly partitions: readonly PartitionState[];
  /** Missing for an internal topic, one from below the level of `replicaGrowth`, and one that a standby has copied. */
  readonly replicationSource?: ReplicationSource;
  /** The topic's incarnation; a restore or re-creation begins a new one. Missing in the first. Read it with `lifeOf`. */
  readonly life?: TopicLife;
  /** Missing unless a restore is about to replace the topic. */
  readonly seal?: TopicSeal;
  /** Missing unless the topic was made from a backup point. It stays after the end, so that a repeated request finds the result. */
  readonly restore?: TopicRestore;
  /** Missing unless a mirror has created the topic. It stays after a promotion, until the mirror is deleted. */
  readonly mirror?: TopicMirror;
}

/** Clients cannot write a sealed topic, so the point that undoes its replacement has all acknowledged records. */
export interface TopicSeal {
  /** Random. A topic that still has this seal has taken no write since it was set. */
  readonly id: string;
  /** The broker that serves the request to restore. */
  readonly brokerId: BrokerId;
}

/** The topic in a backup point from which another one is filled. */
export interface RestoreSource {
  readonly pointId: number;
  readonly takenAtMs: number;
  readonly topicId: TopicId;
  readonly name: string;
  /** The sum of the offset ranges of its partitions. */
  readonly offsets: number;
  readonly withGroups: boolean;
  /** The beginnings of partitions that are given up because of lost objects, also of internal topics. */
  readonly skipped: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly startOffset: number;
    readonly endOffset: number;
  }[];
}

/** The results of finished steps of a restore. */
export interface RestoreCounts {
  readonly offsets: number;
  /** The markers that were added for transactions which were open at the point. */
  readonly markers: number;
  readonly groups: number;
  /** Groups whose id belongs to another kind of group by now. */
  readonly skippedGroups: number;
}

export const noRestoreCounts: RestoreCounts = Object.freeze({ offsets: 0, markers: 0, groups: 0, skippedGroups: 0 });

/** The open steps of a restore. The leader of the partition does each one. Both lists only shrink. */
export interface TopicRestore {
  readonly source: RestoreSource;
  /** The partitions of `__consumer_offsets` whose groups lack their positions. */
  readonly coordinators: readonly number[];
  /** The partitions of the topic that lack records. */
  readonly partitions: readonly number[];
  readonly counts: RestoreCounts;
  /** Missing if no topic was replaced, and below the feature level of `restoredQueues`. */
  readonly replaced?: ReplacedTopic;
}

/** The topic that a restore has deleted. Its schedules go to the new one. */
export interface ReplacedTopic {
  readonly topicId: TopicId;
  /** The ends of the point, by partition, up to which its queues keep their state. Empty if it did not have all these records. */
  readonly endOffsets: readonly number[];
}

/** The topic that a restore has created to replace a deleted one. */
export function replacementOf(topics: Iterable<TopicState>, topicId: TopicId): TopicState | undefined {
  for (const topic of topics) if (topic.restore?.replaced?.topicId === topicId) return topic;
  return undefined;
}

/** Whether the topic is still being filled. Clients can neither read nor write it then. */
export function isRestoring(topic: TopicState | undefined): boolean {
  return topic?.restore !== undefined && topic.restore.coordinators.length + topic.restore.partitions.length > 0;
}
