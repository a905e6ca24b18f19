/** FAULT-176: one member of three is left. `ottla recover` makes a cluster from it, with its records and metadata. */
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Admin } from '@ottla/admin';
import { Consumer } from '@ottla/consumer';
import { startCluster, startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ottla } from './typed.ts';

const count = 50;
let root: string;
let dataDir: string;

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'ottla-'));
  dataDir = join(root, 'survivor');
  const cluster = await startCluster({ brokers: 3, dataDir: root, settings: { 'offsets.topic.num.partitions': 1 } });
  const producer = new Producer({ bootstrapServers: cluster.grpcBootstrap });
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap });
  await admin.createTopics([{ name: 'orders', partitions: 2 }]);
  await producer.sendMany(Array.from({ length: count }, (_, index) => ({ topic: 'orders', value: String(index) })));
  await admin.setGroupOffsets('billing', [{ topic: 'orders', partition: 0, offset: 1 }]);
  await producer.close();
  await admin.close();
  // The disk of node 2, as a power loss of the idle cluster leaves it. Temporary files may be renamed during the copy.
  const filter = (path: string): boolean => basename(path) !== 'lock' && !path.endsWith('.tmp');
  await cp(join(root, 'node-2'), dataDir, { recursive: true, filter });
  await cluster.stop();
}, 240_000);
afterAll(() => rm(root, { recursive: true, force: true }));

it('without --execute it explains what may be lost, and changes nothing', async () => {
  const { code, out } = await ottla('recover', '--data-dir', dataDir);

  expect(code).toBe(0);
  expect(out).toMatch(/^node 2 of cluster \S+, with the members 1, 2, 3, has metadata up to term \d+, position \d+$/m);
  expect(out).toMatch(/^- the records of 0 of \d+ partitions, which have no replica on this node$/m);
  expect(out).toMatch(/^Nothing was changed\./m);
  await expect(startNode({ dataDir })).rejects.toThrow('a member of a cluster of several nodes');
});

it('with --execute the node starts alone, with all records, and accepts new ones', async () => {
  const { code, out } = await ottla('recover', '--data-dir', dataDir, '--execute');
  expect([code, out]).toEqual([0, expect.stringContaining('Node 2 is a cluster of its own now.')]);

  const node = await startNode({ dataDir });
  const admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  const consumer = new Consumer({ bootstrapServers: node.grpcBootstrap, autoOffsetReset: 'earliest' });
  consumer.assign([0, 1].map((partition) => ({ topic: 'orders', partition })));
  const read = new Set<string>();
  for await (const { value } of consumer) {
    read.add(Buffer.from(value ?? []).toString());
    if (read.size === count) break;
  }
  await consumer.close();
  const [topic, offsets] = await admin.describeTopics(['orders', '__consumer_offsets'], { sizes: false });
  await admin.createTopics([{ name: 'later' }]);
  const doctor = async (): Promise<string> => (await ottla('doctor', '--bootstrap-server', node.grpcBootstrap)).out;
  const withOldStore = await doctor();
  const status = await ottla('standby', 'status', '--bootstrap-server', node.grpcBootstrap);
  await rm(join(dataDir, 'metadata.before-recovery'), { recursive: true });
  const withoutOldStore = await doctor();
  await admin.close();
  await node.stop();

  expect(withOldStore).toContain('metadata.before-recovery');
  expect(status.out).toMatch(/warning: node 2 keeps .*metadata\.before-recovery/);
  expect(withoutOldStore).not.toContain('kept directories');
  expect(read.size).toBe(count);
  expect(topic?.partitions.map(({ leaderId }) => leaderId)).toEqual([2, 2]);
  // Otherwise the topic would not get more replicas when other nodes have joined.
  expect(offsets?.configs.has('min.insync.replicas')).toBe(false);
}, 60_000);

it('a directory without a node is refused', async () => {
  const { code, err } = await ottla('recover', '--data-dir', join(root, 'nothing'));

  expect([code, err]).toEqual([1, expect.stringContaining('is not the data directory of a node')]);
});
