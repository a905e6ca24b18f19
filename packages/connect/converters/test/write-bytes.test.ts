import { decimalSchema, decimalToBytes, type StructSchema } from '@ottla/connect';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { writerOf } from '../src/json/write.ts';
import { bytesWriterOf } from '../src/json/write-bytes.ts';

const options = { isNumeric: false, replacesNull: false };
const inner: StructSchema = {
  type: 'struct',
  optional: true,
  fields: [
    { name: 'tëxt "1"', schema: { type: 'string', optional: true } },
    { name: 'constructor', schema: { type: 'float64', optional: true } },
    { name: '7', schema: { type: 'int64', default: 5 } },
  ],
};
const schema: StructSchema = { type: 'struct', fields: ['a', 'b'].map((name) => ({ name, schema: inner })) };
const text = fc.oneof(
  fc.constantFrom('', 'same', 'a"\\\n\x7f', '\ud800', null, 'ü'.repeat(40_000)),
  fc.string({ unit: 'binary' }),
);
const row = fc
  .tuple(text, fc.constantFrom(0, -0, Number.NaN, 0.5), fc.constantFrom(1, 2n ** 62n, null, 'wrong'), fc.nat(7))
  .map(([first, second, third, absent]) => {
    const members = Object.entries({ 'tëxt "1"': first, constructor: second, 7: third });
    return Object.fromEntries(members.filter((_, index) => index !== absent));
  });

test('a series of structs has the same bytes as their text, also around one that is refused', async () => {
  const [toText, toBytes] = [writerOf(schema, options), bytesWriterOf(schema, options, '[', ']')];
  const attempt = (write: () => Uint8Array | string): Uint8Array | string => {
    try {
      return write();
    } catch (error) {
      return String(error);
    }
  };

  await fc.assert(
    fc.property(fc.array(fc.record({ a: row, b: fc.option(row) })), (drawn) => {
      const values = drawn.flatMap((value) => [value, value, value]);
      const written = values.map((value) => attempt(() => toBytes(value)));
      expect(written.map((one) => Buffer.from(one).toString())).toEqual(
        values.map((value) => attempt(() => `[${toText(value)}]`)),
      );
    }),
    { numRuns: 40 },
  );
});

test('a short decimal has the Base64 of its bytes', async () => {
  const write = writerOf(decimalSchema(0), options);

  await fc.assert(
    fc.property(fc.bigInt(-(10n ** 14n), 10n ** 14n), fc.bigInt(0n, 46n), (number, shift) => {
      const digits = String(number >> shift);
      expect(write(digits)).toBe(`"${Buffer.from(decimalToBytes(digits, 0)).toString('base64')}"`);
    }),
  );
});
