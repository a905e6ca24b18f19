import { expect, test } from 'vitest';
import { textOfJson } from '../../src/mysql/binary-json.ts';
import { Cursor } from '../../src/mysql/cursor.ts';
import { readDecimal, readTime, timestampOf } from '../../src/mysql/packed-values.ts';

const bytesOf = (hex: string): Buffer => Buffer.from(hex.replaceAll(' ', ''), 'hex');

test.each([
  ['81 0dfb38d2 04d2', 14, 4, '1234567890.1234'],
  ['7e f204c72d fb2d', 14, 4, '-1234567890.1234'],
  ['8001', 4, 4, '0.0001'],
  ['80000000', 9, 0, '0'],
])('%s as DECIMAL(%i,%i) is %s', (hex, precision, scale, text) => {
  const cursor = new Cursor(bytesOf(hex));

  expect([readDecimal(cursor, precision, scale), cursor.isDone]).toEqual([text, true]);
});

test.each([
  ['b46efb', 0, '838:59:59'],
  ['7fffff ff', 2, '-00:00:00.01'],
  ['801000 32', 1, '01:00:00.5'],
])('%s as TIME(%i) is %s', (hex, decimals, text) => {
  expect(readTime(new Cursor(bytesOf(hex)), decimals)).toBe(text);
});

test('only the timestamp 0 is the zero date', () => {
  expect([timestampOf(0, '.00'), timestampOf(1, '.50')]).toEqual(['0000-00-00 00:00:00', '1970-01-01 00:00:01.50']);
});

test.each([
  ['', 'null'],
  ['0a ffffffffffffffff', '18446744073709551615'],
  ['0b 000000000000f03f', '1.0'],
  ['0c 03 c3bc0a', '"ü\\n"'],
  ['02 0200 0a00 05ffff 040100', '[-1, true]'],
  ['00 0100 0e00 0b000100 0c0c00 61 0162', '{"a": "b"}'],
  ['0f f6 04 0302 8963', '9.99'],
])('the binary JSON %s is %s', (hex, text) => {
  expect(textOfJson(bytesOf(hex))).toBe(text);
});

test.each(['0c 05 61', '02 0200 0a00 05ffff', '0d'])('the damaged JSON %s is refused', (hex) => {
  expect(() => textOfJson(bytesOf(hex))).toThrow(RangeError);
});

test('a length takes one, three or four bytes', () => {
  const cursor = new Cursor(bytesOf('fa fc0001 fd000001'));

  expect([cursor.packed(), cursor.packed(), cursor.packed()]).toEqual([250, 256, 65_536]);
});
