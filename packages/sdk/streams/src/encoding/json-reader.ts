/**
 * The records of a topic are often small flat objects with the same fields: text, numbers, booleans, nulls, and lists of those. This reader
 * expects the fields of an earlier record, and then needs half the time of `JSON.parse`. It leaves all else to the general parser: other
 * fields, deeper nesting, spaces, escapes, integers beyond 2^53, and invalid JSON.
 */
import { flatBytesMax, flatFieldsMax, flatPauseRecords } from '../limits.ts';
import { bytesOf, type RecordData } from './ids.ts';
import { native } from './slab.ts';

interface Field {
  readonly name: string;
  /** The bytes before its value, such as `{"id":` or `,"price":`. */
  readonly head: Uint8Array;
}

const [quote, backslash, minus, point, zero, nine] = [0x22, 0x5c, 0x2d, 0x2e, 0x30, 0x39];
const [openBracket, closeBracket, comma] = [0x5b, 0x5d, 0x2c];
/** With more, the sum of the digits may be rounded differently than the number. */
const exactDigitsMax = 15;

/** It reads bytes, or the binary strings of a store. */
export class JsonReader<Data extends RecordData = Uint8Array> {
  readonly #parse: (data: Data) => unknown;
  #fields: readonly Field[] = [];
  /** The records that had these fields in a row. */
  #hits = flatPauseRecords;
  /** The further records that go straight to the general parser, because a failed attempt costs time. */
  #paused = 0;

  constructor(parse: (data: Data) => unknown) {
    this.#parse = parse;
  }

  read(data: Data): unknown {
    if (this.#paused > 0 || data.length > flatBytesMax) {
      this.#paused = Math.max(0, this.#paused - 1);
      return this.#parse(data);
    }
    const object = readFlat(data, this.#fields);
    if (object !== undefined) {
      this.#hits = Math.min(this.#hits + 1, flatPauseRecords);
      return object;
    }
    const value = this.#parse(data);
    this.#fields = fieldsOf(value);
    this.#paused = flatPauseRecords - this.#hits;
    this.#hits = 0;
    return value;
  }
}

function fieldsOf(value: unknown): Field[] {
  const names = typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.keys(value) : [];
  // An assignment to an inherited name, such as `__proto__`, does not always make a field.
  if (names.length > flatFieldsMax || names.some((name) => name in Object.prototype)) return [];
  return names.map((name, index) => ({
    name,
    head: new Uint8Array(Buffer.from(`${index === 0 ? '{' : ','}${JSON.stringify(name)}:`)),
  }));
}

/** The index behind the value that was read last. */
let valueEnd = 0;

function readFlat(data: RecordData, fields: readonly Field[]): object | undefined {
  const bytes = typeof data === 'string' ? bytesOf(data) : data;
  const last = bytes.length - 1;
  // The brace ends each loop over digits or items.
  if (fields.length === 0 || last < 0 || bytes[last] !== 0x7d) return undefined;
  const text = typeof data === 'string' ? data : native.latin1Slice.call(bytes, 0, bytes.length);
  const object: Record<string, unknown> = {};
  let at = 0;
  for (const { name, head } of fields) {
    if (at + head.length >= last) return undefined;
    for (let index = 0; index < head.length; index += 1) if (bytes[at + index] !== head[index]) return undefined;
    const start = at + head.length;
    const value = bytes[start] === openBracket ? readList(bytes, text, start) : readScalar(bytes, text, start);
    if (value === undefined) return undefined;
    object[name] = value;
    at = valueEnd;
  }
  return at === last ? object : undefined;
}

function readList(bytes: Uint8Array, text: string, start: number): unknown[] | undefined {
  const list: unknown[] = [];
  valueEnd = start + 1;
  while (bytes[valueEnd] !== closeBracket) {
    if (list.length > 0 && bytes[valueEnd] !== comma) return undefined;
    const item = readScalar(bytes, text, list.length > 0 ? valueEnd + 1 : valueEnd);
    if (item === undefined) return undefined;
    list.push(item);
  }
  valueEnd += 1;
  return list;
}

function readScalar(bytes: Uint8Array, text: string, start: number): unknown {
  const first = bytes[start] as number;
  if (first === minus || isDigit(first)) return readNumber(bytes, text, start);
  if (first === quote) {
    valueEnd = textEnd(bytes, start + 1, text.length) + 1;
    return valueEnd === 0 ? undefined : text.slice(start + 1, valueEnd - 1);
  }
  const word = first === 0x74 ? 'true' : first === 0x66 ? 'false' : 'null';
  for (let index = 0; index < word.length; index += 1)
    if (bytes[start + index] !== word.charCodeAt(index)) return undefined;
  valueEnd = start + word.length;
  return word === 'null' ? null : word === 'true';
}

function readNumber(bytes: Uint8Array, text: string, start: number): number | undefined {
  const digits = bytes[start] === minus ? start + 1 : start;
  let sum = 0;
  let at = digits;
  for (; isDigit(bytes[at] as number); at += 1) sum = sum * 10 + ((bytes[at] as number) - zero);
  if (at === digits || (bytes[digits] === zero && at > digits + 1) || sum > Number.MAX_SAFE_INTEGER) return undefined;
  let scale = 1;
  if (bytes[at] === point && isDigit(bytes[at + 1] as number))
    for (at += 1; isDigit(bytes[at] as number); at += 1) {
      sum = sum * 10 + ((bytes[at] as number) - zero);
      scale *= 10;
    }
  valueEnd = at;
  if (at - digits > exactDigitsMax) return Number(text.slice(start, at));
  // For 12.34, both 1234 and 100 are exact. So the division rounds once, to the nearest number, as `JSON.parse` does.
  return digits === start ? sum / scale : -sum / scale;
}

/** The index of the closing quote; -1 unless the text is ASCII without escapes. */
function textEnd(bytes: Uint8Array, start: number, end: number): number {
  for (let at = start; at < end; at += 1) {
    const byte = bytes[at] as number;
    if (byte === quote) return at;
    if (byte < 0x20 || byte > 0x7e || byte === backslash) break;
  }
  return -1;
}

function isDigit(byte: number): boolean {
  return byte >= zero && byte <= nine;
}
