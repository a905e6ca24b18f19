import { Ajv2020 } from 'ajv/dist/2020.js';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { loadCodecs, parseSchema } from '../../src/index.ts';
import { codecsOf, framed, hex } from './codec-of.ts';

const $schema = 'https://json-schema.org/draft/2020-12/schema';
const record = (json: string): Uint8Array => framed(hex(Buffer.from(json)));
const problemOf = async (schema: unknown, json: string) => (await codecsOf('JSON', schema)).problemOf(record(json));

const schemas: object[] = [
  { type: ['integer', 'null'], minimum: 0, exclusiveMaximum: 3 },
  { multipleOf: 2, minLength: 1, maxLength: 1, pattern: '^[a😀]' },
  { enum: [1, 'a', [1], { a: null }] },
  { prefixItems: [{ type: 'number' }], items: { type: 'string' }, uniqueItems: true, maxItems: 2 },
  { contains: { type: 'number' }, minContains: 1, maxContains: 1 },
  {
    properties: { a: { type: 'number' } },
    patternProperties: { '^b': { type: 'string' } },
    additionalProperties: false,
  },
  { required: ['a'], dependentRequired: { b: ['c'] }, propertyNames: { not: { const: 'bb' } }, maxProperties: 2 },
  { oneOf: [{ type: 'number' }, { type: 'integer' }, { required: ['a'], type: 'object' }] },
  { if: { type: 'object' }, else: { not: { type: 'string' } }, dependentSchemas: { a: { minProperties: 2 } } },
  { allOf: [{ properties: { a: true } }, { properties: { b: { type: 'number' } } }], unevaluatedProperties: false },
  { allOf: [{ prefixItems: [true] }], unevaluatedItems: { type: 'number' } },
  {
    $ref: '#node',
    $defs: { n: { $anchor: 'node', anyOf: [{ type: 'number' }, { type: 'array', items: { $ref: '#' } }] } },
  },
];

test('verdicts equal those of Ajv', async () => {
  const { value } = fc.letrec<{ value: unknown }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom(null, true, -1, 0, 1, 1.5, 2, 3, '', 'a', 'ab', '😀'),
      fc.array(tie('value'), { maxLength: 3 }),
      fc.dictionary(fc.constantFrom('a', 'b', 'bb', 'c'), tie('value'), { maxKeys: 3 }),
    ),
  }));
  const texts = fc.sample(value, { numRuns: 200, seed: 1 }).map((one) => JSON.stringify(one));
  const ajv = new Ajv2020({ strict: false, meta: false, validateSchema: false });

  for (const schema of schemas) {
    const [codecs, validate] = [await codecsOf('JSON', { $schema, ...schema }), ajv.compile(schema)];

    const accepted = texts.filter((text) => codecs.problemOf(record(text)) === undefined);

    expect(accepted, JSON.stringify(schema)).toEqual(texts.filter((text) => validate(JSON.parse(text))));
  }
});

test('integers of 64 bits and decimal multiples are exact (R12)', async () => {
  const text = '{"properties":{"n":{"maximum":9223372036854775807},"price":{"multipleOf":0.01}}}';
  const codec = (await loadCodecs(await parseSchema({ type: 'JSON', text }))).codec();
  const value = { n: 2n ** 63n - 1n, price: 19.99, note: 'bigint#1' };

  expect(Buffer.from(codec.encode(value)).toString()).toBe('{"n":9223372036854775807,"price":19.99,"note":"bigint#1"}');
  expect(codec.decode(codec.encode(value))).toEqual(value);
  expect(codec.decodeJson(codec.encodeJson('{ "x": 0.12345678901234567890 }'))).toBe('{"x":0.12345678901234567890}');
  expect(() => codec.encode({ n: 2n ** 63n })).toThrow(/^n: expected at most 9223372036854775807/);
  expect(() => codec.encode({ price: 19.999 })).toThrow(/a multiple of 0.01/);
});

test('older drafts have their own keywords', async () => {
  const draft4 = { $schema: 'http://json-schema.org/draft-04/schema#', minimum: 1, exclusiveMinimum: true };
  const besideRef = {
    definitions: { a: {} },
    items: [{ $ref: '#/definitions/a', type: 'string' }],
    additionalItems: false,
  };

  expect(await problemOf(draft4, '1')).toBe('expected more than 1, found 1');
  expect(await problemOf(besideRef, '[1]')).toBeUndefined();
  expect(await problemOf(besideRef, '[1,2]')).toBe('[1]: the schema allows no value here');
});

test('a $ref finds a referenced schema, and a reader checks what is decoded', async () => {
  const references = [{ name: 'money.json', text: '{"definitions":{"a/b":{"type":"string"}}}' }];
  const text =
    '{"$id":"https://example.com/order.json","properties":{"total":{"$ref":"money.json#/definitions/a~1b"}}}';
  const reader = await parseSchema({ type: 'JSON', text, references });
  const codec = (await loadCodecs(await parseSchema({ type: 'JSON', text: '{}' }), { reader })).codec();

  expect(() => codec.decode(codec.encode({ total: 1 }))).toThrow('total: expected string, found the number 1');
});

test('no schema makes a check take long', async () => {
  const level = (index: number) => ({
    allOf: [{ $ref: `#/definitions/${index + 1}` }, { $ref: `#/definitions/${index + 1}` }],
  });
  const definitions = {
    ...Object.fromEntries(Array.from({ length: 60 }, (_, index) => [index, level(index)])),
    60: {},
  };

  expect(await problemOf({ $ref: '#/definitions/0', definitions }, '1')).toMatch(/too many steps/);
  expect(await problemOf({ pattern: '^(a+)+$' }, `"${'a'.repeat(100)}!"`)).toMatch(/expected the pattern/);
  expect(await problemOf({ pattern: '^(?!a)' }, '"b"')).toMatch(/cannot be checked; use the syntax of RE2/);
  expect(await problemOf({ items: { $ref: '#' } }, `${'['.repeat(999)}${']'.repeat(999)}`)).toMatch(
    /nested too deeply/,
  );
});

test.each([
  ['undefined', { a: undefined }],
  ['NaN', { a: Number.NaN }],
  ['toJSON', { a: 1, toJSON: () => ({}) }],
  ['a hidden property', Object.defineProperty({}, 'a', { value: 1 })],
  ['a hole', { a: new Array<number>(1) }],
])('a value is checked as a reader gets it, also with %s', async (_what, value) => {
  const a = { type: ['number', 'array'], items: { type: 'number' } };
  const codec = (await codecsOf('JSON', { required: ['a'], properties: { a } })).codec();

  expect(() => codec.encode({ a: [1] })).not.toThrow();
  expect(() => codec.encode(value)).toThrow(/missing|expected/);
});
