/** The checks of the command about links. */

import type { TopicId } from '@ottla/base';
import type {
  ChangeMirror,
  LinkDefinition,
  MirrorChange,
  MirrorCheckpoint,
  MirrorCheckpointReport,
  MirrorEnd,
  MirrorEndReport,
} from '@ottla/metadata-core';
import {
  bytes,
  type Check,
  fields,
  flag,
  integer,
  kinds,
  list,
  map,
  maybe,
  named,
  one,
  orNull,
  text,
} from './check.ts';

type Change<Kind> = Extract<MirrorChange, { readonly kind: Kind }>;

const definition = fields<LinkDefinition>({
  sourceClusterId: text,
  isPaused: flag,
  bytesPerSecond: integer,
  settings: map(text),
  secrets: bytes,
});

const changedDefinition = fields<Change<'update'>['definition']>({
  isPaused: maybe(flag),
  bytesPerSecond: maybe(integer),
  settings: maybe(map(text)),
  secrets: maybe(bytes),
});

const report = fields<MirrorEndReport>({
  topicId: named,
  partition: integer,
  leaderEpoch: integer,
  end: fields<MirrorEnd>({
    endOffset: integer,
    sourceEndOffset: integer,
    abortedTransactions: integer,
    isSealed: flag,
  }),
});

const checkpointReport = fields<MirrorCheckpointReport>({
  topicId: named,
  partition: integer,
  leaderEpoch: integer,
  checkpoint: fields<MirrorCheckpoint>({
    sourceEpoch: integer,
    sourceEpochOffset: integer,
    completeAtMs: integer,
    completeEndOffset: integer,
    skippedOffsets: integer,
    skippedEndOffset: integer,
  }),
});

export const changeMirror: Check<ChangeMirror> = fields<ChangeMirror>({
  kind: one('changeMirror'),
  link: text,
  change: kinds<MirrorChange>({
    create: fields<Change<'create'>>({ kind: one('create'), definition }),
    update: fields<Change<'update'>>({ kind: one('update'), definition: changedDefinition }),
    delete: fields<Change<'delete'>>({ kind: one('delete') }),
    note: fields<Change<'note'>>({ kind: one('note'), notes: map(orNull(text)) }),
    stop: fields<Change<'stop'>>({ kind: one('stop'), topicId: named, reason: text, warnsOfTombstones: maybe(flag) }),
    checkpoint: fields<Change<'checkpoint'>>({ kind: one('checkpoint'), reports: list(checkpointReport) }),
    promote: fields<Change<'promote'>>({ kind: one('promote'), topicIds: list(named<TopicId>) }),
    advance: fields<Change<'advance'>>({ kind: one('advance'), reports: list(report) }),
  }),
});
