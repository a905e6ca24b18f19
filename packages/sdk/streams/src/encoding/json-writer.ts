/**
 * Writes small plain data as JSON into the slab, in half the time that `JSON.stringify` and the encoding of its text take. The bytes are the
 * same. It gives up at anything that JSON would change, such as a date or undefined, so its success also shows that nothing is lost.
 */
import { loopedTextCharsMax, slabPieceBytesMax, writtenDepthMax } from '../limits.ts';
import { native, slab } from './slab.ts';

/** `exact` also gives up at properties that JSON does not see: symbols, and those of arrays. */
type Strictness = 'exact' | 'visible';

const [quote, backslash, comma, colon] = [0x22, 0x5c, 0x2c, 0x3a];
const failed = -1;
/** The longest number, with the punctuation around it. */
const scalarBytesMax = 32;

/** Undefined if it has given up. */
export function jsonBytesOf(value: unknown, strictness: Strictness): Uint8Array | undefined {
  const start = slab.reserve(slabPieceBytesMax);
  const end = writer.write(value, start, strictness);
  return end === failed ? undefined : slab.take(end);
}

/** Like `jsonBytesOf` with `exact`, as a binary string. */
export function jsonBinaryOf(value: unknown): string | undefined {
  const start = slab.reserve(slabPieceBytesMax);
  const end = writer.write(value, start, 'exact');
  return end === failed ? undefined : native.latin1Slice.call(slab.bytes, start, end);
}

/** Each method returns the index behind its bytes, or `failed`. */
class JsonWriter {
  /** No value or name begins behind this index, and no text ends behind it. */
  #limit = 0;
  #isExact = false;

  write(value: unknown, start: number, strictness: Strictness): number {
    this.#limit = start + slabPieceBytesMax - scalarBytesMax - 2 * writtenDepthMax;
    this.#isExact = strictness === 'exact';
    return this.#value(value, start, 0);
  }

  #value(value: unknown, at: number, depth: number): number {
    if (at > this.#limit) return failed;
    if (typeof value === 'string') return this.#text(value, at);
    if (typeof value === 'number') return writeNumber(value, at);
    if (typeof value === 'boolean' || value === null) return writeAscii(String(value), at);
    if (typeof value !== 'object' || depth === writtenDepthMax || (value as { toJSON?: unknown }).toJSON !== undefined)
      return failed;
    if (this.#isExact && Object.getOwnPropertySymbols(value).length > 0) return failed;
    if (Array.isArray(value)) return this.#array(value, at, depth);
    // An iterator has the constructor `Object` too.
    const isPlain = value.constructor === Object && !(Symbol.toStringTag in value);
    return isPlain ? this.#object(value as Record<string, unknown>, at, depth) : failed;
  }

  #object(object: Record<string, unknown>, start: number, depth: number): number {
    const { bytes } = slab;
    let at = start;
    for (const name in object) {
      // biome-ignore lint/suspicious/noPrototypeBuiltins: V8 removes this call from such a loop, but not `Object.hasOwn`.
      if (!Object.prototype.hasOwnProperty.call(object, name)) return failed;
      bytes[at] = comma;
      at = this.#text(name, at + 1);
      if (at === failed) return failed;
      bytes[at] = colon;
      at = this.#value(object[name], at + 1, depth + 1);
      if (at === failed) return failed;
    }
    return enclose(start, at, 0x7b, 0x7d);
  }

  #array(array: readonly unknown[], start: number, depth: number): number {
    let at = start;
    for (let index = 0; index < array.length; index += 1) {
      slab.bytes[at] = comma;
      at = this.#value(array[index], at + 1, depth + 1);
      if (at === failed) return failed;
    }
    return this.#isExact && Object.keys(array).length !== array.length ? failed : enclose(start, at, 0x5b, 0x5d);
  }

  #text(text: string, at: number): number {
    const { bytes } = slab;
    const { length } = text;
    if (at + length > this.#limit) return failed;
    if (length > loopedTextCharsMax) return this.#anyText(text, at);
    for (let index = 0; index < length; index += 1) {
      const code = text.charCodeAt(index);
      if (code < 0x20 || code > 0x7e || code === quote || code === backslash) return this.#anyText(text, at);
      bytes[at + 1 + index] = code;
    }
    bytes[at] = quote;
    bytes[at + 1 + length] = quote;
    return at + length + 2;
  }

  #anyText(text: string, at: number): number {
    const json = JSON.stringify(text);
    const bytesMax = 3 * json.length;
    return at + bytesMax > this.#limit ? failed : at + native.utf8Write.call(slab.bytes, json, at, bytesMax);
  }
}

const writer = new JsonWriter();

/** The opening bracket replaces the comma before the first member. */
function enclose(start: number, end: number, opening: number, closing: number): number {
  const last = Math.max(end, start + 1);
  slab.bytes[start] = opening;
  slab.bytes[last] = closing;
  return last + 1;
}

function writeNumber(number: number, at: number): number {
  if (number <= 0 || number !== (number | 0))
    return Number.isFinite(number) && !Object.is(number, -0) ? writeAscii(String(number), at) : failed;
  const { bytes } = slab;
  let end = at;
  for (let rest = number | 0; rest > 0; rest = (rest / 10) | 0) end += 1;
  for (let rest = number | 0, index = end - 1; rest > 0; index -= 1) {
    const tens = (rest / 10) | 0;
    bytes[index] = 0x30 + rest - 10 * tens;
    rest = tens;
  }
  return end;
}

function writeAscii(text: string, at: number): number {
  const { bytes } = slab;
  for (let index = 0; index < text.length; index += 1) bytes[at + index] = text.charCodeAt(index);
  return at + text.length;
}
