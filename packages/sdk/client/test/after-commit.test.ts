/** When a commit has resolved, its caller sees its effects. With three brokers, a marker takes longer than the next request. */
import { silentLogger } from '@ottla/base';
import { startCluster } from '@ottla/node';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { failureOf } from './contract-rig.ts';

const settings = { 'transaction.state.log.num.partitions': '1', 'offsets.topic.num.partitions': '1' };
const startThree = () => startCluster({ brokers: 3, clock: 'virtual', settings });
let cluster: Awaited<ReturnType<typeof startThree>>;
const settle = <Result>(promise: Promise<Result>): Promise<Result> => cluster.clock.settle(promise);

beforeAll(async () => {
  cluster = await startThree();
});
afterAll(() => cluster.stop());

const sleep = (ms: number): Promise<void> =>
  new Promise((resolve) => void cluster.clientPlatform.timers.after(ms, resolve));

async function shopOf(name: string) {
  const client = await cluster.connect();
  const queue = await client.queue<string>(name, { partitions: 1 });
  await settle(queue.counts());
  const addDelayed = (): Promise<string> =>
    client.transaction((transaction) => queue.add('remind', { delay: '1h', transaction }));
  const keepOpen = (ms: number): Promise<void> =>
    client.transaction((transaction) => queue.add('slow', { delay: '1h', transaction }).then(() => sleep(ms)));
  return { client, queue, addDelayed, keepOpen };
}

test('a committed job is found, counted, listed and cancelled at once', async () => {
  const { queue, addDelayed } = await shopOf('at-once');

  const found = await settle(addDelayed().then((id) => queue.getJob(id)));
  const counts = await settle(addDelayed().then(() => queue.counts()));
  const page = await settle(addDelayed().then(() => queue.listJobs('delayed')));
  const isCancelled = await settle(addDelayed().then((id) => queue.cancel(id)));

  expect([found?.state, counts.delayed, page.jobs.length, isCancelled]).toEqual(['delayed', 2, 3, true]);
});

test('a committed job is also seen while the transaction of another request is open before it', async () => {
  const { queue, addDelayed, keepOpen } = await shopOf('behind');
  const behind = <Result>(openMs: number, read: (id: string) => Promise<Result>): Promise<Result> =>
    settle(Promise.all([keepOpen(openMs), sleep(100).then(addDelayed).then(read)])).then(([, result]) => result);

  expect(await behind(400, (id) => queue.getJob(id))).toMatchObject({ state: 'delayed' });
  expect(await behind(400, () => queue.counts())).toMatchObject({ delayed: 4, uncommitted: 0 });
  expect((await behind(400, () => queue.listJobs('delayed'))).jobs).toHaveLength(6);
  expect(await behind(8_000, (id) => queue.cancel(id))).toBe(true);
  expect(await behind(400, () => queue.drain({ delayed: true }))).toBe(9);
});

test('a job cannot be cancelled inside its own transaction, which then still commits', async () => {
  const { client, queue } = await shopOf('inside');

  const failure = await settle(
    client.transaction(async (transaction) => failureOf(queue.cancel(await queue.add('now', { transaction })))),
  );

  expect(String(failure)).toContain('is in an open transaction');
});

test('a keyed read, the stable offset and the offsets of a group show a commit at once', async () => {
  const client = await cluster.connect();
  const admin = await client.admin();
  await settle(admin.createTopics([{ name: 'orders', partitions: 1, configs: { 'key.index.enable': 'true' } }]));
  const orders = await client.keyedTopic<number>('orders');
  const producer = await client.producer({ transactionalId: 'copier' });
  const consumer = await client.consumer({
    groupId: 'copier',
    enableAutoCommit: false,
    autoOffsetReset: 'earliest',
    isolationLevel: 'read_committed',
  });
  const partition = { topic: 'orders', partition: 0 };
  const send = (value: string) => producer.transaction((open) => open.send({ topic: 'orders', key: 'a', value }));
  consumer.subscribe(['orders']);

  for (const value of [1, 2, 3])
    expect(await settle(send(String(value)).then(() => orders.last('a')))).toMatchObject({ value });
  const [sent, stable] = await settle(
    send('4').then(async ({ offset }) => {
      const [end] = await consumer.endOffsets([partition]);
      return [offset, end?.offset];
    }),
  );
  await settle(consumer.poll(10_000));
  const copying = producer.transaction((open) => open.sendOffsets(consumer, [{ ...partition, offset: 1 }]));
  const [group] = await settle(copying.then(() => admin.describeGroups(['copier'])));

  expect(stable).toBeGreaterThan(sent);
  expect(group?.offsets).toMatchObject([{ offset: 1 }]);
});

test.each([60_000, 500])('a commit resolves with a warning while a partition is down; maxBlockMs %i', async (ms) => {
  const topic = `single-${ms}`;
  const warnings: string[] = [];
  const client = await cluster.connect({ logger: { ...silentLogger, warn: (event) => void warnings.push(event) } });
  const admin = await client.admin();
  await settle(admin.createTopics([{ name: topic, partitions: 1, replicationFactor: 1 }]));
  const producer = await client.producer({ transactionalId: topic, maxBlockMs: ms });
  const transaction = await settle(producer.beginTransaction());
  await settle(transaction.send({ topic, value: 'paid' }));
  const [described] = await settle(admin.describeTopics([topic]));
  const index = Number(described?.partitions[0]?.leaderId) - 1;
  await settle(cluster.nodes[index]!.stop());
  await cluster.clock.advance(5_000);

  await settle(transaction.commit());
  await settle(cluster.restart(index));

  expect(warnings).toContain('producer.commit.not_visible');
});
