/** Losses that no client notices appear in `ottla doctor`. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { afterAll, expect, test } from 'vitest';
import { startCluster, startNode } from '../src/index.ts';

const root = mkdtempSync(join(tmpdir(), 'ottla-losses-'));
afterAll(() => rmSync(root, { recursive: true }));

async function lossesOf(admin: Admin) {
  return (await admin.diagnose()).filter(({ check }) => check === 'recent losses' || check === 'orphaned logs');
}

async function lossesAfterStart(dataDir: string) {
  await using node = await startNode({ dataDir });
  await using admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  return await lossesOf(admin);
}

async function writeOrder(dataDir: string): Promise<void> {
  await using node = await startNode({ dataDir });
  await using producer = new Producer({ bootstrapServers: node.grpcBootstrap });
  await producer.send({ topic: 'orders', partition: 0, value: 'v' });
}

test('a group whose offsets have expired is named', async () => {
  const settings = {
    'offsets.retention.minutes': 1,
    'offsets.retention.check.interval.ms': 1000,
    'offsets.topic.num.partitions': 1,
  };
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual', settings });
  const { clock } = cluster;
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform });
  await clock.settle(admin.createTopics([{ name: 'orders' }]));
  await clock.settle(admin.setGroupOffsets('billing', [{ topic: 'orders', partition: 0, offset: 0 }]));
  const before = await clock.settle(lossesOf(admin));

  await clock.advance(65_000);

  const after = await clock.settle(lossesOf(admin).finally(() => admin.close()));
  expect(before).toEqual([]);
  expect(after).toMatchObject([{ level: 'warning', found: 'committed offsets have expired for group billing' }]);
});

test('a partition whose only replica has lost its files is named', async () => {
  const dataDir = join(root, 'missing');
  await writeOrder(dataDir);
  expect(await lossesAfterStart(dataDir)).toEqual([]);

  rmSync(join(dataDir, 'logs'), { recursive: true });

  const [loss] = await lossesAfterStart(dataDir);
  expect(loss?.found).toMatch(/^the only replica had no files .* topic orders$/);
}, 120_000);

test('a log that older metadata does not know is named until its directory is deleted', async () => {
  const dataDir = join(root, 'orphan');
  const metadata = join(dataDir, 'metadata');
  expect(await lossesAfterStart(dataDir)).toEqual([]);
  cpSync(metadata, join(root, 'copy'), { recursive: true });
  await writeOrder(dataDir);

  rmSync(metadata, { recursive: true });
  cpSync(join(root, 'copy'), metadata, { recursive: true });

  const [orphan] = await lossesAfterStart(dataDir);
  expect(orphan?.found).toMatch(/^the metadata does not know 1 partition with \d+ bytes/);
  const [, path = ''] = /^the files are in (.+?)\. "/.exec(orphan?.remedy ?? '') ?? [];
  expect(path).toContain(dataDir);
  rmSync(path, { recursive: true });
  expect(await lossesAfterStart(dataDir)).toEqual([]);
}, 120_000);

test('ACLs that every user may change are named until the cluster has a rule', async () => {
  const settings = { 'super.users': 'User:ANONYMOUS', 'allow.everyone.if.no.acl.found': true };
  await using node = await startNode({ memory: true, settings });
  await using admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  const isNamed = async () => (await admin.diagnose()).some(({ check }) => check === 'access to the cluster');
  expect(await isNamed()).toBe(true);

  await admin.acls.create([
    {
      principal: 'User:admin',
      permission: 'allow',
      operation: 'all',
      resourceType: 'cluster',
      resourceName: 'kafka-cluster',
    },
  ]);

  expect(await isNamed()).toBe(false);
}, 120_000);
