/**
 * The ids of the topics that were deleted last. A node that was down learns from them which of its logs it may delete, also if it
 * gets a snapshot instead of the records. A topic that is merely absent from the metadata may have been lost with it.
 */
import type { TopicId } from '@ottla/base';
import { PersistentMap } from '../collections/persistent-map.ts';
import { deletedTopicsKept } from '../limits.ts';

/** Two sets, so that old ids are forgotten without an order among them. */
export interface DeletedTopics {
  /** Empty, or `deletedTopicsKept` ids. */
  readonly older: PersistentMap<TopicId, true>;
  /** Fewer than `deletedTopicsKept` ids. */
  readonly newer: PersistentMap<TopicId, true>;
}

const none = PersistentMap.empty<TopicId, true>();

export const noDeletedTopics: DeletedTopics = Object.freeze({ older: none, newer: none });

/** Whether the deletion of this topic was committed. False also if that is too long ago. */
export function wasDeleted({ older, newer }: DeletedTopics, topicId: TopicId): boolean {
  return newer.has(topicId) || older.has(topicId);
}

export function withDeleted(deleted: DeletedTopics, topicId: TopicId): DeletedTopics {
  if (wasDeleted(deleted, topicId)) return deleted;
  const newer = deleted.newer.set(topicId, true);
  return newer.size < deletedTopicsKept ? { older: deleted.older, newer } : { older: newer, newer: none };
}

/** All ids, in an order in which `withDeleted` builds the same sets. */
export function deletedIds({ older, newer }: DeletedTopics): readonly TopicId[] {
  return [...[...older.keys()].sort(), ...[...newer.keys()].sort()];
}
