/**
 * Reads the primitives of the record format. Throws a `RecordFormatError` if a read passes the end or a value is out of
 * range.
 */

import { decode, shortTextMax } from '../utf8.ts';
import { RecordFormatError } from './record-format-error.ts';

export class ByteReader {
  readonly #bytes: Uint8Array;
  #at: number;
  #end: number;

  constructor(bytes: Uint8Array, start = 0, end: number = bytes.length) {
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
  }

  get remaining(): number {
    return this.#end - this.#at;
  }

  byte(): number {
    const value = this.#at < this.#end ? this.#bytes[this.#at] : undefined;
    if (value === undefined) throw truncated();
    this.#at += 1;
    return value;
  }

  /** A safe integer >= 0. */
  unsigned(): number {
    // A fast path for one byte, because nearly all numbers are small.
    const first = this.#at < this.#end ? this.#bytes[this.#at] : undefined;
    if (first !== undefined && first < 128) {
      this.#at += 1;
      return first;
    }
    let value = 0;
    for (let factor = 1; factor <= 2 ** 49; factor *= 128) {
      const next = this.byte();
      value += (next % 128) * factor;
      if (next < 128) {
        if (Number.isSafeInteger(value)) return value;
        break;
      }
    }
    throw new RecordFormatError('damaged', 'A number in a metadata record is out of range.');
  }

  /**
   * The remaining bytes as a string, if they are short and only ASCII, or long and valid UTF-8. Otherwise returns undefined
   * and reads nothing.
   */
  commonText(): string | undefined {
    const text = this.remaining > shortTextMax ? decode(this.#bytes.subarray(this.#at, this.#end)) : this.#ascii();
    if (text !== undefined) this.#at = this.#end;
    return text;
  }

  #ascii(): string | undefined {
    const codes: number[] = [];
    for (let at = this.#at; at < this.#end; at += 1) {
      const code = this.#bytes[at] ?? 0;
      if (code >= 0x80) return undefined;
      codes.push(code);
    }
    return String.fromCharCode.apply(undefined, codes);
  }

  /** A copy of the remaining bytes. */
  rest(): Uint8Array {
    const bytes = this.#bytes.slice(this.#at, this.#end);
    this.#at = this.#end;
    return bytes;
  }

  /** The index of the next byte. */
  get position(): number {
    return this.#at;
  }

  /** Skips `length` bytes. Throws if there are fewer. */
  skip(length: number): void {
    if (length > this.remaining) throw truncated();
    this.#at += length;
  }

  /** A reader over the next `length` bytes, which this one skips. */
  part(length: number): ByteReader {
    const start = this.#at;
    this.skip(length);
    return new ByteReader(this.#bytes, start, this.#at);
  }

  /** Goes back to a range of bytes that this reader has already passed. */
  moveTo(start: number, end: number): this {
    this.#at = start;
    this.#end = end;
    return this;
  }
}

function truncated(): RecordFormatError {
  return new RecordFormatError('damaged', 'A metadata record is truncated.');
}
