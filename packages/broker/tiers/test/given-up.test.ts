import { noBucket } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import {
  type ArchiveHistory,
  inheritedPoints,
  isGivenUpArchive,
  laterOffsets,
  restoreAt,
} from '../src/core/given-up.ts';

/** `epochs` has the first offset of each leader epoch. */
function archive(epochs: Record<number, number>, endOffset: number, firstOffset = 0): ArchiveHistory {
  return { epochs: Object.entries(epochs).map(([epoch, start]) => [Number(epoch), start]), firstOffset, endOffset };
}

const old = archive({ 0: 0 }, 20);

test.each([
  ['an era that continues the one before it', [old, archive({ 0: 0, 1: 20 }, 30)], 0, '10-30'],
  ['an era whose retention has removed all common records', [old, archive({ 1: 25 }, 30, 25)], 0, '10-30'],
  ['an era from a restore at offset 15', [old, archive({ 0: 0, 900: 15 }, 18)], 0, '10-20 15-18'],
  ['an era from a restore that has written nothing', [old, archive({ 0: 0 }, 10)], 0, '10-20'],
  ['a later point without a manifest', [], 14, '10-14'],
  ['nothing later', [archive({ 0: 0 }, 10)], 10, ''],
])('each record after offset 10 is counted once with %s', (_, archives, pointsEnd, expected) => {
  const ranges = laterOffsets(10, archives, pointsEnd);

  expect(ranges.map(({ startOffset, endOffset }) => `${startOffset}-${endOffset}`).join(' ')).toBe(expected);
});

const restored = restoreAt(4, noBucket, 1000);

test('a further take-over keeps a given-up point only if it has a name', () => {
  const found = [4, 6, 8, 1002].map((id) => ({
    id,
    takenAtMs: 0,
    snapshot: '',
    isComplete: true,
    name: id === 8 ? 'audit' : undefined,
  }));

  const kept = inheritedPoints(found, { ...noBucket, restored, points: found.slice(0, 1) });

  expect(kept.map(({ id }) => id)).toEqual([4, 8, 1002]);
});

test('a restored cluster uses its own archives of all eras, and none of the old cluster', () => {
  expect([0, 1000, 2000].map((era) => isGivenUpArchive({}, era, restored))).toEqual([true, false, true]);
  expect(isGivenUpArchive({ restoredEra: 1000 }, 2000, restored)).toBe(false);
});
