/** A link whose source returns to a snapshot, with both ways out that its status names. */
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { type StartClusterOptions, startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { SchemaRegistry } from '@ottla/schemas';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ottla } from './typed.ts';

const timeout = 240_000;
const eventually = (check: () => Promise<void>): Promise<void> => vi.waitFor(check, { timeout: 60_000, interval: 100 });
const older = { offset: 1, retentionMs: '3600000', isGranted: true };
const newer = { offset: 2, retentionMs: '7200000', isGranted: false };
const settings = {
  'super.users': 'User:ANONYMOUS',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
};
const avro = (type: string) => ({ type: 'AVRO', schema: `"${type}"` }) as const;

async function site(options: StartClusterOptions = {}) {
  const cluster = await startCluster({ brokers: 1, ...options });
  const bootstrapServers = cluster.grpcBootstrap;
  const admin = new Admin({ bootstrapServers });
  onTestFinished(() => admin.close().then(() => cluster.stop()));
  const run = (line: string) => ottla(...line.split(' '), '--bootstrap-server', bootstrapServers);
  const ok = async (line: string): Promise<string> => {
    const { code, out, err } = await run(line);
    expect(code, `${line}\n${out}${err}`).toBe(0);
    return out;
  };
  const write = async (topic: string, partition = 0): Promise<void> => {
    const producer = new Producer({ bootstrapServers });
    await producer.send({ topic, partition, value: 'x' }).finally(() => producer.close());
  };
  /** The topic `steady` has the same records in the snapshot and afterwards, so only `orders` shows the revert. */
  const change = async ({ offset, retentionMs, isGranted }: typeof older): Promise<void> => {
    await write('orders');
    await admin.setGroupOffsets('billing', [{ topic: 'steady', partition: 0, offset }]);
    await ok(`config set topic steady retention.ms=${retentionMs}`);
    await ok(`acl ${isGranted ? 'grant' : 'revoke'} shop --topic steady --operation read`);
  };
  const state = async () => ({
    offset: (await admin.describeGroups(['billing'], { lag: false }))[0]?.offsets[0]?.offset,
    retentionMs: (await admin.describeTopics(['steady'], { sizes: false }))[0]?.configs.get('retention.ms'),
    isGranted: (await ok('acl list')).includes('shop'),
  });
  const registryUrl = `http://127.0.0.1:${cluster.nodes[0]?.ports.http}`;
  // A new client has no cache, which would outlive a revert.
  const registry = () => new SchemaRegistry(registryUrl);
  return { cluster, admin, run, ok, write, change, state, registryUrl, registry };
}

async function linkWithRevertedSource({ isRefilled = false } = {}) {
  const root = await mkdtemp(join(tmpdir(), 'ottla-source-'));
  onTestFinished(() => rm(root, { recursive: true, force: true }));
  const dataDir = join(root, 'source');
  const snapshot = join(root, 'snapshot');
  const [source, target] = await Promise.all([site({ dataDir, settings }), site()]);
  for (const topic of ['orders', 'steady']) await source.ok(`topic create ${topic} --partitions 1`);
  for (const topic of ['steady', 'steady']) await source.write(topic);
  await source.change(older);
  await source.ok('acl grant intern --topic steady --operation read');
  await source.registry().register('orders-value', avro('int'));
  await source.cluster.kill(0);
  await cp(dataDir, snapshot, { recursive: true });
  await source.cluster.restart(0);
  await source.change(newer);
  await source.registry().register('orders-value', avro('long'));
  const from = `--from ${source.cluster.kafkaBootstrap} --from-registry ${source.registryUrl}`;
  await target.ok(`mirror create old ${from} --sync-interval 100ms`);
  // Each part of the sync has a loop of its own.
  await eventually(async () => {
    expect(await target.state()).toEqual(newer);
    expect(await target.ok('acl list')).toContain('intern');
    expect(await target.registry().versions('orders-value')).toEqual([1, 2]);
    expect(await target.ok('consume orders --from-beginning --exit-at-end')).toBe('x\nx\n');
  });

  await source.cluster.kill(0);
  if (isRefilled) {
    // It has other ports, so the mirror never sees the shorter partition.
    const unseen = await site({ dataDir: snapshot, settings });
    for (const topic of ['orders', 'orders']) await unseen.write(topic);
    await unseen.cluster.kill(0);
    await eventually(async () =>
      expect((await target.run('mirror status old')).out).toContain('PROBLEM: The Kafka broker'),
    );
  }
  await rm(dataDir, { recursive: true });
  await cp(snapshot, dataDir, { recursive: true });
  await source.cluster.restart(0);
  await source.ok('topic create later --partitions 1');
  await eventually(async () => {
    expect((await target.run('mirror status old')).out).toMatch(/lacks copied records of orders.*promote old --force/);
    expect(await target.ok('topic list')).toContain('later');
  });
  return { source, target };
}

