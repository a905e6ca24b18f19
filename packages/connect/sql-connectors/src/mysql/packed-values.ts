/** Decodes the decimals and times of MySQL's binlog, in rows and inside JSON. Each becomes the text that a query would return. */
import { pad } from '../values/times.ts';
import type { Cursor } from './cursor.ts';

/** The bytes for 0 to 9 decimal digits. */
const digitBytes = [0, 1, 1, 2, 2, 3, 3, 4, 4, 4];

export function decimalBytes(precision: number, scale: number): number {
  const bytesOf = (digits: number): number => 4 * Math.floor(digits / 9) + (digitBytes[digits % 9] ?? 0);
  return bytesOf(precision - scale) + bytesOf(scale);
}

/** A decimal is stored in groups of nine digits, from the point outwards. Its first bit is set; a negative one has all bits inverted. */
export function readDecimal(cursor: Cursor, precision: number, scale: number): string {
  const { bytes } = cursor;
  const start = cursor.skip(decimalBytes(precision, scale));
  const inversion = (bytes[start] ?? 0) < 0x80 ? 0xff : 0;
  let at = start;
  const group = (digits: number): string => {
    let value = 0;
    for (const end = at + (digitBytes[digits] ?? 0); at < end; at++)
      value = value * 256 + ((bytes[at] ?? 0) ^ inversion ^ (at === start ? 0x80 : 0));
    return digits === 0 ? '' : pad(value, digits);
  };
  let [whole, fraction] = [group((precision - scale) % 9), ''];
  while (whole.length < precision - scale) whole += group(9);
  while (fraction.length < scale) fraction += group(Math.min(9, scale - fraction.length));
  return `${inversion === 0 ? '' : '-'}${whole.replace(/^0+/, '') || '0'}${scale === 0 ? '' : '.'}${fraction}`;
}

/** Five bits for the day, and above them 13 × year + month. */
export function dateOf(packed: number): string {
  const months = Math.floor(packed / 32);
  return `${pad(Math.floor(months / 13), 4)}-${pad(months % 13, 2)}-${pad(packed % 32, 2)}`;
}

/** Six bits each for seconds and minutes, and above them the hours. */
export function clockOf(packed: number): string {
  return `${pad(packed >> 12, 2)}:${pad((packed >> 6) & 63, 2)}:${pad(packed & 63, 2)}`;
}

export function dateTimeOf(packed: number): string {
  return `${dateOf(Math.floor(packed / 2 ** 17))} ${clockOf(packed % 2 ** 17)}`;
}

/** The bytes of a fraction of a second. Each holds two decimal digits. */
export function fractionBytes(decimals: number): number {
  return (decimals + 1) >> 1;
}

export function fractionOf(value: number, decimals: number): string {
  return decimals === 0 ? '' : `.${pad(value, 2 * fractionBytes(decimals)).slice(0, decimals)}`;
}

/** The clock and the fraction are one signed number. */
export function readTime(cursor: Cursor, decimals: number): string {
  const unit = 256 ** fractionBytes(decimals);
  const signed = cursor.bigEndian(3 + fractionBytes(decimals)) - 0x80_0000 * unit;
  const size = Math.abs(signed);
  return `${signed < 0 ? '-' : ''}${clockOf(Math.floor(size / unit))}${fractionOf(size % unit, decimals)}`;
}

export function timestampOf(seconds: number, fraction: string): string {
  if (seconds === 0 && !/[1-9]/.test(fraction)) return '0000-00-00 00:00:00';
  return new Date(seconds * 1_000).toISOString().slice(0, 19).replace('T', ' ') + fraction;
}
