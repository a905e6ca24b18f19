import type { TopicId } from '@ottla/base';

/** A topic of the cluster, as a coordinator sees it. */
export interface ViewedTopic {
  readonly id: TopicId;
  readonly partitions: number;
}

/** The topics of the cluster at this moment. After a change, the coordinator is told `topicsChanged`. */
export interface TopicsView {
  find(name: string): ViewedTopic | undefined;
  /** The name of a topic; undefined if it was deleted. */
  nameOf(id: TopicId): string | undefined;
  names(): Iterable<string>;
  /** The topic that a restore has created to replace a deleted one, if their records are equal up to its ends. */
  continuationOf?(id: TopicId): { readonly id: TopicId; readonly endOffsets: readonly number[] } | undefined;
  /** Whether a stream application or a connector keeps its positions in this group, even if it is stopped. */
  hasOwner?(groupId: string): boolean;
}

/** A cluster without topics. */
export const noTopics: TopicsView = { find: () => undefined, nameOf: () => undefined, names: () => [] };
