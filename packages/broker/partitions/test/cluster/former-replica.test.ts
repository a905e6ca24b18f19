/** A log is deleted only if the metadata is newer: a restored copy of the metadata may know nothing of its last records. */
import { expect, test } from 'vitest';
import { wasRemovedAfter } from '../../src/cluster/former-replica.ts';

const restored = 1_000_000;

test.each([
  ['removed in the next epoch', 7, 8, true],
  ['removed after many epochs', 7, 900, true],
  ['in the epoch of the metadata', 8, 8, false],
  ['in a later epoch than the metadata', 9, 8, false],
  ['in the epoch of a copy that was restored', 8, 8 + restored, false],
  ['in later epochs than a copy that was restored', 60, 8 + restored, false],
  ['in earlier epochs than a copy that was restored', 3, 8 + restored, false],
])('a log whose last record is %s', (_, lastEpoch, leaderEpoch, isRemoved) => {
  expect(wasRemovedAfter(lastEpoch, leaderEpoch)).toBe(isRemoved);
});
