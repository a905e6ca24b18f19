/**
 * Iterates over the records of one batch. It stores only positions. Keys, values and headers are created when they are
 * requested, so a caller that needs only offsets and timestamps does not pay for them.
 *
 * INV-BATCH-1: offsets strictly increase and lie between the batch's base and last offset. INV-BATCH-2: no byte outside
 * of the batch's records is read, whatever the records claim.
 */
import { CodecId, type Offset } from '@ottla/base';
import { batchHeaderBytes } from '../layout.ts';
import { COPY_BLOCK_BYTES } from '../limits.ts';
import type { RecordHeader } from '../record.ts';
import * as view from '../view/batch-view.ts';
import { openRecords, type RecordReading } from './open-records.ts';
import { readHeaders } from './read-headers.ts';
import { type InPlaceReader, RecordCopy } from './record-copy.ts';
import { malformed, VarintReader } from './varint-reader.ts';

export class RecordCursor {
  /** The offset of the current record. */
  offset: Offset;
  /** The timestamp of the current record, or the append time of the batch. */
  timestampMs = -1;
  /** The size of all records of the batch, after decompression. */
  readonly decodedBytes: number;

  #reader: VarintReader;
  #buffer: ArrayBufferLike;
  #byteOffset: number;
  readonly #baseOffset: number;
  readonly #baseTimestampMs: number;
  readonly #lastOffset: number;
  readonly #appendTimeMs: number | undefined;
  #recordsLeft: number;
  #keyAt = 0;
  #keyBytes = -1;
  #valueAt = 0;
  #valueBytes = -1;
  #endsAt = 0;

