/** Text takes several ways into a batch. Each gives the bytes and the partition that its serializer's own output would get. */
import { partitionOfKey, type Serializer, serdes } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { binarySerializer, Producer, type ProducerOptions } from '../src/index.ts';
import { VirtualLeader } from './virtual-leader.ts';

const partitions = 7;
const texts = ['a', 'é', '\x7f', '\x80', '😀', '\ud83d'].flatMap((one) =>
  [0, 1, 15, 16, 17, 126, 127, 128, 129, 5_000].map((length) => `${length % 10}`.repeat(length) + one),
);

async function start(options: ProducerOptions<string, string>) {
  const leader = new VirtualLeader(partitions, 1);
  await leader.listen();
  const producer = new Producer({ bootstrapServers: `n:${leader.port}`, platform: leader.platform, ...options });
  return { leader, producer, time: leader.platform.time };
}

test.each<[string, Serializer<string> | undefined, (text: string) => string, (text: string) => string]>([
  ['no serializer', undefined, String, String],
  ['serdes.string', serdes.string, String, String],
  ['serdes.json', serdes.json, String, JSON.stringify],
  ['binary strings', binarySerializer, (text) => Buffer.from(text).toString('latin1'), String],
])('keys and values with %s have the bytes of their UTF-8', async (_name, serializer, given, stored) => {
  const { leader, producer, time } = await start(
    serializer === undefined ? {} : { keySerializer: serializer, valueSerializer: serializer },
  );
  const all = ['', ...texts];
  const records = all.map((text) => ({ topic: 't', key: given(text), value: given(text) }));

  // The first call waits for the metadata, and the second one does not.
  for (let call = 0; call < 2; call += 1) await time.settle(producer.sendMany(records));

  const expected = [...all, ...all].map((text) => Buffer.from(stored(text)));
  for (const [partition, log] of leader.logs.entries())
    expect(log).toEqual(expected.filter((bytes) => partitionOfKey(bytes, partitions) === partition).map(String));
});

test('a partitioner of the user gets bytes', async () => {
  const seen: unknown[] = [];
  const { producer, time } = await start({ partitioner: { partition: ({ key, value }) => seen.push(key, value) } });

  await time.settle(producer.send({ topic: 't', key: 'a', value: 'b' }));

  expect(seen.map((bytes) => [...(bytes as Uint8Array)])).toEqual([[97], [98]]);
});

test('the records of one call enter a small buffer in their order', async () => {
  const { leader, producer, time } = await start({ bufferMemory: 1_000, batchSize: 200 });
  const values = Array.from({ length: 600 }, (_, index) => `v${index}`);
  const records = values.map((value) => ({ topic: 't', partition: 0, value }));

  await time.settle(Promise.all([producer.sendMany(records.slice(0, 300)), producer.sendMany(records.slice(300))]));

  expect(leader.logs[0]).toEqual(values);
});

test('a call settles when some of its records are stored and the others have waited too long', async () => {
  const { leader, producer, time } = await start({ bufferMemory: 1_000, batchSize: 200, maxBlockMs: 500 });
  const records = Array.from({ length: 600 }, (_, index) => ({ topic: 't', partition: 0, value: `v${index}` }));
  leader.latencyMs = 200;

  const { stored, error } = await time.settle(producer.settleMany(records));

  const storedCount = stored.reduce((sum, { recordCount }) => sum + recordCount, 0);
  expect(error?.code).toBe('bufferFull');
  expect(storedCount).toBeGreaterThan(0);
  expect(leader.logs[0]).toEqual(records.slice(0, storedCount).map(({ value }) => value));
});
