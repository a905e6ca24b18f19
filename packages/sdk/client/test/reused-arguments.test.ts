/** An application may reuse a buffer or an object as soon as a call returns, also if that call still waits for metadata or a schema. */
import type { Serde } from '@ottla/client-core';
import { Consumer } from '@ottla/consumer';
import { Coordination } from '@ottla/coordination';
import { KeyedTopic, serdes } from '@ottla/keys';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { expect, test } from 'vitest';
import { kept, online, settle, useCluster } from './contract-rig.ts';

useCluster();

const kinds = [
  { name: 'plain', serde: serdes.bytes },
  { name: 'loading', serde: { ...serdes.bytes, loadToSerialize: () => Promise.resolve() } },
];

/** The buffer has a 1 only until `call` returns. */
function withReusedBuffer<Result>(call: (bytes: Uint8Array) => Promise<Result>): Promise<Result> {
  const bytes = Buffer.of(1);
  const result = call(bytes);
  bytes.fill(9);
  return settle(result);
}

test.each(kinds)('a record with a $name serializer has the bytes of its call', async ({ name: topic, serde }) => {
  const producer = kept(new Producer({ ...online(), valueSerializer: serde }));
  const consumer = kept(new Consumer({ ...online(), autoOffsetReset: 'earliest' }));

  const { partition } = await withReusedBuffer((value) =>
    producer.send({ topic, key: value, value, headers: { value } }),
  );

  consumer.assign([{ topic, partition }]);
  const [record] = await settle(consumer.poll(10_000));
  expect([record?.key?.[0], record?.value?.[0], record?.headers[0]?.value?.[0]]).toEqual([1, 1, 1]);
});

test.each(kinds)('an append with a $name serializer has the bytes of its call', async ({ name, serde }) => {
  const topic = kept(new KeyedTopic('orders', { ...online(), serde }));

  await withReusedBuffer((value) => topic.append(name, [{ value, headers: { value } }], { expected: null }));

  const record = await settle(topic.last(name));
  expect([record?.value?.[0], record?.headers[0]?.value?.[0]]).toEqual([1, 1]);
});

test.each(kinds)('a job with a $name serializer has the bytes of its call', async ({ name, serde }) => {
  const queue = kept(new Queue({ name: `${name}-jobs`, key: serde, value: serde }, { ...online(), partitions: 1 }));

  const id = await withReusedBuffer((bytes) => queue.add(bytes, { key: bytes }));

  const job = await settle(queue.getJob(id));
  expect([job?.key?.[0], job?.data?.[0]]).toEqual([1, 1]);
});

test('a coordination key has the bytes of its call', async () => {
  const coordination = kept(new Coordination(online()));

  await withReusedBuffer((bytes) => coordination.put('/reused', bytes));

  expect((await settle(coordination.get('/reused')))?.value[0]).toBe(1);
});

test('a serializer may write each value into the same buffer', async () => {
  const scratch = new Uint8Array(1);
  const serde = {
    serialize: (value: number) => scratch.fill(value),
    deserialize: (bytes: Uint8Array | null) => bytes?.[0] ?? 0,
  };
  const topicPartition = { topic: 'scratch', partition: 0 };
  const producer = kept(new Producer({ ...online(), valueSerializer: serde }));
  const consumer = kept(new Consumer({ ...online(), autoOffsetReset: 'earliest', valueDeserializer: serde }));
  const topic = kept(new KeyedTopic('orders', { ...online(), serde }));
  const queue = kept(
    new Queue({ name: 'scratch-jobs', key: serdes.string, value: serde }, { ...online(), partitions: 1 }),
  );

  const [id] = await settle(
    Promise.all([
      queue.add(1),
      topic.append('scratch', [{ value: 2 }], { expected: null }),
      producer.sendMany([3, 4].map((value) => ({ ...topicPartition, value }))),
    ]),
  );

  consumer.assign([topicPartition]);
  expect((await settle(queue.getJob(id)))?.data).toBe(1);
  expect((await settle(topic.last('scratch')))?.value).toBe(2);
  expect((await settle(consumer.poll(10_000))).map(({ value }) => value)).toEqual([3, 4]);
});

