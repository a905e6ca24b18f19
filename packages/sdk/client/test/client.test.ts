/** The parts of one client, on the virtual clock. */
import { silentLogger } from '@ottla/base';
import { wait } from '@ottla/client-core';
import { type Cluster, startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { afterEach, expect, test } from 'vitest';
import { type Client, serdes } from '../src/index.ts';

let cluster: Cluster;
let client: Client;
let warnings: string[];

async function start(brokers = 1): Promise<void> {
  warnings = [];
  cluster = await startCluster({ brokers, clock: 'virtual' });
  client = await cluster.connect({ logger: { ...silentLogger, warn: (event) => void warnings.push(event) } });
}

afterEach(() => cluster.stop());

const settle = <Result>(work: Promise<Result>): Promise<Result> => cluster.clock.settle(work);
const sleep = (ms: number): Promise<void> => wait(cluster.clientPlatform.timers, ms);
const fromStart = {
  autoOffsetReset: 'earliest',
  isolationLevel: 'read_committed',
  valueDeserializer: serdes.string,
} as const;

async function stored(topic: string): Promise<unknown[]> {
  const consumer = await (await cluster.connect()).consumer(fromStart);
  consumer.assign(await settle(consumer.partitionsFor(topic)));
  const values: unknown[] = [];
  for (;;) {
    const records = await settle(consumer.poll(2_000));
    if (records.length === 0) return values.sort();
    values.push(...records.map(({ value }) => value));
  }
}

test('during close, handlers can use every other part, also one that they make then', async () => {
  await start();
  const coordination = await client.coordination();
  const producer = await client.producer();
  const followUps = await client.queue<string>('follow-ups');
  const jobs = await client.queue<string>('jobs');
  const consumer = await client.consumer({ ...fromStart, groupId: 'readers' });
  let running = 0;
  const handle = async (name: string): Promise<void> => {
    running += 1;
    await sleep(15_000);
    await producer.send({ topic: 'out', value: name });
    await client.transaction((transaction) => followUps.add(name, { transaction }));
    await coordination.put(`/${name}`, 'done');
    void (await client.producer({ lingerMs: 60_000 })).send({ topic: 'out', value: `late ${name}` });
    running -= 1;
  };
  await settle(Promise.all([jobs.add('job'), producer.send({ topic: 'in', value: 'record' })]));
  jobs.work(() => handle('job'));
  consumer.subscribe(['in']);
  const run = consumer.run({ eachRecord: () => handle('record') });
  await cluster.clock.advance(10_000);
  expect(running).toBe(2);

  await settle(Promise.all([client.close(), run]));

  expect(running).toBe(0);
  expect(await stored('out')).toEqual(['job', 'late job', 'late record', 'record']);
  expect(await stored('follow-ups')).toEqual(['"job"', '"record"']);
  const next = await (await cluster.connect()).consumer({ groupId: 'readers' });
  expect(await settle(next.committed([{ topic: 'in', partition: 0 }]))).toMatchObject([{ offset: 1 }]);
});

test('close waits for a transaction that was just called, and releases locks after the last write', async () => {
  await start();
  const session = await settle((await client.coordination()).openSession());
  await settle(session.lock('report'));
  const rival = await settle((await (await cluster.connect()).coordination()).openSession());
  const jobs = await client.queue<string>('jobs');
  const producer = new Producer({ client, lingerMs: 60_000 });
  const order: string[] = [];
  const committed = client.transaction((transaction) => sleep(1_000).then(() => jobs.add('last', { transaction })));

  await settle(
    Promise.all([
      rival.lock('report').then(() => order.push('released')),
      producer.send({ topic: 'out', value: 'last' }).then(() => order.push('sent')),
      committed.then(() => order.push('committed')),
      client.close(),
    ]),
  );

  expect(order).toEqual(['committed', 'sent', 'released']);
});

test('handlers that never end use up the timeout, and buffered records are still stored', async () => {
  await start();
  const never = (): Promise<void> => new Promise(() => undefined);
  const jobs = await client.queue<string>('jobs');
  await settle(jobs.add('stuck'));
  jobs.work(never);
  const consumer = await client.consumer({ ...fromStart, groupId: 'readers' });
  consumer.subscribe(['jobs']);
  void consumer.run({ eachRecord: never });
  const sent = (await client.producer({ lingerMs: 60_000 })).send({ topic: 'out', value: 'kept' });
  await cluster.clock.advance(10_000);
  const startMs = cluster.clock.wallMs();

  await settle(Promise.all([client.close('5s'), sent]));

  expect(cluster.clock.wallMs() - startMs).toBeGreaterThanOrEqual(5_000);
  expect(cluster.clock.wallMs() - startMs).toBeLessThan(7_000);
});

test('the stop of a cluster closes its clients, which then refuse every call', async () => {
  await start();
  const producer = await client.producer();

  await cluster.stop();

  const calls = [
    producer.send({ topic: 'out', value: '' }),
    client.producer(),
    client.queue('jobs'),
    client.ping(),
    client.transaction(() => 1),
  ];
  expect(await Promise.allSettled(calls)).toMatchObject(calls.map(() => ({ reason: { code: 'closed' } })));
});

test.each(['kill', 'pause'] as const)('all parts continue after the %s of each node in turn', async (fault) => {
  await start(3);
  const queues = await Promise.all(['a', 'b', 'c'].map((name) => client.queue<number>(name)));
  const done = new Set<string>();
  for (const queue of queues) queue.work(({ data }) => void done.add(`${queue.name}${data}`));
  await settle(Promise.all(queues.map((queue) => queue.add(-1))));

  for (const index of [0, 1, 2]) {
    await cluster.clock.advance(15_000);
    await cluster[fault](index);
    await settle(Promise.all(queues.map((queue) => queue.add(index))));
    await cluster.clock.advance(15_000);
    expect(done.size).toBe(3 * (index + 2));
    await cluster[fault === 'kill' ? 'restart' : 'resume'](index);
  }
});

test("a producer's request for metadata does not create the topic of a consumer", async () => {
  await start();
  const producer = await client.producer();
  const consumer = await client.consumer();

  await settle(Promise.allSettled([consumer.partitionsFor('misspelled'), producer.send({ topic: 'out', value: '' })]));

  expect(await settle((await client.admin()).listTopics())).toMatchObject([{ name: 'out' }]);
});

test('a part cannot have another login or address, and an object that is no client is refused', async () => {
  await start();

  expect(() => new Producer({ client, sasl: { token: 'other' } })).toThrow('all parts of a client share sasl');
  await expect(client.queue('jobs', { bootstrapServers: 'other:1' } as object)).rejects.toThrow(
    'share bootstrapServers',
  );
  expect(() => new Producer({ client: Promise.resolve(client) as never })).toThrow('the result of await connect()');
});

test('closed parts are forgotten, and thousands of open ones cause one warning', async () => {
  await start();

  for (let count = 0; count < 2_001; count += 1) await (await client.queue('jobs')).close();
  expect(warnings).toEqual([]);
  for (let count = 0; count < 2_001; count += 1) await client.producer();

  expect(warnings).toEqual(['client.parts.many']);
});
