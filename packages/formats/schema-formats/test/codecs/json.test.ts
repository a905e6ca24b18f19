import { Ajv2020 } from 'ajv/dist/2020.js';
import * as fc from 'fast-check';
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
  const texts = (await fc.sample(value, { numRuns: 200 })).map((one) => JSON.stringify(one));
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
  expect(await problemOf({ pattern: '^(?!a)' }, '"b"')).toBeUndefined();
  expect(await problemOf({ pattern: '^(?=(a+)+$)' }, `"${'a'.repeat(100)}!"`)).toMatch(/too many steps/);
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

test.each<[string, string[]]>([
  [String.raw`^\p{Letter}+\p{Script=Greek}?$`, ['Grüße', '𝒜λ', 'a1', '']],
  [
    String.raw`^(?=.*[a-z])(?=.*\d)(?!.*\s).{8,}$`,
    ['passw0rd', 'password', 'pass w0rd', 'a1', `${'x'.repeat(50_000)}1`],
  ],
  [String.raw`(?<![\d.])\d+(?<!0)px\b`, ['12px', '10px', '1.2px', 'a 7px b', '7pxs']],
  [String.raw`^(?<quote>['"]).*?\k<quote>(.)\2$`, ['"a"bb', `'a"bb`, `''bc`]],
  [String.raw`^(?!\.)[\w\-\_]{2}a{,2}]\8\1\c$`, ['_-a{,2}]8\x01\\c', '.-a{,2}]8\x01\\c']],
  [String.raw`(?<=\u{1F600}|\uD83D\uDE01).(?!.)`, ['😀😀', '😁a', 'a😀', '😀ab']],
])('the pattern %s, which RE2 lacks, has the verdicts of JavaScript', async (pattern, texts) => {
  const native = new RegExp(pattern, pattern.includes('\\_') ? '' : 'u');
  const codecs = await codecsOf('JSON', { pattern });

  const verdicts = texts.map((text) => codecs.problemOf(record(JSON.stringify(text)))?.slice(0, 20));

  expect(verdicts).toEqual(texts.map((text) => (native.test(text) ? undefined : 'expected the pattern')));
  expect(verdicts).toContain(undefined);
});

test('generated patterns with lookaround and backreferences have the verdicts of JavaScript', async () => {
  const quantifier = fc.constantFrom('', '', '*', '+', '?', '*?', '+?', '{2}', '{1,2}', '{0,2}?');
  const { sequence } = fc.letrec<{ sequence: string; term: string }>((tie) => ({
    sequence: fc.array(tie('term'), { maxLength: 3 }).map((terms) => terms.join('')),
    term: fc.oneof(
      { maxDepth: 2 },
      fc.tuple(fc.constantFrom('a', 'b', '.', '[^a]', '\\1', '\\2'), quantifier).map((parts) => parts.join('')),
      fc.constantFrom('^', '$', '\\b', '|'),
      fc
        .tuple(fc.constantFrom('(', '(?:'), tie('sequence'), fc.constant(')'), quantifier)
        .map((parts) => parts.join('')),
      fc
        .tuple(fc.constantFrom('(?=', '(?!', '(?<=', '(?<!'), tie('sequence'), fc.constant(')'))
        .map((parts) => parts.join('')),
    ),
  }));
  const texts = await fc.sample(fc.string({ unit: fc.constantFrom('a', 'b', ' '), maxLength: 5 }), { numRuns: 30 });

  for (const [first, second] of await fc.sample(fc.tuple(sequence, sequence), { numRuns: 500 })) {
    const pattern = `(?=)(${first})${second}()$`;
    const codecs = await codecsOf('JSON', { pattern });

    const accepted = texts.filter((text) => codecs.problemOf(record(JSON.stringify(text))) === undefined);

    expect(accepted, pattern).toEqual(texts.filter((text) => new RegExp(pattern, 'u').test(text)));
  }
});

test('a large value comes back as the type in its schema, or is refused', async () => {
  const schema = {
    properties: {
      mass: { type: 'number' },
      id: { type: 'integer' },
      parts: { type: 'array', items: { anyOf: [{ type: 'null' }, { $ref: '#' }] } },
    },
    additionalProperties: { type: ['number', 'string'] },
  };
  const [typed, untyped] = [(await codecsOf('JSON', schema, schema)).codec(), (await codecsOf('JSON', schema)).codec()];
  const value = { mass: 1e20, id: 10n ** 20n, parts: [null, { mass: -1.2345678901234568e20, other: 2 ** 60 }] };
  const inexact = Buffer.from('{"parts":[{"mass":9007199254740993}]}');

  for (const codec of [typed, untyped]) expect(codec.decode(codec.encode(value))).toEqual(value);
  expect(() => typed.encode({ mass: 2n ** 53n + 1n })).toThrow(/^mass: .*would round 9007199254740993.*"integer"/);
  expect(() => typed.decode(inexact)).toThrow(/^parts\[0\]\.mass: .*would round/);
  expect(untyped.decode(inexact)).toEqual({ parts: [{ mass: 2n ** 53n + 1n }] });
});

test.each([new Map([['a', 1]]), new Set([1]), /a/, new Error('a'), Uint8Array.of(1), Infinity, new Date(Number.NaN)])(
  '%s is refused, because JSON would lose its content',
  async (value) => {
    const codec = (await codecsOf('JSON', {})).codec();

    expect(() => codec.encode({ list: [{ at: new Date(0), gone: undefined }] })).not.toThrow();
    expect(() => codec.encode({ list: [{ value }] })).toThrow(/^list\[0\]\.value: expected a value that JSON can hold/);
  },
);

test('a number with the format int64 keeps every large integer as a bigint', async () => {
  const schema = { type: 'array', items: { type: 'number', format: 'int64' } };
  const codec = (await codecsOf('JSON', schema, schema)).codec();
  // A number has the second value, and JSON writes the number 1700000000123456768 with the digits of the third.
  const value = [2n ** 53n + 1n, 2n ** 60n, 1_700_000_000_123_456_800n, 1.5];

  expect(codec.decode(codec.encode(value))).toEqual(value);
});
