import { expect, test } from 'vitest';
import { typeScriptOf } from '../src/index.ts';
import { parsed, record } from './schemas.ts';

test('the types of an Avro schema follow logical types, recursion and wrapped unions', async () => {
  const schema = record(
    'shop.Order',
    { name: 'id', type: 'long', doc: 'Ends */ here\nand stays a comment' },
    { name: 'at', type: { type: 'long', logicalType: 'timestamp-millis' } },
    { name: 'price', type: { type: 'bytes', logicalType: 'decimal', precision: 9 } },
    { name: 'next', type: { type: 'array', items: ['null', 'Order'] } },
    { name: 'event', type: ['null', record('a.Event'), { type: 'map', values: 'bytes' }] },
    { name: 'state', type: { type: 'enum', name: 'b.Event', symbols: ['A', 'B'] } },
  );

  expect(await typeScriptOf(await parsed('AVRO', schema), 'V')).toBe(`export type V = {
  /** Ends *\\/ here and stays a comment */
  id: bigint;
  at: Date;
  price: string;
  next: Array<null | V>;
  event: null | { "a.Event": V_Event } | { "map": { [key: string]: Uint8Array } };
  state: V_Event_2;
};

export type V_Event = { [key: string]: never };

export type V_Event_2 = "A" | "B";
`);
});

test('the types of a Protobuf schema have JSON names, and optional properties for fields with presence', async () => {
  const text = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; enum E { Z = 0; }
    message M { fixed64 order_id = 1; optional E e = 2; repeated bytes b = 3 [json_name = "a b"];
      map<int32, bool> m = 4; oneof o { google.protobuf.Timestamp at = 5; } }`;

  expect(await typeScriptOf(await parsed('PROTOBUF', text), 'V')).toBe(`export type V = {
  orderId: bigint;
  e?: V_E;
  "a b": Uint8Array[];
  m: { [key: string]: boolean };
  at?: V_Timestamp;
};

export type V_E = "Z" | number;

export type V_Timestamp = {
  seconds: bigint;
  nanos: number;
};
`);
});

test('the types of a JSON Schema follow references, combinations and tuples', async () => {
  const schema = {
    required: ['id'],
    properties: {
      id: { type: ['integer', 'null'], format: 'int64' },
      state: { type: 'string', enum: ['a"', 'b'] },
      pair: { items: [{ type: 'string' }, { $ref: '#' }], minItems: 1, additionalItems: false },
      both: { allOf: [{ $ref: 'labels.json' }, { properties: { x: {} } }] },
    },
  };
  const references = { 'labels.json': { additionalProperties: { type: 'boolean' } } };

  expect(await typeScriptOf(await parsed('JSON', schema, references), 'V')).toBe(`export type V = {
  id: number | bigint | null;
  state?: "a\\"" | "b";
  pair?: [string, (V)?];
  both?: (V_labels) & ({
    x?: unknown;
  });
};

export type V_labels = { [key: string]: boolean };
`);
});

test('an integer of a JSON Schema may be a bigint, unless its bounds or its format exclude that', async () => {
  const properties = {
    any: { type: 'integer', minimum: 0 },
    bounded: { type: 'integer', minimum: 0, exclusiveMaximum: 100 },
    short: { type: 'integer', format: 'int32' },
    mass: { type: 'number' },
  };

  expect(await typeScriptOf(await parsed('JSON', { properties }), 'V')).toBe(`export type V = {
  any?: number | bigint;
  bounded?: number;
  short?: number;
  mass?: number;
};
`);
});
