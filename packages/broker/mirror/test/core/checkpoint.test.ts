import { expect, test } from 'vitest';
import {
  type CheckpointFacts,
  checkpointBefore,
  lastSourceEpoch,
  mayMissTombstones,
  renewedCheckpoint,
} from '../../src/core/checkpoint.ts';

const hourMs = 3_600_000;
const stored = {
  sourceEpoch: 5,
  sourceEpochOffset: 4,
  completeAtMs: 100 * hourMs,
  completeEndOffset: 8,
  skippedOffsets: 0,
  skippedEndOffset: 0,
};
const following = { kind: 'following', sourceEpoch: 5 } as const;
const skipping = (sourceStart: number) => ({ kind: 'skipping', sourceStart }) as const;
const inEpoch = (epoch: number) => ({ lastEpoch: { baseOffset: 10, epoch } });

/** A compacted copy that ends at 10, and was complete at hour 100. */
function atHour(hour: number, changed: Partial<CheckpointFacts> = {}): CheckpointFacts {
  return {
    stored,
    isCompacted: true,
    deleteRetentionMs: 24 * hourMs,
    startOffset: 0,
    highWatermark: 9,
    endOffset: 10,
    wallMs: hour * hourMs,
    ...changed,
  };
}

test('only a higher epoch of a partition that is or was compacted delays an append', () => {
  for (const epoch of [4, 5]) expect(checkpointBefore(atHour(110), following, inEpoch(epoch))).toBeUndefined();
  expect(
    checkpointBefore(atHour(110, { isCompacted: false, stored: undefined }), following, inEpoch(6)),
  ).toBeUndefined();
  for (const isCompacted of [true, false])
    expect(checkpointBefore(atHour(110, { isCompacted }), following, inEpoch(6))).toEqual({
      ...stored,
      sourceEpoch: 6,
      sourceEpochOffset: 10,
    });
});

test('the stored epoch does not hold for a log that lacks its batch', () => {
  expect([4, 5].map((endOffset) => lastSourceEpoch(atHour(100, { endOffset })))).toEqual([-1, 5]);
});

test('a skip counts once if the next leader repeats it, and not at the start of a new mirror', () => {
  const next = atHour(100, { stored: checkpointBefore(atHour(100), skipping(30), {}) });

  expect(checkpointBefore(next, skipping(30), {})).toBeUndefined();
  expect(checkpointBefore(next, skipping(35), {})?.skippedOffsets).toBe(25);
  expect(checkpointBefore(atHour(100, { stored: undefined, endOffset: 0 }), skipping(30), {})?.skippedOffsets).toBe(0);
});

test('tombstones may be missing after delete.retention.ms, and in a log that has lost its end', () => {
  const cases = [atHour(123), atHour(125), atHour(100, { endOffset: 7 }), atHour(125, { isCompacted: false })];

  expect(cases.map(mayMissTombstones)).toEqual([false, true, true, false]);
});

test('the time of a copy without records begins with its next batch', () => {
  const empty = atHour(200, { startOffset: 10 });

  expect(mayMissTombstones(empty)).toBe(false);
  expect(checkpointBefore(empty, following, inEpoch(5))?.completeAtMs).toBe(200 * hourMs);
});

test('the time is renewed when the copy has advanced by an hour, or the clock was set back', () => {
  expect(renewedCheckpoint(atHour(110), 9.5 * hourMs)).toBeUndefined();
  expect(renewedCheckpoint(atHour(110), 8 * hourMs)).toEqual({
    ...stored,
    completeAtMs: 102 * hourMs,
    completeEndOffset: 9,
  });
  expect(renewedCheckpoint(atHour(50), 0)?.completeAtMs).toBe(50 * hourMs);
});

test('an idle partition gets a new time after a resume', () => {
  const resumed = atHour(200, { stored: { ...stored, completeAtMs: -1 } });

  expect(renewedCheckpoint(resumed, 100 * hourMs)?.completeAtMs).toBe(200 * hourMs);
});
