/**
 * The records of a topic are often small flat objects with the same fields. This reader expects the fields of an earlier record, and then
 * needs half the time of `JSON.parse`. It leaves all else to the general parser: other fields, nesting, spaces, escapes, integers beyond 2^53, and invalid JSON.
 */
import { flatBytesMax, flatFieldsMax, flatPauseRecords } from '../limits.ts';
import { native } from './slab.ts';

interface Field {
  readonly name: string;
  /** The bytes before its value, such as `{"id":` or `,"price":`. */
  readonly head: Uint8Array;
}

const [quote, backslash, minus, point, zero, nine] = [0x22, 0x5c, 0x2d, 0x2e, 0x30, 0x39];
/** With more, the sum of the digits may be rounded differently than the number. */
const exactDigitsMax = 15;
const literals = [true, false, null];

export class JsonReader {
  readonly #parse: (bytes: Uint8Array) => unknown;
  #fields: readonly Field[] = [];
  /** The records that had these fields in a row. */
  #hits = flatPauseRecords;
  /** The further records that go straight to the general parser, because a failed attempt costs time. */
  #paused = 0;

  constructor(parse: (bytes: Uint8Array) => unknown) {
    this.#parse = parse;
  }

  read(bytes: Uint8Array): unknown {
    if (this.#paused > 0 || bytes.length > flatBytesMax) {
      this.#paused = Math.max(0, this.#paused - 1);
      return this.#parse(bytes);
    }
    const object = readFlat(bytes, this.#fields);
    if (object !== undefined) {
      this.#hits = Math.min(this.#hits + 1, flatPauseRecords);
      return object;
    }
    const value = this.#parse(bytes);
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

function readFlat(bytes: Uint8Array, fields: readonly Field[]): object | undefined {
  const last = bytes.length - 1;
  // The brace ends each loop over digits.
  if (fields.length === 0 || last < 0 || bytes[last] !== 0x7d) return undefined;
  const text = native.latin1Slice.call(bytes, 0, last);
  const object: Record<string, unknown> = {};
  let at = 0;
  for (const { name, head } of fields) {
    if (at + head.length >= last) return undefined;
    for (let index = 0; index < head.length; index += 1) if (bytes[at + index] !== head[index]) return undefined;
    const start = at + head.length;
    const first = bytes[start] as number;
    let value: unknown;
    if (first === quote) {
      at = textEnd(bytes, start + 1, last) + 1;
      if (at === 0) return undefined;
      value = text.slice(start + 1, at - 1);
    } else if (first === minus || isDigit(first)) {
      const digits = first === minus ? start + 1 : start;
      let whole = 0;
      for (at = digits; isDigit(bytes[at] as number); at += 1) whole = whole * 10 + ((bytes[at] as number) - zero);
      if (at === digits || (bytes[digits] === zero && at > digits + 1)) return undefined;
      const isPlain = bytes[at] !== point && first !== minus && at - digits <= exactDigitsMax;
      if (bytes[at] === point && isDigit(bytes[at + 1] as number))
        for (at += 1; isDigit(bytes[at] as number); ) at += 1;
      if (whole > Number.MAX_SAFE_INTEGER) return undefined;
      value = isPlain ? whole : Number(text.slice(start, at));
    } else {
      value = literalAt(text, start);
      if (value === undefined) return undefined;
      at = start + (value === false ? 5 : 4);
    }
    object[name] = value;
  }
  return at === last ? object : undefined;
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

function literalAt(text: string, at: number): boolean | null | undefined {
  return literals.find((literal) => text.startsWith(String(literal), at));
}

function isDigit(byte: number): boolean {
  return byte >= zero && byte <= nine;
}
