import { expect, it } from 'vitest';
import { parseFilter } from '../src/rest/record-filter.ts';

const values = { a: '{"n":1,"t":"tea"}', b: '{"n":2,"t":"tea or exit(1)"}', c: '{"n":3,"t":"rock :)"}' };

function keysOf(filter: string): string {
  const matches = parseFilter(filter);
  const position = { topic: 't', partition: 0, offset: 0, timestamp: 0, headers: [] };
  return Object.entries(values)
    .filter(([key, value]) => matches({ record: { ...position, key: Buffer.from(key), value: Buffer.from(value) } }))
    .map(([key]) => key)
    .join('');
}

it.each([
  ['key = a or key = c', 'ac'],
  ['exit OR rock', 'bc'],
  ['key = c or tea and value.n > 1', 'bc'],
  ['(key = c or tea) value.n > 1', 'bc'],
  ['(key = c or tea), value.n < 3', 'ab'],
  ['(key=a or key=b),(key=b or tea)', 'ab'],
  ['(key=a or key=c),tea', 'a'],
  ['value.n>1,(key=a or key=b)', 'b'],
  ['(key=a)or(key=b)', 'ab'],
  ['((value.n = 1) or (rock and (key = b or key = c)))', 'ac'],
  ['(exit(1) or key = a)', 'ab'],
  ['(value.t = "rock :)")', 'c'],
  ['value.t ~ (1)', 'b'],
  ['"or"', 'b'],
  ['or', 'b'],
  ['tea or', 'b'],
  [':)', 'c'],
  ['key = a and', 'a'],
  [',', 'abc'],
])('the filter %s selects %s', (filter, keys) => {
  expect(keysOf(filter)).toBe(keys);
});

it.each([
  ['(key = a', 'does not close'],
  ['key = a or key = b)', 'has not opened'],
  ['(key = a))', 'has not opened'],
  ['key = a or', 'lacks a condition'],
  ['a or or b', 'lacks a condition'],
  ['()', 'lacks a condition'],
  ['(key = )', 'ends after "key ="'],
  ['a or b or c or d or (e f g h i)', 'at most 8 conditions'],
])('refuses the filter %s', (filter, reason) => {
  expect(() => parseFilter(filter)).toThrow(reason);
});
