import { expect, test } from 'vitest';
import { decodeText } from '../src/index.ts';

const text = 'a line that is long enough to be recognised, with ü and 😀';

test.each(['', '\ufeff'])('UTF-8 and both orders of UTF-16 give the same text, with the mark %j', (mark) => {
  const little = Buffer.from(mark + text, 'utf16le');

  const texts = [Buffer.from(mark + text), little, Buffer.from(little).swap16()].map(decodeText);

  expect(texts).toEqual([text, text, text]);
});

test.each([
  ['Windows-1252', '61fc62'],
  ['UTF-32', 'fffe000061000000'],
  ['UTF-16 that ends in a character', 'fffe610062'],
  ['UTF-16 with half a surrogate pair', 'fffe3dd86100'],
])('%s is refused', (_, hex) => {
  expect(decodeText(Buffer.from(hex, 'hex'))).toBeUndefined();
});
