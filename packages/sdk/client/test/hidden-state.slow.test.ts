/** A value may change as soon as a call returns, also if only getters or `toJSON` show its state, and its schema is not registered yet. */
import { Admin } from '@ottla/admin';
import { type Logger, silentLogger } from '@ottla/base';
import type { Serde } from '@ottla/client-core';
import { Consumer } from '@ottla/consumer';
import { KeyedTopic } from '@ottla/keys';
import { type Node, startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { avro, defineTopic, jsonSchema, protobuf } from '@ottla/schemas';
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

function setUp(value: (typeof schemas)[keyof typeof schemas]) {
  const warnings: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (event) => warnings.push(event) };
  const serde = defineTopic('any', { value, registry: `http://127.0.0.1:${node.ports.http}` }).value as Serde<unknown>;
  return { serde, warnings, options: { bootstrapServers: node.grpcBootstrap, logger } };
}

test.each(formats)('%s stores the state of the call, and calls no other getter', async (format) => {
  const { serde, warnings, options } = setUp(schemas[format]);
  const place = { topic: format, partition: 0 };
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
    producer.send({ ...place, key: value, value }),
  ]);
  value.ship();
  const [id] = await calls;

  consumer.assign([place]);
  const [job, appended, [sent]] = await Promise.all([queue.getJob(id), events.last('order'), consumer.poll(10_000)]);
  for (const stored of [job?.key, job?.data, appended?.value, sent?.key, sent?.value])
    expect(stored).toEqual(new Order().toJSON());
  expect(Order.lookups).toBe(0);
  expect(warnings).not.toContain('client.value.uncopied');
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

test.each(['json', 'zod'] as const)('%s refuses a value that became valid only after the call', async (format) => {
  const { serde, options } = setUp(schemas[format]);
  await using producer = new Producer({ ...options, valueSerializer: serde });
  const states: string[] = [];
  class Draft {
    readonly amounts = [];
    get orderState(): string | undefined {
      return states[0];
    }
    toJSON(): object | undefined {
      return states.length === 0 ? undefined : { orderState: states[0] };
    }
  }

  const sending = producer.send({ topic: `${format}-repaired`, value: new Draft() });
  states.push('paid');

  await expect(sending).rejects.toMatchObject({ name: 'SerializationError' });
});

test('a wrapper around a serializer gets the value itself', async () => {
  const { serde, options } = setUp(schemas.zod);
  const seen: unknown[] = [];
  const valueSerializer: Serde<unknown> = {
    ...serde,
    serializeWith: (given, topic) => {
      seen.push(given);
      return serde.serialize(given, topic);
    },
  };
  await using producer = new Producer({ ...options, valueSerializer });
  const value = new Order();

  await producer.send({ topic: 'wrapped', value });

  expect(seen[0]).toBe(value);
});

test('a getter for a field of an imported schema is read after the load, with a warning', async () => {
  class Instant {
    readonly #seconds = 7n;
    get seconds(): bigint {
      return this.#seconds;
    }
  }
  const { serde, warnings, options } = setUp(
    protobuf(
      'syntax = "proto3"; import "google/protobuf/timestamp.proto"; message M { google.protobuf.Timestamp at = 1; } message Timestamp { int32 day = 1; }',
    ),
  );
  await using queue = new Queue(defineTopic('imports', { value: serde }), { ...options, partitions: 1 });

  const job = await queue.getJob(await queue.add({ at: new Instant() }));

  expect(job?.data).toEqual({ at: { seconds: 7n, nanos: 0 } });
  expect(warnings).toContain('client.value.uncopied');
});
