/** An application may reuse a buffer or an object as soon as a call returns, also if that call still waits for metadata or a schema. */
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
  const place = { topic: 'scratch', partition: 0 };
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
      producer.sendMany([3, 4].map((value) => ({ ...place, value }))),
    ]),
  );

  consumer.assign([place]);
  expect((await settle(queue.getJob(id)))?.data).toBe(1);
  expect((await settle(topic.last('scratch')))?.value).toBe(2);
  expect((await settle(consumer.poll(10_000))).map(({ value }) => value)).toEqual([3, 4]);
});
