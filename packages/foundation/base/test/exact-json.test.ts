import { expect, test } from 'vitest';
import { markedDigits, parseExactJson, parseMarkedJson } from '../src/index.ts';

test.each<[string, unknown]>([
  ['9007199254740991', 9007199254740991],
  ['9007199254740993', 9007199254740993n],
  ['[1,-9223372036854775808]', [1, -9223372036854775808n]],
  ['{"a":\n    18446744073709551615}', { a: 18446744073709551615n }],
  [
    '{"text":"id:12345678901234567890","id":12345678901234567890}',
    { text: 'id:12345678901234567890', id: 12345678901234567890n },
  ],
  ['["\\",12345678901234567890",12345678901234567890]', ['",12345678901234567890', 12345678901234567890n]],
  ['[0.12345678901234567890,12345678901234567890e0]', [0.12345678901234568, 12345678901234567000]],
])('only integers beyond 2^53 become bigints: %s', (text, value) => {
  expect(parseExactJson(text)).toEqual(value);
});

test.each(['\x7f', '\\u007f', '\\u007F'])('an object that resembles a marked number stays an object: %j', (first) => {
  const text = `[{"${first}ottla.digits":"1"},12345678901234567890]`;

  expect(parseExactJson(text)).toEqual([{ '\x7fottla.digits': '1' }, 12345678901234567890n]);
});

test('a member with the name __proto__ stays a member', () => {
  const value = parseExactJson('{"__proto__":12345678901234567890}') as object;

  expect(Object.entries(value)).toEqual([['__proto__', 12345678901234567890n]]);
});

test.each(['[012345678901234567890]', '{12345678901234567890:1}', '[12345678901234567890'])('%s is refused', (text) => {
  expect(() => parseExactJson(text)).toThrow(SyntaxError);
});

test('a value with too many levels is refused', () => {
  expect(parseExactJson('[[12345678901234567890]]', String, 2)).toEqual([['12345678901234567890']]);
  expect(() => parseExactJson('[[[12345678901234567890]]]', String, 2)).toThrow('more than 2 nested levels');
});

test('a marked number keeps all its digits', () => {
  const [amount] = parseMarkedJson('[1234567890.123456789000]') as unknown[];

  expect(markedDigits(amount)).toBe('1234567890.123456789000');
});
