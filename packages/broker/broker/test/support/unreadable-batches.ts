/** Compressed batches with a valid CRC and a valid header, whose records cannot be read. */
import { gzipSync } from 'node:zlib';
import { CodecId } from '@ottla/base';
import { nodeCrc32c } from '@ottla/platform-node';
import { BatchField, batchHeaderBytes, batchPrefixBytes, setBatchCrc } from '@ottla/record-batch';
import { type BatchOptions, batchOf } from './batches.ts';

export const flaws = ['damaged data', 'a bomb', 'too high a count', 'too low a count'] as const;
export type Flaw = (typeof flaws)[number];

/** The header claims one record for each value. */
export function unreadableBatch(flaw: Flaw, options: BatchOptions): Uint8Array {
  const { values } = options;
  const gzipped = (some: readonly string[]): Uint8Array => batchOf({ ...options, values: some, codec: CodecId.gzip });
  const data = {
    'damaged data': () => Buffer.from('this is not gzip, and it is long enough to resemble records'),
    'a bomb': bomb,
    'too high a count': () => gzipped(values.slice(1)).subarray(batchHeaderBytes),
    'too low a count': () => gzipped([...values, 'one more']).subarray(batchHeaderBytes),
  }[flaw]();
  const batch = Buffer.concat([gzipped(values).subarray(0, batchHeaderBytes), data]);
  batch.writeInt32BE(batch.length - batchPrefixBytes, BatchField.batchLength);
  setBatchCrc(batch, 0, nodeCrc32c);
  return batch;
}

/** 160 MiB of zeros, as gzip members of 1 MiB each. */
function bomb(): Uint8Array {
  const member = gzipSync(Buffer.alloc(2 ** 20));
  return Buffer.concat(Array.from({ length: 160 }, () => member));
}