test('a serializer may write keys, values and headers into the same buffer', async () => {
  const scratch = new Uint8Array(1);
  const serde: Serde<number> = {
    serialize: () => null,
    serializeWith: (value, _topic, { part, headers }) => {
      headers.push({ key: part, value: scratch });
      return scratch.fill(value);
    },
    deserialize: () => 0,
    deserializeWith: (bytes, _topic, { part, headers }) =>
      Number(`${bytes?.[0]}${headers.find(({ key }) => key === part)?.value?.[0]}`),
  };
  const topicPartition = { topic: 'headers', partition: 0 };
  const producer = kept(new Producer({ ...online(), keySerializer: serde, valueSerializer: serde }));
  const consumer = kept(
    new Consumer({ ...online(), autoOffsetReset: 'earliest', keyDeserializer: serde, valueDeserializer: serde }),
  );
  const topic = kept(new KeyedTopic('orders', { ...online(), serde }));
  const queue = kept(new Queue({ name: 'header-jobs', key: serde, value: serde }, { ...online(), partitions: 1 }));

  const [id] = await settle(
    Promise.all([
      queue.add(2, { key: 1 }),
      topic.append('headers', [{ value: 3 }], { expected: null }),
      producer.send({ ...topicPartition, key: 4, value: 5 }),
    ]),
  );

  consumer.assign([topicPartition]);
  const job = await settle(queue.getJob(id));
  const appended = await settle(topic.last('headers'));
  const [sent] = await settle(consumer.poll(10_000));
  expect([job?.key, job?.data, appended?.value, sent?.key, sent?.value]).toEqual([11, 22, 33, 44, 55]);
});

test('strings keep their bytes while the producer reuses its blocks, also if they wait for metadata', async () => {
  const topicPartition = { topic: 'texts', partition: 0 };
  const producer = kept(new Producer(online()));
  const consumer = kept(new Consumer({ ...online(), autoOffsetReset: 'earliest', valueDeserializer: serdes.string }));
  const texts = Array.from({ length: 4_000 }, (_, index) => String(index).padEnd(200, '.'));
  const send = (start: number): Promise<unknown> =>
    producer.sendMany(texts.slice(start, start + 1_000).map((value) => ({ ...topicPartition, value })));

  for (const start of [0, 2_000]) await settle(Promise.all([send(start), Promise.resolve(start + 1_000).then(send)]));

  consumer.assign([topicPartition]);
  const read: unknown[] = [];
  while (read.length < texts.length) read.push(...(await settle(consumer.poll(10_000))).map(({ value }) => value));
  expect(read).toEqual(texts);
});

test('a class instance may change while its schema loads', async () => {
  class Reading {
    count = 1;
    readonly samples = Buffer.of(1);
  }
  const serde = { ...serdes.json, loadToSerialize: () => Promise.resolve() };
  const topicPartition = { topic: 'readings', partition: 0 };
  const producer = kept(new Producer({ ...online(), valueSerializer: serde }));
  const consumer = kept(new Consumer({ ...online(), autoOffsetReset: 'earliest', valueDeserializer: serde }));
  const topic = kept(new KeyedTopic('orders', { ...online(), serde }));
  const queue = kept(new Queue({ name: 'reading-jobs', key: serde, value: serde }, { ...online(), partitions: 1 }));
  const value = new Reading();

  const calls = Promise.all([
    queue.add(value),
    topic.append('reading', [{ value }], { expected: null }),
    producer.send({ ...topicPartition, value }),
  ]);
  value.count = 9;
  value.samples.fill(9);
  const [id] = await settle(calls);

  consumer.assign([topicPartition]);
  const job = await settle(queue.getJob(id));
  const appended = await settle(topic.last('reading'));
  const [sent] = await settle(consumer.poll(10_000));
  const expected = { count: 1, samples: { type: 'Buffer', data: [1] } };
  expect([job?.data, appended?.value, sent?.value]).toEqual([expected, expected, expected]);
});

test('an append has the condition of its call', async () => {
  const topic = kept(new KeyedTopic('orders', online()));
  const options: { expected: number | null } = { expected: 7 };

  const appending = topic.append('condition', [{ value: 'paid' }], options);
  options.expected = null;

  await expect(settle(appending)).rejects.toMatchObject({ name: 'ConflictError' });
});
