import { expect, test } from 'vitest';
import { checkCompatibility, diffSchemas } from '../src/index.ts';
import { brokenRules, parsed, refusal } from './schemas.ts';

const [string, number, integer] = [{ type: 'string' }, { type: 'number' }, { type: 'integer' }];
const modern = { $schema: 'https://json-schema.org/draft/2020-12/schema' };
const open = (properties: object = {}, more: object = {}): object => ({ type: 'object', properties, ...more });
const closed = (properties: object = {}, more: object = {}): object =>
  open(properties, { additionalProperties: false, ...more });
const array = (more: object = {}): object => ({ type: 'array', ...more });
const uncovered = (change: string): string => `TYPE_CHANGED ${change}_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`;

test('R7 the stored form keeps keys and digits, and the normalized form sorts the keys', async () => {
  const schema = await parsed(
    'JSON',
    '{ "title": "Id", "maximum": 9223372036854775807, "properties": { "2": {}, "1": {} } }',
  );

  expect(schema.name).toBe('Id');
  expect(schema.text).toBe('{"title":"Id","maximum":9223372036854775807,"properties":{"2":{},"1":{}}}');
  expect(schema.normalized()).toBe('{"maximum":9223372036854775807,"properties":{"1":{},"2":{}},"title":"Id"}');
});

test.each<[unknown, string]>([
  ['[]', '#: a schema must be an object'],
  [open({ a: { type: 'text' } }), '#/properties/a/type: "text" is not one of'],
  [open({ a: 'string' }), '#/properties/a: a schema must be an object'],
  [open({}, { required: true }), '#/required: the value must be a list'],
  [{ maxLength: -1 }, '#/maxLength: the value must be a whole number'],
  [{ multipleOf: 0 }, '#/multipleOf: the value must be above 0'],
  [{ pattern: '(' }, "#/pattern: '(' is not a regular expression"],
  [{ items: { $ref: '#/definitions/A' } }, "#/items: the reference '#/definitions/A' points to nothing"],
  [{ $ref: 'https://schemas.invalid/a.json' }, 'is unknown and is not fetched'],
  [{ $ref: '#' }, 'in a circle'],
])('an invalid schema is refused with its position: %j', async (schema, message) => {
  expect(await refusal('JSON', schema)).toContain(message);
});

test.each<[string, object, Record<string, unknown>]>([
  ['a name', { $ref: 'b.json' }, { 'b.json': integer }],
  [
    'a name beside the $id',
    { $id: 'https://x.invalid/a/a.json', allOf: [{ $ref: './b.json#/$defs/n' }] },
    { 'b.json': { definitions: { n: integer } } },
  ],
  ['the $id of a reference', { $ref: 'urn:b' }, { b: { $id: 'urn:b', ...integer } }],
  ['a reference of a reference', { $ref: 'x/b.json' }, { 'c.json': integer, 'x/b.json': { $ref: 'c.json' } }],
  ['an anchor', { ...modern, $ref: '#n', $defs: { a: { $anchor: 'n', ...integer } } }, {}],
  [
    'an id of draft 4',
    { $schema: 'http://json-schema.org/draft-04/schema#', $ref: '#n', definitions: { a: { id: '#n', ...integer } } },
    {},
  ],
  ['an escaped pointer', { $ref: '#/definitions/a~1b%20c', definitions: { 'a/b c': integer } }, {}],
])('a $ref finds %s', async (_target, schema, references) => {
  const referring = await parsed('JSON', schema, references);

  expect(checkCompatibility(referring, [await parsed('JSON', integer)], 'FULL')).toEqual([]);
});

const bounds = { string: ['Length'], number: ['imum'], array: ['Items', 'Contains'], object: ['Properties'] };
const keywords = Object.entries(bounds).flatMap(([type, ends]) =>
  ends.flatMap((end) => [
    [type, `min${end}`],
    [type, `max${end}`],
  ]),
);

test.each([...keywords, ['number', 'exclusiveMinimum'], ['number', 'exclusiveMaximum']])(
  'the %s keyword %s may be loosened and removed, but not tightened or added',
  async (type = '', keyword = '') => {
    const of = (value?: number): object => ({ ...modern, type, contains: {}, [keyword]: value });
    const rule = keyword.replace(/[A-Z]/g, '_$&').toUpperCase();
    const [tight, loose, change] = /max/i.test(keyword) ? [2, 3, 'DECREASED'] : [3, 2, 'INCREASED'];

    expect(await brokenRules('JSON', of(tight), of(loose))).toBe('');
    expect(await brokenRules('JSON', of(tight), of())).toBe('');
    expect(await brokenRules('JSON', of(loose), of(tight))).toBe(`${rule}_${change}`);
    expect(await brokenRules('JSON', of(), of(tight))).toBe(`${rule}_${keyword === 'minContains' ? change : 'ADDED'}`);
  },
);

