/** An option that an error names can be set where the caller is. */
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { Streams } from '@ottla/streams';
import { expect, test } from 'vitest';
import { connect } from '../src/index.ts';
import { cluster, failureOf, kept, logged, online, settle, topologyOf, useCluster } from './contract-rig.ts';

useCluster();

const large = 'x'.repeat(5_000_000);
const maxRequestSize = 10_000_000;

async function createTopic(name: string): Promise<void> {
  const configs = { 'max.message.bytes': String(maxRequestSize) };
  await settle(kept(new Admin(online())).createTopics([{ name, partitions: 1, configs }]));
}

test('a job of 5 MB runs after maxRequestSize is raised on the queue', async () => {
  await createTopic('large');
  const error = await settle(failureOf(kept(new Queue('large', online())).add(large)));
  expect(String(error)).toMatch(/maxRequestSize .* raise that option of the producer or queue/);
  const queue = kept(new Queue<string>('large', { ...online(), maxRequestSize }));

  await settle(queue.add(large));

  expect(await settle(new Promise((resolve) => queue.work(({ data }) => resolve(data.length))))).toBe(large.length);
  expect(logged).toEqual([]);
});

test('maxRequestSize of connect applies to queues, producers and transactions, unless a part has its own', async () => {
  await createTopic('shared');
  const client = kept(await settle(connect({ ...online(), env: {}, maxRequestSize })));
  const queue = await client.queue('shared');
  const record = { topic: 'shared', value: large };

  await settle(queue.add(large));
  await settle((await client.producer()).send(record));
  await settle(client.transaction((transaction) => queue.add(large, { transaction })));

  expect(logged).toEqual([]);
  const small = await client.producer({ maxRequestSize: 1_000 });
  expect(String(await settle(failureOf(small.send(record))))).toContain('maxRequestSize (1000)');
});

test('sizes can be text, and a job above max.message.bytes runs after the advised command', async () => {
  const client = kept(await settle(connect({ ...online(), env: {}, maxRequestSize: '6MB', bufferMemory: '64MB' })));
  const queue = await client.queue('sized');

  const error = String(await settle(failureOf(queue.add(large))));
  const [, name = '', value = ''] = /"ottla config set topic sized (\S+)=(\d+)MiB"/.exec(error) ?? [];
  const change = { name, operation: 'set', value: String(Number(value) * 2 ** 20) } as const;
  await settle((await client.admin()).alterConfigs({ type: 'topic', name: 'sized' }, [change]));
  await settle(queue.add(large));

  const small = await client.producer({ maxRequestSize: '1KiB' });
  expect(String(await settle(failureOf(small.send({ topic: 'sized', value: large }))))).toContain('(1024)');
  await expect(client.producer({ bufferMemory: 'much' })).rejects.toThrow(/bufferMemory is .*much.*'6MB'/);
});

test('a wrong limit is rejected at once', async () => {
  expect(() => new Queue('large', { ...online(), bufferMemory: 0 })).toThrow('bufferMemory is 0');
  await expect(connect({ ...online(), env: {}, maxRequestSize: 2 ** 30 })).rejects.toThrow('maxRequestSize is');
});

test('a stream application reads a large batch after maxDecompressedBatchBytes is raised', async () => {
  await createTopic('packed');
  await settle(
    kept(new Producer({ ...online(), compressionType: 'gzip' })).send({ topic: 'packed', value: 'x'.repeat(9_000) }),
  );
  const run = (maxDecompressedBatchBytes: number, handle?: () => void) =>
    kept(
      new Streams(topologyOf('packed', handle), { ...online(), applicationId: 'app', maxDecompressedBatchBytes }),
    ).run();

  expect(String(await settle(failureOf(run(1_000))))).toContain('the option maxDecompressedBatchBytes allows (1000)');

  await settle(new Promise<void>((resolve, reject) => void run(10_000, resolve).catch(reject)));
});

test('the timeout of an add is named addTimeout', async () => {
  const queue = kept(new Queue('slow', { ...online(), partitions: 1, addTimeout: '2s', bufferMemory: 100 }));
  await settle(queue.add(1));
  cluster.pause(0);

  const errors = await settle(Promise.all([large.slice(0, 200), 2].map((data) => failureOf(queue.add(data)))));
  cluster.resume(0);

  expect(errors.join()).not.toMatch(/maxBlockMs|deliveryTimeoutMs/);
  expect(errors.join()).toContain('addTimeout (2000 ms)');
});
