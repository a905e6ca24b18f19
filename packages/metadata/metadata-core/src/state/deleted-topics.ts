/**
 * The ids of the topics that were deleted last. A node that was down learns from them which of its logs it may delete, also if it
 * gets a snapshot instead of the records. A topic that is merely absent from the metadata may have been lost with it.
 */
import type { TopicId } from '@ottla/base';
import { PersistentMap } from '../collections/persistent-map.ts';
import { deletedTopicsKept } from '../limits.ts';

/** Two groups of deletions. When `newer` is full it replaces `older`, so old ones are forgotten without tracking their order. */
export interface DeletedTopics {
  /** Empty, or `deletedTopicsKept` ids. */
  readonly older: Deletions;
  /** Fewer than `deletedTopicsKept` ids. */
  readonly newer: Deletions;
}

interface Deletions {
  /** The name of each deleted topic. It is empty if the deletion happened below the feature level of `topicLives`. */
  readonly ids: PersistentMap<TopicId, string>;
  readonly names: PersistentMap<string, true>;
}

const none: Deletions = { ids: PersistentMap.empty(), names: PersistentMap.empty() };

export const noDeletedTopics: DeletedTopics = Object.freeze({ older: none, newer: none });

/** Whether the deletion of this topic was committed. False also if that is too long ago. */
export function wasDeleted({ older, newer }: DeletedTopics, topicId: TopicId): boolean {
  return newer.ids.has(topicId) || older.ids.has(topicId);
}

/** Whether so many topics were deleted that `wasDeleted` may be false for a deleted one. */
export function mayHaveForgottenDeletions({ older }: DeletedTopics): boolean {
  return older.ids.size > 0;
}

/** Whether programs may have stored positions of a deleted topic with this name. */
export function wasNameUsed({ older, newer }: DeletedTopics, name: string): boolean {
  return newer.names.has(name) || older.names.has(name);
}

export function withDeleted(deleted: DeletedTopics, topicId: TopicId, name = ''): DeletedTopics {
  if (wasDeleted(deleted, topicId)) return deleted;
  const newer = { ids: deleted.newer.ids.set(topicId, name), names: deleted.newer.names.set(name, true) };
  return newer.ids.size < deletedTopicsKept ? { older: deleted.older, newer } : { older: newer, newer: none };
}

/** All deletions, in an order in which `withDeleted` builds the same groups. */
export function deletionsInOrder({ older, newer }: DeletedTopics): readonly (readonly [TopicId, string])[] {
  return [older, newer].flatMap(({ ids }) => [...ids].sort(([one], [other]) => (one < other ? -1 : 1)));
}
