/** After `ottla snapshot restore`, the topics and groups of a lost cluster work without further steps. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { startCluster, startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { expect, onTestFinished, test } from 'vitest';
import { ottla } from './typed.ts';

test('a restored node accepts records, commits of groups and new topics', async () => {
  const root = await mkdtemp(join(tmpdir(), 'ottla-'));
  onTestFinished(() => rm(root, { recursive: true, force: true }));
  const [file, dataDir] = [join(root, 'saved'), join(root, 'restored')];
  const cluster = await startCluster({ brokers: 3, settings: { 'offsets.topic.num.partitions': 3 } });
  const old = new Admin({ bootstrapServers: cluster.grpcBootstrap });
  await old.createTopics([{ name: 'orders', partitions: 2 }]);
  await old.setGroupOffsets('billing', [{ topic: 'orders', partition: 1, offset: 0 }]);
  await old.close();
  await ottla('snapshot', 'save', file, '--bootstrap-server', cluster.grpcBootstrap);
  await cluster.stop();

  const restored = await ottla('snapshot', 'restore', file, '--data-dir', dataDir);
  const stranger = await ottla('snapshot', 'restore', file, '--data-dir', join(root, 'other'), '--node-id', '9');
  await using node = await startNode({ dataDir });
  const producer = new Producer({ bootstrapServers: node.grpcBootstrap });
  const { offset } = await producer.send({ topic: 'orders', partition: 1, value: 'first' });
  await producer.close();
  const admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  await admin.setGroupOffsets('billing', [{ topic: 'orders', partition: 1, offset: 1 }]);
  await admin.createTopics([{ name: 'later' }]);
  const [later] = await admin.describeTopics(['later'], { sizes: false });
  await admin.close();
  const examined = await ottla('doctor', '--bootstrap-server', node.grpcBootstrap);

  expect(restored.out).toContain('Stop every node of the old cluster and never start one again');
  expect(restored.err).toBe('');
  expect(stranger.err).toMatch(/orders.* had no replica on node 9, .* groups lose their committed offsets/);
  expect([offset, later?.partitions[0]?.replicaIds, examined.code]).toEqual([0, [1], 0]);
}, 240_000);
