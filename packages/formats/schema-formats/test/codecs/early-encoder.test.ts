import { expect, test } from 'vitest';
import { createEarlyEncoder, loadCodecs, parseSchema, type SchemaType } from '../../src/index.ts';
import { hex } from './codec-of.ts';

type Hide = (fields: Record<string, unknown>) => object;

/** `hide` moves fields behind inherited getters, which throw after the copy. So does the getter of a field that only another type has. */
async function expectSameBytes(type: SchemaType, schema: unknown, make: (hide: Hide) => object, message?: string) {
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema);
  const codec = (await loadCodecs(await parseSchema({ type, text }))).codec(message);
  let isCopied = false;
  const value = make((fields) => {
    const prototype = {};
    for (const name of new Set([...Object.keys(fields), 'list']))
      Object.defineProperty(prototype, name, {
        get: () => (isCopied || !(name in fields) ? expect.unreachable(`${name} was read`) : fields[name]),
      });
    return Object.create(prototype) as object;
  });

  const encode = createEarlyEncoder(type, text, message)!(value);
  isCopied = true;

  expect(hex(encode(codec, Buffer.of(7)))).toBe(
    hex(
      codec.encode(
        make((fields) => fields),
        Buffer.of(7),
      ),
    ),
  );
}

const record = (name: string, fields: object) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]: [string, unknown]) => ({ name: field, type })),
});

test('Avro: the copy follows arrays, maps, unions and recursive types', async () => {
  const list = { type: 'array', items: 'Line' };
  const schema = record('shop.Order', {
    first: record('Line', { id: 'int', next: ['null', 'shop.Line'] }),
    list,
    byName: { type: 'map', values: { type: 'map', values: list } },
    mixed: { type: 'array', items: ['Line', record('Gift', { note: 'bytes' }), { type: 'map', values: 'Line' }] },
    at: { type: 'long', logicalType: 'timestamp-millis' },
  });

  await expectSameBytes('AVRO', schema, (hide) => {
    const line = hide({ id: 1, next: hide({ id: 2 }) });
    return hide({
      first: line,
      list: [line, line],
      byName: { id: { ['__proto__']: [line] } },
      mixed: [{ 'shop.Line': line }, { 'shop.Gift': hide({ note: Buffer.of(1) }) }, { map: { id: line } }],
      at: new Date(5),
    });
  });
});

test('Protobuf: the copy follows nested messages, maps, oneofs and JSON names', async () => {
  const schema = `syntax = "proto3"; package shop; option go_package = "x//y{";
    message First {}
    message Order {
      message Line { int32 line_no_2 = 1; /* int32 list = 2; } */ enum Kind { list = 0; } Kind kind = 3; }
      repeated .shop.Order.Line list = 1; // }
      map<string, Line> by_name = 2;
      oneof choice { Line gift = 3 [deprecated = true, json_name = "the gift"]; }
      optional string message = 4;
    }`;
  const make = (hide: Hide): object => {
    const line = hide({ lineNo2: 1, kind: 'list' });
    return hide({ list: [line], byName: { kind: line }, 'the gift': line, message: 'hello' });
  };

  await expectSameBytes('PROTOBUF', schema, make, 'shop.Order');
});

test.each([null, { id: 2n ** 60n, at: new Date(0), ratio: 1e21 }])(
  'JSON: the copy has the result of toJSON (%#)',
  (json) => expectSameBytes('JSON', {}, (hide) => hide({ toJSON: () => json })),
);

test('Avro: top-level bytes have no length', () => expectSameBytes('AVRO', '"bytes"', () => Buffer.of(1, 2)));

test.each(['AVRO', 'PROTOBUF'] as const)('%s: an invalid schema is left to its parser', (type) => {
  expect(createEarlyEncoder(type, 'message {')).toBeUndefined();
});
