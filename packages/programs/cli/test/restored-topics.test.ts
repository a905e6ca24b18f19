/** The topics of a lost cluster accept records again after `ottla snapshot restore`, with the steps of docs/operations/runbook.md. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { startCluster, startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { expect, onTestFinished, test } from 'vitest';
import { ottla } from './typed.ts';

test('topics of a restored cluster accept records after their old replicas are removed', async () => {
  const root = await mkdtemp(join(tmpdir(), 'ottla-'));
  onTestFinished(() => rm(root, { recursive: true, force: true }));
  const [file, dataDir] = [join(root, 'saved'), join(root, 'restored')];
  const cluster = await startCluster({ brokers: 3 });
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap });
  await admin.createTopics([{ name: 'orders', partitions: 2 }]);
  await admin.close();
  await ottla('snapshot', 'save', file, '--bootstrap-server', cluster.grpcBootstrap);
  await cluster.stop();

  const restored = await ottla('snapshot', 'restore', file, '--data-dir', dataDir);
  await using node = await startNode({ dataDir });
  process.env['OTTLA_BOOTSTRAP_SERVER'] = node.grpcBootstrap;
  const examined = await ottla('doctor');
  for (const id of ['2', '3']) await ottla('cluster', 'unregister', id);
  const elected = await ottla('topic', 'elect-leaders', '--all', '--unclean');
  const min = ['--config', 'min.insync.replicas=1'];
  const altered = await ottla('topic', 'alter', 'orders', '--replication-factor', '1', ...min);
  const producer = new Producer({ bootstrapServers: node.grpcBootstrap });
  const { offset } = await producer.send({ topic: 'orders', partition: 1, value: 'first' });
  await producer.close();

  expect(restored.out).toContain('Stop every node of the old cluster and never start one again');
  expect(examined.out).toContain('no members of this cluster: 2, 3');
  expect(examined.out).not.toMatch(/: start /);
  expect([elected.code, altered.code, offset]).toEqual([0, 0, 0]);
}, 240_000);
