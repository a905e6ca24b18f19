import type { LeaderEpoch, Offset } from '@ottla/base';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { RecordBatchBuilder, setBatchBaseOffset, setBatchLeaderEpoch } from '@ottla/record-batch';
import { expect, test } from 'vitest';
import { compareBatches } from '../../src/plans/compare-batches.ts';

const compression = createNodeCompression();
const range = { compression, startOffset: 0, endOffset: 100, isCompacted: false };

/** Each letter is a record. */
function batch(offset: number, letters: string, leaderEpoch = 0): Uint8Array {
  const builder = new RecordBatchBuilder();
  for (const letter of letters) builder.tryAppend({ key: null, value: Buffer.from(letter), timestampMs: 1 });
  const bytes = builder.build(compression, nodeCrc32c);
  setBatchBaseOffset(bytes, 0, offset as Offset);
  setBatchLeaderEpoch(bytes, 0, leaderEpoch as LeaderEpoch);
  return bytes;
}

const source = [batch(0, 'ab'), batch(5, 'c'), batch(6, 'de')];

test('batches may differ in their leader epoch, and a page ends with its shorter side', () => {
  expect(compareBatches(source, [batch(0, 'ab', 7), batch(5, 'c', 8)], range)).toEqual({
    endOffset: 6,
    batches: 2,
    compactedRecords: 0,
  });
});

test.each([
  [[batch(0, 'ax')], /records at offset 1 differ/],
  [[batch(0, 'ab'), batch(6, 'de')], /the copy lacks .* offset 5/],
  [[batch(0, 'ab'), batch(2, 'c')], /the source lacks .* offset 2/],
])('a changed, missing or shifted record is a difference: %#', (copy, difference) => {
  expect(compareBatches(source, copy, range).difference).toMatch(difference);
});

test('in a compacted topic, records of one side are counted, and common ones must be equal', () => {
  const compacted = { ...range, isCompacted: true };

  expect(compareBatches(source, [batch(1, 'b'), batch(6, 'de')], compacted)).toEqual({
    endOffset: 8,
    batches: 3,
    compactedRecords: 2,
  });
  expect(compareBatches(source, [batch(1, 'x')], compacted).difference).toMatch(/offset 1 differ/);
});

test('an unreadable batch is equal to its copy, differs from other bytes, and may be gone after compaction', () => {
  const unreadable = batch(5, 'c').fill(0xff, -5);

  expect(compareBatches([unreadable], [unreadable], range).difference).toBeUndefined();
  expect(compareBatches([batch(5, 'c')], [unreadable], range).difference).toMatch(
    /offset 5 .* the copy cannot be read/,
  );
  expect(compareBatches([batch(6, 'de')], [unreadable, batch(6, 'de')], { ...range, isCompacted: true })).toEqual({
    endOffset: 8,
    batches: 2,
    compactedRecords: 1,
  });
});

test('records below the start do not count', () => {
  expect(compareBatches(source, [batch(1, 'b')], { ...range, startOffset: 1 }).difference).toBeUndefined();
});
