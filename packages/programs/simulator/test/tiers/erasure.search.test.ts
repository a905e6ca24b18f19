/** The times of docs/reference/erasure-times.md. Each search reads all bytes of all disks and of the bucket. */
import type { FileSystem } from '@ottla/base';
import { nodeCaller } from '@ottla/broker';
import { RecordBatchBuilder } from '@ottla/record-batch';
import { expect, test } from 'vitest';
import { AbandonedBucket, judgedPoint, storageOf } from './damaged-bucket.ts';
import { pointerOf, TieredCluster, tools } from './tiered-cluster.ts';

const lagMs = 2000;
const deleteDelayMs = 1000;
const retentionMs = 12_000;
const intervalMs = 2000;
const sweepMs = 3000;
/** The page's "a few seconds", for the periodic checks. */
const checksMs = 3000;
const logMs = lagMs + deleteDelayMs + checksMs;
const pointsMs = retentionMs + 3 * intervalMs + sweepMs;
const bucketMs = retentionMs + pointsMs;
const journalMs = 11 * 60_000;

async function withSecret(settings: Record<string, string> = {}): Promise<TieredCluster> {
  const world = await TieredCluster.started({
    'backup.enable': 'true',
    'backup.interval.ms': String(intervalMs),
    'backup.retention.ms': String(retentionMs),
    'remote.sweep.interval.ms': String(sweepMs),
    'log.segment.delete.delay.ms': String(deleteDelayMs),
    'log.journal.bytes': '0',
    ...settings,
  });
  await world.create('t', {
    'cleanup.policy': 'compact',
    'max.compaction.lag.ms': String(lagMs),
    'delete.retention.ms': '5000',
  });
  for (let count = 0; count < 10; count += 1) await put(world, 't', 'other', 'stays');
  await put(world, 't', 'secret-key', 'secret-value');
  return world;
}

async function put(world: TieredCluster, topic: string, key: string, value: string | null): Promise<void> {
  const builder = new RecordBatchBuilder({ batchBytesMax: 1000 });
  const timestampMs = world.control.time.clock.wallMs();
  builder.tryAppend({
    key: Buffer.from(key),
    value: value === null ? null : Buffer.from(value),
    timestampMs,
    headers: [],
  });
  world.append(world.leader(topic), builder.build(tools.compression, tools.crc32c), 'client');
  await world.write(topic, 0);
}

/** The kinds of locations that have the text. */
async function locationsOf(world: TieredCluster, text: string): Promise<string[]> {
  const locations = new Set<string>();
  for (const bytes of world.store.objects.values()) if (Buffer.from(bytes).includes(text)) locations.add('bucket');
  const search = async (files: FileSystem, directory: string): Promise<void> => {
    for (const { name, kind } of await files.list(directory)) {
      const path = `${directory}/${name}`;
      if (kind === 'directory') await search(files, path);
      else if (Buffer.from(await files.readFile(path)).includes(text))
        locations.add(name.startsWith('journal') ? 'journal' : 'log');
    }
  };
  for (const { machine } of world.cluster.members) await world.settle(search(machine.disk, '/data'));
  return [...locations].sort();
}

test('a value leaves the logs and then the bucket after its tombstone, and the key after the next compaction', async () => {
  const world = await withSecret();
  await judgedPoint(world);
  expect(await locationsOf(world, 'secret-value')).toEqual(['bucket', 'log']);

  await put(world, 't', 'secret-key', null);
  await world.pass(logMs);
  expect(await locationsOf(world, 'secret-value')).toEqual(['bucket']);
  await world.pass(bucketMs);
  expect(await locationsOf(world, 'secret-value')).toEqual([]);

  expect(await locationsOf(world, 'secret-key')).toEqual(['bucket', 'log']);
  await put(world, 't', 'unused', null);
  await world.pass(logMs + bucketMs);
  expect(await locationsOf(world, 'secret')).toEqual([]);
  expect((await new AbandonedBucket(world.store.objects).restore()).values['t']).toEqual(['stays', '']);
});

