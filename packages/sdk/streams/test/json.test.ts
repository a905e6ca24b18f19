/** The fast ways to write and read JSON, against `JSON.stringify` and `JSON.parse`. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { JsonReader } from '../src/encoding/json-reader.ts';
import { jsonBinaryOf, jsonBytesOf } from '../src/encoding/json-writer.ts';
import { isJson } from '../src/encoding/values.ts';

const runs = { seed: 1, numRuns: 500 };
const text = fc.oneof(
  fc.string(),
  fc.string({ unit: 'binary' }),
  fc.constantFrom('\ud800', 'é'.repeat(200), '__proto__'),
);

test('the writer has the bytes of JSON.stringify for plain data, and gives up only at other data', () => {
  const values = fc.anything({
    ...{
      key: text,
      maxKeys: 3,
      maxDepth: 3,
      withDate: true,
      withSet: true,
      withSparseArray: true,
      withBoxedValues: true,
    },
    values: [text, fc.double(), fc.integer(), fc.nat(11), fc.boolean(), fc.constantFrom(null, undefined, 2 ** 31)],
  });

  fc.assert(
    fc.property(values, (value) => {
      const [bytes, binary] = [jsonBytesOf(value, 'exact'), jsonBinaryOf(value)];
      const expected = isJson(value) ? Buffer.from(JSON.stringify(value)).toString('latin1') : undefined;
      fc.pre((expected?.length ?? 0) < 1_000);

      expect([bytes && Buffer.from(bytes).toString('latin1'), binary]).toEqual([expected, expected]);
    }),
    runs,
  );
});

test('the writer is right or gives up for each size around its limit, and overwrites no earlier result', () => {
  const values = Array.from({ length: 300 }, (_, index) => [
    ...Array<string>(38).fill('x'.repeat(97)),
    ...[{ ['y'.repeat(index % 100)]: [[-1.234_567_890_123_456_7e-300]] }, 'z'.repeat(100 * Math.floor(index / 100))],
  ]);

  const written = values.map((value) => jsonBytesOf(value, 'visible'));

  for (const [index, bytes] of written.entries())
    if (bytes !== undefined) expect(Buffer.from(bytes).toString()).toBe(JSON.stringify(values[index]));
  expect([written[0] === undefined, written.at(-1)]).toEqual([false, undefined]);
});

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
    { seed: 1, numRuns: 3_000 },
  );
  expect(general).toBeLessThan(2 * 3_000 - 300);
});
