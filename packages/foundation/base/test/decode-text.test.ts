import { expect, test } from 'vitest';
import { decodeText } from '../src/index.ts';

const text = 'a line with ü and 😀';

test('with a mark, UTF-8 and both orders of UTF-16 give the same text', () => {
  const mark = '\ufeff';
  const little = Buffer.from(mark + text, 'utf16le');

  const texts = [Buffer.from(mark + text), little, Buffer.from(little).swap16()].map(decodeText);

  expect(texts).toEqual([text, text, text]);
});

test.each([
  ['Windows-1252', '61fc62'],
  ['UTF-16 without a mark', '61006200630064006500'],
  ['UTF-32', 'fffe000061000000'],
  ['UTF-16 that ends in a character', 'fffe610062'],
  ['UTF-16 with half a surrogate pair', 'fffe3dd86100'],
])('%s is refused', (_, hex) => {
  expect(decodeText(Buffer.from(hex, 'hex'))).toBeUndefined();
});
