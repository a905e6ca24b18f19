import { expect, test } from 'vitest';
import { checkCompatibility, compatibilityLevels, diffSchemas, parseSchema } from '../src/index.ts';
import { brokenRules, parsed, record, refusal } from './schemas.ts';

const withField = (type: unknown, more: object = {}): object => record('Order', { name: 'a', type, ...more });
const enumOf = (symbols: string[], more: object = {}): object => ({ type: 'enum', name: 'E', symbols, ...more });

test('the stored form drops layout and a byte order mark, and keeps a long default exact', async () => {
  const text = `\uFEFF{ "name": "shop.Order", "type": "record", // comment\r\n "fields": [
    { "default": 9223372036854775807, "type": { "type": "long" }, "name": "id" },
    { "name": "next", "type": ["null", "shop.Order"] } ] }`;

  const schema = await parsed('AVRO', text);

  expect(schema.name).toBe('shop.Order');
  expect(schema.text).toBe(
    '{"type":"record","name":"Order","namespace":"shop","fields":[{"name":"id","type":"long","default":9223372036854775807},{"name":"next","type":["null","Order"]}]}',
  );
});

test('R7 the order of attributes and aliases changes the stored form and not the normalized one', async () => {
  const first = await parsed('AVRO', withField('double', { x: 1, y: 2, aliases: ['b', 'c'], default: 1 }));
  const second = await parsed(
    'AVRO',
    JSON.stringify(withField('double', { y: 2, x: 1, aliases: ['c', 'b'], default: 7 })).replace('7', '1.0'),
  );

  expect(first.text).not.toBe(second.text);
  expect(first.normalized()).toBe(second.normalized());
  expect((await parsed('AVRO', first.normalized())).text).toBe(first.normalized());
});

test('references work in any order, stay names in the stored form, and are inlined in the resolved one', async () => {
  const references = { 'x.Line': record('x.Line', { name: 'price', type: 'Money' }), 'x.Money': record('x.Money') };

  const schema = await parsed('AVRO', withField('x.Line'), references);

  expect(schema.text).toContain('"type":"x.Line"');
  expect(diffSchemas(schema, await parsed('AVRO', schema.formatted('resolved')))).toEqual([]);
  expect(await refusal('AVRO', withField(record('x.Money')), references)).toBe('accepted');
  expect(await refusal('AVRO', withField(enumOf(['A'], { name: 'x.Money' })), references)).toContain('differently');
  expect(await refusal('AVRO', '"int"', { 'x.Line': references['x.Line'] })).toContain(
    "reference 'x.Line', x.Line.price",
  );
});

test.each<[unknown, string]>([
  ['{\n  "type": "record",\n}', 'line 3, column 1: the text is not JSON'],
  [' ', 'the schema is empty'],
  [withField('strng'), "Order.a: the type 'strng' is unknown"],
  [withField([null, 'int']), 'Order.a: null is not a type; write "null" in quotes'],
  [withField(['int', 'int']), "Order.a: the union has two branches of type 'int'"],
  [withField(['int', ['long']]), 'Order.a: a union cannot contain a union'],
  [withField({ type: 'array' }), 'Order.a[]: the type is missing'],
  [withField('int', { default: 2 ** 31 }), 'Order.a: the default 2147483648 is not of the type int'],
  [withField(record('Order')), "Order.a: 'Order' is defined twice"],
  [withField(enumOf(['A'], { default: 'B' })), "E: the default 'B' is not one of the symbols"],
  [record('Order', { name: 'first-name', type: 'int' }), "Order: 'first-name' is not a valid name"],
])('an invalid schema is refused with its position: %j', async (schema, message) => {
  expect(await refusal('AVRO', schema)).toContain(message);
});

test('a stored schema with a wrong default still parses', async () => {
  const text = JSON.stringify(withField('string', { default: null }));

  expect((await parseSchema({ type: 'AVRO', text })).text).toBe(text);
});

