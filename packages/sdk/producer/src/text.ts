/**
 * Gets text into batches with few allocations, which are otherwise a large part of a send. Short ASCII text stays a string until the batch
 * copies it: it is a *binary string*, with one character for each byte. Other text is encoded into shared blocks of memory.
 */
import { bytesOfJson, isBytes, jsonTextOf, type Serializer, serdes, shown } from '@ottla/client-core';
import { type RecordData, writeCharacters } from '@ottla/record-batch';
import { keptTextLengthMax, packedTextLengthMax, spareTextBlocksMax, textBlockBytes } from './limits.ts';

const encoder = new TextEncoder();
const bytesOfText = (text: string): Uint8Array => encoder.encode(text);
const utf8BytesPerUnitMax = 3;
/** Up to this length, a loop is faster than a call of native code. */
const loopedLengthMax = 16;
/** The native method behind `write`, which spends more time on its arguments than on a short string. */
const native = Buffer.prototype as {
  latin1Write(this: Uint8Array, binary: string, at: number, length: number): number;
};

/** A serializer of our own that may return a binary string in place of bytes. From any other serializer, a string is an error. */
export class BinarySerializer implements Serializer<unknown> {
  readonly serialize: Serializer<unknown>['serialize'];

  constructor(serialize: (value: unknown, topic: string) => RecordData | null) {
    this.serialize = serialize as Serializer<unknown>['serialize'];
  }
}

/** For a caller whose keys and values are bytes or binary strings already, as those of Streams. */
export const binarySerializer: BinarySerializer = new BinarySerializer((value) => value as RecordData);

/** The default serializer: strings are encoded as UTF-8, bytes stay unchanged. */
export const plainSerializer: Serializer<unknown> = {
  serialize: (value) => {
    if (typeof value === 'string') return bytesOfText(value);
    if (isBytes(value)) return value;
    throw new TypeError(`it is ${shown(value)}; without a serializer only text and bytes can be sent`);
  },
};

/** Encodes the text of one producer. */
export class TextPacker {
  #block: Uint8Array = new Uint8Array(0);
  #usedBytes = 0;
  /** Full blocks are used again. As garbage outside the heap, they can make V8 run a full collection for every 10 MB of text. */
  readonly #spareBlocks: Uint8Array[] = [];

  /**
   * A faster equivalent of a built-in serializer of text; any other one is returned as it is. Like the buffers of the application, its
   * results are valid until `send` returns.
   */
  replace<Data>(serializer: Serializer<Data>): Serializer<Data> {
    const builtIn = serializer as Serializer<unknown>;
    if (builtIn === serdes.json)
      return new BinarySerializer((value) => (value === undefined ? null : this.#pack(jsonTextOf(value), bytesOfJson)));
    if (builtIn !== plainSerializer && builtIn !== serdes.string) return serializer;
    return new BinarySerializer((value, topic) =>
      typeof value === 'string' ? this.#pack(value, bytesOfText) : builtIn.serialize(value, topic),
    );
  }

  #pack(text: string, encodeLong: (text: string) => Uint8Array): RecordData {
    if (text.length <= keptTextLengthMax && Buffer.byteLength(text) === text.length) return text;
    if (text.length > packedTextLengthMax) return encodeLong(text);
    if (this.#block.length - this.#usedBytes < text.length * utf8BytesPerUnitMax) {
      // oxlint-disable-next-line ottla/contained-callbacks -- `#keep` cannot throw
      void Promise.resolve(this.#block).then((full) => this.#keep(full));
      this.#block = this.#spareBlocks.pop() ?? new Uint8Array(textBlockBytes);
      this.#usedBytes = 0;
    }
    const at = this.#usedBytes;
    this.#usedBytes += encoder.encodeInto(text, this.#block.subarray(at)).written;
    return this.#block.subarray(at, this.#usedBytes);
  }

  #keep(full: Uint8Array): void {
    if (full.length > 0 && this.#spareBlocks.length < spareTextBlocksMax) this.#spareBlocks.push(full);
  }
}

/** Copies a binary string into a batch. */
export function writeBinary(target: Uint8Array, binary: string, at: number): void {
  if (binary.length <= loopedLengthMax) writeCharacters(target, binary, at);
  else native.latin1Write.call(target, binary, at, binary.length);
}

export function bytesOfData(data: RecordData | null): Uint8Array | null {
  return typeof data === 'string' ? Buffer.from(data, 'latin1') : data;
}

/** An array for each length of a short key. */
const keyArrays: Uint8Array[] = [];

/** Like `bytesOfData` without an allocation. The result is valid until the next call. */
export function borrowedBytesOf(key: RecordData | null): Uint8Array | null {
  if (typeof key !== 'string' || key.length > keptTextLengthMax) return bytesOfData(key);
  const bytes = (keyArrays[key.length] ??= new Uint8Array(key.length));
  writeBinary(bytes, key, 0);
  return bytes;
}
