/**
 * A leader that cannot store or read records hands over to a replica that can (FAULT-50, FAULT-68, FAULT-69): its volume is
 * nearly full, its log could not be opened, or a stored batch is damaged.
 */
import { mkdtemp, open, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin, type Finding } from '@ottla/admin';
import { Consumer, serdes } from '@ottla/consumer';
import { createNodeRandomness } from '@ottla/platform-node';
import { Producer } from '@ottla/producer';
import { expect, test } from 'vitest';
import { withFreePorts } from '../../src/cluster/free-ports.ts';
import { type Node, startCluster, startNode } from '../../src/index.ts';

const topicPartition = { topic: 'orders', partition: 0 };
const host = '127.0.0.1';
const ids = [1, 2, 3];

/** More than any volume has. */
const tooMuch = '1024TiB';

/** Starts three nodes. The first one never has enough free space. */
function startNodes(): Promise<readonly Node[]> {
  return withFreePorts({ host, count: ids.length, randomness: createNodeRandomness() }, (ports) => {
    const voters = ids.map((id, index) => `${id}@${host}:${ports[index]}`).join();
    const common = { 'cluster.id': 'full', 'metadata.nodes': voters };
    const settingsOf = (id: number) => ({
      ...common,
      'node.id': id,
      ...(id === 1 ? { 'log.min.free.bytes': tooMuch } : {}),
    });
    return Promise.all(
      ids.map((id, index) => startNode({ memory: true, ports: { peer: ports[index] ?? 0 }, settings: settingsOf(id) })),
    );
  });
}

interface Described {
  readonly leaderId?: number;
  readonly inSyncReplicaIds?: readonly number[];
}

async function describe(admin: Admin): Promise<Described> {
  return (await admin.describeTopics([topicPartition.topic]))[0]?.partitions[0] ?? {};
}

async function createTopic(admin: Admin): Promise<void> {
  const configs = { 'min.insync.replicas': '2' };
  await admin.createTopics([{ name: topicPartition.topic, partitions: 1, replicationFactor: 3, configs }]);
}

/** Makes the first of these nodes the leader. */
async function lead(admin: Admin, replicaIds: readonly number[]): Promise<void> {
  await admin.reassignPartitions([{ ...topicPartition, replicaIds }]);
  while ((await describe(admin)).leaderId !== replicaIds[0]) await admin.electLeaders('preferred', [topicPartition]);
}

test('writes continue on a replica with space when the volume of the leader is nearly full', async () => {
  const nodes = await startNodes();
  const bootstrapServers = nodes.map(({ grpcBootstrap }) => grpcBootstrap).join();
  const admin = new Admin({ bootstrapServers });
  await createTopic(admin);
  await lead(admin, [1, 2, 3]);

  const producer = new Producer({ bootstrapServers });
  const { offset } = await producer.send({ ...topicPartition, value: 'a' });
  await producer.send({ ...topicPartition, value: 'b' });
  const { leaderId, inSyncReplicaIds } = await describe(admin);

  expect(offset).toBe(0);
  expect([2, 3]).toContain(leaderId);
  expect(inSyncReplicaIds).toEqual([2, 3]);
  await Promise.all([producer.close(), admin.close()]);
  await Promise.all(nodes.map((node) => node.stop()));
});

/** The directory in which this node has its replica. */
async function replicaDirectory(dataDir: string, nodeId: number): Promise<string> {
  const files = await readdir(dataDir, { recursive: true, withFileTypes: true });
  const segments = files.filter(({ name, parentPath }) => name.endsWith('.log') && parentPath.endsWith('/0'));
  const own = segments.find(({ parentPath }) => parentPath.slice(dataDir.length).startsWith(`/node-${nodeId}/`));
  if (own === undefined) throw new Error(`node ${nodeId} has no segment`);
  return own.parentPath;
}

test('a replica whose log cannot be opened does not remain the leader', async () => {
  const dataDir = await mkdtemp(join(tmpdir(), 'ottla-'));
  const cluster = await startCluster({ brokers: 3, dataDir });
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap });
  await createTopic(admin);
  await lead(admin, [1, 2, 3]);
  const producer = new Producer({ bootstrapServers: cluster.grpcBootstrap });
  await producer.send({ ...topicPartition, value: 'a' });

  const directory = await replicaDirectory(dataDir, 1);
  await cluster.kill(0);
  await rm(directory, { recursive: true });
  await writeFile(directory, 'no directory');
  await cluster.restart(0);
  await admin.electLeaders('preferred', [topicPartition]).catch(() => undefined);
  const { offset } = await producer.send({ ...topicPartition, value: 'b' });

  expect(offset).toBe(1);
  expect([2, 3]).toContain((await describe(admin)).leaderId);
  await Promise.all([producer.close(), admin.close()]);
  await cluster.stop();
  await rm(dataDir, { recursive: true });
});

