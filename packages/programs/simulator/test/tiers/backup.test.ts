import type { PartitionIndex, TopicId } from '@ottla/base';
import { nodeCaller } from '@ottla/broker';
import { openLogManager } from '@ottla/log';
import { createMemoryRpc } from '@ottla/rpc';
import { createVirtualPlatform } from '@ottla/testing';
import { Backup, restoredLogSettings } from '@ottla/tiers';
import { expect, test } from 'vitest';
import { committedRecords } from '../../src/tiers/restored-state.ts';
import { range, TieredCluster, tiered, tools } from './tiered-cluster.ts';

/** Only the first point is taken by itself. */
const rarely = { 'backup.enable': 'true', 'backup.interval.ms': '3600000' };

/** Resolves when a point is requested, with a function that waits for its completion. */
async function requestPoint(world: TieredCluster): Promise<() => Promise<void>> {
  await world.until(() => world.image.bucket.points.some(({ isComplete }) => isComplete));
  const result = await world.settle(world.node.broker.services.storage.requestPoint(nodeCaller));
  return () =>
    world.until(() =>
      world.image.bucket.points.some(({ id, isComplete }) => isComplete && result.ok && id > result.reply),
    );
}

async function backUp(world: TieredCluster): Promise<void> {
  await (await requestPoint(world))();
}

/** The offsets of the committed records of the topic `t` in the newest point. */
function restored(world: TieredCluster): Promise<number[]> {
  const platform = createVirtualPlatform(1, { rpc: createMemoryRpc, time: world.control.time, ...tools });
  const restore = async (): Promise<number[]> => {
    const backup = new Backup(world.store, platform, 60_000);
    const open = await backup.open();
    const logs = await openLogManager({ ports: platform, directory: '/logs', settingsOf: () => restoredLogSettings });
    await backup.restore(open, logs, { takesOver: false, freeBytes: Infinity });
    const log = logs.get(open.image.topicIds.get('t') as TopicId, 0 as PartitionIndex);
    return (await committedRecords(log, platform)).map(({ offset }) => offset);
  };
  return world.settle(restore());
}

test('a point does not wait for an open transaction, and the restore aborts it', async () => {
  const world = await TieredCluster.started(rarely);
  await world.create('t', tiered);
  await world.write('t', 5, { producerId: 7 });
  await world.write('t', 30);

  await backUp(world);
  world.end('t', 7, 'commit');
  await world.untilRemote('t');

  expect(await restored(world)).toEqual(range(5, 35));
});

test('records that are deleted during a point, and then with their topic, stay in that point', async () => {
  const world = await TieredCluster.started(rarely);
  await world.create('t', {});
  await backUp(world);
  world.store.fate = ({ key }) => ({ delayMs: key.includes('/segments/') ? 1500 : 0 });
  await world.write('t', 5);
  const completion = await requestPoint(world);
  await world.pass(700);

  await world.deleteBefore('t', 5);
  await completion();
  await world.settle(world.node.metadata.submit({ kind: 'deleteTopics', topics: [{ name: 't', topicId: undefined }] }));
  await world.pass(10_000);

  expect(await restored(world)).toEqual(range(0, 5));
});

test('a point of a compacted topic has the last record of each key, also if compaction was faster than the upload', async () => {
  const world = await TieredCluster.started(rarely);
  await world.create('t', {
    'cleanup.policy': 'compact',
    'min.cleanable.dirty.ratio': '0',
    'max.compaction.lag.ms': '100',
  });
  await backUp(world);
  world.store.fate = ({ key }) => (key.includes('/segments/') ? { fault: 'fails' } : {});
  await world.write('t', 3, { key: 'changes' });
  await world.write('t', 1, { key: 'stays' });
  const completion = await requestPoint(world);
  await world.pass(1000);
  await world.write('t', 1, { key: 'changes' });
  await world.until(() => world.leader('t').log.sizeBytes < 500);
  // An upload from before the compaction has failed by then.
  await world.pass(1000);

  world.store.fate = () => ({});
  await completion();

  expect(await restored(world)).toEqual([3, 4]);
});

test('a sweep reports an object that somebody else has deleted', async () => {
  const world = await TieredCluster.started(rarely);
  await world.create('t', {});
  await world.write('t', 30);
  await backUp(world);

  world.store.objects.delete(world.keys('/segments/')[0] ?? '');
  await world.pass(5000);

  const described = await world.settle(world.node.broker.services.storage.describe(nodeCaller));
  expect(described.ok && described.reply.nodes[0]?.problem).toContain('missing or damaged');
});
