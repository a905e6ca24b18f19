import type { LeaderEpoch, Offset } from '@ottla/base';
import { noArchive } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import type { Manifest } from '../src/archive/manifest.ts';
import {
  type ArchiveChoice,
  type Candidate,
  chooseArchive,
  type FoundArchives,
  type ReplicaState,
} from '../src/core/archive-choice.ts';

/** Each digit of a history is the leader epoch of ten records. */
function logOf(history: string, startOffset = 0): ReplicaState['log'] {
  const epochs = Array.from(history, Number);
  return {
    startOffset: startOffset as Offset,
    endOffset: (10 * epochs.length) as Offset,
    epochOfOffset: (offset) => (epochs[Math.floor(offset / 10)] ?? -1) as LeaderEpoch,
    endOffsetForEpoch: (epoch) => {
      const last = epochs.findLastIndex((one) => one <= epoch);
      return { leaderEpoch: (epochs[last] ?? -1) as LeaderEpoch, endOffset: (10 * (last + 1)) as Offset };
    },
  };
}

/** A tiered archive with one segment for each digit. */
function archiveOf(history: string, era = 0, changes: Partial<Manifest> = {}): Candidate {
  const digits = Array.from(history, Number);
  const unused = {
    name: '',
    maxTimestampMs: 0,
    abortedOffset: 0,
    openOffset: 0,
    batchBytes: 0,
    indexBytes: 0,
    producerBytes: 0,
    uploadedAtMs: 0,
  };
  const manifest = {
    topic: 't',
    isTiered: true,
    isCompacted: false,
    startOffset: 0,
    firstOffset: 0,
    endOffset: 10 * digits.length,
    completeOffset: 0,
    removedTombstonesEnd: 0,
    bytes: 0,
    segmentCount: digits.length,
    pages: [],
    epochs: [...new Set(digits)].map((epoch) => [epoch, 10 * digits.indexOf(epoch)]),
    segments: digits.map((_, index) => ({ ...unused, startOffset: 10 * index, endOffset: 10 * index + 10 })),
  };
  return { manifest: { ...manifest, ...changes }, era };
}

const own = archiveOf('00');
const pointer = { ...noArchive, isTiered: true, manifest: 'own', endOffset: 20 };
const untiered = { pointer: { ...pointer, isTiered: false }, wantsTiers: false };

function choose(history: string, found: Partial<FoundArchives>, replica: Partial<ReplicaState> = {}): ArchiveChoice {
  return chooseArchive(
    { own, other: undefined, hasBranches: false, pages: new Map(), ...found },
    { log: logOf(history), pointer, startOffset: 0, wantsTiers: true, isLeader: true, ...replica },
  );
}

test('a log from an older copy continues with the newer archive of its cluster, and with its start', () => {
  const other = archiveOf('0001', 0, { startOffset: 15 });

  expect(choose('00', { other })).toMatchObject({ candidate: other, startOffset: 15, endOffset: 40, needsMark: false });
});

test('the end of a log yields to a later leader of its own cluster, but not to another cluster', () => {
  expect(choose('000', { other: archiveOf('0011') })).toMatchObject({ endOffset: 40, needsMark: false });
  expect(choose('000', { other: archiveOf('0011', 1000) })).toMatchObject({ candidate: own, needsMark: true });
});

test('the shorter archive of a mistaken restore is dropped without a mark, unless the log cannot confirm it', () => {
  const other = archiveOf('0', 1000);

  expect(choose('00', { other })).toMatchObject({ candidate: own, needsMark: false });
  expect(choose('', { other }, { isLeader: false })).toMatchObject({ candidate: own, needsMark: true });
});

test('an archive that has only served the backup does not replace a tiered one', () => {
  expect(choose('0000', { other: archiveOf('0000', 0, { isTiered: false }) })).toMatchObject({ candidate: own });
});

test('after the loss of the committed archive, an older one gets a mark, and one beyond the log does not', () => {
  const ahead = archiveOf('000000', 1000, { firstOffset: 40, startOffset: 40, epochs: [[3, 40]] });

  expect(choose('00', { own: undefined, other: archiveOf('0') })).toMatchObject({ endOffset: 10, needsMark: true });
  expect(choose('00', { own: undefined, other: ahead })).toMatchObject({ endOffset: 60, needsMark: false });
});

test('records that only the bucket has are not dropped because the restored topic was not tiered yet', () => {
  expect(choose('00', { own: undefined, other: archiveOf('000') }, untiered)).toMatchObject({ kind: 'refused' });
  expect(choose('00', { other: archiveOf('000') }, { wantsTiers: false })).toMatchObject({
    isTiered: false,
    needsMark: false,
  });
});

test.each([{ firstOffset: 10 }, { completeOffset: 30 }])('a backup with %o begins again with the log', (changes) => {
  const other = archiveOf('000', 0, { isTiered: false, ...changes });

  expect(choose('00', { own: undefined, other }, untiered)).toMatchObject({ candidate: undefined, endOffset: 0 });
});

test('a cut inside a page needs that page, and keeps its segments below the cut', () => {
  const { segments } = archiveOf('00011').manifest;
  const page = { ...segments[0]!, name: 'page', endOffset: 40 };
  const other = archiveOf('00011', 1000, { pages: [page], segments: segments.slice(4) });
  const pages = new Map([['page', segments.slice(0, 4)]]);

  expect(choose('0000', { other })).toEqual({ kind: 'needsPage', candidate: other, page });
  expect(choose('0000', { other, pages })).toMatchObject({ candidate: other, endOffset: 30, needsMark: true });
});

test('for all short histories, the log keeps its records against another cluster, and no tiered record is left out without a mark', () => {
  const histories = ['0', '00', '01', '000', '001', '002', '011', '0000', '0001', '0011', '0012', '0022'];
  for (const log of histories.filter((one) => one.startsWith('00')))
    for (const foreign of histories) {
      const choice = choose(log, { other: archiveOf(foreign, 1000) });
      if (choice.kind !== 'chosen') throw new Error(`${log} with ${foreign}: ${choice.kind}`);
      const kept = (choice.candidate === own ? '00' : foreign).slice(0, choice.endOffset / 10);

      expect([log, foreign, log.startsWith(kept) || kept.startsWith(log)]).toEqual([log, foreign, true]);
      expect([log, foreign, choice.needsMark || (kept.startsWith('00') && kept.startsWith(foreign))]).toEqual([
        log,
        foreign,
        true,
      ]);
    }
});
