/**
 * A compressed batch that is too large after decompression: the error has the option, its value and the required size.
 */
import { CodecId } from '@ottla/base';
import { CorruptBatchError } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { PartitionReader } from '../../src/fetching/partition-reader.ts';
import { batch, ports } from '../batches.ts';

const value = 'x'.repeat(400_000);

/** The first value of a batch, read with this limit. */
function readWith(maxDecompressedBatchBytes: number, codec: CodecId): string {
  const reader = new PartitionReader({ topic: 'orders', partition: 3 }, { ...ports, maxDecompressedBatchBytes });
  reader.seek(7);
  reader.push(batch(7, [value], { codec }), []);
  return new TextDecoder().decode(reader.peek()?.value() ?? new Uint8Array(0));
}

test.each([CodecId.gzip, CodecId.snappy, CodecId.lz4, CodecId.zstd])(
  'a consumer that follows the advice in the error can read the batch (codec %i)',
  (codec) => {
    let message = '';
    try {
      readWith(100_000, codec);
    } catch (error) {
      expect(error).toBeInstanceOf(CorruptBatchError);
      message = (error as Error).message;
    }

    expect(message).toContain('orders-3 from offset 7');
    expect(message).toContain('than the option maxDecompressedBatchBytes allows (100000)');
    const needed = Number(/set it to at least (\d+)/.exec(message)?.[1]);
    expect(readWith(needed, codec)).toBe(value);
  },
);
