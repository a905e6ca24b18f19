/** Writes the primitives of the record format into a buffer that grows. */
import { assert } from '@ottla/base';
import { encodeInto, isAscii, shortTextMax } from '../utf8.ts';

export class ByteWriter {
  #bytes = new Uint8Array(256);
  #length = 0;

  /** A copy of the written bytes. */
  finish(): Uint8Array {
    return this.#bytes.slice(0, this.#length);
  }

  /** The written bytes without a copy. Valid until the next write. */
  get view(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  /** Discards the content and keeps the memory. */
  clear(): void {
    this.#length = 0;
  }

  get length(): number {
    return this.#length;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length] = value;
    this.#length += 1;
  }

  /** Writes a safe integer >= 0 as a variable-length integer: 7 bits per byte, the lowest bits first. */
  unsigned(value: number): void {
    assert(Number.isSafeInteger(value) && value >= 0, 'an unsigned number is a safe integer of 0 or more');
    let rest = value;
    while (rest >= 128) {
      this.byte((rest % 128) + 128);
      rest = Math.floor(rest / 128);
    }
    this.byte(rest);
  }

  /** Writes the string and returns true if it is only ASCII. Otherwise writes nothing and returns false. */
  ascii(text: string): boolean {
    this.#reserve(text.length);
    const bytes = this.#bytes;
    const start = this.#length;
    if (text.length > shortTextMax && isAscii(text)) encodeInto(text, bytes.subarray(start));
    else
      for (let index = 0; index < text.length; index += 1) {
        const code = text.charCodeAt(index);
        if (code >= 0x80) return false;
        bytes[start + index] = code;
      }
    this.#length = start + text.length;
    return true;
  }

  /** Writes a string without unpaired surrogates. */
  wellFormed(text: string): void {
    this.#reserve(3 * text.length);
    this.#length += encodeInto(text, this.#bytes.subarray(this.#length));
  }

  bytes(value: Uint8Array): void {
    this.#reserve(value.length);
    this.#bytes.set(value, this.#length);
    this.#length += value.length;
  }

  #reserve(more: number): void {
    if (this.#length + more <= this.#bytes.length) return;
    const grown = new Uint8Array(Math.max(this.#bytes.length * 2, this.#length + more));
    grown.set(this.#bytes);
    this.#bytes = grown;
  }
}

/** The number of bytes that `unsigned` writes for this value. */
export function unsignedBytes(value: number): number {
  let bytes = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) bytes += 1;
  return bytes;
}
