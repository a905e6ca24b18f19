/**
 * The metadata records that create, delete and restore topics. `state/topic.ts` explains the fields.
 *
 * Suppose an operator replaces `orders` by its state in a recovery point. `topicSealSet` first stops the writes to the old topic. The new topic
 * reuses offsets, so `topicLifeSet` gives it a new incarnation (`TopicLife`). `topicRestoreSet` lists the partitions to fill, and each
 * `topicRestoreAdvanced` takes one off the list. The progress is in the metadata, so a new leader continues the restore.
 *
 * The fields of a `struct` are stored among those of its parent, and share its tags. So `topicLife` starts at tag 2, after the topic id.
 */
import type { ContinuedLife, TopicId, TopicLife } from '@ottla/base';
import * as check from '../checks.ts';
import {
  converted,
  type FieldTable,
  flag,
  nested,
  number,
  numbers,
  optional,
  optionalIndexIn,
  orUndefined,
  recordKind,
  repeated,
  struct,
  text,
} from '../encoding/fields.ts';
import type { ReplacedTopic, RestoreCounts, RestoreSource, TopicRestore, TopicSeal } from '../state/topic.ts';

/** An earlier incarnation, and the offsets below which it has the same records as the present one. */
const continuedLife = struct<ContinuedLife>({
  id: text(1),
  endOffsets: numbers(2),
  replacedAt: optional(
    struct<NonNullable<ContinuedLife['replacedAt']>>({ endOffsets: numbers(3) }),
    (at) => at.endOffsets.length === 0,
  ),
});

export const topicLife = struct<TopicLife>({ id: text(2), originId: text(3), continues: repeated(4, continuedLife) });

/** A random id for this seal, and the broker that serves the restore. */
export const topicSeal = struct<TopicSeal>({ id: text(2), brokerId: number(3) });

/** The numbers of restored offsets, added transaction markers, and restored and skipped groups. */
export const restoreCounts = struct<RestoreCounts>({
  offsets: number(1),
  markers: number(2),
  groups: number(3),
  skippedGroups: number(4),
});

/** The start of a partition that cannot be restored, because its objects in the bucket are lost. */
const skippedRange = struct<RestoreSource['skipped'][number]>({
  topic: text(1),
  partition: number(2),
  startOffset: number(3),
  endOffset: number(4),
});

export const restoreSource = struct<RestoreSource>({
  pointId: number(8),
  takenAtMs: number(9),
  topicId: text(10),
  name: text(11),
  offsets: number(12),
  withGroups: flag(13),
  skipped: repeated(14, skippedRange),
});

const restoreFields = {
  /** The partitions of `__consumer_offsets` whose groups still need their offsets. */
  coordinators: numbers(6),
  /** The partitions of the topic that still need their records. */
  partitions: numbers(7),
  source: restoreSource,
  replaced: optional(nested(30, struct<ReplacedTopic>({ topicId: text(1), endOffsets: numbers(2) }))),
} satisfies FieldTable<Omit<TopicRestore, 'counts'>>;

export const restoreList = converted(check.oneOf('coordinators', 'partitions'), flag(7), {
  store: (list) => list === 'coordinators',
  load: (isCoordinators) => (isCoordinators ? 'coordinators' : 'partitions'),
});

export const topicKinds = {
  /** Creates a topic without partitions. Records for the partitions follow. */
  topicCreated: recordKind(5, {
    topicId: text<TopicId>(1),
    name: text(2),
    replicationSource: optionalIndexIn(3, ['default', 'chosen']),
  }),

  /** An operator has chosen the replication factor of a topic that had the default. It then stops growing with the cluster. */
  replicationChosen: recordKind(124, { topicId: text<TopicId>(1) }),

  /** Deletes a topic with its partitions and configs. */
  topicDeleted: recordKind(6, {
    topicId: text<TopicId>(1),
    /** Lets a later topic with this name know that it is a new incarnation. Missing at feature levels without incarnations. */
    name: optional(text(2)),
  }),

  /** Sets the incarnation (life) of a topic: which offsets it shares with the topics that it was restored or mirrored from. */
  topicLifeSet: recordKind(57, { topicId: text<TopicId>(1), life: topicLife }),

  /** Seals a topic against writes while a restore is about to replace it, or opens it again. */
  topicSealSet: recordKind(58, { topicId: text<TopicId>(1), seal: orUndefined(topicSeal, (seal) => seal.id === '') }),

  /** Sets the `TopicRestore` of a topic that is filled from a recovery point. */
  topicRestoreSet: recordKind(55, { counts: restoreCounts, topicId: text<TopicId>(5), ...restoreFields }),

  /** A leader has finished its step of a restore. Removes `partition` from the pending steps, and adds `counts` to the totals. */
  topicRestoreAdvanced: recordKind(56, {
    counts: restoreCounts,
    topicId: text<TopicId>(5),
    partition: number(6),
    /** The list of `TopicRestore` that has the step. */
    list: restoreList,
  }),
};
