/**
 * MessagePack as JSON text. It builds no objects in between, which would reorder the names of a map, merge repeated ones, and round
 * large integers.
 */
import { isUtf8 } from 'node:buffer';
import { bufferOf } from '../record-shape.ts';
import { base64Json, checkDepth, numberJson } from './data-json.ts';
import { floatJson, integerJson } from './numbers.ts';

/** Whether the bytes begin like a map or an array. */
export const beginsWithContainer = ([first = 0]: Uint8Array): boolean =>
  (first >= 0x80 && first <= 0x9f) || (first >= 0xdc && first <= 0xdf);

/** Throws a `RangeError` unless the bytes are exactly one value. */
export function messagePackJson(bytes: Uint8Array): string {
  const reader = new Reader(bufferOf(bytes));
  const json = reader.value(0);
  if (reader.left > 0) throw new RangeError('bytes follow its first value');
  return json;
}

const constants = new Map([
  [0xc0, 'null'],
  [0xc2, 'false'],
  [0xc3, 'true'],
]);
const timestampType = -1;

class Reader {
  readonly #bytes: Buffer;
  #position = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get left(): number {
    return this.#bytes.length - this.#position;
  }

  value(depth: number): string {
    checkDepth(depth);
    const type = this.#unsigned(1);
    if (type < 0x80 || type >= 0xe0) return numberJson(type < 0x80 ? type : type - 0x100);
    if (type < 0x90) return this.#map(type - 0x80, depth);
    if (type < 0xa0) return this.#array(type - 0x90, depth);
    if (type < 0xc0) return this.#text(type - 0xa0);
    if (type >= 0xde) return this.#map(this.#unsigned(2 << (type - 0xde)), depth);
    if (type >= 0xdc) return this.#array(this.#unsigned(2 << (type - 0xdc)), depth);
    if (type >= 0xd9) return this.#text(this.#unsigned(1 << (type - 0xd9)));
    if (type >= 0xd4) return this.#extension(1 << (type - 0xd4));
    if (type >= 0xcc) return integerJson(this.#take(1 << (type & 3)), type >= 0xd0);
    if (type >= 0xca) return floatJson(this.#take(4 << (type - 0xca)));
    if (type >= 0xc7) return this.#extension(this.#unsigned(1 << (type - 0xc7)));
    if (type >= 0xc4) return base64Json(this.#take(this.#unsigned(1 << (type - 0xc4))));
    const constant = constants.get(type);
    if (constant === undefined) throw new RangeError('it has the type c1, which does not exist');
    return constant;
  }

  #array(length: number, depth: number): string {
    const items: string[] = [];
    while (items.length < length) items.push(this.value(depth + 1));
    return `[${items.join()}]`;
  }

  /** A number as a name gets quotes. With a map or a list among the names, it is a list of pairs. */
  #map(length: number, depth: number): string {
    const pairs: (readonly [string, string])[] = [];
    while (pairs.length < length) pairs.push([this.value(depth + 1), this.value(depth + 1)]);
    if (pairs.some(([name]) => name.startsWith('{') || name.startsWith('[')))
      return `[${pairs.map(([name, value]) => `[${name},${value}]`).join()}]`;
    return `{${pairs.map(([name, value]) => `${name.startsWith('"') ? name : `"${name}"`}:${value}`).join()}}`;
  }

  /** Early writers have used this type for bytes too. */
  #text(length: number): string {
    const bytes = this.#take(length);
    return isUtf8(bytes) ? JSON.stringify(bytes.toString()) : base64Json(bytes);
  }

  #extension(length: number): string {
    const [type, bytes] = [this.#take(1).readInt8(), this.#take(length)];
    const time = type === timestampType ? timestampOf(bytes) : undefined;
    return JSON.stringify(time ?? { extension: type, base64: bytes.toString('base64') });
  }

  #unsigned(length: number): number {
    return this.#bytes.readUIntBE(this.#pass(length), length);
  }

  #take(length: number): Buffer {
    return this.#bytes.subarray(this.#pass(length), this.#position);
  }

  /** Returns where the passed bytes begin. */
  #pass(length: number): number {
    if (length > this.left) throw new RangeError('it ends within a value');
    this.#position += length;
    return this.#position - length;
  }
}

/** Undefined for a time that is invalid, or beyond the range of `Date`. */
function timestampOf(bytes: Buffer): string | undefined {
  let [seconds, nanoseconds] = [Number.NaN, 0];
  if (bytes.length === 4) seconds = bytes.readUInt32BE();
  if (bytes.length === 8) [seconds, nanoseconds] = [bytes.readUIntBE(3, 5) % 2 ** 34, bytes.readUInt32BE() >>> 2];
  if (bytes.length === 12) [seconds, nanoseconds] = [Number(bytes.readBigInt64BE(4)), bytes.readUInt32BE()];
  const date = new Date(seconds * 1000);
  if (Number.isNaN(date.getTime()) || nanoseconds >= 1e9) return undefined;
  const fraction = String(nanoseconds)
    .padStart(9, '0')
    .replace(/(000){1,2}$/, '');
  return date.toISOString().replace('000Z', `${fraction}Z`);
}