/** Changes one byte in the middle of the file. */
async function damage(path: string): Promise<void> {
  const file = await open(path, 'r+');
  const at = Math.floor((await file.stat()).size / 2);
  const byte = Buffer.alloc(1);
  await file.read(byte, 0, 1, at);
  await file.write(Buffer.from([(byte[0] ?? 0) ^ 1]), 0, 1, at);
  await file.close();
}

test('FAULT-50: a damaged batch of the leader is read from another replica, and nobody truncates its log', async () => {
  const dataDir = await mkdtemp(join(tmpdir(), 'ottla-'));
  const cluster = await startCluster({ brokers: 3, dataDir });
  const bootstrapServers = cluster.grpcBootstrap;
  const admin = new Admin({ bootstrapServers });
  await createTopic(admin);
  await lead(admin, [1, 2, 3]);
  const values = Array.from({ length: 20 }, (_, index) => `value ${index}`);
  const producer = new Producer({ bootstrapServers });
  for (const value of values) await producer.send({ ...topicPartition, value });

  // After a restart, the records are no longer in memory.
  const directory = await replicaDirectory(dataDir, 1);
  await cluster.nodes[0]?.stop();
  const segment = (await readdir(directory)).find((name) => name.endsWith('.log')) ?? '';
  await damage(join(directory, segment));
  await cluster.restart(0);
  while ((await describe(admin)).inSyncReplicaIds?.length !== 3)
    await new Promise((resolve) => setTimeout(resolve, 50));
  await lead(admin, [1, 2, 3]);
  const consumer = new Consumer({
    bootstrapServers,
    autoOffsetReset: 'earliest',
    valueDeserializer: serdes.string,
  });
  consumer.assign([topicPartition]);
  const read: (string | null)[] = [];
  while (read.length < values.length) for (const { value } of await consumer.poll(1000)) read.push(value);
  const { offset } = await producer.send({ ...topicPartition, value: 'next' });

  expect(read).toEqual(values);
  expect(offset).toBe(values.length);
  const isRepaired = async (): Promise<boolean> => (await damageIn(admin))[0]?.found.includes('was copied') === true;
  while (!(await isRepaired())) await new Promise((resolve) => setTimeout(resolve, 50));
  expect(await damageIn(admin)).toMatchObject([{ level: 'warning', node: 1 }]);
  const copies = await Promise.all(
    [1, 2].map(async (id) => readFile(join(await replicaDirectory(dataDir, id), segment))),
  );
  expect(copies[0]).toEqual(copies[1]);
  await Promise.all([consumer.close(), producer.close(), admin.close()]);
  await cluster.stop();
  await rm(dataDir, { recursive: true });
});

async function damageIn(admin: Admin): Promise<readonly Finding[]> {
  return (await admin.diagnose()).filter(({ check }) => check === 'damage');
}

test('the doctor shows the damage of the only replica after a restart, until the file is restored as the runbook says', async () => {
  const dataDir = await mkdtemp(join(tmpdir(), 'ottla-'));
  const cluster = await startCluster({ brokers: 1, dataDir });
  const bootstrapServers = cluster.grpcBootstrap;
  const admin = new Admin({ bootstrapServers });
  await admin.createTopics([{ name: topicPartition.topic, partitions: 1 }]);
  const producer = new Producer({ bootstrapServers });
  // The middle of the file is in the first batch.
  for (const value of ['a'.repeat(1000), 'b']) await producer.send({ ...topicPartition, value });
  await producer.close();
  const directory = await replicaDirectory(dataDir, 1);
  const segment = join(directory, '00000000000000000000.log');
  await cluster.nodes[0]?.stop();
  await damage(segment);
  await cluster.restart(0);
  const consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest' });
  consumer.assign([topicPartition]);
  await expect(consumer.poll(30_000)).rejects.toMatchObject({ name: 'CorruptBatchError' });
  await consumer.close();

  await cluster.restart(0);
  const remembered = await damageIn(admin);
  await cluster.nodes[0]?.stop();
  await damage(segment);
  await rm(join(directory, 'damage.json'));
  await cluster.restart(0);

  const found = `partition 0 of orders is damaged, and no other replica leads: ${segment} (position 0: `;
  expect(remembered).toMatchObject([{ level: 'problem', node: 1, found: expect.stringContaining(found) }]);
  expect(await damageIn(admin)).toEqual([]);
  await admin.close();
  await cluster.stop();
  await rm(dataDir, { recursive: true });
});
