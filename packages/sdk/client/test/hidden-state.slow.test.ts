/** A value may change as soon as a call returns, also if only getters or `toJSON` show its state, and its schema is not registered yet. */
import { Admin } from '@ottla/admin';
import { silentLogger } from '@ottla/base';
import { type Serde, serdes } from '@ottla/client-core';
import { Consumer } from '@ottla/consumer';
import { KeyedTopic } from '@ottla/keys';
import { type Node, startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { avro, defineTopic, fromRegistry, jsonSchema, type PartDefinition, protobuf } from '@ottla/schemas';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';

let node: Node;
beforeAll(async () => {
  node = await startNode({ memory: true });
});
afterAll(() => node.stop());

class Order {
  static lookups = 0;
  readonly amounts = Array.from({ length: 2_000 }, () => 1);
  #state = 'paid';

  get orderState(): string {
    return this.#state;
  }

  get customer(): number {
    return (Order.lookups += 1);
  }

  ship(): void {
    this.#state = 'shipped';
    this.amounts.fill(9);
  }

  toJSON(): object {
    return { orderState: this.#state, amounts: this.amounts };
  }
}

const fields = [
  { name: 'orderState', type: 'string' },
  { name: 'amounts', type: { type: 'array', items: 'int' } },
];
const schemas = {
  avro: avro({ type: 'record', name: 'customer', fields }),
  protobuf: protobuf(
    'syntax = "proto3"; message Order { string order_state = 1; repeated int32 amounts = 2; } message Bill { int32 customer = 1; }',
  ),
  json: jsonSchema({ type: 'object', required: ['orderState'] }),
  zod: z.object({ orderState: z.string(), amounts: z.array(z.number()) }),
};
const formats = Object.keys(schemas) as (keyof typeof schemas)[];

function setUp(value: PartDefinition) {
  const serde = defineTopic('any', { value, registry: `http://127.0.0.1:${node.ports.http}` }).value as Serde<unknown>;
  return { serde, options: { bootstrapServers: node.grpcBootstrap, logger: silentLogger } };
}

test.each(formats)('%s stores the state of the call, and calls no other getter', async (format) => {
  const { serde, options } = setUp(schemas[format]);
  const topicPartition = { topic: format, partition: 0 };
  await using producer = new Producer({ ...options, keySerializer: serde, valueSerializer: serde });
  await using consumer = new Consumer({
    ...options,
    autoOffsetReset: 'earliest',
    keyDeserializer: serde,
    valueDeserializer: serde,
  });
  await using events = new KeyedTopic(`${format}-events`, { ...options, serde });
  await using queue = new Queue({ name: `${format}-jobs`, key: serde, value: serde }, { ...options, partitions: 1 });
  await using admin = new Admin(options);
  await admin.createTopics([{ name: `${format}-events`, configs: { 'key.index.enable': 'true' } }]);
  const value = new Order();

  const calls = Promise.all([
    queue.add(value, { key: value }),
    events.append('order', [{ value }], { expected: null }),
    producer.send({ ...topicPartition, key: value, value }),
  ]);
  value.ship();
  const [id] = await calls;

  consumer.assign([topicPartition]);
  const [job, appended, [sent]] = await Promise.all([queue.getJob(id), events.last('order'), consumer.poll(10_000)]);
  for (const stored of [job?.key, job?.data, appended?.value, sent?.key, sent?.value])
    expect(stored).toEqual(new Order().toJSON());
  expect(Order.lookups).toBe(0);
});

test.each(formats)('%s refuses an invalid value with the same error during and after the load', async (format) => {
  const { serde, options } = setUp(schemas[format]);
  await using producer = new Producer({ ...options, valueSerializer: serde });
  const circle: Record<string, unknown> = {};
  circle['amounts'] = [circle];
  const values = [{ other: 1 }, circle, { orderState: 'paid', amounts: new Set([1]) }, { amounts: [Number.NaN] }];
  const errors = (): Promise<unknown[]> =>
    Promise.all(values.map((value) => producer.send({ topic: `${format}-invalid`, value }).catch(String)));

  const during = await errors();

  expect(during).toEqual(values.map((): unknown => expect.stringContaining('SerializationError')));
  expect(during).toEqual(await errors());
});

test.each(formats)('%s refuses a value that became valid only after the call', async (format) => {
  const { serde, options } = setUp(schemas[format]);
  await using producer = new Producer({ ...options, valueSerializer: serde });
  const states: string[] = [];
  class Draft {
    readonly amounts = [];
    get orderState(): string | number {
      return states[0] ?? 0;
    }
    toJSON(): object | undefined {
      return states.length === 0 ? undefined : { orderState: states[0] };
    }
  }

  const sending = producer.send({ topic: `${format}-repaired`, value: new Draft() });
  states.push('paid');

  await expect(sending).rejects.toMatchObject({ name: 'SerializationError' });
});

test.each(formats)('a proxy around the serializer of %s gets the value itself', async (format) => {
  const { serde, options } = setUp(schemas[format]);
  const seen: unknown[] = [];
  const valueSerializer = new Proxy(serde, {
    get:
      (target, name) =>
      (...given: unknown[]): unknown => {
        if (name === 'serializeWith') seen.push(given[0]);
        return Reflect.apply(Reflect.get(target, name) as () => unknown, target, given);
      },
  });
  await using producer = new Producer({ ...options, valueSerializer });
  const value = new Order();

  await producer.send({ topic: `${format}-wrapped`, value });

  expect(seen[0]).toBe(value);
});

test.each(['serialize', 'serializeWith'])(
  'a copy of serdes.json with its own %s gets the value itself',
  async (name) => {
    const { serde, options } = setUp(avro('string'));
    const seen: unknown[] = [];
    const valueSerializer = { ...serdes.json, [name]: (given: unknown) => Buffer.of(seen.push(given)) };
    await using producer = new Producer({ ...options, keySerializer: serde, valueSerializer });
    const value = new Order();

    await producer.send({ topic: name, key: 'a', value });

    expect(seen[0]).toBe(value);
  },
);

let nanos = 1;
/** Nothing but its getter shows the state. */
class Instant {
  get nanos(): number {
    return nanos;
  }
}
const at = new Instant();
const instant = { type: 'record', name: 'a.T', fields: [{ name: 'nanos', type: 'int' }] };
const namesakes = JSON.stringify({ type: 'record', name: 'b.T', fields: [{ name: 'at', type: instant }] });
const imported =
  'import "google/protobuf/timestamp.proto"; message Timestamp { optional google.protobuf.Timestamp at = 1; }';
const group = 'message M { optional group At = 1 { optional int32 nanos = 2; } }';
const proxy = new Proxy({}, { get: (_target, name) => (name === 'at' ? at : undefined) });
const { rawJSON } = JSON as JSON & { rawJSON: (text: string) => unknown };
// biome-ignore lint/suspicious/noThenProperty: some models of ORMs have it
const thenable = Object.create({ at, then: () => undefined }) as object;

test.each<[string, PartDefinition, object]>([
  ['avro-namesakes', avro(namesakes), { at }],
  ['avro-comment', avro(`/* Comment */ ${namesakes}`), { at }],
  ['avro-proxy', avro(namesakes), proxy],
  ['avro-then', avro(namesakes), thenable],
  ['protobuf-group', protobuf(group), { at }],
  ['protobuf-import', protobuf(imported), { at }],
  ['protobuf-proxy', protobuf(group), proxy],
  ['raw-json', jsonSchema({}), { toJSON: () => ({ at: { nanos: rawJSON(`${nanos}.00`) } }) }],
  ['json-beside-key', serdes.json, { toJSON: () => ({ at: { nanos } }) }],
  ['zod-beside-key', defineTopic('any', { value: z.object({ at: z.object({ nanos: z.number() }) }) }).value, { at }],
])('%s stores the state of the call', async (topic, schema, value) => {
  const { serde, options } = setUp(schema);
  await using producer = new Producer({
    ...options,
    keySerializer: setUp(avro('string')).serde,
    valueSerializer: serde,
  });
  await using consumer = new Consumer({
    ...options,
    autoOffsetReset: 'earliest',
    keyDeserializer: serdes.bytes,
    valueDeserializer: serde,
  });
  nanos = 1;

  const sending = producer.send({ topic, partition: 0, key: 'a', value });
  nanos = 2;
  await sending;

  consumer.assign([{ topic, partition: 0 }]);
  expect(await consumer.poll(10_000)).toMatchObject([{ value: { at: { nanos: 1 } } }]);
});

test('after loadToSerialize, the first job with a schema from the registry has the state of the call', async () => {
  await setUp(schemas.avro).serde.loadToSerialize?.('loaded', 'value');
  const { serde, options } = setUp(fromRegistry());
  await using queue = new Queue(defineTopic('loaded', { value: serde }), { ...options, partitions: 1 });
  await serde.loadToSerialize?.('loaded', 'value');
  const value = new Order();

  const adding = queue.add(value);
  value.ship();

  expect((await queue.getJob(await adding))?.data).toEqual(new Order().toJSON());
});

test('a queue refuses a promise while its schema loads', async () => {
  const { serde, options } = setUp(avro(namesakes));
  await using queue = new Queue(defineTopic('promised', { value: serde }), options);

  await expect(queue.add(thenable)).rejects.toThrow('await it first');
});
