import { expect, test } from 'vitest';
import { hasDiverged, stopReason } from '../src/core/stop-reasons.ts';

test('a divergence is recognised in the sentence that 0.10.0 has stored, and in a new one', () => {
  const stored = 'The source no longer has the copied records of partition 0 at offset 7, as after an unclean election';
  const copied = { link: 'old', topic: 'orders', partition: 0 };

  const reasons = [stored, stopReason('diverged', copied), stopReason('recreated', copied)];

  expect(reasons.map(hasDiverged)).toEqual([true, true, false]);
});
