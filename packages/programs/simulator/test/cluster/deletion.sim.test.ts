import type { PartitionIndex, TopicId } from '@ottla/base';
import type { PartitionLog } from '@ottla/log';
import { expect, test } from 'vitest';
import { type ScriptedCluster, startScripted } from './scripted-cluster.ts';

const monthMs = 30 * 86_400_000;
const values = ['a', 'b', 'c'];
const settings = { 'clock.jump.wait.ms': '20s', 'log.retention.check.interval.ms': '1s' };

const logOf = (world: ScriptedCluster, id: number, topicId: TopicId): PartitionLog =>
  world.node(id).logs.get(topicId, 0 as PartitionIndex)!;

test.each([
  ['leader', 1],
  ['follower', 2],
])('a %s whose clock is 30 days ahead keeps records and producers, and says so', async (_, id) => {
  const world = await startScripted(1, { settings });
  const topicId = await world.createTopic('t');
  await world.produce('t', values);

  world.machine(id).clockSkewMs = monthMs;
  await world.control.pass(25_000);
  expect(logOf(world, id, topicId).producers.describe()).toHaveLength(1);
  world.machine(id).clockSkewMs = 0;
  await world.until(() => world.events('clock.expiry_resumed').length > 0);
  await world.stop(1);

  expect(await world.consume('t', 3)).toEqual(values);
  expect(world.events('clock.expiry_paused')).toEqual([expect.stringMatching(`n${id}.*30 days ahead of the clocks`)]);
});

test('nodes that all start 30 days later wait before they delete, also after a further restart', async () => {
  const world = await startScripted(1, { settings });
  // The records that a crash recovers count from the next start, so their retention must end within the wait.
  const topicId = await world.createTopic('t', { configs: { 'retention.ms': '5000' } });
  await world.produce('t', values);
  await world.control.pass(2000);

  for (const jumpMs of [monthMs, 0]) {
    for (const id of [1, 2, 3]) world.machine(id).kill();
    world.control.time.jumpWall(jumpMs);
    await world.start(1, 2, 3);
    await world.control.pass(12_000);
  }

  expect(logOf(world, 1, topicId).startOffset).toBe(0);
  await world.until(() => [1, 2, 3].every((id) => logOf(world, id, topicId).sizeBytes === 0));
});

/** As on one machine with three nodes. */
async function skewAll(world: ScriptedCluster, skewMs: number): Promise<void> {
  for (const id of [1, 2, 3]) world.machine(id).clockSkewMs = skewMs;
  await world.control.pass(3000);
}

test('records stay that were written while the clock of all nodes was behind', async () => {
  const world = await startScripted(1, { settings });
  const topicId = await world.createTopic('t', { configs: { 'message.timestamp.type': 'LogAppendTime' } });

  await skewAll(world, -monthMs);
  await world.produce('t', values);
  await skewAll(world, 0);

  expect(logOf(world, 1, topicId).startOffset).toBe(0);
});

test('records that were written while the clock of all nodes was ahead do not stop retention', async () => {
  const world = await startScripted(1, { settings });
  const configs = { 'message.timestamp.type': 'LogAppendTime', 'retention.ms': '3000', 'segment.ms': '1000' };
  const topicId = await world.createTopic('t', { configs });

  await skewAll(world, monthMs);
  await world.produce('t', values);
  await skewAll(world, 0);
  for (let second = 0; second < 8; second += 1) {
    await world.produce('t', ['later']);
    await world.control.pass(1000);
  }

  expect(logOf(world, 1, topicId).startOffset).toBeGreaterThan(3);
});

test('a new leader keeps jobs that were finished when it led last, but are unfinished now', async () => {
  const world = await startScripted(1, { settings: { 'log.retention.check.interval.ms': '10s' } });
  const configs = { 'retention.ms': '1000', 'retention.keep.unfinished': 'true' };
  const topicId = await world.createTopic('t', { replicas: [1, 2], configs });
  await world.produce('t', values);
  const log = logOf(world, 2, topicId);
  log.noteFinished(log.endOffset);

  await world.control.pass(11_000);
  await world.stop(1);
  await world.control.pass(4000);

  expect([world.state(topicId).leader, log.startOffset]).toEqual([2, 0]);
});

test('a leader that is cut off applies no retention, which an operator may have raised', async () => {
  const world = await startScripted(1, { settings });
  const topicId = await world.createTopic('t', { configs: { 'retention.ms': '5000' } });
  await world.produce('t', values);

  world.cluster.stall(['n2', 'n3'].flatMap((other) => [['n1', other] as const, [other, 'n1'] as const]));
  await world.until(() => logOf(world, 2, topicId).startOffset === 3);
  await world.control.pass(3000);

  expect(logOf(world, 1, topicId).startOffset).toBe(0);
});

test('a follower on a full volume gets space from the retention of its leader', async () => {
  const world = await startScripted(1, { journalBytes: 0, settings: { ...settings, 'log.min.free.bytes': '1MB' } });
  const topicId = await world.createTopic('t', { configs: { 'retention.ms': '15000' } });
  await world.produce('t', values);
  await world.control.pass(2000);
  const { disk } = world.machine(3);
  disk.capacityBytes = disk.usedBytes + 4000;

  await world.produce('t', ['x'.repeat(10_000)]);
  expect(logOf(world, 3, topicId).state).toBe('noSpace');

  await world.until(() => logOf(world, 3, topicId).sizeBytes === 0, 30_000);
});
