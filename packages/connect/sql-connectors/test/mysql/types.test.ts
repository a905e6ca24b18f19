import { expect, test } from 'vitest';
import type { TypeModes } from '../../src/database.ts';
import { columnType, textOfBytes } from '../../src/mysql/types.ts';

const modes: TypeModes = { decimal: 'precise', time: 'adaptive_time_microseconds' };

test.each<[string, string | number | Buffer, string, unknown]>([
  ['smallint unsigned', 65_535, 'int32', 65_535],
  ['bigint', '-9223372036854775808', 'int64', -(2n ** 63n)],
  ['float', Math.fround(0.1), 'float32', 0.1],
  ['bit(1)', Buffer.of(1), 'boolean', true],
  ['bit(9)', Buffer.of(1, 2), 'bytes', Uint8Array.of(2, 1)],
  ['time', '-838:59:59', 'int64', -3_020_399_000_000],
  ['datetime', '1000-01-01 00:00:00', 'int64', BigInt(Date.UTC(1000, 0, 1))],
  ['timestamp(2)', '2038-01-19 03:14:07', 'string', '2038-01-19T03:14:07.00Z'],
])('%s decodes %s', (sqlType, raw, schemaType, value) => {
  const type = columnType(sqlType, modes);

  expect([type?.schema.type, type?.decode(raw)]).toEqual([schemaType, value]);
});

test.each(['0000-00-00', '2009-00-00', '2009-01-00'])('the date %s becomes null, which is named', (text) => {
  const type = columnType('date', modes);

  expect([type?.decode(text), type?.lossOf?.(text)]).toEqual([null, expect.stringContaining('zero')]);
});

test('an unsigned BIGINT beyond int64 is refused, and the advice helps', () => {
  const largest = '18446744073709551615';

  expect(() => columnType('bigint unsigned', modes)?.decode(largest)).toThrow('to precise');
  expect(columnType('bigint unsigned', { ...modes, unsignedBigint: 'precise' })?.decode(largest)).toBe(largest);
});

test.each([
  ['uuid', '123e4567e89b12d3a456426655440000', '123e4567-e89b-12d3-a456-426655440000'],
  ['inet4', 'c0000280', '192.0.2.128'],
  ['inet6', '20010db8000000000000ff0000428329', '2001:db8::ff00:42:8329'],
  ['inet6', '00000000000000000000ffffc0000280', '::ffff:192.0.2.128'],
  ['inet6', '00000000000000000000000000000001', '::1'],
  ['inet6', '00000000000000000000000000000000', '::'],
])('the %s %s is %s', (sqlType, hex, text) => {
  expect(textOfBytes(sqlType, Buffer.from(hex, 'hex'))).toBe(text);
});