  /** Opens the batch at `at`. Throws a `RecordBatchError`. */
  constructor(bytes: Uint8Array, at: number, reading: RecordReading) {
    const records = openRecords(bytes, at, reading);
    this.decodedBytes = records.length;
    this.#reader = new VarintReader(records, 0, records.length);
    this.#buffer = records.buffer;
    this.#byteOffset = records.byteOffset;
    this.#baseOffset = view.batchBaseOffset(bytes, at);
    this.#lastOffset = view.batchLastOffset(bytes, at);
    this.#baseTimestampMs = view.batchBaseTimestamp(bytes, at);
    this.#recordsLeft = view.batchRecordCount(bytes, at);
    const hasAppendTime = view.batchTimestampType(bytes, at) === view.TimestampType.logAppendTime;
    this.#appendTimeMs = hasAppendTime ? view.batchMaxTimestamp(bytes, at) : undefined;
    this.offset = (this.#baseOffset - 1) as Offset;
    if (this.#recordsLeft < 0) throw malformed('the number of records is negative');
  }

  /**
   * Advances to the next record; false after the last one. Throws a `RecordBatchError`; the cursor must not be used
   * afterwards.
   */
  next(): boolean {
    const reader = this.#reader;
    if (this.#recordsLeft === 0) {
      if (reader.at !== reader.endsAt) throw malformed('bytes follow behind the last record');
      return false;
    }
    this.#recordsLeft -= 1;
    const length = reader.length();
    this.#endsAt = reader.at + length;
    reader.skipByte();
    this.#setOffsetAndTimestamp(reader.varlong(), reader.varint());
    this.#readKeyAndValue();
    return true;
  }

  /** Continues in a copy of the batch, which starts at `at`, so that the former bytes can be freed. */
  moveTo(bytes: Uint8Array, at: number): void {
    // The records of a compressed batch have a buffer of their own.
    if (view.batchCodec(bytes, at) !== CodecId.none) return;
    const recordsAt = at + batchHeaderBytes;
    const records = bytes.subarray(recordsAt, recordsAt + this.decodedBytes);
    this.#reader = new VarintReader(records, this.#reader.at, records.length);
    this.#buffer = records.buffer;
    this.#byteOffset = records.byteOffset;
  }

  /** Whether the current record has a key. */
  get hasKey(): boolean {
    return this.#keyBytes >= 0;
  }

  /** Whether the current record has a value. A record without one is a tombstone. */
  get hasValue(): boolean {
    return this.#valueBytes >= 0;
  }

  /** Whether the current record has headers. Without any, only their count follows the value. */
  get hasHeaders(): boolean {
    return this.#valueAt + Math.max(this.#valueBytes, 0) + 1 < this.#endsAt;
  }

  /** The key, as a view. */
  key(): Uint8Array | null {
    return this.#keyBytes < 0 ? null : this.#view(this.#keyAt, this.#keyBytes);
  }

  /** The value, as a view. */
  value(): Uint8Array | null {
    return this.#valueBytes < 0 ? null : this.#view(this.#valueAt, this.#valueBytes);
  }

  /** The key, without the cost of a view. */
  readKey<Key>(read: InPlaceReader<Key>): Key {
    return read(this.#reader.bytes, this.#keyAt, this.#keyBytes);
  }

  /** The value, without the cost of a view. */
  readValue<Value>(read: InPlaceReader<Value>): Value {
    return read(this.#reader.bytes, this.#valueAt, this.#valueBytes);
  }

  /** The headers. Their bytes are checked only by this call. Throws a `RecordBatchError`. */
  headers(): readonly RecordHeader[] {
    return readHeaders(this.#reader.bytes, this.#valueAt + Math.max(this.#valueBytes, 0), this.#endsAt);
  }

  /** The size of the key, the value and the headers of the current record. */
  get recordBytes(): number {
    return this.#endsAt - this.#keyAt;
  }

  /**
   * A copy of the current record, which does not keep its batch in memory. `previous` is the copy of an earlier record of the same
   * log. Small neighbours share one allocation, because one for each would cost more than reading them.
   */
  copy(previous?: RecordCopy): RecordCopy {
    const keyAt = this.#keyAt;
    let block = previous?.block;
    if (block?.baseOffset !== this.#baseOffset || this.#endsAt > block.startsAt + block.bytes.length) {
      const endsAt = Math.min(this.#reader.endsAt, Math.max(this.#endsAt, keyAt + COPY_BLOCK_BYTES));
      const bytes = this.#view(keyAt, endsAt - keyAt).slice();
      block = { bytes, buffer: bytes.buffer, baseOffset: this.#baseOffset, startsAt: keyAt };
    }
    const { startsAt } = block;
    return new RecordCopy(block, {
      offset: this.offset,
      timestampMs: this.timestampMs,
      keyAt: keyAt - startsAt,
      keyBytes: this.#keyBytes,
      valueAt: this.#valueAt - startsAt,
      valueBytes: this.#valueBytes,
      endsAt: this.#endsAt - startsAt,
    });
  }

  /** `subarray` takes longer, because it looks up the buffer and the class each time. */
  #view(at: number, length: number): Uint8Array {
    return new Uint8Array(this.#buffer, this.#byteOffset + at, length);
  }

  #setOffsetAndTimestamp(timestampDelta: number, offsetDelta: number): void {
    const offset = this.#baseOffset + offsetDelta;
    const timestampMs = this.#appendTimeMs ?? this.#baseTimestampMs + timestampDelta;
    if (offset <= this.offset || offset > this.#lastOffset) throw malformed('an offset is out of its order or range');
    if (!Number.isSafeInteger(offset)) throw malformed('an offset lies outside of the safe integers');
    if (!Number.isSafeInteger(timestampMs)) throw malformed('a timestamp lies outside of the safe integers');
    this.offset = offset as Offset;
    this.timestampMs = timestampMs;
  }

  /** Positions the reader after the whole record, and skips its headers. */
  #readKeyAndValue(): void {
    const reader = this.#reader;
    this.#keyBytes = reader.nullableLength();
    this.#keyAt = reader.at;
    reader.at += Math.max(this.#keyBytes, 0);
    this.#valueBytes = reader.nullableLength();
    this.#valueAt = reader.at;
    reader.at += Math.max(this.#valueBytes, 0);
    if (reader.at >= this.#endsAt) throw malformed('a record ends before its fields do');
    reader.at = this.#endsAt;
  }
}
