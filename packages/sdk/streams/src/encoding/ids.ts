/**
 * Stores keep keys and values as binary strings, with one character for each byte. Such a string is the key of a `Map`, sorts like its
 * bytes, and needs less memory than a `Uint8Array`. ASCII text is its own binary string.
 */
import { readBinary } from '@ottla/client-core';
import { eventTimeMsMax, slabPieceBytesMax, windowKeyBytesMax } from '../limits.ts';
import { native, slab } from './slab.ts';

/** The length of `timeId`. */
export const timeChars = 6;

/** Ids of entries sort below this one. Above it, a store has its own data. */
export const entriesEnd = '\xff\x01';

const beyondAscii = /[\u0080-\uffff]/;

/** Up to these lengths, a loop is faster than a call of native code. */
export const shortChars = 12;
const copiedChars = 24;
/** Up to this length, a test for ASCII costs less than encoding the text. */
const testedChars = 128;

/** A key or value for the producer: bytes, or a binary string. */
export type RecordData = Uint8Array | string;

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

export function binaryOf(bytes: Uint8Array): string {
  return readBinary(bytes, 0, bytes.length);
}

/** For code that may expect a `Buffer`, such as a serde. */
export function bufferOfBinary(binary: string): Buffer {
  return Buffer.from(binary, 'latin1');
}

export function bytesOf(binary: string): Uint8Array {
  const { length } = binary;
  if (length > slabPieceBytesMax) return bufferOfBinary(binary);
  const start = slab.reserve(length);
  const { bytes } = slab;
  if (length > copiedChars) native.latin1Write.call(bytes, binary, start, length);
  else for (let index = 0; index < length; index += 1) bytes[start + index] = binary.charCodeAt(index);
  return slab.take(start + length);
}

export function binaryOfText(text: string): string {
  return isAscii(text) ? text : Buffer.from(text).toString('latin1');
}

export function textOfBinary(binary: string): string {
  return isAscii(binary) ? binary : bufferOfBinary(binary).toString();
}

export function bytesOfData(data: RecordData | null): Uint8Array | null {
  return typeof data === 'string' ? bytesOf(data) : data;
}

export function dataOfText(text: string): RecordData {
  if (text.length <= testedChars && Buffer.byteLength(text) === text.length) return text;
  const bytesMax = 3 * text.length;
  if (bytesMax > slabPieceBytesMax) return Buffer.from(text);
  const start = slab.reserve(bytesMax);
  return slab.take(start + native.utf8Write.call(slab.bytes, text, start, bytesMax));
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
