/**
 * Keys without a serde, in stores and repartition topics. Text has the bytes of `serdes.string`. Other keys begin with a byte that UTF-8
 * does not use:
 *
 * | byte | key |
 * |---|---|
 * | fa | a number, in eight bytes that sort like its value |
 * | fb | other data, as JSON with sorted fields and with a tag for each array, date, bigint and so on |
 * | fc, fd | bytes, a bigint |
 * | fe | plain JSON data, with its fields in their given order. Only in version 1, where it takes precedence |
 *
 * The bytes decide the partition and the entry of a key, so an application keeps the version with which it began.
 */
import { types } from 'node:util';
import { isBytes } from '@ottla/client-core';
import { jsonDepthMax } from '../limits.ts';
import type { Codec } from './codec.ts';
import { binaryOf, binaryOfText, bytesOf, isAscii, textOfBinary } from './ids.ts';
import { hasSymbolKey, kindOf, pathOf, refusal } from './values.ts';

export class InternalKeys implements Codec {
  readonly format = 'any';
  readonly serde: undefined = undefined;
  readonly writesHeaders = false;
  /** Set when an application starts. Without that, it is 2. */
  version: 1 | 2 | undefined;
  /** Called once, at the first key that version 1 stores as plain JSON. */
  onFormerKey: (() => void) | undefined;

  encode(key: unknown): string {
    return this.pack(key);
  }

  decode(bytes: Uint8Array | null): unknown {
    return bytes === null ? null : this.unpack(binaryOf(bytes));
  }

  pack(key: unknown): string {
    if (typeof key === 'string' && isAscii(key)) return key;
    // UTF-8 has one replacement for all halves of surrogate pairs.
    if (typeof key === 'string' && (this.version === 1 || !/\p{Surrogate}/u.test(key))) return binaryOfText(key);
    if (typeof key === 'bigint') return `\xfd${key}`;
    if (isBytes(key)) return `\xfc${binaryOf(key)}`;
    if (this.version === 1 && isFormerKey(key, 0)) {
      this.onFormerKey?.();
      this.onFormerKey = undefined;
      return `\xfe${binaryOfText(JSON.stringify(key))}`;
    }
    if (typeof key === 'number' && !Number.isNaN(key)) return `\xfa${packNumber(key)}`;
    return `\xfb${binaryOfText(JSON.stringify(tagged(key, 'key', 0)))}`;
  }

  unpack(packed: string): unknown {
    const tag = packed.charCodeAt(0);
    if (!(tag >= 0xfa)) return textOfBinary(packed);
    const rest = packed.slice(1);
    if (tag === 0xfa) return unpackNumber(rest);
    if (tag === 0xfb) return untagged(JSON.parse(textOfBinary(rest)));
    if (tag === 0xfc) return new Uint8Array(bytesOf(rest));
    return tag === 0xfd ? BigInt(rest) : JSON.parse(textOfBinary(rest));
  }
}

const scratch = Buffer.alloc(8);

/** The sign bit is inverted, and for a negative number all other bits too. -0 is 0. */
function packNumber(number: number): string {
  scratch.writeDoubleBE(number + 0);
  flip(number < 0);
  return binaryOf(scratch);
}

function unpackNumber(packed: string): number {
  scratch.write(packed, 'latin1');
  flip(packed.charCodeAt(0) < 0x80);
  return scratch.readDoubleBE();
}

function flip(isNegative: boolean): void {
  if (!isNegative) scratch[0] = (scratch[0] as number) ^ 0x80;
  else for (let index = 0; index < scratch.length; index += 1) scratch[index] = ~(scratch[index] as number);
}

function isFormerKey(key: unknown, depth: number): boolean {
  if (typeof key === 'string' || typeof key === 'boolean' || key === null) return true;
  if (typeof key !== 'object' || depth > jsonDepthMax) return Number.isFinite(key);
  const isPlain = Array.isArray(key) || Object.getPrototypeOf(key) === Object.prototype;
  return isPlain && Object.values(key).every((member) => isFormerKey(member, depth + 1));
}

/** Equal keys give equal JSON. A field that is undefined counts as absent. */
function tagged(key: unknown, path: string, depth: number): unknown {
  const refuse = (what: string, at = path): never => {
    throw refusal(at, what, 'a key may have text, numbers, booleans, bigints, dates, bytes, arrays and plain objects');
  };
  if (typeof key === 'string' || typeof key === 'boolean' || key === null || Number.isFinite(key)) return key;
  if (typeof key === 'number' || typeof key === 'bigint') return [typeof key, String(key)];
  if (key === undefined) return ['undefined'];
  if (typeof key !== 'object') return refuse(`a ${typeof key}`);
  if (depth > jsonDepthMax) return refuse('an object that contains itself', 'key');
  if (isBytes(key)) return ['bytes', binaryOf(key)];
  if (types.isDate(key)) return ['date', String(key.getTime())];
  if (hasSymbolKey(key)) return refuse('an object with a symbol as key');
  const member = (name: string): unknown =>
    tagged((key as Record<string, unknown>)[name], pathOf(path, key, name), depth + 1);
  if (Array.isArray(key)) {
    const extra = Object.keys(key).find((name) => !/^\d+$/.test(name));
    if (extra !== undefined) return refuse('a property of an array', pathOf(path, key, extra));
    return ['array', ...Array.from(key, (_, index) => member(String(index)))];
  }
  // Instances that differ only in private fields would be one key.
  const prototype = Object.getPrototypeOf(key) as object | null;
  if (kindOf(key) !== 'Object' || (prototype !== null && Object.getPrototypeOf(prototype) !== null))
    return refuse(`an instance of ${key.constructor.name}`);
  const names = Object.keys(key).filter((name) => (key as Record<string, unknown>)[name] !== undefined);
  return Object.fromEntries(names.sort().map((name) => [name, member(name)]));
}

function untagged(data: unknown): unknown {
  if (typeof data !== 'object' || data === null) return data;
  if (!Array.isArray(data))
    return Object.fromEntries(Object.entries(data).map(([name, member]) => [name, untagged(member)]));
  const [tag, text] = data as [string, string];
  if (tag === 'array') return data.slice(1).map(untagged);
  if (tag === 'bytes') return new Uint8Array(bytesOf(text));
  if (tag === 'date') return new Date(Number(text));
  if (tag === 'bigint') return BigInt(text);
  return tag === 'number' ? Number(text) : undefined;
}
