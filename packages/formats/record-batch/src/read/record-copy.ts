/** A record that `RecordCursor.copy` has copied out of its batch, so that it stays valid when the batch's memory is reused. */
import type { RecordHeader } from '../record.ts';
import { readHeaders } from './read-headers.ts';

/** A copied range of the records of a batch. */
export interface CopiedBlock {
  readonly bytes: Uint8Array;
  /** `bytes.buffer`, cached because that getter is slow. */
  readonly buffer: ArrayBufferLike;
  /** The base offset of the batch. */
  readonly baseOffset: number;
  /** Where the range starts in the records of the batch. */
  readonly startsAt: number;
}

/** Reads a key or value in place. A length of -1 stands for null. It must neither keep nor change `bytes`, which hold other records too. */
export type InPlaceReader<Result> = (bytes: Uint8Array, at: number, length: number) => Result;

/** The positions are those in the block. A length of -1 stands for null. */
interface RecordLayout {
  readonly offset: number;
  readonly timestampMs: number;
  readonly keyAt: number;
  readonly keyBytes: number;
  readonly valueAt: number;
  readonly valueBytes: number;
  readonly endsAt: number;
}

export class RecordCopy {
  readonly block: CopiedBlock;
  readonly offset: number;
  readonly timestampMs: number;
  readonly #keyAt: number;
  readonly #keyBytes: number;
  readonly #valueAt: number;
  readonly #valueBytes: number;
  readonly #endsAt: number;

  constructor(block: CopiedBlock, layout: RecordLayout) {
    this.block = block;
    this.offset = layout.offset;
    this.timestampMs = layout.timestampMs;
    this.#keyAt = layout.keyAt;
    this.#keyBytes = layout.keyBytes;
    this.#valueAt = layout.valueAt;
    this.#valueBytes = layout.valueBytes;
    this.#endsAt = layout.endsAt;
  }

  /** The key, as a view. */
  key(): Uint8Array | null {
    return this.#keyBytes < 0 ? null : new Uint8Array(this.block.buffer, this.#keyAt, this.#keyBytes);
  }

  /** The value, as a view. */
  value(): Uint8Array | null {
    return this.#valueBytes < 0 ? null : new Uint8Array(this.block.buffer, this.#valueAt, this.#valueBytes);
  }

  readKey<Key>(read: InPlaceReader<Key>): Key {
    return read(this.block.bytes, this.#keyAt, this.#keyBytes);
  }

  readValue<Value>(read: InPlaceReader<Value>): Value {
    return read(this.block.bytes, this.#valueAt, this.#valueBytes);
  }

  /** The headers. Throws a `RecordBatchError`. */
  headers(): readonly RecordHeader[] {
    return readHeaders(this.block.bytes, this.#valueAt + Math.max(this.#valueBytes, 0), this.#endsAt);
  }

  /** A copy whose bytes can be changed without effect on this one. */
  clone(): RecordCopy {
    const keyAt = this.#keyAt;
    const bytes = this.block.bytes.slice(keyAt, this.#endsAt);
    const block = { ...this.block, bytes, buffer: bytes.buffer, startsAt: this.block.startsAt + keyAt };
    return new RecordCopy(block, {
      offset: this.offset,
      timestampMs: this.timestampMs,
      keyAt: 0,
      keyBytes: this.#keyBytes,
      valueAt: this.#valueAt - keyAt,
      valueBytes: this.#valueBytes,
      endsAt: bytes.length,
    });
  }
}
