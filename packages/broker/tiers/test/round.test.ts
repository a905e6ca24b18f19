import { noArchive } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { dueRound, type Round, type RoundFacts } from '../src/core/round.ts';

const pointer = {
  ...noArchive,
  version: 3,
  manifest: 'm',
  endOffset: 100,
  oldestEndOffset: 50,
  segments: 2,
  bytes: 2000,
};
const log = { sizeBytes: 2000, compactedOffset: 0, removedTombstonesEnd: 0 };
/** A backup that has all records. */
const idle: RoundFacts = {
  pointer,
  log,
  era: 0,
  wantsTiers: false,
  isWanted: true,
  uploads: true,
  hasLostObjects: false,
  pin: undefined,
  startOffset: 0,
  pendingOffset: 100,
  pendingBytes: 0,
  highWatermark: 100,
  isCompacted: false,
  origin: { compactedOffset: 0, removedTombstonesEnd: 0, uploadedAtMs: 0 },
  newestPointMs: 900,
  wallMs: 1000,
  expiryMs: 1000,
  config: { segmentBytes: 1024, uploadIntervalMs: 500, backupRetentionMs: 1000 },
};
const tiered = { wantsTiers: true, pointer: { ...pointer, isTiered: true } };
const compacted = { isCompacted: true, log: { ...log, compactedOffset: 80 } };
const few = { highWatermark: 101, pendingBytes: 10 };
const pin = { startOffset: 0, endOffset: 100 };

test.each<[string, Round | undefined, Partial<RoundFacts>]>([
  ['no change', undefined, {}],
  ['a take-over', 'reattach', { ...tiered, era: 1, hasLostObjects: true }],
  ['a take-over without an archive', undefined, { era: 1, isWanted: false, pointer: noArchive }],
  ['tiering is switched on', 'switch', { wantsTiers: true }],
  ['the backup is switched off', 'switch', { isWanted: false }],
  ['lost tiered objects', 'mend', { ...tiered, ...few, hasLostObjects: true }],
  ['lost objects of a backup, which the coordinator empties', undefined, { hasLostObjects: true }],
  ['a few records', undefined, few],
  ['a few records that a point needs', 'upload', { ...few, pin: { ...pin, endOffset: 101 } }],
  ['a few tiered records after the interval', 'upload', { ...tiered, ...few }],
  ['a few tiered records within the interval', undefined, { ...tiered, ...few, wallMs: 499 }],
  ['tiered records whose copying is off', undefined, { ...tiered, ...few, uploads: false }],
  ['a full segment', 'upload', { ...few, pendingBytes: 1024 }],
  ['a full segment that is not committed', undefined, { pendingBytes: 1024 }],
  ['a deleted segment', 'trim', { startOffset: 50 }],
  ['a deleted segment that a point needs', undefined, { startOffset: 50, pin }],
  ['tiny segments', 'rewrite', { pointer: { ...pointer, segments: 1000 } }],
  ['tiny tiered segments', undefined, { ...tiered, pointer: { ...tiered.pointer, segments: 1000 } }],
  ['twice the size of a compacted log', 'rewrite', { isCompacted: true, pointer: { ...pointer, bytes: 7000 } }],
  ['a compaction', 'rewrite', compacted],
  ['the removal of tombstones', 'rewrite', { log: { ...log, removedTombstonesEnd: 5 } }],
  ['a compaction within the retention', undefined, { ...compacted, expiryMs: 999 }],
  ['a compaction, with a clock in doubt', undefined, { ...compacted, expiryMs: -Infinity }],
  ['a compaction while a point waits', undefined, { ...compacted, pin }],
  ['a compaction before any point has used the archive', undefined, { ...compacted, newestPointMs: 0 }],
  ['a compaction before the upload', undefined, { ...compacted, origin: { ...compacted.log, uploadedAtMs: 0 } }],
  ['a compaction before the topic was tiered', undefined, { ...compacted, ...tiered }],
  ['a compaction, on a new leader', 'readOrigin', { ...compacted, origin: undefined }],
])('%s: the round is %s', (_, round, facts) => {
  expect(dueRound({ ...idle, ...facts })).toBe(round);
});
