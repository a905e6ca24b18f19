/** Returns the records of a batch as decompressed bytes. */
import {
  CodecId,
  type Compression,
  CompressionError,
  type DecompressionBounds,
  type DecompressionLimits,
  type DecompressionMode,
} from '@ottla/base';
import { batchHeaderBytes } from '../layout.ts';
import { DECOMPRESSION_LIMITS } from '../limits.ts';
import { RecordBatchError } from '../record-batch-error.ts';
import { batchCodec, batchRecordCount, batchSizeBytes } from '../view/batch-view.ts';
import { malformed, VarintReader } from './varint-reader.ts';

/** What is needed to read the records of a batch. */
export interface RecordReading {
  readonly compression: Compression;
  /** Default: `DECOMPRESSION_LIMITS`. */
  readonly limits?: DecompressionLimits;
  /** The decompressed records, if they already exist. Then nothing is decompressed. */
  readonly opened?: Uint8Array;
  /** As in `Compression.decompress`: the records, and all keys and values in them, are then valid only until the next batch is opened. */
  readonly ownership?: 'borrowed';
}

/**
 * The bytes of the records in the batch at `at`: a view of the batch, or the decompressed data. Throws a
 * `RecordBatchError`.
 */
export function openRecords(
  bytes: Uint8Array,
  at: number,
  reading: RecordReading,
  mode: DecompressionMode | undefined = reading.ownership,
): Uint8Array {
  if (reading.opened !== undefined) return reading.opened;
  const size = bytes.length - at < batchHeaderBytes ? -1 : batchSizeBytes(bytes, at);
  if (size < batchHeaderBytes || at + size > bytes.length) throw malformed('the batch is not whole');
  const records = plainView(bytes, at + batchHeaderBytes, at + size);
  const codec = batchCodec(bytes, at);
  if (codec === CodecId.none || records.length === 0) return records;
  try {
    const { compression, limits = DECOMPRESSION_LIMITS } = reading;
    const mayHaveRest = mode === 'likeKafka' || (codec === CodecId.zstd && mode !== 'regular');
    const bounds = mayHaveRest ? untilLastRecord(limits, batchRecordCount(bytes, at)) : limits;
    const opened = compression.decompress(codec, records, bounds, mode);
    return plainView(opened, 0, opened.length);
  } catch (thrown) {
    if (!(thrown instanceof CompressionError)) throw thrown;
    throw new RecordBatchError(thrown.code, `The records of the batch cannot be opened: ${thrown.message}`, {
      cause: thrown,
    });
  }
}

/**
 * Lets decompression stop once all records are complete. A stored zstd batch may have data after its last record, or an unfinished frame.
 */
function untilLastRecord({ outputBytesMax, ratioMax }: DecompressionLimits, recordCount: number): DecompressionBounds {
  return { outputBytesMax, ratioMax, isComplete: (records) => hasExactly(recordCount, records) };
}

function hasExactly(recordCount: number, records: Uint8Array): boolean {
  const reader = new VarintReader(records, 0, records.length);
  try {
    for (let index = 0; index < recordCount; index += 1) {
      const length = reader.length();
      reader.at += length;
    }
    return reader.at === records.length;
  } catch {
    return false; // a record continues in the next frame
  }
}

/** A view of type `Uint8Array`, even if the batch is a Node `Buffer`, whose `slice` shares memory. */
function plainView(bytes: Uint8Array, startAt: number, endsAt: number): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset + startAt, endsAt - startAt);
}
