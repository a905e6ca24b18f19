/**
 * Splits a stream of bytes into documents at a delimiter. The bytes of a document are stored unchanged. If the
 * delimiter consists of newlines, each of them may also be \r\n.
 */

import { unescapeText } from '../output/format.ts';
import { UsageError } from '../usage-error.ts';

/** Bytes of one document. Above: an error, because a missing delimiter would fill the memory. */
export const documentBytesMax: number = 64 * 1024 * 1024;

/** The minimum size in bytes of the buffer that documents are slices of. */
const documentsMemoryBytes = 64 * 1024;

const newline = 0x0a;
const carriageReturn = 0x0d;

/** The end of a document and the start of the next one. */
interface Cut {
  readonly end: number;
  readonly next: number;
}

/**
 * Searches for the end of the document that begins at `start`, from `from` on. A number is the position at which the
 * search continues with more data.
 */
type FindCut = (bytes: Buffer, start: number, from: number) => Cut | number;

export interface DocumentsOptions {
  /** Split only at the exact bytes of the delimiter, and keep all other bytes. */
  readonly raw?: boolean;
}

/**
 * The documents of `chunks`, without their delimiter. Empty documents count, unless the delimiter consists of several
 * newlines; then more newlines are one longer delimiter. The last document needs no delimiter. Throws a `UsageError` if
 * all lines end with a single \r.
 */
export async function* documentsOf(
  chunks: AsyncIterable<Uint8Array>,
  delimiter: Uint8Array,
  { raw = false }: DocumentsOptions = {},
): AsyncGenerator<Uint8Array, void, void> {
  const newlines = isNewlines(delimiter) ? delimiter.length : 0;
  const find = newlines > 0 && !raw ? newlinesCut(newlines) : exactCut(delimiter);
  let rest: Buffer = Buffer.alloc(0);
  let searched = 0;
  let hasNoDelimiter = true;
  for await (const chunk of chunks) {
    rest = appended(rest, chunk);
    let start = 0;
    let cut = find(rest, start, searched);
    while (typeof cut !== 'number') {
      if (cut.end > start || newlines < 2) yield rest.subarray(start, cut.end);
      start = cut.next;
      hasNoDelimiter = false;
      cut = find(rest, start, start);
    }
    rest = rest.subarray(start);
    searched = Math.max(0, cut - start);
    if (rest.length > documentBytesMax) {
      throw new UsageError(
        `a document is longer than ${documentBytesMax} bytes: is --delimiter right? Nothing of it was sent`,
      );
    }
  }
  const last = newlines > 0 ? withoutTrailingNewlines(rest, raw) : rest;
  if (hasNoDelimiter && newlines > 0 && !raw) refuseReturnsAlone(rest);
  if (last.length > 0) yield last;
}

/** Old Mac programs end lines with a single \r. The whole input would become one record. */
function refuseReturnsAlone(input: Buffer): void {
  if (!input.includes(carriageReturn) || input.includes(newline)) return;
  throw new UsageError(
    "the lines of the input end with \\r only, and nothing of it was sent; use --delimiter '\\r' to send each line, or --raw to send the input as one record",
  );
}

function exactCut(delimiter: Uint8Array): FindCut {
  return (bytes, _start, from) => {
    const end = bytes.indexOf(delimiter, from);
    return end < 0 ? bytes.length - delimiter.length + 1 : { end, next: end + delimiter.length };
  };
}

/** Splits at this number of newlines, each of them \n or \r\n. */
function newlinesCut(count: number): FindCut {
  return (bytes, start, from) => {
    for (let at = bytes.indexOf(newline, from); at >= 0; at = bytes.indexOf(newline, at + 1)) {
      let next = at + 1;
      let found = 1;
      while (found < count) {
        const length = bytes[next] === carriageReturn ? 2 : 1;
        if (next + length > bytes.length) return at;
        if (bytes[next + length - 1] !== newline) break;
        next += length;
        found += 1;
      }
      if (found === count) return { end: at > start && bytes[at - 1] === carriageReturn ? at - 1 : at, next };
    }
    return bytes.length;
  };
}

/** Appends a chunk to `rest`: in the same buffer if it has enough space, otherwise in one of twice the size. */
function appended(rest: Buffer, chunk: Uint8Array): Buffer {
  const length = rest.length + chunk.length;
  const begin = rest.byteOffset;
  if (begin + length <= rest.buffer.byteLength) {
    const grown = Buffer.from(rest.buffer, begin, length);
    grown.set(chunk, rest.length);
    return grown;
  }
  const memory = Buffer.allocUnsafeSlow(Math.max(2 * length, documentsMemoryBytes));
  memory.set(rest);
  memory.set(chunk, rest.length);
  return memory.subarray(0, length);
}

/** Converts a text such as `\n\n` or `\t` from the command line to bytes. */
export function delimiterBytes(text: string): Uint8Array {
  const bytes = Buffer.from(unescapeText(text), 'utf8');
  if (bytes.length === 0)
    throw new UsageError('--delimiter is empty; give at least one character, as in --delimiter "\\n"');
  return bytes;
}

/** Newlines at the end of the file are not part of a document. */
function withoutTrailingNewlines(rest: Buffer, raw: boolean): Buffer {
  let end = rest.length;
  while (end > 0 && rest[end - 1] === newline) end -= !raw && rest[end - 2] === carriageReturn ? 2 : 1;
  return rest.subarray(0, end);
}

function isNewlines(delimiter: Uint8Array): boolean {
  return delimiter.every((byte) => byte === newline);
}
