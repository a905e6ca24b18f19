import { describe, expect, test } from 'vitest';
import { type ArchiveFacts, type DeletionFacts, decideStarts, type LocalSegment } from '../src/index.ts';

/** Segments of 100 offsets and 1,000 bytes, each written at the time of its end offset. */
function segments(startOffset: number, endOffset: number): LocalSegment[] {
  return Array.from({ length: (endOffset - startOffset) / 100 }, (_, index) => {
    const end = startOffset + 100 * (index + 1);
    return {
      baseOffset: end - 100,
      endOffset: end,
      sizeBytes: 1000,
      maxTimestampMs: end,
      lastAppendMs: end,
      hasRecordTimes: false,
    };
  });
}

/** A leader at the time 1,000, whose files end at offset 500. */
function facts(config: Partial<DeletionFacts['config']>, others: Partial<DeletionFacts> = {}): DeletionFacts {
  return {
    config: { retentionMs: -1, retentionBytes: -1, retentionCheckIntervalMs: 1, ...config },
    leads: true,
    nowMs: 1000,
    localStart: 0,
    durableEnd: 500,
    highWatermark: 500,
    segments: segments(others.localStart ?? 0, 500),
    recordTimesFrom: 0,
    finishedEnd: 0,
    archive: undefined,
    ...others,
  };
}

const tiers = { retentionMs: -1, retentionBytes: 1, uploads: true };
const archive: ArchiveFacts = {
  isTiered: true,
  isVerified: true,
  isEmpty: false,
  startOffset: 0,
  endOffset: 300,
  copiedEnd: 300,
  pinnedOffset: Infinity,
};
const manifest = { segments: segments(0, 300), sizeBytes: 3000, endOffset: 300 };

describe('a partition without tiers', () => {
  test.each([
    [{ retentionMs: 750 }, 200, 'age'],
    [{ retentionMs: 0 }, 500, 'age'],
    [{ retentionBytes: 2500 }, 200, 'size'],
    [{ retentionBytes: 0 }, 400, 'size'],
  ])('with %o starts at %i, by %s', (config, to, reason) => {
    expect(decideStarts(facts(config))).toEqual({ files: { from: 0, to, reason } });
  });

  test.each<[string, Partial<DeletionFacts>]>([
    ['uncommitted records', { highWatermark: 150 }],
    ['unfinished jobs', { finishedEnd: 150 }],
    ['the records that a backup point waits for', { archive: { ...archive, isTiered: false, pinnedOffset: 150 } }],
  ])('keeps %s', (_, others) => {
    const starts = decideStarts(facts({ retentionMs: 0, keepsUnfinished: true }, { finishedEnd: 500, ...others }));

    expect(starts.files?.to).toBe(100);
  });

  test('deletes on a follower only what the leader has deleted', () => {
    const follower = facts({ retentionMs: 0, retentionBytes: 0 }, { leads: false });

    expect(decideStarts(follower)).toEqual({});
    expect(decideStarts({ ...follower, request: { offset: 42, reason: 'leader' } }).files?.to).toBe(42);
  });

  test('applies only the limit of size while the clock may be wrong', () => {
    const starts = decideStarts(facts({ retentionMs: 0, retentionBytes: 4000 }, { nowMs: -Infinity }));

    expect(starts.files).toEqual({ from: 0, to: 100, reason: 'size' });
  });

  test('asks for the timestamps of a copied segment before it deletes it', () => {
    expect(decideStarts(facts({ retentionMs: 0 }, { recordTimesFrom: 200 }))).toEqual({ unread: segments(0, 100)[0] });
  });
});

test.each([
  [850, undefined],
  [750, 200],
])('a segment from a clock that was ahead is as old as the next one (retention.ms=%i)', (retentionMs, to) => {
  const stamped = segments(0, 500).map((one, index) =>
    index === 0 ? { ...one, maxTimestampMs: 1e9, lastAppendMs: 1e9 } : one,
  );
  const uploaded = { archive, manifest: { ...manifest, segments: stamped.slice(0, 3) } };

  expect(decideStarts(facts({ retentionMs }, { segments: stamped })).files?.to).toBe(to);
  expect(decideStarts(facts({ retentionMs, tiers }, uploaded)).metadata?.to).toBe(to);
});

describe('a tiered partition', () => {
  test.each([true, false])('never takes the start of its files for its own (empty archive: %s)', (isEmpty) => {
    const starts = decideStarts(facts({ tiers }, { localStart: 300, archive: { ...archive, isEmpty } }));

    expect(starts).toEqual({});
  });

  test('deletes on a follower the files that the bucket has, and no others', () => {
    const starts = decideStarts(facts({ tiers, retentionMs: 0 }, { leads: false, archive, manifest }));

    expect(starts).toEqual({ files: { from: 0, to: 300, reason: 'localSize' } });
  });

  test('deletes nothing on a node without a bucket', () => {
    expect(decideStarts(facts({ tiers, retentionMs: 0 }))).toEqual({});
  });

  test.each([
    [{ retentionMs: 850 }, 100],
    [{ retentionMs: 550 }, 400],
    [{ retentionBytes: 3000 }, 200],
    [{ retentionBytes: 1000 }, 400],
  ])('with %o counts both tiers, and starts at %i', (config, to) => {
    expect(decideStarts(facts({ tiers, ...config }, { localStart: 200, archive, manifest })).metadata?.to).toBe(to);
  });

  test('lets no old file expire the uploaded segments that it has not seen', () => {
    const older = { segments: segments(0, 100), sizeBytes: 1000, endOffset: 100 };
    const expired = facts({ tiers, retentionMs: 0 }, { localStart: 300, archive });

    expect(decideStarts(expired).metadata).toBeUndefined();
    expect(decideStarts({ ...expired, manifest: older }).metadata?.to).toBe(100);
  });

  test('keeps its start while the bucket may be newer than the metadata', () => {
    const restored = facts({ tiers, retentionMs: 0 }, { archive: { ...archive, isVerified: false }, manifest });

    expect(decideStarts(restored).metadata).toBeUndefined();
  });

  test('begins with its files when tiering is switched off', () => {
    expect(decideStarts(facts({}, { localStart: 300, archive })).metadata).toEqual({
      from: 0,
      to: 300,
      reason: 'untiered',
    });
  });
});
