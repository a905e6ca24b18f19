/** MySQL's binary JSON as the text that a query returns, so that a row is the same in a snapshot and in the log. */
import { Cursor } from './cursor.ts';
import { clockOf, dateOf, dateTimeOf, fractionOf, readDecimal } from './packed-values.ts';

export function textOfJson(bytes: Buffer): string {
  return bytes.length === 0 ? 'null' : valueOf(bytes.readUInt8(0), new Cursor(bytes, 1));
}

/**
 * `type` is MySQL's code: 0 and 1 objects, 2 and 3 arrays (small, large), 4 a literal, 5 to 10 integers of 16, 32 and 64 bits (signed,
 * unsigned), 11 a double, 12 a string, and 15 a value of another SQL type.
 */
function valueOf(type: number, cursor: Cursor): string {
  const { bytes, at } = cursor;
  if (type <= 3) return containerOf(cursor, type <= 1, type % 2 === 0 ? 2 : 4);
  switch (type) {
    case 4:
      return ['null', 'true', 'false'][cursor.number(1)] ?? 'null';
    case 5:
    case 7:
      return String(bytes.readIntLE(at, type - 3));
    case 6:
    case 8:
      return String(cursor.number(type - 4));
    case 9:
      return String(bytes.readBigInt64LE(at));
    case 10:
      return String(cursor.long());
    case 11:
      return doubleOf(bytes.readDoubleLE(at));
    case 12:
      return JSON.stringify(readLengthPrefixed(cursor).toString());
    case 15:
      return opaqueOf(cursor.number(1), readLengthPrefixed(cursor));
    default:
      throw new RangeError(`A JSON value has the unknown type ${type}.`);
  }
}

/** Reads an object or array: its count, its size, an entry for each key, and one for each value (inline if small, else an offset). */
function containerOf(cursor: Cursor, isObject: boolean, width: number): string {
  const { bytes, at: start } = cursor;
  const length = cursor.number(width);
  cursor.skip(width);
  const keys: string[] = [];
  while (isObject && keys.length < length) {
    const at = start + cursor.number(width);
    keys.push(`${JSON.stringify(bytes.toString('utf8', at, at + cursor.number(2)))}: `);
  }
  const items: string[] = [];
  while (items.length < length) {
    const type = cursor.number(1);
    const isInline = type >= 4 && type <= (width === 2 ? 6 : 8);
    const at = isInline ? cursor.skip(width) : start + cursor.number(width);
    items.push((keys[items.length] ?? '') + valueOf(type, new Cursor(bytes, at)));
  }
  return isObject ? `{${items.join(', ')}}` : `[${items.join(', ')}]`;
}

function readLengthPrefixed(cursor: Cursor): Buffer {
  let length = 0;
  for (let factor = 1, byte = 0x80; byte >= 0x80; factor *= 128) {
    byte = cursor.number(1);
    length += (byte & 0x7f) * factor;
  }
  return cursor.take(length);
}

/** A value of an SQL type that JSON lacks. `type` is its code: 246 DECIMAL, 7 TIMESTAMP, 10 DATE, 11 TIME or 12 DATETIME. */
function opaqueOf(type: number, bytes: Buffer): string {
  if (type === 246) return readDecimal(new Cursor(bytes, 2), bytes.readUInt8(0), bytes.readUInt8(1));
  if (![7, 10, 11, 12].includes(type))
    return JSON.stringify(`base64:type${type}:${bytes.toString('base64').replace(/.{76}(?=.)/g, '$&\n')}`);
  const signed = bytes.readBigInt64LE(0);
  const size = signed < 0n ? -signed : signed;
  const [whole, fraction] = [Number(size >> 24n), fractionOf(Number(size & 0xff_ffffn), 6)];
  if (type === 10) return `"${dateOf(Math.floor(whole / 2 ** 17))}"`;
  return `"${signed < 0n ? '-' : ''}${type === 11 ? clockOf(whole) : dateTimeOf(whole)}${fraction}"`;
}

/** The server writes an exponent from 1e15 on and below 1e-15, and marks a whole number with `.0`. */
function doubleOf(value: number): string {
  const sign = value < 0 || Object.is(value, -0) ? '-' : '';
  const [mantissa = '', exponent] = Math.abs(value).toExponential().split('e');
  const [digits, point] = [mantissa.replace('.', ''), Number(exponent) + 1];
  if (point < -14 || (point > 15 && digits.length <= point)) return `${sign}${mantissa}e${point - 1}`;
  if (point <= 0) return `${sign}0.${'0'.repeat(-point)}${digits}`;
  return `${sign}${digits.slice(0, point).padEnd(point, '0')}.${digits.slice(point) || '0'}`;
}
