/** Keys and values without a serde, and objects that several branches get. */
import { serdes } from '@ottla/client-core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyValue, codecOf, plainOutput } from '../src/encoding/codec.ts';
import { bytesOfData } from '../src/encoding/ids.ts';
import { InternalKeys } from '../src/encoding/keys.ts';
import { jsonTopic, TestDriver, Topology } from '../src/index.ts';
import { textsOf } from './texts.ts';

const runs = { numRuns: 300 };
const leaves = [
  fc.double(),
  fc.string({ unit: 'binary' }),
  fc.constant('\ud800'),
  fc.bigInt(),
  fc.date(),
  fc.uint8Array(),
  fc.boolean(),
  fc.constant(null),
];
const keys = new InternalKeys();

test('each generated value comes back exactly', async () => {
  const all = {
    withDate: true,
    withMap: true,
    withSet: true,
    withSparseArray: true,
    withTypedArray: true,
    withBoxedValues: true,
  };
  const values = fc.anything({
    ...all,
    // fast-check assigns its keys, which fails for a name of the frozen prototype.
    key: fc.string().filter((name) => name === '__proto__' || !(name in Object.prototype)),
    values: [...leaves, fc.constant(undefined), fc.constant(-0), fc.constant(/a/u)],
  });

  await fc.assert(
    fc.property(values, (value) => {
      expect(anyValue.unpack(anyValue.pack(value))).toStrictEqual(value);
      expect(anyValue.decode(bytesOfData(anyValue.encode(value)))).toStrictEqual(value);
    }),
    runs,
  );
});

test('plain data is stored and sent as the UTF-8 of its JSON', () => {
  const value = { b: ['é"\n\ud800', 1e21, -1.5, null], a: { 2: true, 1: {} } };
  const json = Buffer.from(String.raw`{"b":["é\"\n\ud800",1e+21,-1.5,null],"a":{"1":{},"2":true}}`);

  for (const codec of [anyValue, plainOutput, codecOf(serdes.json, 'orders', 'value')]) {
    expect(Buffer.from(codec.pack(value), 'latin1')).toEqual(json);
    expect(Buffer.from(bytesOfData(codec.encode(value)) ?? [])).toEqual(json);
  }
});

test('a cycle and the properties of an array come back', () => {
  const cycle: unknown[] = [];
  cycle.push({ cycle }, { cycle });

  for (const value of [cycle, Object.assign([1], { more: 2 })])
    expect(anyValue.unpack(anyValue.pack(value))).toEqual(value);
});

test.each([
  [{ a: [1, { b: () => 1 }] }, 'value.a[1].b is a function'],
  [{ 'a b': new URL('http://localhost') }, 'value["a b"] is an instance of URL'],
  [{ a: { [Symbol('s')]: 1 } }, 'value.a is an object with a symbol as key'],
  [[Object.assign(new Error('x'), { code: 1 })], 'value[0].code is a property of an instance of Error'],
  [{ keys: new Map([[1, 2]]).keys() }, 'value.keys is an instance of Map Iterator'],
  [new Map([['a', Symbol('s')]]), '[...value][0][1] is a symbol'],
])('a value that would lose content is refused by its path: %#', (value, message) => {
  expect(() => anyValue.pack(value)).toThrow(message);
});

test.each([
  [{ tags: new Set([1]) }, 'value.tags is an instance of Set'],
  [{ list: [1, Number.NaN] }, 'value.list[1] is NaN'],
  [{ ids: [1].values() }, 'value.ids is an instance of Array Iterator'],
  [{ ids: [undefined] }, 'value.ids[0] is undefined'],
])('an output that JSON would empty is refused by its path: %#', (value, message) => {
  expect(() => plainOutput.encode(value)).toThrow(message);
});

test('each generated key comes back, and the order of its fields does not matter', async () => {
  const rebuilt = (key: unknown): unknown => {
    if (Array.isArray(key)) return key.map(rebuilt);
    if (Object.is(key, -0)) return 0;
    if (typeof key !== 'object' || key?.constructor !== Object) return key;
    return Object.fromEntries(
      Object.entries(key)
        .reverse()
        .map(([name, member]) => [name, rebuilt(member)]),
    );
  };

  await fc.assert(
    fc.property(fc.anything({ values: leaves, key: fc.constantFrom('a', 'b', 'c', '1') }), (key) => {
      expect(keys.unpack(keys.pack(key))).toStrictEqual(rebuilt(key));
      expect(keys.pack(rebuilt(key))).toBe(keys.pack(key));
    }),
    runs,
  );
  expect(() => keys.pack({ a: [new Set()] })).toThrow('key.a[0] is an instance of Set');
});

test('keys of version 1 keep their bytes', () => {
  const former = Object.assign(new InternalKeys(), { version: 1 });

  expect(['ü', 10, { b: 1, a: [true] }, 5n].map((key) => former.pack(key))).toEqual([
    '\xc3\xbc',
    '\xfe10',
    '\xfe{"b":1,"a":[true]}',
    '\xfd5',
  ]);
  expect(former.unpack(former.pack({ at: new Date(5), id: 1n }))).toEqual({ at: new Date(5), id: 1n });
});

test('a range has number keys in the order of their values', () => {
  const topology = new Topology();
  const counts = topology
    .stream('in')
    .groupBy((_key, value) => Number(value))
    .count('counts');
  const driver = new TestDriver(topology, { partitions: 3 });

  for (const value of ['10', '-0.5', '100', '2', '-7', '9']) driver.write('in', { value });

  expect(Array.from(driver.view(counts).range({ to: 10 }), ([key]) => key)).toEqual([-7, -0.5, 2, 9, 10]);
});

test('branches do not see the changes of each other', () => {
  const topology = new Topology();
  const users = topology.stream(jsonTopic<{ email?: string; tags: string[] }>('in')).dropNulls();
  users.mapValues((user) => (delete user.email, user.tags.pop(), user)).to('public');
  users.to('private');
  users.mapValues(({ tags }) => tags.push('b')).to('sizes');
  const driver = new TestDriver(topology);

  driver.write('in', { key: 'a', value: '{"email":"e","tags":["a"]}' });

  expect(['public', 'private', 'sizes'].flatMap((topic) => textsOf(driver, topic))).toEqual([
    'a={"tags":[]}',
    'a={"email":"e","tags":["a"]}',
    'a=2',
  ]);
});

test('a function may reuse a buffer that it has stored or emitted', () => {
  const buffer = Uint8Array.of(1);

  const encoded = [plainOutput, codecOf(serdes.bytes, 'out', 'value')].map((codec) => codec.encode(buffer));
  buffer.fill(9);

  expect(encoded).toEqual([Uint8Array.of(1), Uint8Array.of(1)]);
});
