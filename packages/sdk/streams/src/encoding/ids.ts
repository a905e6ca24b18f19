/**
 * Stores keep keys and values as binary strings, with one character for each byte. Such a string is the key of a `Map`, sorts like its
 * bytes, and needs less memory than a `Uint8Array`. ASCII text is its own binary string.
 */
import { eventTimeMsMax, slabBytes, windowKeyBytesMax } from '../limits.ts';

/** The length of `timeId`. */
export const timeChars = 6;

/** Ids of entries sort below this one. Above it, a store has its own data. */
export const entriesEnd = '\xff\x01';

const beyondAscii = /[\u0080-\uffff]/;

/** Up to these lengths, a loop is faster than a call of native code. */
export const shortChars = 12;
const copiedChars = 48;

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

export function binaryOf(bytes: Uint8Array): string {
  if (bytes.length > shortChars) return bufferOf(bytes).toString('latin1');
  let binary = '';
  for (let index = 0; index < bytes.length; index += 1) binary += String.fromCharCode(bytes[index] as number);
  return binary;
}

export function bytesOf(binary: string): Buffer {
  if (binary.length > copiedChars) return Buffer.from(binary, 'latin1');
  const bytes = Buffer.allocUnsafe(binary.length);
  writeBinary(binary, bytes, 0);
  return bytes;
}

/** The native methods behind `toString` and `write`, which spend more time on their arguments than on a short text. */
const native = Buffer.prototype as {
  utf8Slice(this: Uint8Array, start: number, end: number): string;
  utf8Write(this: Uint8Array, text: string, start: number, length: number): number;
};

/** Undefined if the bytes may be no valid UTF-8. */
export function textOfBytes(bytes: Uint8Array): string | undefined {
  const text = native.utf8Slice.call(bytes, 0, bytes.length);
  return text.includes('\ufffd') ? undefined : text;
}

/** Texts are encoded one behind the other into a slab, and a full one is left to the garbage collector. */
let slabMemory = new ArrayBuffer(0);
let slab = new Uint8Array(slabMemory);
let slabEnd = 0;

/** Returns the index behind the written bytes. */
export function writeBinary(binary: string, target: Uint8Array, start: number): number {
  const end = start + binary.length;
  if (end > target.length) throw new RangeError('the bytes do not fit into their buffer');
  for (let index = 0; index < binary.length; index += 1) target[start + index] = binary.charCodeAt(index);
  return end;
}

export function binaryOfText(text: string): string {
  return isAscii(text) ? text : Buffer.from(text).toString('latin1');
}

export function textOfBinary(binary: string): string {
  return isAscii(binary) ? binary : bytesOf(binary).toString();
}

export function bytesOfText(text: string): Uint8Array {
  const bytesMax = 3 * text.length;
  if (bytesMax > slabBytes / 8) return Buffer.from(text);
  if (slabEnd + bytesMax >= slab.length) {
    slabMemory = new ArrayBuffer(slabBytes);
    slab = new Uint8Array(slabMemory);
    slabEnd = 0;
  }
  const start = slabEnd;
  if (text.length <= shortChars && isAscii(text)) slabEnd = writeBinary(text, slab, start);
  else slabEnd += native.utf8Write.call(slab, text, start, bytesMax);
  return new Uint8Array(slabMemory, start, slabEnd - start);
}

export function isAscii(text: string): boolean {
  if (text.length > shortChars) return !beyondAscii.test(text);
  let bits = 0;
  for (let index = 0; index < text.length; index += 1) bits |= text.charCodeAt(index);
  return bits < 128;
}

/** Sorts like the time. The start of a window may be negative. */
export function timeId(timeMs: number): string {
  const shifted = Math.min(Math.max(timeMs + eventTimeMsMax + 1, 0), 3 * eventTimeMsMax);
  const high = Math.floor(shifted / 0x100_0000);
  const low = shifted - high * 0x100_0000;
  return String.fromCharCode(high >> 16, (high >> 8) & 255, high & 255, low >> 16, (low >> 8) & 255, low & 255);
}

export function timeAt(id: string, at: number): number {
  let shifted = 0;
  for (let index = at; index < at + timeChars; index += 1) shifted = shifted * 256 + id.charCodeAt(index);
  return shifted - eventTimeMsMax - 1;
}

/** The id of a key in a store without windows. It keeps the order, and is below `entriesEnd`. */
export function entryId(packedKey: string): string {
  return packedKey.charCodeAt(0) === 255 ? `\xff\x00${packedKey}` : packedKey;
}

export function packedKeyOf(id: string): string {
  return id.charCodeAt(0) === 255 ? id.slice(2) : id;
}

/** The key behind its length, so that no key is a prefix of another. */
export function sizedId(packedKey: string): string {
  const { length } = packedKey;
  if (length > windowKeyBytesMax) throw new RangeError(`a key has ${length} bytes, more than ${windowKeyBytesMax}`);
  return String.fromCharCode(length >> 8, length & 255) + packedKey;
}

/** The key of the `sizedId` at this index. */
export function sizedKeyAt(id: string, at: number): string {
  return id.slice(at + 2, at + 2 + id.charCodeAt(at) * 256 + id.charCodeAt(at + 1));
}
