/** The records that create, delete and restore topics. */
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

const continuedLife = struct<ContinuedLife>({
  id: text(1),
  endOffsets: numbers(2),
  replacedAt: optional(
    struct<NonNullable<ContinuedLife['replacedAt']>>({ endOffsets: numbers(3) }),
    (at) => at.endOffsets.length === 0,
  ),
});

export const topicLife = struct<TopicLife>({ id: text(2), originId: text(3), continues: repeated(4, continuedLife) });

export const topicSeal = struct<TopicSeal>({ id: text(2), brokerId: number(3) });

export const restoreCounts = struct<RestoreCounts>({
  offsets: number(1),
  markers: number(2),
  groups: number(3),
  skippedGroups: number(4),
});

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
  coordinators: numbers(6),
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

  /** An operator has chosen the replication factor of a topic that had the default. */
  replicationChosen: recordKind(124, { topicId: text<TopicId>(1) }),

  /** Deletes a topic with its partitions and configs. */
  topicDeleted: recordKind(6, {
    topicId: text<TopicId>(1),
    /** Missing below the feature level of lives. */
    name: optional(text(2)),
  }),

  /** Sets the incarnation (life) of a topic: which offsets it shares with the topics that it was restored or mirrored from. */
  topicLifeSet: recordKind(57, { topicId: text<TopicId>(1), life: topicLife }),

  /** Seals a topic against writes, or opens it again. */
  topicSealSet: recordKind(58, { topicId: text<TopicId>(1), seal: orUndefined(topicSeal, (seal) => seal.id === '') }),

  /** Sets the `TopicRestore` of a topic that is filled from a recovery point. */
  topicRestoreSet: recordKind(55, { counts: restoreCounts, topicId: text<TopicId>(5), ...restoreFields }),

  /** One step of a restore is finished. */
  topicRestoreAdvanced: recordKind(56, {
    counts: restoreCounts,
    topicId: text<TopicId>(5),
    partition: number(6),
    /** The list of `TopicRestore` that has the step. */
    list: restoreList,
  }),
};
