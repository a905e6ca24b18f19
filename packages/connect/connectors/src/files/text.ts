/**
 * Splits bytes into lines or CSV rows whose ends are exact byte positions. Boundaries are found in code units, before
 * decoding, so that invalid text in one record does not shift the others.
 */
import { isAscii } from 'node:buffer';
import { byteOrderMarkOf, notUtf8 } from '@ottla/base';
import { DataError } from '@ottla/connect';

/** A line, or a row of CSV. */
export interface Piece {
  /** Undefined if the bytes are not valid in the encoding. */
  readonly text: string | undefined;
  readonly bytes: Buffer;
  /** The bytes that it takes, with its line break. */
  readonly length: number;
  /** Its line breaks, with those in quoted cells. */
  readonly lines: number;
  /** `data` and `quote`: the bytes ended first, outside or inside a quoted cell. */
  readonly end: 'break' | 'data' | 'quote';
}

export interface Encoding {
  readonly name: string;
  readonly markBytes: number;
}

/** A byte-order mark overrides the configured encoding. */
export function encodingOfFile(head: Buffer, configured: string): Encoding {
  const magic = head.toString('hex', 0, 4);
  if (magic === '504b0304' || magic === 'd0cf11e0')
    throw new DataError('it is a workbook or a ZIP archive. Save the sheet as CSV.');
  if (magic.startsWith('1f8b')) throw new DataError('it is compressed with gzip. Unpack it.');
  const mark = byteOrderMarkOf(head);
  const name = mark?.encoding ?? configured;
  const markBytes = mark?.bytes.length ?? 0;
  // Text in a wider encoding would decode without an error, but with zeros between the characters.
  if (new TextDecoder(name).decode(head.subarray(markBytes, markBytes + 2)).includes('\0'))
    throw new DataError(`${notUtf8('it')}, or set file.charset.`);
  return { name, markBytes };
}

/** With a `separator`, line breaks in quoted cells do not end a piece. LF, CRLF and CR are line breaks. */
export function* piecesOf(bytes: Buffer, encoding: string, separator?: string): Generator<Piece, void> {
  const unitBytes = encoding.startsWith('utf-16') ? 2 : 1;
  const whole = bytes.subarray(0, bytes.length - (bytes.length % unitBytes));
  const units = (encoding === 'utf-16be' ? Buffer.from(whole).swap16() : whole).toString(
    unitBytes === 2 ? 'utf16le' : 'latin1',
  );
  const decode = decoderOf(encoding);
  for (let start = 0; start < units.length;) {
    const { stop, isQuoted } = findBreak(units, start, separator);
    // A CR at the end of the bytes may be the first half of a CRLF.
    const hasBreak = stop < units.length - 1 || units[stop] === '\n';
    const next = Math.min(units.length, stop + (units.startsWith('\r\n', stop) ? 2 : 1));
    const own = whole.subarray(start * unitBytes, stop * unitBytes);
    const lines = separator === undefined ? 1 : units.slice(start, stop).split(/\r\n?|\n/).length;
    const end = hasBreak ? 'break' : isQuoted ? 'quote' : 'data';
    yield { text: decode(own), bytes: own, length: (next - start) * unitBytes, lines, end };
    start = next;
  }
}

/** The cells of one row. Undefined if text follows the closing quote of a cell. A quote inside a plain cell is text. */
export function cellsOf(row: string, separator: string, spaced = false): string[] | undefined {
  if (!spaced && !row.includes('"')) return row.split(separator);
  const cells: string[] = [];
  for (let start = 0; start <= row.length;) {
    const opening = openingQuote(row, start, separator);
    const closing = opening < 0 ? start - 1 : closingQuote(row, opening);
    const found = row.indexOf(separator, closing + 1);
    const stop = found < 0 ? row.length : found;
    if (opening < 0) cells.push(row.slice(spaced && start > 0 && row[start] === ' ' ? start + 1 : start, stop));
    else if (closing === row.length || row.slice(closing + 1, stop).trim() !== '') return undefined;
    else cells.push(row.slice(opening + 1, closing).replaceAll('""', '"'));
    start = stop + 1;
  }
  return cells;
}

function findBreak(units: string, start: number, separator?: string): { stop: number; isQuoted: boolean } {
  let isCellStart = separator !== undefined;
  for (let index = start; index < units.length; index += 1) {
    const opening = isCellStart ? openingQuote(units, index, separator) : -1;
    if (opening >= 0) index = closingQuote(units, opening);
    if (index === units.length) return { stop: index, isQuoted: true };
    const unit = units[index];
    if (unit === '\n' || unit === '\r') return { stop: index, isQuoted: false };
    isCellStart = unit === separator;
  }
  return { stop: units.length, isQuoted: false };
}

/** The index of the quote that opens the cell at `start`, or -1. People type a space after a comma. */
function openingQuote(text: string, start: number, separator?: string): number {
  let index = start;
  while (text[index] === ' ' && separator !== ' ') index += 1;
  return text[index] === '"' ? index : -1;
}

/** The length of the text if the quote is not closed. */
function closingQuote(text: string, opening: number): number {
  let index = text.indexOf('"', opening + 1);
  while (index >= 0 && text[index + 1] === '"') index = text.indexOf('"', index + 2);
  return index < 0 ? text.length : index;
}

function decoderOf(encoding: string): (bytes: Buffer) => string | undefined {
  const decoder = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  const isWide = encoding.startsWith('utf-16');
  return (bytes) => {
    try {
      return !isWide && isAscii(bytes) ? bytes.toString('latin1') : decoder.decode(bytes);
    } catch {
      return undefined;
    }
  };
}