/** Two schemas, the rules that the change to the second breaks, and those that the opposite change breaks. */
const changes: [string, unknown, unknown, string, string][] = [
  ['annotations', string, { ...string, $id: 'a', title: 'b', description: 'c', default: 'd' }, '', ''],
  ['type', string, number, 'TYPE_CHANGED', 'TYPE_CHANGED'],
  ['integer', number, integer, 'TYPE_NARROWED', ''],
  ['the empty schema', {}, string, 'TYPE_CHANGED', ''],
  ['the false schema', string, false, 'TYPE_CHANGED', ''],
  ['bytes of Connect', { ...string, 'connect.type': 'bytes' }, { ...number, 'connect.type': 'bytes' }, '', ''],
  ['a pattern', string, { ...string, pattern: 'a' }, 'PATTERN_ADDED', ''],
  ['another pattern', { pattern: 'a' }, { pattern: 'b' }, 'PATTERN_CHANGED', 'PATTERN_CHANGED'],
  ['a multiple', number, { ...number, multipleOf: 2 }, 'MULTIPLE_OF_ADDED', ''],
  ['a larger multiple', { multipleOf: 0.1 }, { multipleOf: 0.3 }, 'MULTIPLE_OF_EXPANDED', ''],
  ['another multiple', { multipleOf: 2 }, { multipleOf: 3 }, 'MULTIPLE_OF_CHANGED', 'MULTIPLE_OF_CHANGED'],
  ['fewer values', { enum: [1, 2] }, { enum: [1] }, 'ENUM_ARRAY_NARROWED', ''],
  ['other values', { enum: [1] }, { enum: [2] }, 'ENUM_ARRAY_CHANGED', 'ENUM_ARRAY_CHANGED'],
  ['a constant', { const: 1 }, { const: 2 }, 'ENUM_ARRAY_CHANGED', 'ENUM_ARRAY_CHANGED'],
  ['not', { not: integer }, { not: number }, 'NOT_TYPE_EXTENDED', ''],
  ['required', open({ a: string }), open({ a: string }, { required: ['a'] }), 'REQUIRED_ATTRIBUTE_ADDED', ''],
  ['required with a default', open({ a: {} }), open({ a: { default: 1 } }, { required: ['a'] }), '', ''],
  ['closing', open(), closed(), 'ADDITIONAL_PROPERTIES_REMOVED', ''],
  [
    'a schema for other properties',
    open(),
    open({}, { additionalProperties: string }),
    'ADDITIONAL_PROPERTIES_NARROWED',
    '',
  ],
  [
    'unevaluated properties',
    open(),
    open({}, { ...modern, unevaluatedProperties: false }),
    'UNEVALUATED_PROPERTIES_REMOVED',
    '',
  ],
  [
    'their schema',
    open(),
    open({}, { ...modern, unevaluatedProperties: string }),
    'UNEVALUATED_PROPERTIES_NARROWED',
    '',
  ],
  ['open: an optional property', open(), open({ a: string }), 'OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL', ''],
  ['open: an empty property', open(), open({ a: {} }), '', ''],
  [
    'open: a required property',
    open(),
    open({ a: string }, { required: ['a'] }),
    'REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL',
    '',
  ],
  [
    'open: one with a default',
    open(),
    open({ a: { ...string, default: '' } }, { required: ['a'] }),
    'REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL',
    '',
  ],
  ['closed: an optional property', closed(), closed({ a: string }), '', 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL'],
  ['closed: a false property', closed(), closed({ a: false }), '', ''],
  [
    'closed: a required property',
    closed(),
    closed({ a: string }, { required: ['a'] }),
    'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL',
    'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL',
  ],
  [
    'closed: one with a default',
    closed(),
    closed({ a: { default: 1 } }, { required: ['a'] }),
    '',
    'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL',
  ],
  [
    'partially open: a covered property',
    closed({}, { patternProperties: { '^a': string } }),
    closed({ ab: string }, { patternProperties: { '^a': string } }),
    '',
    '',
  ],
  [
    'partially open: another property',
    open({}, { additionalProperties: string }),
    open({ a: number }, { additionalProperties: string }),
    uncovered('PROPERTY_ADDED'),
    uncovered('PROPERTY_REMOVED'),
  ],
  ['a dependency', open(), open({}, { dependencies: { a: ['b'] } }), 'DEPENDENCY_ARRAY_ADDED', ''],
  [
    'more dependencies',
    { dependencies: { a: ['b'] } },
    { ...modern, dependentRequired: { a: ['b', 'c'] } },
    'DEPENDENCY_ARRAY_EXTENDED',
    '',
  ],
  [
    'other dependencies',
    { dependencies: { a: ['b'] } },
    { dependencies: { a: ['c'] } },
    'DEPENDENCY_ARRAY_CHANGED',
    'DEPENDENCY_ARRAY_CHANGED',
  ],
  ['a dependent schema', open(), open({}, { dependencies: { a: open() } }), 'DEPENDENCY_SCHEMA_ADDED', ''],
  ['a schema for items', array(), array({ items: string }), 'SCHEMA_ADDED', ''],
  ['the type of items', array({ items: number }), array({ items: integer }), 'TYPE_NARROWED', ''],
  ['unique items', array(), array({ uniqueItems: true }), 'UNIQUE_ITEMS_ADDED', ''],
  ['closing a tuple', array(), array({ additionalItems: false }), 'ADDITIONAL_ITEMS_REMOVED', ''],
  ['a schema for other items', array(), array({ additionalItems: string }), 'ADDITIONAL_ITEMS_NARROWED', ''],
  ['unevaluated items', array(), array({ ...modern, unevaluatedItems: false }), 'UNEVALUATED_ITEMS_REMOVED', ''],
  ['a schema for those', array(), array({ ...modern, unevaluatedItems: string }), 'UNEVALUATED_ITEMS_NARROWED', ''],
  ['open: an item', array(), array({ items: [string] }), 'ITEM_ADDED_TO_OPEN_CONTENT_MODEL', ''],
  ['open: an empty item', array(), array({ items: [{}] }), '', ''],
  [
    'closed: an item',
    array({ additionalItems: false }),
    array({ ...modern, prefixItems: [string], items: false }),
    '',
    'ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL',
  ],
  [
    'closed: a false item',
    array({ additionalItems: false }),
    array({ items: [false], additionalItems: false }),
    '',
    '',
  ],
  [
    'partially open: a covered item',
    array({ additionalItems: string }),
    array({ items: [string], additionalItems: string }),
    '',
    '',
  ],
  [
    'partially open: another item',
    array({ additionalItems: string }),
    array({ items: [number], additionalItems: string }),
    uncovered('ITEM_ADDED'),
    uncovered('ITEM_REMOVED'),
  ],
  ['a list of types', { type: ['string', 'null'] }, string, 'TYPE_CHANGED', ''],
  ['fewer alternatives', { oneOf: [string, number] }, { oneOf: [number] }, 'SUM_TYPE_NARROWED', ''],
  ['more conditions', { allOf: [string] }, { allOf: [string, { maxLength: 1 }] }, 'PRODUCT_TYPE_EXTENDED', ''],
  ['the combination', { anyOf: [string, number] }, { oneOf: [string, number] }, 'COMBINED_TYPE_CHANGED', ''],
  [
    'an alternative',
    { oneOf: [string, number] },
    { oneOf: [integer, string] },
    'TYPE_NARROWED COMBINED_TYPE_SUBSCHEMAS_CHANGED',
    '',
  ],
  [
    'alternatives that must swap partners',
    { anyOf: [integer, number] },
    {
      anyOf: [
        { ...number, title: 'a' },
        { ...integer, title: 'b' },
      ],
    },
    '',
    '',
  ],
];

test.each(changes)('the verdicts in both directions: %s', async (_change, first, second, forth, back) => {
  expect(await brokenRules('JSON', first, second)).toBe(forth);
  expect(await brokenRules('JSON', second, first)).toBe(back);
});

test('R9 the lenient policy lets open and closed objects gain and lose optional properties, and nothing else', async () => {
  for (const object of [open, closed]) {
    const [old, next] = [await parsed('JSON', object({ a: string })), await parsed('JSON', object({ b: string }))];

    expect(checkCompatibility(next, [old], 'FULL', 'STRICT')).toHaveLength(2);
    expect(checkCompatibility(next, [old], 'FULL', 'LENIENT')).toEqual([]);
    expect(await brokenRules('JSON', object(), object({ a: string }, { required: ['a'] }), 'LENIENT')).toMatch(
      /^REQUIRED/,
    );
    expect(await brokenRules('JSON', object({ a: string }), object({ a: number }), 'LENIENT')).toBe('TYPE_CHANGED');
  }
});

test('R9 the refusal of an optional property names its path and both remedies', async () => {
  const [old, next] = [
    await parsed('JSON', open({ a: open() })),
    await parsed('JSON', open({ a: open({ b: string }) })),
  ];

  expect(checkCompatibility(next, [old], 'BACKWARD')).toMatchObject([
    { path: '#/properties/a/properties/b', remedy: expect.stringMatching(/"additionalProperties": false.*LENIENT/) },
  ]);
});

test('R8 a change is found although a cycle was first assumed to be compatible', async () => {
  const [a, b] = [{ $ref: '#/definitions/A' }, { $ref: '#/definitions/B' }];
  const of = (last: object, others: object[]): object => ({
    ...open({ first: { anyOf: [a, ...others] }, second: b }),
    definitions: { A: open({ b, last }), B: open({ a }) },
  });

  expect(await brokenRules('JSON', of(string, []), of(string, [{}]))).toBe('');
  expect(await brokenRules('JSON', of(string, []), of(number, [{}]))).toBe('TYPE_CHANGED');
});

test('a diff lists added, removed and changed subschemas', async () => {
  const [old, next] = [
    await parsed('JSON', open({ a: string, b: string })),
    await parsed('JSON', open({ c: {}, b: number })),
  ];

  expect(diffSchemas(old, next)).toEqual([
    { change: 'removed', path: '#/properties/a', before: '{"type":"string"}' },
    { change: 'added', path: '#/properties/c', after: '{}' },
    { change: 'changed', path: '#/properties/b', before: '{"type":"string"}', after: '{"type":"number"}' },
  ]);
});
