import { expect, test } from 'vitest';
import type { TypeModes } from '../../src/database.ts';
import { formatLsn, parseLsn } from '../../src/postgres/pgoutput.ts';
import { arrayType, builtInType } from '../../src/postgres/types.ts';

const modes: TypeModes = { decimal: 'precise', time: 'adaptive' };
const numeric = (precision: number, scale: number): number => ((precision << 16) | (scale & 0x7ff)) + 4;

test.each<[string, number, string, unknown, Partial<TypeModes>?]>([
  ['bool', -1, 'f', false],
  ['int8', -1, '9007199254740993', 9_007_199_254_740_993n],
  ['float8', -1, '-Infinity', -Infinity],
  ['money', -1, '-$1,234.50', '-1234.50'],
  ['numeric', numeric(30, 20), '0.12345678901234567891', '0.12345678901234567891'],
  ['numeric', -1, 'NaN', 'NAN', { decimal: 'string' }],
  ['numeric', numeric(2, -3), '12000', 12_000, { numeric: 'best_fit' }],
  ['bytea', -1, '\\x00ff', Buffer.of(0, 255)],
  ['bit', 11, '10000000001', Uint8Array.of(1, 4)],
  ['date', -1, '1969-12-31', -1],
  ['time', -1, '24:00:00', 86_400_000_000],
  ['timetz', -1, '01:00:00.5+05:30', '19:30:00.5Z'],
  ['timestamp', 3, '1970-01-01 00:00:01.5', 1_500n],
  ['timestamp', -1, '1969-12-31 23:59:59.999999', -1n],
  ['timestamptz', 3, '0044-03-15 12:00:00+00 BC', '-0043-03-15T12:00:00.000Z'],
  ['interval', -1, 'P1DT-1M0.5S', 86_340_500_000n],
  ['interval', -1, 'P1M', 2_629_800_000_000n, { interval: 'numeric' }],
  ['interval', -1, 'P1MT2M', 'P0Y1M0DT0H2M0S', { interval: 'string' }],
])('%s with the modifier %i decodes %s', (name, modifier, text, value, other = {}) => {
  expect(builtInType(name, modifier, { ...modes, ...other }).decode(text)).toEqual(value);
});

test('a value that its schema cannot hold is refused with advice', () => {
  expect(() => builtInType('numeric', -1, modes).decode('NaN')).toThrow('decimal.handling.mode');
  for (const text of ['P1M', 'P-1Y'])
    expect(() => builtInType('interval', -1, modes).decode(text)).toThrow('interval.handling.mode');
  expect(() => arrayType(builtInType('int4', -1, modes)).decode('{{1},{2}}')).toThrow('integer[][]');
});

test('an array tells null from its name, and names bounds that it drops', () => {
  const { decode, lossOf } = arrayType(builtInType('text', -1, modes));

  expect(decode(String.raw`{"",NULL,"NULL","a,\"b\\",c}`)).toEqual(['', null, 'NULL', 'a,"b\\', 'c']);
  expect([decode('{}'), decode('[0:0]={a}')]).toEqual([[], ['a']]);
  expect([lossOf?.('{a}'), lossOf?.('[0:0]={a}')]).toEqual([undefined, expect.stringContaining('bounds')]);
});

test('an LSN has two halves of 32 bits', () => {
  expect([parseLsn('16/B374D848'), formatLsn(0x1_0000_000an)]).toEqual([0x16_b374_d848n, '1/A']);
  expect(() => parseLsn('16')).toThrow('not an LSN');
});
