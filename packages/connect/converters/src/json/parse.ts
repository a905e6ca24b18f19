/**
 * Parses JSON without rounding. `JSON.parse` keeps 15 digits, so longer numbers are first replaced by objects that hold their text. That
 * is several times faster than a parser in JavaScript.
 */
import { isUtf8 } from 'node:buffer';
import { messageOf } from '@ottla/base';
import { DataError, setField } from '@ottla/connect';
import { narrowed } from '../data.ts';

/** The name in such an object. Its first character is invalid outside of a string. */
const mark = '\x7fottla.digits';
const number = String.raw`-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?`;
/** Integers of 16 digits are exact up to 9 × 10^15, so times in microseconds need no mark. */
const long = String.raw`-?(?:9[\d.]{15}|[\d.]{16}[\d.eE])`;
const longNumbers = new RegExp(String.raw`([:,[]\s?)(?=${long})(${number})`, 'g');
const quotesAndNumbers = new RegExp(String.raw`\\.|"|${number}`, 'g');

/** Long numbers in the result must be read with `digitsOf`. */
export function parseMarked(text: string): unknown {
  if (!hasLongNumber(text)) return parsePlain(text);
  if (!/^\s*[-\d]/.test(text) && !/\s\s-?[\d.]{16}/.test(text)) {
    try {
      return JSON.parse(text.replace(longNumbers, `$1{"${mark}":"$2"}`));
    } catch {
      // The replacement was inside of a string, or the text is invalid.
    }
  }
  return parseMarking(text, (digits) => digits.length >= 16);
}

/** Whether 16 digits or points follow each other. It looks at few characters, because each other one rules out 16 places. */
export function hasLongNumber(text: string): boolean {
  for (let start = 0, at = 15; at < text.length; ) {
    const code = text.charCodeAt(at);
    if (code > 57 || (code < 48 && code !== 46)) {
      start = at + 1;
      at += 16;
    } else if (at-- === start) return true;
  }
  return false;
}

/** Like `parseMarked`, for all numbers that pass the test. */
export function parseMarking(text: string, isMarked: (digits: string) => boolean): unknown {
  let isInString = false;
  const marked = text.replace(quotesAndNumbers, (token) => {
    if (token === '"') isInString = !isInString;
    else if (!isInString && !token.startsWith('\\') && isMarked(token)) return `{"${mark}":"${token}"}`;
    return token;
  });
  try {
    return JSON.parse(marked);
  } catch {
    // The original text is invalid too, and gives the right position.
    return parsePlain(text);
  }
}

/** The text of a marked number. */
export const digitsOf = (value: unknown): string | undefined =>
  typeof value === 'object' && value !== null ? (value as Record<string, string | undefined>)[mark] : undefined;

/** Data without a schema: integers beyond 2^53 are bigints. */
export function parseData(text: string): unknown {
  return hasLongNumber(text) ? unmarked(parseMarked(text)) : parsePlain(text);
}

/** Replaces marked numbers in place. */
export function unmarked(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const digits = digitsOf(value);
  if (digits !== undefined) return /^-?\d+$/.test(digits) ? narrowed(BigInt(digits)) : Number(digits);
  const members = value as Record<string, unknown>;
  for (const name of Object.keys(members)) {
    const member = unmarked(members[name]);
    if (member !== members[name]) setField(members, name, member);
  }
  return value;
}

/** Refuses bytes that are not UTF-8, and drops a byte order mark. */
export function textOf(bytes: Buffer, start = 0, end: number = bytes.length): string {
  const text = bytes.toString('utf8', start, end);
  if (text.includes('\ufffd') && !isUtf8(bytes.subarray(start, end))) throw notJson(bytes, 'it is not UTF-8');
  return start === 0 && text.charCodeAt(0) === 0xfeff ? text.slice(1) : text;
}

function parsePlain(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (thrown) {
    throw notJson(Buffer.from(text.slice(0, 1)), /at position \d+|end of JSON input/.exec(messageOf(thrown))?.[0]);
  }
}

function notJson([first]: Uint8Array, detail: string | undefined): DataError {
  const advice =
    first === 0 ? 'avro, protobuf or json-schema, because it seems to have a schema id' : 'string or bytes';
  return new DataError(
    `the data is not JSON${detail === undefined ? '' : ` (${detail})`}; use the converter ${advice}`,
  );
}
