import { deflateRawSync, deflateSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { Cursor } from '../../src/mysql/cursor.ts';
import { formOf, readImages, uncompressed } from '../../src/mysql/row-images.ts';
import { binaryCollation, codes, type LoggedColumn, readTableMap } from '../../src/mysql/table-map.ts';

const bytesOf = (hex: string): Buffer => Buffer.from(hex.replaceAll(' ', ''), 'hex');
const plain: LoggedColumn = { name: 'c', code: 0, size: 0, scale: 0, isUnsigned: false, collation: 45, labels: [] };

test.each<[string, string, unknown, Partial<LoggedColumn>]>([
  ['mediumint', '000080', -8_388_608, { code: codes.medium }],
  ['mediumint unsigned', 'ffffff', 16_777_215, { code: codes.medium, isUnsigned: true }],
  ['bigint', '0000000000000080', '-9223372036854775808', { code: codes.longLong }],
  ['bigint unsigned', 'ffffffffffffffff', '18446744073709551615', { code: codes.longLong, isUnsigned: true }],
  ['year', '00', 0, { code: codes.year }],
  ['year', 'ff', 2155, { code: codes.year }],
  ['date', '9f1f4e', '9999-12-31', { code: codes.date }],
  ['datetime(6)', 'fef3ff7efb 0f423f', '9999-12-31 23:59:59.999999', { code: codes.dateTime, size: 6 }],
  ['timestamp(3)', '7fffffff 2706', '2038-01-19 03:14:07.999', { code: codes.timestamp, size: 3 }],
  ['time', '590a80', '-838:59:59', { code: codes.oldTime }],
  ["enum('a','b','c','d')", '00', '', { code: codes.enum, size: 1 }],
  ["enum('a','b','c','d')", '02', 'b', { code: codes.enum, size: 1 }],
  ["set('a','b','c','d')", '09', 'a,d', { code: codes.set, size: 1 }],
  ['binary(3)', '01 61', bytesOf('610000'), { code: codes.char, size: 3, collation: binaryCollation }],
  ['text', '01 61', 'a', { code: codes.varchar, size: 255 }],
  ['text', '0100 61', 'a', { code: codes.varchar, size: 256 }],
])('a column of the type %s reads %s', (sqlType, hex, value, column) => {
  const [type, read] = formOf({ ...plain, ...column }, { decode: String, labels: ['a', 'b', 'c', 'd'] });
  const cursor = new Cursor(bytesOf(hex));

  expect([type, read(cursor), cursor.isDone]).toEqual([sqlType, value, true]);
  expect(() => read(new Cursor(bytesOf(hex).subarray(0, -1)))).toThrow(RangeError);
});

test('the null bit of the ninth column is in the second byte', () => {
  const readers = Array.from({ length: 9 }, () => (cursor: Cursor) => cursor.number(1));

  expect(readImages(bytesOf('fd01 07'), readers)).toEqual([[null, 7, null, null, null, null, null, null, null]]);
});

test('a compressed column of MariaDB is plain, or deflated with or without a wrapper', () => {
  const values = [
    bytesOf('00 61'),
    Buffer.of(0x81, 1, ...deflateSync('a')),
    Buffer.of(0x89, 1, ...deflateRawSync('a')),
  ];

  expect(values.map((bytes) => String(uncompressed(bytes)))).toEqual(['a', 'a', 'a']);
});

test('the optional fields of a table map count only the columns that they concern', () => {
  // s.t (a char(255), b int unsigned, c enum('x'), primary key (b, a(4)))
  const head = '017300 017400 03 fe03fe 04 cefc f701 00';
  const fields = '01 01 80  02 01 2d  04 06 016101620163  06 03 010178  0a 01 08  09 04 01000004';

  expect(readTableMap(bytesOf(head + fields), false)).toMatchObject({
    key: [1, 0],
    columns: [
      { name: 'a', code: codes.char, size: 1_020, collation: 45, isUnsigned: false },
      { name: 'b', code: codes.long, isUnsigned: true },
      { name: 'c', code: codes.enum, size: 1, collation: 8, labels: [Buffer.from('x')] },
    ],
  });
});
