/** One node grows to three while clients write, and the topics get their replicas. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { encodeRecords } from '@ottla/metadata-core';
import { type Node, restoreSnapshot, snapshotWriter, startCluster, startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import kafkajs from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../../node/test/support/free-port.ts';
import { ottla } from './typed.ts';

const patiently = { timeout: 90_000, interval: 200 };

const settingsOf = (nodeId: number, firstPeerPort: number | undefined) => ({
  'node.id': nodeId,
  'cluster.id': 'grown',
  'metadata.nodes': `1@127.0.0.1:${firstPeerPort}`,
  'offsets.topic.num.partitions': 1,
});

async function addNode(first: Node, nodeId: number): Promise<Node> {
  const peer = await freePort();
  const starting = startNode({ memory: true, ports: { peer }, settings: settingsOf(nodeId, first.ports.peer) });
  const added = await ottla(
    'cluster',
    'members',
    'add',
    `${nodeId}@127.0.0.1:${peer}`,
    '--bootstrap-server',
    first.grpcBootstrap,
  );
  expect(added).toMatchObject({ code: 0 });
  return starting;
}

async function replicaWarnings(admin: Admin): Promise<string> {
  const findings = (await admin.diagnose()).filter(
    ({ check, level }) => /^(replicas|settings)$/.test(check) && level !== 'ok',
  );
  return findings.map(({ found, remedy }) => `${found}: ${remedy}`).join('\n');
}

/** For each topic of a user: its fewest in-sync replicas, and its own minimum. */
async function copiesOf(admin: Admin): Promise<Record<string, unknown>> {
  const topics = (await admin.describeTopics([], { sizes: false })).filter(({ internal }) => !internal);
  return Object.fromEntries(
    topics.map(({ name, partitions, configs }) => [
      name,
      [
        Math.min(...partitions.map(({ inSyncReplicaIds }) => inSyncReplicaIds.length)),
        configs.get('min.insync.replicas'),
      ],
    ]),
  );
}

test('records and jobs from before and during the growth outlast the first node', async () => {
  const peer = await freePort();
  await using first = await startNode({ memory: true, ports: { peer }, settings: settingsOf(1, peer) });
  const bootstrapServers = first.grpcBootstrap;
  await using admin = new Admin({ bootstrapServers });
  await admin.createTopics([
    { name: 'orders', partitions: 3 },
    { name: 'keyed', configs: { 'key.index.enable': 'true' } },
    { name: 'scratch' },
  ]);
  await ottla('topic', 'alter', 'scratch', '--replication-factor', '1', '--bootstrap-server', bootstrapServers);
  await using queue = new Queue<string>('jobs', { bootstrapServers });
  await using producer = new Producer({ bootstrapServers });
  const written: string[] = [];
  const load = new AbortController();
  onTestFinished(() => load.abort());
  const writing = (async () => {
    while (!load.signal.aborted) {
      const value = String(written.length);
      await Promise.all([producer.send({ topic: 'orders', key: value, value }), queue.add(value)]);
      written.push(value);
    }
  })();
  await expect.poll(() => written.length, patiently).toBeGreaterThan(10);

  await admin.balancer.pause();
  await using second = await addNode(first, 2);
  await using third = await addNode(first, 3);
  await expect.poll(() => replicaWarnings(admin), patiently).toMatch(/copies are incomplete.*balancer resume/);
  await admin.balancer.resume();
  await expect.poll(() => replicaWarnings(admin), patiently).toMatch(/^only one for topic scratch: .*$/);
  load.abort();
  await writing;
  const safe = [3, '2'];
  await expect
    .poll(() => copiesOf(admin), patiently)
    .toMatchObject({ orders: safe, keyed: safe, jobs: safe, scratch: [1, undefined] });
  await first.stop();

  const read = await ottla(
    'consume',
    'orders',
    '--from-beginning',
    '--max-messages',
    String(written.length),
    '--bootstrap-server',
    second.grpcBootstrap,
  );
  expect(read.out.trim().split('\n').sort()).toEqual(written.toSorted());
  await using remaining = new Queue<string>('jobs', { bootstrapServers: third.grpcBootstrap });
  const done = new Set<string>();
  remaining.work(({ data }) => void done.add(data), { concurrency: 100 });
  await expect.poll(() => done.size, patiently).toBe(written.length);
}, 240_000);

test('the one command that doctor names replicates all older topics, and no chosen one', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'ottla-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const file = join(folder, 'snapshot');
  const dataDir = join(folder, 'node');
  const writer = snapshotWriter({ clusterId: 'grown', position: 1, savedAtMs: 0 });
  const records = encodeRecords([{ kind: 'clusterInitialised', clusterId: 'grown', metadataLevel: 12 }]);
  await writeFile(file, Buffer.concat([writer.head, writer.part(records, 1), writer.end()]));
  await restoreSnapshot({ file, dataDir, nodeId: 1 });
  const peer = await freePort();
  await using first = await startNode({ dataDir, ports: { peer }, settings: settingsOf(1, peer) });
  await using admin = new Admin({ bootstrapServers: first.grpcBootstrap });
  const replicate = () => ottla('topic', 'replicate', '--json', '--bootstrap-server', first.grpcBootstrap);
  await admin.createTopics([{ name: 'a' }, { name: 'b', configs: { 'min.insync.replicas': '1' } }]);
  await admin.raiseFeatureLevels();
  await admin.createTopics([{ name: 'scratch', replicationFactor: 1 }]);

  expect(await replicate()).toMatchObject({ code: 1 });
  expect(await copiesOf(admin)).toMatchObject({ a: [1, undefined] });

  await using _second = await addNode(first, 2);
  await using _third = await addNode(first, 3);
  await expect.poll(() => replicaWarnings(admin), patiently).toMatch(/topics a, b: .*"ottla topic replicate"/);

  expect(JSON.parse((await replicate()).out)).toEqual({ replicated: ['a', 'b'], chosen: ['scratch'], automatic: [] });
  await expect.poll(() => copiesOf(admin), patiently).toEqual({ a: [3, '2'], b: [3, '1'], scratch: [1, undefined] });
}, 240_000);

test("three chosen replicas need two copies of each write, also through Kafka's API", async () => {
  await using cluster = await startCluster({ metadataNodes: 1, brokers: 3 });
  const bootstrapServers = cluster.nodes[0]?.grpcBootstrap ?? '';
  await using admin = new Admin({ bootstrapServers });
  const kafka = new kafkajs.Kafka({
    brokers: cluster.kafkaBootstrap.split(','),
    logLevel: kafkajs.logLevel.NOTHING,
  }).admin();
  await kafka.createTopics({ topics: [{ topic: 'kafka', replicationFactor: 3 }], waitForLeaders: false });
  await kafka.disconnect();
  await admin.createTopics([{ name: 'two', replicationFactor: 2 }]);

  const created = await ottla(
    'topic',
    'create',
    'three',
    '--replication-factor',
    '3',
    '--bootstrap-server',
    bootstrapServers,
  );

  expect(created).toMatchObject({ code: 0, err: '' });
  await expect
    .poll(() => copiesOf(admin), patiently)
    .toEqual({ three: [3, '2'], two: [2, undefined], kafka: [3, '2'] });
}, 120_000);
