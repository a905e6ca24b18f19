/**
 * Builds one batch from records. Each record is copied when it is appended, so the caller may reuse its arrays
 * immediately. Records are written at their final position, after space for the header.
 *
 * States: open (accepts records) → built (no further call). A batch must contain at least one record.
 */
import { assert, type BufferPool, CodecId, type Compression, type Crc32c, type Offset } from '@ottla/base';
import { varintBytes } from '../encoding/varint.ts';
import { AttributeBit, BatchField, batchHeaderBytes } from '../layout.ts';
import { BATCH_BYTES_MAX, TIMESTAMP_MS_MAX } from '../limits.ts';
import type { NewRecord, RecordData } from '../record.ts';
import { GrowableBytes } from './growable-bytes.ts';
import { type BatchHeader, type BatchProducer, noProducer, writeBatchHeader } from './write-batch-header.ts';
import { type BinaryWriter, recordBodyBytes, writeRecord } from './write-record.ts';

/** The properties of a batch that are known before its first record. */
export interface RecordBatchOptions {
  /** Default: none. */
  readonly codec?: CodecId;
  /** The maximum size of the batch before compression. A single larger record is still accepted. Default: no limit. */
  readonly batchBytesMax?: number;
  /** The expected size of the batch. With it, the memory does not have to grow. Default: a small size. */
  readonly expectedBytes?: number;
  /** The pool for the batch's memory. `release` returns it. Default: new memory. */
  readonly buffers?: BufferPool | undefined;
  /** Copies keys and values that are binary strings. Default: `writeCharacters`. */
  readonly writeBinary?: BinaryWriter;
  /** Default: none. May also be set later with `setProducer`. */
  readonly producer?: BatchProducer;
  /** Default: false. */
  readonly transactional?: boolean;
  /** Marks the batch as a control batch, which only brokers write. Default: false. */
  readonly control?: boolean;
  /** The base of the records' timestamps. Default: the timestamp of the first record. */
  readonly baseTimestampMs?: number;
  /** Default: 0; the broker assigns another. */
  readonly baseOffset?: Offset;
  /** Replaces the timestamps of all records, and sets the timestamp type to log append time. */
  readonly logAppendTimeMs?: number;
}

/** Builds one batch. */
export class RecordBatchBuilder {
  readonly #options: RecordBatchOptions;
  readonly #target: GrowableBytes;
  readonly #bytesMax: number;
  #producer: BatchProducer;
  #baseTimestampMs: number | undefined;
  #maxTimestampMs = -1;
  #count = 0;
  #built = false;

  constructor(options: RecordBatchOptions = {}) {
    this.#options = options;
    this.#target = new GrowableBytes(batchHeaderBytes, options.expectedBytes, options.buffers);
    this.#bytesMax = Math.min(options.batchBytesMax ?? BATCH_BYTES_MAX, BATCH_BYTES_MAX);
    this.#producer = options.producer ?? noProducer;
    this.#baseTimestampMs = options.baseTimestampMs;
  }

  /** The number of appended records. */
  get recordCount(): number {
    return this.#count;
  }

  /** The size of the batch before compression. */
  get estimatedSizeBytes(): number {
    return this.#target.length;
  }

  /** Appends a record, or returns false if the batch is full. An empty batch accepts any record below 2 GiB. */
  tryAppend(record: NewRecord<RecordData>): boolean {
    assert(!this.#built, 'records are appended before the batch is built');
    assert(isTimestamp(record.timestampMs), 'a timestamp is an integer of milliseconds from -1 to TIMESTAMP_MS_MAX');
    const base = this.#baseTimestampMs ?? record.timestampMs;
    const positioned = { record, offsetDelta: this.#count, timestampDelta: record.timestampMs - base };
    const bodyBytes = recordBodyBytes(positioned);
    if (!this.#hasRoom(varintBytes(bodyBytes) + bodyBytes)) return false;
    writeRecord(this.#target, positioned, bodyBytes, this.#options.writeBinary);
    this.#baseTimestampMs = base;
    this.#maxTimestampMs = Math.max(this.#maxTimestampMs, record.timestampMs);
    this.#count += 1;
    return true;
  }

  /** Sets the producer. Its id and sequence number are often known only when the batch is about to be sent. */
  setProducer(producer: BatchProducer): void {
    assert(!this.#built, 'the producer is set before the batch is built');
    this.#producer = producer;
  }

  /** The finished batch. The bytes belong to the caller until `release`. */
  build(compression: Compression, crc32c: Crc32c): Uint8Array {
    assert(!this.#built, 'a batch is built once');
    assert(this.#count > 0, 'a batch that is built has at least one record');
    this.#built = true;
    const bytes = this.#withRecords(compression);
    writeBatchHeader(bytes, this.#header(), crc32c);
    return bytes;
  }

  /** Returns the memory of a built batch to its pool. Afterwards the batch must not be read or sent. */
  release(): void {
    assert(this.#built, 'a batch is released after it was built');
    this.#target.release();
  }

  #hasRoom(more: number): boolean {
    const size = this.#target.length + more;
    return size <= (this.#count === 0 ? BATCH_BYTES_MAX : this.#bytesMax);
  }

  /** The final records, with space for the header before them. */
  #withRecords(compression: Compression): Uint8Array {
    const { bytes, length } = this.#target;
    const codec = this.#options.codec ?? CodecId.none;
    if (codec === CodecId.none) return bytes.subarray(0, length);
    const compressed = compression.compress(codec, bytes.subarray(BatchField.records, length));
    const whole = new Uint8Array(batchHeaderBytes + compressed.length);
    whole.set(compressed, batchHeaderBytes);
    return whole;
  }

  #header(): BatchHeader {
    const { logAppendTimeMs, baseOffset } = this.#options;
    return {
      baseOffset: baseOffset ?? (0 as Offset),
      attributes: this.#attributes(),
      recordCount: this.#count,
      baseTimestampMs: this.#baseTimestampMs ?? -1,
      maxTimestampMs: logAppendTimeMs ?? this.#maxTimestampMs,
      producer: this.#producer,
    };
  }

  #attributes(): number {
    const { codec, transactional, control, logAppendTimeMs } = this.#options;
    return (
      (codec ?? CodecId.none) |
      (logAppendTimeMs === undefined ? 0 : AttributeBit.logAppendTime) |
      (transactional === true ? AttributeBit.transactional : 0) |
      (control === true ? AttributeBit.control : 0)
    );
  }
}

function isTimestamp(value: number): boolean {
  return Number.isInteger(value) && value >= -1 && value <= TIMESTAMP_MS_MAX;
}
