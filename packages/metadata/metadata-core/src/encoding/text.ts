/**
 * Strings as UTF-8. An unpaired surrogate, which is invalid in UTF-8, is written as three bytes and read back
 * unchanged. So a node that replays a record from memory and a node that decodes it get the same string.
 */

import { isAscii, shortTextMax } from '../utf8.ts';
import type { ByteReader } from './byte-reader.ts';
import type { ByteWriter } from './byte-writer.ts';
import { RecordFormatError } from './record-format-error.ts';

/** Writes all of `text`. */
export function writeText(writer: ByteWriter, text: string): void {
  if (writer.ascii(text)) return;
  if (text.length > shortTextMax && text.isWellFormed()) {
    writer.wellFormed(text);
    return;
  }
  for (let index = 0; index < text.length; index += 1) {
    const point = text.codePointAt(index) ?? 0;
    if (point > 0xffff) index += 1;
    writePoint(writer, point);
  }
}

/** The number of bytes that `writeText` writes for this string. */
export function textBytes(text: string): number {
  let bytes = asciiLength(text);
  for (let index = bytes; index < text.length; index += 1) {
    const point = text.codePointAt(index) ?? 0;
    if (point > 0xffff) index += 1;
    bytes += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
  }
  return bytes;
}

/** The number of ASCII characters at the start of the string. */
function asciiLength(text: string): number {
  if (text.length > shortTextMax && isAscii(text)) return text.length;
  let length = 0;
  while (length < text.length && text.charCodeAt(length) < 0x80) length += 1;
  return length;
}

function writePoint(writer: ByteWriter, point: number): void {
  if (point < 0x80) {
    writer.byte(point);
    return;
  }
  if (point < 0x800) writer.byte(0xc0 | (point >> 6));
  else {
    if (point < 0x10000) writer.byte(0xe0 | (point >> 12));
    else {
      writer.byte(0xf0 | (point >> 18));
      writer.byte(0x80 | ((point >> 12) & 0x3f));
    }
    writer.byte(0x80 | ((point >> 6) & 0x3f));
  }
  writer.byte(0x80 | (point & 0x3f));
}

/** Reads the remaining bytes as a string. */
export function readText(reader: ByteReader): string {
  const common = reader.commonText();
  if (common !== undefined) return common;
  const points: number[] = [];
  while (reader.remaining > 0) points.push(readPoint(reader));
  let text = '';
  // Converts many code points in one call, because a string that is built one character at a time needs a memory object
  // for each.
  for (let at = 0; at < points.length; at += pointsPerCall)
    text += String.fromCodePoint(...points.slice(at, at + pointsPerCall));
  return text;
}

/** The number of arguments of one call. Many more could overflow the stack. */
const pointsPerCall = 1024;

function readPoint(reader: ByteReader): number {
  const first = reader.byte();
  if (first < 0x80) return first;
  const more = first >= 0xf0 ? 3 : first >= 0xe0 ? 2 : 1;
  if (first < 0xc2 || first > 0xf4) throw damagedText();
  let point = first & (0x3f >> more);
  for (let index = 0; index < more; index += 1) {
    const next = reader.byte();
    if ((next & 0xc0) !== 0x80) throw damagedText();
    point = (point << 6) | (next & 0x3f);
  }
  if (point > 0x10ffff) throw damagedText();
  return point;
}

function damagedText(): RecordFormatError {
  return new RecordFormatError('damaged', 'A text in a metadata record is not UTF-8.');
}