test('a kept point has the value until it is released, and an idle topic is not uploaded again and again', async () => {
  const world = await withSecret();
  await world.settle(storageOf(world).keepPoint(nodeCaller, await judgedPoint(world), 'audit'));
  await put(world, 't', 'secret-key', null);
  await world.pass(logMs + bucketMs);
  const { version } = pointerOf(world);
  await world.killLeader('t');
  await world.pass(retentionMs + intervalMs);
  const { values } = await new AbandonedBucket(world.store.objects).restore({ point: 'audit' });
  expect([values['t']?.at(-1), pointerOf(world).version]).toEqual(['secret-value', version]);

  await world.settle(storageOf(world).releasePoint(nodeCaller, 'audit'));
  await world.pass(sweepMs + checksMs);

  expect(await locationsOf(world, 'secret-value')).toEqual([]);
});

test('expired records, deleted records and deleted topics leave no bytes, also if they were tiered', async () => {
  const world = await withSecret();
  const expiring = { 'retention.ms': '4000' };
  const topics = { expires: expiring, tiered: { ...expiring, 'remote.storage.enable': 'true' }, emptied: {} };
  for (const [name, configs] of Object.entries(topics)) await world.create(name, configs);
  for (const name of Object.keys(topics)) await put(world, name, 'key', `secret-${name}`);
  await judgedPoint(world);
  for (const name of Object.keys(topics)) expect(await locationsOf(world, `secret-${name}`)).toEqual(['bucket', 'log']);

  await world.deleteBefore('emptied', 1);
  await world.settle(world.node.metadata.submit({ kind: 'deleteTopics', topics: [{ name: 't', topicId: undefined }] }));
  await world.pass(4000 + deleteDelayMs + checksMs);
  expect(await locationsOf(world, 'secret')).toEqual(['bucket']);
  await world.pass(pointsMs);

  expect(await locationsOf(world, 'secret')).toEqual([]);
});

test.each([{}, { 'remote.storage.enable': 'true' }])(
  'deleted records in one batch with live ones go when a topic with %o is replaced',
  async (configs) => {
    const world = await withSecret();
    await world.create('mixed', configs);
    const builder = new RecordBatchBuilder({ batchBytesMax: 1000 });
    const timestampMs = world.control.time.clock.wallMs();
    for (const value of ['0 private', '1', '2'])
      builder.tryAppend({ key: null, value: Buffer.from(value), timestampMs, headers: [] });
    world.append(world.leader('mixed'), builder.build(tools.compression, tools.crc32c), 'client');
    await world.write('mixed', 1);
    await world.deleteBefore('mixed', 1);
    const point = String(await judgedPoint(world));
    expect(await locationsOf(world, 'private')).toEqual(['bucket', 'log']);

    const request = {
      topic: 'mixed',
      name: '',
      point,
      groups: true,
      replace: true,
      skipLost: false,
      skipUndoPoint: true,
      againTopicId: '',
      replicationFactor: 0,
      configs: [],
    };
    await world.settle(storageOf(world).restoreTopic(nodeCaller, request));
    await world.pass(deleteDelayMs + checksMs + pointsMs);

    expect(await locationsOf(world, 'private')).toEqual([]);
    const { values } = await new AbandonedBucket(world.store.objects).restore();
    expect(values['mixed']?.map((value) => value[0])).toEqual(['1', '2', '3']);
  },
);

test('a value leaves the journal of an idle node', async () => {
  const world = await withSecret({
    'log.journal.bytes': '65536',
    'backup.enable': 'false',
    'remote.sweep.interval.ms': '3600000',
  });
  expect(await locationsOf(world, 'secret-value')).toContain('journal');

  await put(world, 't', 'secret-key', null);
  await world.pass(journalMs);

  expect(await locationsOf(world, 'secret-value')).toEqual([]);
});
