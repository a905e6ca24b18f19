/** Copies some records of a batch, for a reader that gets only these. */
import type { Crc32c } from '@ottla/base';
import { BatchField, batchHeaderBytes, batchPrefixBytes } from '../layout.ts';
import { setBatchCrc } from '../view/batch-edit.ts';
import { batchBaseOffset, batchSizeBytes } from '../view/batch-view.ts';
import { VarintReader } from './varint-reader.ts';

/** `startOffset` is inclusive, and `endOffset` exclusive. */
interface OffsetRange {
  readonly startOffset: number;
  readonly endOffset: number;
}

/**
 * A batch with the records in the ascending ranges. They keep their offsets, as after compaction. The batch must not be
 * compressed. Throws a `RecordBatchError`.
 */
export function sliceBatch(bytes: Uint8Array, at: number, ranges: readonly OffsetRange[], crc32c: Crc32c): Uint8Array {
  const reader = new VarintReader(bytes, at + batchHeaderBytes, at + batchSizeBytes(bytes, at));
  const baseOffset = batchBaseOffset(bytes, at);
  const spans = [{ from: at, to: reader.at }];
  let count = 0;
  for (let index = 0; index < ranges.length && reader.at < reader.endsAt;) {
    const from = reader.at;
    const length = reader.length();
    const to = reader.at + length;
    reader.skipByte();
    reader.varlong();
    const offset = baseOffset + reader.varint();
    reader.at = to;
    while ((ranges[index]?.endOffset ?? Infinity) <= offset) index += 1;
    if (offset < (ranges[index]?.startOffset ?? Infinity)) continue;
    count += 1;
    const last = spans[spans.length - 1];
    if (last?.to === from) last.to = to;
    else spans.push({ from, to });
  }
  const slice = new Uint8Array(spans.reduce((sum, { from, to }) => sum + to - from, 0));
  let filled = 0;
  for (const { from, to } of spans) {
    slice.set(bytes.subarray(from, to), filled);
    filled += to - from;
  }
  const view = new DataView(slice.buffer);
  view.setInt32(BatchField.batchLength, slice.length - batchPrefixBytes);
  view.setInt32(BatchField.recordCount, count);
  setBatchCrc(slice, 0, crc32c);
  return slice;
}
