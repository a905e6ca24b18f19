import { expect, test } from 'vitest';
import { codecsOf, damaged, framed, hex } from './codec-of.ts';

const codecOf = async (schema: unknown, reader?: unknown) => (await codecsOf('AVRO', schema, reader)).codec();
const record = (name: string, fields: Record<string, unknown>, ...more: object[]) => ({
  type: 'record',
  name,
  fields: [...Object.entries(fields).map(([field, type]) => ({ name: field, type })), ...more],
});
const decimal = (scale: number) => ({ type: 'bytes', logicalType: 'decimal', precision: 30, scale });
const fixedDecimal = { type: 'fixed', name: 'F', size: 3, logicalType: 'decimal', precision: 6, scale: 2 };
const time = (logicalType: string) => ({ type: 'long', logicalType });

const cases: [schema: unknown, value: unknown, bytes: string, json: string][] = [
  ['int', -(2 ** 31), 'ffffffff0f', '-2147483648'],
  ['long', 2n ** 63n - 1n, 'feffffffffffffffff01', '9223372036854775807'],
  ['long', -(2n ** 63n), 'ffffffffffffffffff01', '-9223372036854775808'],
  ['long', 2n ** 52n - 1n, 'feffffffffffff0f', '4503599627370495'],
  ['double', Number.NEGATIVE_INFINITY, '000000000000f0ff', '"-Infinity"'],
  ['string', 'é\uFFFD', '0ac3a9efbfbd', '"é\uFFFD"'],
  ['bytes', Uint8Array.of(1, 255), '01ff', '"Af8="'],
  [{ type: 'array', items: 'long' }, [3n, 27n], '04063600', '[3,27]'],
  [
    { type: 'map', values: 'boolean' },
    JSON.parse('{"__proto__":true}'),
    '02125f5f70726f746f5f5f0100',
    '{"__proto__":true}',
  ],
  [
    record('R', { toString: 'int', b: ['null', 'string'] }),
    { toString: 1, b: 'a' },
    '02020261',
    '{"toString":1,"b":"a"}',
  ],
  [[record('A', { n: 'int' }), record('B', { n: 'int' })], { B: { n: 1 } }, '0202', '{"B":{"n":1}}'],
  [['string', 'bytes'], Uint8Array.of(1), '020201', '{"bytes":"AQ=="}'],
  [['long', 'double'], 5n, '000a', '{"long":5}'],
  [['null', 'double'], Number.NaN, '02000000000000f87f', '{"double":"NaN"}'],
  [record('R', { d: decimal(2) }), { d: '1.28' }, '040080', '{"d":"1.28"}'],
  [record('R', { d: decimal(2) }), { d: '-1.28' }, '0280', '{"d":"-1.28"}'],
  [fixedDecimal, '-0.01', 'ffffff', '"-0.01"'],
  [{ type: 'int', logicalType: 'date' }, '1969-12-31', '01', '"1969-12-31"'],
  [time('timestamp-millis'), new Date(1), '02', '"1970-01-01T00:00:00.001Z"'],
  [time('timestamp-millis'), 2n ** 63n - 1n, 'feffffffffffffffff01', '9223372036854775807'],
];

test('values have the bytes of the specification, and pass through JSON unchanged (R12)', async () => {
  for (const [schema, value, bytes, json] of cases) {
    const codec = await codecOf(schema);

    expect(hex(codec.encode(value))).toBe(bytes);
    expect(codec.decode(Buffer.from(bytes, 'hex'))).toEqual(value);
    expect(codec.decodeJson(Buffer.from(bytes, 'hex'))).toBe(json);
    expect(hex(codec.encodeJson(json))).toBe(bytes);
  }
});

test('a value that would lose data is refused with its path', async () => {
  const item = record('Item', { price: decimal(2), id: 'long', day: ['null', { type: 'int', logicalType: 'date' }] });
  const codec = await codecOf(record('Order', { items: { type: 'array', items: item } }));
  const encode = (change: object) => () => codec.encode({ items: [{ price: '1', id: 1, ...change }] });

  expect(encode({})).not.toThrow();
  expect(encode({ price: 0.1 + 0.2 })).toThrow(/^items\[0\]\.price: .* more than 2 digits after the point/);
  expect(encode({ price: '1e29' })).toThrow(/too large for a decimal with precision 30/);
  expect(encode({ id: 2 ** 53 })).toThrow(/id: the number 9007199254740992 may be rounded; pass a bigint/);
  expect(encode({ id: 2n ** 63n })).toThrow(/expected a long/);
  expect(encode({ id: undefined })).toThrow(/id: this field is missing/);
  expect(encode({ day: '2026-02-30' })).toThrow(/day: expected a date/);
  expect(encode({ dai: '2026-02-03' })).toThrow(/dai: Item has no such field/);
});

