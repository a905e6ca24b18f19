/** The checks of the commands about the bucket and about restores. */

import type { ContinuedLife, TopicLife } from '@ottla/base';
import type {
  AdvanceTopicRestore,
  ArchivePointer,
  BucketRestore,
  BucketState,
  ChangeArchive,
  ChangeBucket,
  KeptPoint,
  LifeAtPoint,
  RaiseArchiveStart,
  ReportSharedEnds,
  RestoreCounts,
  RestoreSource,
  SealedEnds,
  SealTopic,
  SharedEnd,
  TopicSeal,
} from '@ottla/metadata-core';
import { type Check, fields, flag, integer, list, maybe, named, one, text } from './check.ts';

const ofLeader = { topicId: named, partition: integer, brokerId: integer, leaderEpoch: integer };

export const changeArchive: Check<ChangeArchive> = fields<ChangeArchive>({
  kind: one('changeArchive'),
  ...ofLeader,
  pointer: fields<ArchivePointer>({
    isTiered: flag,
    manifest: text,
    lastEpoch: integer,
    version: integer,
    era: integer,
    startOffset: integer,
    firstOffset: integer,
    endOffset: integer,
    stableOffset: integer,
    completeOffset: integer,
    bytes: integer,
    segments: integer,
    oldestEndOffset: integer,
    oldestMs: integer,
    uploadedAtMs: integer,
  }),
});

export const raiseArchiveStart: Check<RaiseArchiveStart> = fields<RaiseArchiveStart>({
  kind: one('raiseArchiveStart'),
  ...ofLeader,
  startOffset: integer,
});

export const changeBucket: Check<ChangeBucket> = fields<ChangeBucket>({
  kind: one('changeBucket'),
  expectedVersion: integer,
  bucket: fields<BucketState>({
    version: integer,
    owner: text,
    claim: integer,
    restored: maybe(fields<BucketRestore>({ era: integer, pointId: integer, firstEra: integer })),
    era: integer,
    points: list(
      fields<KeptPoint>({
        id: integer,
        takenAtMs: integer,
        snapshot: text,
        isComplete: flag,
        name: maybe(text),
        provedAtMs: maybe(integer),
        readSinceMs: maybe(integer),
        damage: maybe(text),
        heldUntilMs: maybe(integer),
        precedesDeletion: maybe(flag),
      }),
    ),
  }),
});

export const restoreSource: Check<RestoreSource> = fields<RestoreSource>({
  pointId: integer,
  takenAtMs: integer,
  topicId: named,
  name: text,
  offsets: integer,
  withGroups: flag,
  skipped: list(
    fields<RestoreSource['skipped'][number]>({
      topic: text,
      partition: integer,
      startOffset: integer,
      endOffset: integer,
    }),
  ),
});

export const advanceTopicRestore: Check<AdvanceTopicRestore> = fields<AdvanceTopicRestore>({
  kind: one('advanceTopicRestore'),
  topicId: named,
  list: one('coordinators', 'partitions'),
  partition: integer,
  counts: fields<RestoreCounts>({ offsets: integer, markers: integer, groups: integer, skippedGroups: integer }),
});

export const lifeAtPoint: Check<LifeAtPoint> = fields<LifeAtPoint>({
  life: fields<TopicLife>({
    id: text,
    originId: text,
    continues: list(
      fields<ContinuedLife>({
        id: text,
        endOffsets: list(integer),
        replacedAt: maybe(fields<NonNullable<ContinuedLife['replacedAt']>>({ endOffsets: list(integer) })),
      }),
    ),
  }),
  endOffsets: list(integer),
});

export const sealedEnds: Check<SealedEnds> = fields<SealedEnds>({ sealId: text, endOffsets: list(integer) });

export const sealTopic: Check<SealTopic> = fields<SealTopic>({
  kind: one('sealTopic'),
  topicId: named,
  seal: fields<TopicSeal>({ id: text, brokerId: integer }),
  isSealed: flag,
});

export const reportSharedEnds: Check<ReportSharedEnds> = fields<ReportSharedEnds>({
  kind: one('reportSharedEnds'),
  ends: list(fields<SharedEnd>({ topicId: named, partition: integer, leaderEpoch: integer, endOffset: integer })),
});
