/**
 * A broker that has lost the log of a partition, or cannot open it, does not lead the partition. With an empty log, the other replicas
 * would remove their records.
 */
import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { Consumer, serdes } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { expect, test } from 'vitest';
import { startCluster } from '../../src/index.ts';

const topicPartition = { topic: 'orders', partition: 0 };
const settings = { 'broker.session.timeout.ms': 1500, 'broker.heartbeat.interval.ms': 300 };

/** The directories of all partitions of a node. */
async function partitionsOf(dataDir: string, nodeId: number): Promise<string[]> {
  const files = await readdir(join(dataDir, `node-${nodeId}`, 'logs'), { recursive: true, withFileTypes: true });
  return files.filter(({ name }) => name.endsWith('.log')).map(({ parentPath }) => parentPath);
}

const remove = (directory: string): Promise<void> => rm(directory, { recursive: true });

async function empty(directory: string): Promise<void> {
  await remove(directory);
  await mkdir(directory);
}

/** The log cannot be opened, because a file that it needs is a directory. */
async function spoil(directory: string): Promise<void> {
  const path = join(directory, 'partition.json');
  await rm(path);
  await mkdir(path);
}

test.each([
  { what: 'without its log', change: remove },
  { what: 'with an empty directory in place of its log', change: empty },
  { what: 'with a log that cannot be opened', change: spoil },
])(
  'acknowledged records survive if the last in-sync replica returns $what',
  async ({ change }) => {
    const dataDir = await mkdtemp(join(tmpdir(), 'ottla-'));
    const cluster = await startCluster({ metadataNodes: 1, brokers: 3, dataDir, settings });
    const bootstrapServers = cluster.grpcBootstrap;
    const admin = new Admin({ bootstrapServers });
    const inSync = async (): Promise<readonly number[]> =>
      (await admin.describeTopics([topicPartition.topic], { sizes: false }))[0]?.partitions[0]?.inSyncReplicaIds ?? [];
    const configs = { 'min.insync.replicas': '2' };
    await admin.createTopics([{ name: topicPartition.topic, partitions: 1, replicationFactor: 3, configs }]);
    const producer = new Producer({ bootstrapServers });
    const values = ['a', 'b', 'c'];
    for (const value of values) await producer.send({ ...topicPartition, value });
    await producer.close();

    await cluster.kill(1);
    await cluster.kill(2);
    while ((await inSync()).length > 1) await new Promise((resolve) => setTimeout(resolve, 50));
    await cluster.kill(0);
    for (const directory of await partitionsOf(dataDir, 1)) await change(directory);
    await cluster.restart(0);
    await Promise.all([cluster.restart(1), cluster.restart(2)]);
    while ((await inSync()).length < 3) await new Promise((resolve) => setTimeout(resolve, 50));

    const consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest', valueDeserializer: serdes.string });
    consumer.assign([topicPartition]);
    const read: (string | null)[] = [];
    for (let polls = 0; polls < 5 && read.length < values.length; polls += 1)
      for (const { value } of await consumer.poll(1000)) read.push(value);
    expect(read).toEqual(values);
    await Promise.all([consumer.close(), admin.close()]);
    await cluster.stop();
    await rm(dataDir, { recursive: true });
  },
  240_000,
);
