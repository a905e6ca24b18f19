/** A single node restarts without its volume, with the same cluster id, under running clients. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { connect } from '@ottla/client';
import { Consumer } from '@ottla/consumer';
import { Coordination } from '@ottla/coordination';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startNode } from '../../src/index.ts';
import { Log } from '../security/tls-rig.ts';
import { freePort } from '../support/free-port.ts';

const timeout = 120_000;
const eventually = <Result>(work: () => Result | Promise<Result>) => vi.waitFor(work, { timeout: 60_000 });
const reported = (log: Log) => eventually(() => expect(log.text).toMatch(/client.cluster.changed.*created again/));

async function machine() {
  const root = mkdtempSync(join(tmpdir(), 'ottla-changed-'));
  const ports = { grpc: await freePort() };
  const settings = { 'cluster.id': 'shop', 'offsets.topic.num.partitions': 1 };
  let node = await startNode({ dataDir: join(root, 'volume'), ports, settings });
  onTestFinished(() => node.stop().then(() => rmSync(root, { recursive: true })));
  const restartOn = async (name: string): Promise<void> => {
    await node.stop();
    node = await startNode({ dataDir: join(root, name), ports, settings });
  };
  return { bootstrapServers: node.grpcBootstrap, restartOn };
}

test('each kind of client reports the change, and continues', { timeout }, async () => {
  const { bootstrapServers, restartOn } = await machine();
  const logs: Log[] = [];
  const options = () => {
    const log = new Log();
    logs.push(log);
    return { bootstrapServers, logger: log.logger };
  };
  await using admin = new Admin(options());
  await using producer = new Producer(options());
  await using coordination = new Coordination(options());
  await using consumer = new Consumer({ ...options(), groupId: 'g', autoOffsetReset: 'earliest' });
  await admin.users.list();
  await coordination.put('/a', '');
  await producer.send({ topic: 'orders', value: 'x' });
  consumer.subscribe(['orders']);
  await new Promise((resolve, reject) => void consumer.run({ eachBatch: async () => resolve(0) }).catch(reject));

  await restartOn('empty');

  expect(await producer.send({ topic: 'orders', value: 'y' })).toMatchObject({ offset: 0 });
  await eventually(() => Promise.all([admin.users.list(), coordination.put('/a', '')]));
  for (const log of logs) await reported(log);
});

test('a refusing client writes nothing to the empty cluster, and continues when its own is back', {
  timeout,
}, async () => {
  const { bootstrapServers, restartOn } = await machine();
  const log = new Log();
  const lateLog = new Log();
  const options = { bootstrapServers, clusterChange: 'refuse' } as const;
  await using client = await connect({ ...options, logger: log.logger });
  const producer = await client.producer();
  const admin = await client.admin();
  const send = () => producer.send({ topic: 'orders', partition: 0, value: 'x' });
  await send();

  await restartOn('empty');
  const sent = Promise.all(Array.from({ length: 50 }, send));
  await using late = new Producer({ ...options, logger: lateLog.logger });
  const sentLate = late.send({ topic: 'late', value: 'x' });
  await reported(log);
  await reported(lateLog);
  await using queue = new Queue('jobs', { ...options, logger: lateLog.logger, addTimeout: 500 });
  await expect(queue.add({})).rejects.toThrow();
  await expect(admin.createTopics([{ name: 'more' }])).rejects.toThrow(/has changed.*former data directory/);
  await using observer = new Admin({ bootstrapServers });
  expect(await observer.listTopics()).toEqual([]);
  await restartOn('volume');

  expect((await sent).at(-1)).toMatchObject({ offset: 50 });
  expect(await sentLate).toMatchObject({ offset: 0 });
});