test.each<[string, object, object, string]>([
  ['a field with a default is added', record('Order'), withField('int', { default: 0 }), ''],
  ['a field without one is added', record('Order'), withField('int'), 'READER_FIELD_MISSING_DEFAULT_VALUE'],
  ['a field is renamed with an alias', withField('int'), withField('long', { name: 'b', aliases: ['a'] }), ''],
  ['a type is narrowed', withField('long'), withField('int'), 'TYPE_MISMATCH'],
  ['a branch is removed', withField(['int', 'string']), withField(['int']), 'MISSING_UNION_BRANCH'],
  ['the namespace changes', record('a.Order'), record('b.Order'), ''],
  ['the name changes', record('A'), record('B'), 'NAME_MISMATCH'],
  ['a symbol is removed', enumOf(['A', 'B']), enumOf(['A']), 'MISSING_ENUM_SYMBOLS'],
  ['a symbol is replaced by the default', enumOf(['A', 'B']), enumOf(['A'], { default: 'A' }), ''],
  [
    'a size changes',
    { type: 'fixed', name: 'F', size: 1 },
    { type: 'fixed', name: 'F', size: 2 },
    'FIXED_SIZE_MISMATCH',
  ],
])('the verdict if %s', async (_change, old, next, rules) => {
  expect(await brokenRules('AVRO', old, next)).toBe(rules);
});

test('a refusal names the nested field, the reason and the remedy for its direction', async () => {
  const orderOf = (...fields: object[]): object =>
    withField(['null', { type: 'array', items: record('Line', ...fields) }]);
  const [bare, priced] = [
    await parsed('AVRO', orderOf()),
    await parsed('AVRO', orderOf({ name: 'price', type: 'int' })),
  ];

  expect(checkCompatibility(priced, [bare], 'FULL')).toMatchObject([
    {
      direction: 'backward',
      message: expect.stringMatching(/^Order\.a\[\]\.price: .*no default in the new.*Give it a "default"/),
    },
  ]);
  expect(checkCompatibility(bare, [priced], 'FULL')).toMatchObject([
    { direction: 'forward', message: expect.stringMatching(/no default in the old.*Keep the field/) },
  ]);
});

test('each of the seven levels checks its directions and versions', async () => {
  const failing = async (next: string, ...earlier: string[]): Promise<string[]> => {
    const [schema, ...others] = await Promise.all([next, ...earlier].map((type) => parsed('AVRO', `"${type}"`)));
    return compatibilityLevels.filter((level) => checkCompatibility(schema!, others, level).length > 0);
  };

  expect(await failing('int')).toEqual([]);
  expect(await failing('int', 'long')).toEqual(['BACKWARD', 'BACKWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE']);
  expect(await failing('long', 'int')).toEqual(['FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE']);
  expect(await failing('int', 'long', 'int')).toEqual(['BACKWARD_TRANSITIVE', 'FULL_TRANSITIVE']);
  expect(await failing('long', 'int', 'long')).toEqual(['FORWARD_TRANSITIVE', 'FULL_TRANSITIVE']);
});

test('another format is incompatible', async () => {
  const problems = checkCompatibility(await parsed('JSON', {}), [await parsed('AVRO', '"int"')], 'FORWARD');

  expect(problems).toMatchObject([{ reason: 'The format changed from AVRO to JSON.' }]);
});

test('R11 a changed decimal scale is compatible as in Java, but is another schema in both forms and in a diff', async () => {
  const priced = (scale: number): object => withField({ type: 'bytes', logicalType: 'decimal', precision: 9, scale });
  const [cents, mills] = [await parsed('AVRO', priced(2)), await parsed('AVRO', priced(3))];

  expect(checkCompatibility(mills, [cents], 'FULL')).toEqual([]);
  expect(mills.text).not.toBe(cents.text);
  expect(mills.normalized()).not.toBe(cents.normalized());
  expect(diffSchemas(cents, mills)).toMatchObject([
    { change: 'changed', path: 'Order.a', after: expect.stringContaining('"scale":3') },
  ]);
});

test.each(['size 5"', 'a\\b', 'a\nb', 'a","doc":"b'])('the stored form keeps the legacy name %j', async (name) => {
  const text = JSON.stringify({ type: 'record', name, fields: [{ name, type: enumOf([name]) }] });

  expect((await parseSchema({ type: 'AVRO', text })).text).toBe(text);
});
