import { expect, it } from 'vitest';
import { base64Of, bytesOf, fromHex, hexDump, visible } from '../src/text/bytes.ts';
import { diffLines } from '../src/text/diff.ts';
import { indented, withoutSchema } from '../src/text/json.ts';

it('lays out JSON without changing a number, an escape or a repeated name', () => {
  const json = '{"a":9223372036854775807, "a":[1.10,{ }],"b\\"{":"x, \\u00e9"}';

  expect(indented(json)).toBe(
    '{\n  "a": 9223372036854775807,\n  "a": [\n    1.10,\n    {}\n  ],\n  "b\\"{": "x, \\u00e9"\n}',
  );
});

it('keeps the layout of deeply nested JSON about as long as the text', () => {
  const json = `${'['.repeat(2_000)}1${']'.repeat(2_000)}`;

  expect(indented(json).length).toBeLessThan(json.length * 50);
});

it('converts between hex, base64 and a dump', () => {
  const bytes = bytesOf({ value: base64Of(fromHex('0x00 FF\n41')), valueEncoding: 'base64' });

  expect(hexDump(bytes)).toMatch(/^000000 {2}00 ff 41 +\.\.A$/);
  expect(() => fromHex('abc')).toThrow('pairs');
});

it('shows characters that are invisible or reorder text', () => {
  expect(visible('\ufeffa\0\r\n\u202eb')).toBe('‹U+FEFF›a␀␍\n‹U+202E›b');
});

it.each([
  ['a b c', 'a x c', ' a,-b,+x, c'],
  ['a b c d', 'b c e', '-a, b, c,-d,+e'],
  ['a a', 'a', ' a,-a'],
])('finds the changed lines from %s to %s', (before, after, expected) => {
  const lines = diffLines(before.replaceAll(' ', '\n'), after.replaceAll(' ', '\n'));

  expect(lines.map(({ change, text }) => change + text).join()).toBe(expected);
});

it("a preview leaves out the schema of Connect's JSON", () => {
  expect(withoutSchema('{"schema":{"type":"int32"},"payload":7}')).toBe('{… "payload":7}');
  expect(withoutSchema('{"other":{},"payload":7}')).toBe('{"other":{},"payload":7}');
});
