/**
 * Checks the records of a produced batch before the append, and compresses the batch again if the topic uses another
 * codec. It is a worker task, because this takes long for large batches. For small batches the broker calls it
 * directly.
 */
import type { CodecId, ErrorCode, TaskTools, WorkerTask } from '@ottla/base';
import { ErrorCode as Code, CodecId as Codec } from '@ottla/base';
import { AttributeBit, BatchField, batchHeaderBytes, batchPrefixBytes } from '../layout.ts';
import { openRecords, type RecordReading } from '../read/open-records.ts';
import { RecordCursor } from '../read/record-cursor.ts';
import { timesOfRecords } from '../read/record-times.ts';
import { RecordBatchError } from '../record-batch-error.ts';
import { clientBatchRules } from '../validate/batch-rules.ts';
import { validateBatch } from '../validate/validate-batch.ts';
import { setBatchCrc } from '../view/batch-edit.ts';
import { batchAttributes, batchBaseTimestamp, batchCodec, batchRecordCount } from '../view/batch-view.ts';
import { writeInt16, writeInt32 } from '../view/big-endian.ts';

export interface PrepareBatchInput {
  /** One complete batch of a producer. */
  readonly batch: Uint8Array;
  /** The codec in which the batch is stored. */
  readonly codec: CodecId;
  /** The maximum size of a produced batch. */
  readonly batchBytesMax: number;
  /** The maximum number of records without a key to report. 0: records need no key. */
  readonly keylessMax: number;
  /** The limits of decompression, as in `DecompressionLimits`. */
  readonly outputBytesMax: number;
  readonly ratioMax: number;
}

/** Either an error or the results. */
export interface PrepareBatchOutput {
  readonly faultCode: ErrorCode;
  /** A sentence, empty if there is no error. */
  readonly faultMessage: string;
  /** Whether the batch exceeds the limits of decompression. */
  readonly isTooLargeToOpen: boolean;
  /** As in `RecordTimes`. */
  readonly earliestMs: number;
  readonly latestMs: number;
  /** The indexes of the records without a key. */
  readonly keyless: readonly number[];
  /** The batch to store, if the produced one has another codec or an irregular frame. */
  readonly recompressed: Uint8Array | undefined;
}

export const prepareBatchTask: WorkerTask<PrepareBatchInput, PrepareBatchOutput> = {
  name: 'record-batch.prepare-batch',
  run(input, tools) {
    try {
      return prepare(input, tools);
    } catch (thrown) {
      if (!(thrown instanceof RecordBatchError)) throw thrown;
      return faultOf(input, tools) ?? unreadable(thrown, input);
    }
  },
};

function prepare(input: PrepareBatchInput, tools: TaskTools): PrepareBatchOutput {
  const { batch, codec, keylessMax, outputBytesMax, ratioMax } = input;
  const { compression } = tools;
  const reading = { compression, limits: { outputBytesMax, ratioMax } };
  const regular = openIfRegular(batch, reading);
  // Kafka accepts some frames that other decoders reject, such as lz4 with a wrong checksum. They would stop those consumers.
  const recompresses = regular === undefined || batchCodec(batch, 0) !== codec;
  // A new checksum would hide an error in the old one, so the old one is checked here. If the batch stays unchanged,
  // the log checks it.
  const fault = recompresses ? faultOf(input, tools) : undefined;
  if (fault !== undefined) return fault;
  const records = regular ?? openRecords(batch, 0, reading, 'likeKafka');
  const times = timesOfRecords(records, {
    at: 0,
    endsAt: records.length,
    baseTimestampMs: batchBaseTimestamp(batch, 0),
    recordCount: batchRecordCount(batch, 0),
  });
  return {
    faultCode: Code.NONE,
    faultMessage: '',
    isTooLargeToOpen: false,
    earliestMs: times.earliestMs,
    latestMs: times.latestMs,
    keyless:
      keylessMax === 0 ? [] : findKeyless(new RecordCursor(batch, 0, { compression, opened: records }), keylessMax),
    recompressed: recompresses ? inCodec(batch, records, codec, tools) : undefined,
  };
}

function openIfRegular(batch: Uint8Array, reading: RecordReading): Uint8Array | undefined {
  try {
    return openRecords(batch, 0, reading, 'regular');
  } catch (thrown) {
    if (thrown instanceof RecordBatchError && thrown.code === 'corrupt') return undefined;
    throw thrown;
  }
}

const noFault = {
  faultCode: Code.NONE,
  faultMessage: '',
  isTooLargeToOpen: false,
  earliestMs: -1,
  latestMs: -1,
  keyless: [],
  recompressed: undefined,
} as const;

function faultOf({ batch, batchBytesMax }: PrepareBatchInput, { crc32c }: TaskTools): PrepareBatchOutput | undefined {
  const fault = validateBatch(batch, 0, batch.length, clientBatchRules(crc32c, { batchBytesMax }));
  return fault === undefined ? undefined : { ...noFault, faultCode: fault.code, faultMessage: fault.text };
}

function unreadable(error: RecordBatchError, { outputBytesMax }: PrepareBatchInput): PrepareBatchOutput {
  if (error.code !== 'tooLarge') {
    const faultCode = error.code === 'unsupported' ? Code.UNSUPPORTED_COMPRESSION_TYPE : Code.INVALID_RECORD;
    return { ...noFault, faultCode, faultMessage: error.message };
  }
  const faultMessage = `the records of the batch have more than ${outputBytesMax} bytes when they are decompressed; send fewer in a batch`;
  return { ...noFault, faultCode: Code.MESSAGE_TOO_LARGE, faultMessage, isTooLargeToOpen: true };
}

function findKeyless(cursor: RecordCursor, most: number): number[] {
  const found: number[] = [];
  for (let index = 0; found.length < most && cursor.next(); index += 1) if (!cursor.hasKey) found.push(index);
  return found;
}

/** The header is kept, except for codec, length and checksum. */
function inCodec(
  batch: Uint8Array,
  records: Uint8Array,
  codec: CodecId,
  { compression, crc32c }: TaskTools,
): Uint8Array {
  const stored = codec === Codec.none ? records : compression.compress(codec, records);
  const bytes = new Uint8Array(batchHeaderBytes + stored.length);
  bytes.set(batch.subarray(0, batchHeaderBytes));
  bytes.set(stored, batchHeaderBytes);
  writeInt32(bytes, BatchField.batchLength, bytes.length - batchPrefixBytes);
  writeInt16(bytes, BatchField.attributes, (batchAttributes(batch, 0) & ~AttributeBit.codecMask) | codec);
  setBatchCrc(bytes, 0, crc32c);
  return bytes;
}
