import type { BrokerId, TopicId } from '@ottla/base';
import {
  flag,
  integer,
  list,
  type ObjectOf,
  object,
  optional,
  orUndefined,
  type TypeOf,
  text,
  variant,
} from '../checks.ts';
import { archivePointer, bucketState } from '../records/archives.ts';
import { restoreCounts, restoreList, restoreSource, topicLife, topicSeal } from '../records/topics.ts';
import { NewTopic } from '../topics/commands.ts';

/** The fields of each command that only the current leader of a partition may give. */
const leaderFields = {
  topicId: text<TopicId>(),
  partition: integer(),
  brokerId: integer<BrokerId>(),
  leaderEpoch: integer(),
};
export type OfArchiveLeader = ObjectOf<typeof leaderFields>;

/** Replaces a pointer by one with the next version and the current era. */
export const ChangeArchive = variant('changeArchive', { ...leaderFields, pointer: archivePointer });
export type ChangeArchive = TypeOf<typeof ChangeArchive>;

/** Raises the start of a tiered partition. An upload in flight stays valid. */
export const RaiseArchiveStart = variant('raiseArchiveStart', { ...leaderFields, startOffset: integer() });
export type RaiseArchiveStart = TypeOf<typeof RaiseArchiveStart>;

/** Replaces the state of the bucket, if it still has `expectedVersion`. */
export const ChangeBucket = variant('changeBucket', { expectedVersion: integer(), bucket: bucketState });
export type ChangeBucket = TypeOf<typeof ChangeBucket>;

export const SealedEnds = object({
  sealId: text(),
  /** By partition. */
  endOffsets: list(integer()),
});
export type SealedEnds = TypeOf<typeof SealedEnds>;

/** Creates a topic that is closed to clients until its leaders have filled it from a backup point. */
export const BeginTopicRestore = variant('beginTopicRestore', {
  topic: NewTopic,
  /** A topic that is deleted in the same step, so that no client can create the name in between. */
  replacedId: orUndefined(text<TopicId>()),
  source: restoreSource,
  /** The source topic's incarnation and its end offsets at the point. Missing below the feature level of `topicLives`. */
  sourceLife: optional(object({ life: topicLife, endOffsets: list(integer()) })),
  /** The seal that the replaced topic must still have, and its ends under that seal. */
  sealed: optional(SealedEnds),
  /** See `TopicRestore`. */
  coordinators: list(integer()),
});
export type BeginTopicRestore = TypeOf<typeof BeginTopicRestore>;

/** Sets this seal if the topic has none, or removes it if the topic has it. */
export const SealTopic = variant('sealTopic', { topicId: text<TopicId>(), seal: topicSeal, isSealed: flag() });
export type SealTopic = TypeOf<typeof SealTopic>;

/** Reports a step whose records are committed. So it also counts if it comes from a deposed leader. */
export const AdvanceTopicRestore = variant('advanceTopicRestore', {
  topicId: text<TopicId>(),
  /** The list of `TopicRestore` that has the step. */
  list: restoreList,
  partition: integer(),
  counts: restoreCounts,
});
export type AdvanceTopicRestore = TypeOf<typeof AdvanceTopicRestore>;
