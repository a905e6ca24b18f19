/** The checks of the commands about the bucket. */
import type {
  ArchivePointer,
  BucketState,
  ChangeArchive,
  ChangeBucket,
  KeptPoint,
  RaiseArchiveStart,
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
      }),
    ),
  }),
});
