import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { RecordBatchBuilder } from '@ottla/record-batch';
import { expect, test } from 'vitest';
import { piecesOf } from '../src/archive/pieces.ts';

test.each([
  [0.5, [1, 1, 1, 1, 1]],
  [2, [2, 2, 1]],
  [2.5, [3, 2]],
  [9, [5]],
])('pieces of %d batches have whole batches, and together all five', (wanted, counts) => {
  const builder = new RecordBatchBuilder();
  builder.tryAppend({ key: null, value: new Uint8Array(10), timestampMs: 1 });
  const batch = builder.build(createNodeCompression(), nodeCrc32c);
  const pieces = piecesOf(Buffer.concat(Array.from({ length: 5 }, () => batch)), wanted * batch.length);
  expect(pieces.map(({ length }) => length / batch.length)).toEqual(counts);
});