test('a time in JSON is neither moved nor rounded', async () => {
  const codec = await codecOf({ type: 'long', logicalType: 'timestamp-millis' });
  const read = (text: string) => (): unknown => codec.decode(codec.encodeJson(`"${text}"`));

  expect(read('2026-03-01T00:30:00.005000+01:00')()).toEqual(new Date('2026-02-28T23:30:00.005Z'));
  expect(read('2026-02-31T00:00:00Z')).toThrow(/expected a time/);
  expect(read('2026-01-31T00:00:00.0005Z')).toThrow(/in whole milliseconds/);
});

test('JSON may name the branch of a union, as the tools of Avro do', async () => {
  const codec = await codecOf(record('R', { a: ['null', 'string'], b: ['null', record('B', { n: 'long' })] }));

  expect(codec.decode(codec.encodeJson('{"a":{"string":"x"},"b":{"B":{"n":"7"}}}'))).toEqual({ a: 'x', b: { n: 7n } });
});

test("a reader's schema renames, promotes, drops and fills fields", async () => {
  const status = { type: 'enum', name: 'S', symbols: ['A', 'B'] };
  const writer = record('Old', { gone: { type: 'array', items: 'string' }, n: 'int', old: 'string', s: status });
  const reader = record(
    'New',
    { n: ['null', 'long'], s: { ...status, symbols: ['A'], default: 'A' } },
    { name: 'renamed', aliases: ['old'], type: 'bytes' },
    { name: 'added', type: ['null', { type: 'array', items: decimal(1) }], default: ['\u00ff'] },
  );
  const bytes = (await codecOf(writer)).encode({ gone: ['x'], n: 1, old: 'a', s: 'B' });

  const read = (await codecOf(writer, { ...reader, aliases: ['Old'] })).decode(bytes);

  expect(read).toEqual({ n: 1n, s: 'A', renamed: Uint8Array.of(97), added: ['-0.1'] });
  const lacking = await codecOf(writer, record('Old', { other: 'int' }));
  expect(() => lacking.decode(bytes)).toThrow(/other: the writer's schema lacks this field/);
});

test('a changed scale or unit never changes an amount or a time (R11)', async () => {
  const read = async (writer: unknown, reader: unknown, value: unknown) =>
    (await codecOf(record('R', { v: writer }), record('R', { v: reader }))).decode(
      (await codecOf(record('R', { v: writer }))).encode({ v: value }),
    );

  expect(await read(decimal(2), decimal(4), '12.34')).toEqual({ v: '12.3400' });
  expect(await read(decimal(4), decimal(2), '12.3400')).toEqual({ v: '12.34' });
  expect(await read(decimal(4), decimal(2), '12.3456')).toEqual({ v: '12.3456' });
  expect(await read(time('timestamp-micros'), time('timestamp-millis'), -1500n)).toEqual({ v: new Date(-2) });
  await expect(read('bytes', decimal(2), Uint8Array.of(1))).rejects.toThrow(/scale is unknown/);
});

test('few bytes cannot make a huge or deep value', async () => {
  const nulls = await codecsOf('AVRO', { type: 'array', items: 'null' });
  const list = await codecsOf('AVRO', record('L', { next: ['null', 'L'] }));
  let doubling: object = record('T0', {});
  for (let level = 1; level < 50; level++) doubling = record(`T${level}`, { a: doubling, b: `T${level - 1}` });

  expect(nulls.problemOf(framed('80b4891300'))).toMatch(/may hold at most \d+ fields and items/);
  expect(list.problemOf(framed(`${'02'.repeat(300)}00`))).toMatch(/more than 200 nested levels/);
  expect((await codecsOf('AVRO', doubling)).problemOf(framed(''))).toMatch(/may hold at most/);
  expect(list.problemOf(framed('0000'))).toBe('1 bytes follow the value');
  expect(list.problemOf(Buffer.from('{}'))).toMatch(/does not begin with a schema id/);
});

test('damaged bytes give a reason or a value, and no other error', async () => {
  const flat = cases.filter(([schema]) => !JSON.stringify(schema).includes('"R"'));
  const codecs = await codecsOf(
    'AVRO',
    record('All', Object.fromEntries(flat.map(([schema], index) => [`f${index}`, schema]))),
  );
  const bytes = codecs
    .codec()
    .encode(Object.fromEntries(flat.map(([, value], index) => [`f${index}`, value])), framed(''));

  const valid = [...damaged(bytes)].filter((one) => codecs.problemOf(one) === undefined);

  expect(valid.length).toBeLessThan(4 * bytes.length);
  for (const one of valid) expect(JSON.parse(codecs.codec().decodeJson(one, 5))).toHaveProperty('f0');
});
