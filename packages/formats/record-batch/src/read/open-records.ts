/** Returns the records of a batch as decompressed bytes. */
import { CodecId, type Compression, CompressionError, type DecompressionLimits } from '@ottla/base';
import { batchHeaderBytes } from '../layout.ts';
import { DECOMPRESSION_LIMITS } from '../limits.ts';
import { RecordBatchError } from '../record-batch-error.ts';
import { batchCodec, batchSizeBytes } from '../view/batch-view.ts';
import { malformed } from './varint-reader.ts';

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
export function openRecords(bytes: Uint8Array, at: number, reading: RecordReading): Uint8Array {
  if (reading.opened !== undefined) return reading.opened;
  const size = bytes.length - at < batchHeaderBytes ? -1 : batchSizeBytes(bytes, at);
  if (size < batchHeaderBytes || at + size > bytes.length) throw malformed('the batch is not whole');
  const records = plainView(bytes, at + batchHeaderBytes, at + size);
  const codec = batchCodec(bytes, at);
  if (codec === CodecId.none || records.length === 0) return records;
  try {
    const { compression, limits = DECOMPRESSION_LIMITS, ownership } = reading;
    const opened = compression.decompress(codec, records, limits, ownership);
    return plainView(opened, 0, opened.length);
  } catch (thrown) {
    if (!(thrown instanceof CompressionError)) throw thrown;
    throw new RecordBatchError(thrown.code, `The records of the batch cannot be opened: ${thrown.message}`, {
      cause: thrown,
    });
  }
}

/** A view of type `Uint8Array`, even if the batch is a Node `Buffer`, whose `slice` shares memory. */
function plainView(bytes: Uint8Array, startAt: number, endsAt: number): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset + startAt, endsAt - startAt);
}
