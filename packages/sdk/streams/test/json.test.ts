/** The fast way to read JSON, against `JSON.parse`. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { JsonReader } from '../src/encoding/json-reader.ts';

test('the reader has the result or the error of JSON.parse', () => {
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
  const token = fc.oneof(
    fc.constantFrom(...tokens),
    fc.double().map(String),
    fc.integer().map(String),
    fc.integer().map((cents) => String(cents / 100)),
    fc.string().map((one) => JSON.stringify(one)),
  );
  const outcome = (work: () => unknown): unknown => {
    try {
      return work();
    } catch {
      return 'invalid';
    }
  };
  const name = fc.constantFrom('b', 'b', 'b', 'é', '0', '', '__proto__', 'toString');
  let general = 0;

  fc.assert(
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
