/** The fast way to read JSON, against `JSON.parse`. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { JsonReader } from '../src/encoding/json-reader.ts';

test('the reader has the result or the error of JSON.parse', async () => {
  const tokens = [
    ...'0 -0 7 -7 01 -01 - 1. 1.5 -0.25 .5 1.2.3 1e3 1E-2 +1 999999999999999 9007199254740993 123456789012345678901'.split(
      ' ',
    ),
    ...[
      'true',
      'false',
      'null',
      'nul',
      'truer',
      '',
      ' 1',
      '[1]',
      '{}',
      '""',
      '"',
      '"a',
      '"a"b"',
      '"a\\n"',
      '"a\\"',
      '"\t"',
      '"é"',
      '"}"',
    ],
  ];
  const scalar = fc.oneof(
    fc.constantFrom(...tokens),
    fc.double().map(String),
    fc.integer().map(String),
    fc.integer().map((cents) => String(cents / 100)),
    fc.stringMatching(/^-?[1-9]\d{0,8}\.\d{1,12}$/),
    fc.string().map((one) => JSON.stringify(one)),
  );
  const list = fc
    .tuple(
      fc.constantFrom('[', '[', '[', '[', '[,', '[['),
      fc.array(scalar, { maxLength: 3 }),
      fc.constantFrom(',', ',', ',', ',', ',,', ':', ''),
      fc.constantFrom(']', ']', ']', ']', '', ',]', ']]'),
    )
    .map(([open, items, separator, close]) => open + items.join(separator) + close);
  const token = fc.oneof({ arbitrary: scalar, weight: 2 }, list);
  const outcome = (work: () => unknown): unknown => {
    try {
      return work();
    } catch {
      return 'invalid';
    }
  };
  const name = fc.constantFrom('b', 'b', 'b', 'é', '0', '', '__proto__', 'toString');
  let general = 0;

  await fc.assert(
    fc.property(
      name,
      token,
      token,
      fc.constantFrom('}', '}', '}', '}', '', '}}', ',"a":1}'),
      (second, one, other, end) => {
        const reader = new JsonReader((bytes) => ((general += 1), JSON.parse(Buffer.from(bytes).toString())));
        const json = `{"a":${one},"${second}":${other}${end}`;
        reader.read(Buffer.from(`{"a":1,"${second}":2}`));

        expect(
          outcome(() => reader.read(Buffer.from(json))),
          json,
        ).toStrictEqual(outcome(() => JSON.parse(json)));
      },
    ),
    { numRuns: 3_000 },
  );
  expect(general).toBeLessThan(2 * 3_000 - 300);
});

test('lists of text, numbers and literals do not reach the general parser after the first record', () => {
  let general = 0;
  const reader = new JsonReader((bytes) => ((general += 1), JSON.parse(Buffer.from(bytes).toString())));
  const values = [['a'], [], ['a,]', ''], [1, -2.5, 0.1], [true, false, null]].map((tags, id) => ({ tags, id }));

  const read = values.map((value) => reader.read(Buffer.from(JSON.stringify(value))));

  expect(read).toStrictEqual(values);
  expect(general).toBe(1);
});

test('a number with many digits is rounded as JSON.parse rounds it', async () => {
  await fc.assert(
    fc.property(fc.stringMatching(/^-?[1-9]\d{5,8}\.\d{6,11}$/), (digits) => {
      const reader = new JsonReader(() => ({ a: 0 }));
      reader.read(Buffer.from('{"a":0}'));

      expect(reader.read(Buffer.from(`{"a":${digits}}`))).toStrictEqual({ a: JSON.parse(digits) as number });
    }),
    { numRuns: 1_000 },
  );
});