test('a revocation passes while everything else waits', { timeout }, async () => {
  const { source, target } = await linkWithRevertedSource();
  expect(await target.ok('acl list')).toContain('intern');

  await source.ok('acl revoke intern --topic steady --operation read');

  await eventually(async () => expect(await target.ok('acl list')).not.toContain('intern'));
  expect(await target.state()).toEqual(newer);
});

test('offsets, configs and revoked rights stay, and a forced promotion keeps them', { timeout }, async () => {
  const { target } = await linkWithRevertedSource();

  expect((await target.run('doctor')).out).toContain('lacks copied records of orders');
  expect(await target.ok('mirror promote old --force')).toContain('delete the state.dir');

  expect(await target.state()).toEqual(newer);
});

test('they stay too if producers have refilled the partition before the mirror sees it', { timeout }, async () => {
  const { target } = await linkWithRevertedSource({ isRefilled: true });

  expect(await target.state()).toEqual(newer);
});

test('they follow the source again when the topic that it has lost is deleted', { timeout }, async () => {
  const { target } = await linkWithRevertedSource();
  expect(await target.state()).toEqual(newer);

  await target.ok('topic delete orders');

  await eventually(async () => expect(await target.state()).toEqual(older));
  await eventually(async () => expect(await target.registry().versions('orders-value')).toEqual([1]));
});

test('a schema of copied records stays when the source gives its version and its id to others', {
  timeout,
}, async () => {
  const { source, target } = await linkWithRevertedSource();

  await source.registry().register('users-value', avro('string'));
  await source.registry().register('orders-value', avro('double'));
  await source.registry().register('later-value', avro('bytes'));
  await eventually(async () => expect(await target.registry().subjects()).toContain('later-value'));
  await target.ok('mirror promote old --force');

  expect(await target.registry().version('orders-value', 2)).toMatchObject({ id: 2, ...avro('long') });
});

test('after an outage of the source, new rights wait for its last partition', { timeout }, async () => {
  const [source, target] = await Promise.all([site({ brokers: 3, settings }), site()]);
  // The partitions of one topic get different brokers. Those of two topics may not, because each starts at a random broker.
  await source.ok('topic create orders --partitions 2 --replication-factor 1');
  for (const partition of [0, 1]) await source.write('orders', partition);
  const [orders] = await source.admin.describeTopics(['orders'], { sizes: false });
  const late = source.cluster.nodes.findIndex(({ nodeId }) => nodeId === orders?.partitions[0]?.leaderId);
  const status = async (): Promise<string> => (await target.run('mirror status old')).out;
  await target.ok(`mirror create old --from ${source.cluster.kafkaBootstrap} --sync-interval 100ms`);
  await eventually(async () => expect(await target.ok('consume orders --from-beginning --exit-at-end')).toBe('x\nx\n'));

  for (const index of [0, 1, 2]) await source.cluster.kill(index);
  await eventually(async () => expect(await status()).toContain('PROBLEM: The Kafka broker'));
  await Promise.all([0, 1, 2].filter((index) => index !== late).map((index) => source.cluster.restart(index)));
  await source.write('orders', 1);
  await source.ok('acl grant shop --topic orders --operation read');

  await eventually(async () => expect(await status()).toContain('wait until the leaders at the source'));
  expect(await target.ok('acl list')).not.toContain('shop');
  await source.cluster.restart(late);
  await eventually(async () => expect(await target.ok('acl list')).toContain('shop'));
});
