/** Memory for short encoded data. Each piece is written behind the previous one, and a full slab is left to the garbage collector. */
import { slabBytes } from '../limits.ts';

/** The native methods behind `toString` and `write`, which spend more time on their arguments than on a short text. */
export const native = Buffer.prototype as {
  utf8Slice(this: Uint8Array, start: number, end: number): string;
  utf8Write(this: Uint8Array, text: string, start: number, length: number): number;
  latin1Slice(this: Uint8Array, start: number, end: number): string;
  latin1Write(this: Uint8Array, text: string, start: number, length: number): number;
};

class Slab {
  bytes: Uint8Array = new Uint8Array(0);
  #memory = new ArrayBuffer(0);
  #end = 0;

  /** Returns an index of `bytes` with so much room behind it. It may replace `bytes`. */
  reserve(count: number): number {
    if (this.#end + count >= this.bytes.length) {
      this.#memory = new ArrayBuffer(slabBytes);
      this.bytes = new Uint8Array(this.#memory);
      this.#end = 0;
    }
    return this.#end;
  }

  /** The bytes from the reserved index to this one. They are never overwritten. */
  take(end: number): Uint8Array {
    const start = this.#end;
    this.#end = end;
    return new Uint8Array(this.#memory, start, end - start);
  }
}

export const slab: Slab = new Slab();
