import type { BrokerId, Offset, PartitionIndex, TopicId } from '@ottla/base';
import { noTopicId } from '@ottla/base';
import { type BrokerServices, nodeCaller } from '@ottla/broker';
import { openLogManager } from '@ottla/log';
import { createMemoryRpc, type DescribeStorageResponse } from '@ottla/rpc';
import { createVirtualPlatform } from '@ottla/testing';
import { Backup, restoredLogSettings, tierRules } from '@ottla/tiers';
import { expect, test } from 'vitest';
import { committedRecords } from '../../src/tiers/restored-state.ts';
import { AbandonedBucket, pointOf } from './damaged-bucket.ts';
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

type Choices = Partial<Parameters<Backup['restore']>[2]> & { readonly point?: number | undefined };

/** The report of a restore, and the offsets of the committed records of the topic `t`. Default: a copy of the newest point. */
function restore(
  world: TieredCluster,
  { point, ...choices }: Choices = {},
): Promise<Awaited<ReturnType<Backup['restore']>> & { offsets: number[] }> {
  const platform = createVirtualPlatform(1, { rpc: createMemoryRpc, time: world.control.time, ...tools });
  const work = async (): ReturnType<typeof restore> => {
    const backup = new Backup(world.store, platform, 60_000, { outageMsMax: 0 });
    const open = await backup.open(point);
    const logs = await openLogManager({ ports: platform, directory: '/logs', settingsOf: () => restoredLogSettings });
    const report = await backup.restore(open, logs, { takesOver: false, freeBytes: Infinity, ...choices });
    const log = logs.get(open.image.topicIds.get('t') as TopicId, 0 as PartitionIndex);
    return { ...report, offsets: (await committedRecords(log, platform)).map(({ offset }) => offset) };
  };
  const result = work();
  return world.settle(result.catch(() => undefined)).then(() => result);
}

async function restored(world: TieredCluster): Promise<number[]> {
  return (await restore(world)).offsets;
}

async function described(world: TieredCluster): Promise<DescribeStorageResponse | undefined> {
  const result = await world.settle(world.node.broker.services.storage.describe(nodeCaller));
  return result.ok ? result.reply : undefined;
}

/** Kills a follower of `t` that does not take the points, and waits until it has left the ISR. */
async function loseFollower(world: TieredCluster): Promise<void> {
  world.machine(world.leader('t').state.leader === 3 ? 2 : 3).kill();
  await world.until(() => !world.leader('t').hasEnoughReplicas);
  await world.pass(3000);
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

test('a restore leaves the open transactions of a mirror to its source', async () => {
  const world = await TieredCluster.started(rarely);
  const definition = {
    sourceClusterId: 'old',
    isPaused: true,
    bytesPerSecond: 0,
    settings: new Map<string, string>(),
    secrets: new Uint8Array(),
  };
  const mirror = { link: 'old', sourceTopicId: noTopicId };
  const topic = {
    name: 't',
    partitions: 1,
    replicationFactor: 3,
    assignments: [],
    configs: new Map<string, string>(),
    mirror,
  };
  await world.settle(
    world.node.metadata.submit({ kind: 'changeMirror', link: 'old', change: { kind: 'create', definition } }),
  );
  await world.settle(world.node.metadata.submit({ kind: 'createTopics', topics: [topic], validateOnly: false }));
  await world.until(() => world.replicas('t').length === 3);
  // The test writes in place of the paused link.
  world.leader('t').takeMode({ kind: 'open', schemaRule: undefined });
  await world.write('t', 2, { producerId: 7 });

  await backUp(world);

  // The restore succeeds. This error is from the test's reader of the restored log.
  await expect(restore(world)).rejects.toThrow('a transaction is open at offset 0');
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

/** Requests a point of the offsets 0 to 19, of which only 0 to 9 are uploaded when the first 15 are deleted. */
async function deleteDuringFailedUploads(world: TieredCluster): Promise<void> {
  await world.create('t', tiered);
  await world.write('t', 10);
  await backUp(world);
  world.store.fate = ({ key }) => (key.includes('/segments/') ? { fault: 'fails' } : {});
  await world.write('t', 10);
  const completion = await requestPoint(world);
  await world.pass(700);
  await world.deleteBefore('t', 15);
  await world.until(() => world.leader('t').log.startOffset === 15);
  // The round that has read the records before their deletion fails too.
  await world.pass(1000);
  world.store.fate = () => ({});
  await completion();
}

test('a point whose records are deleted while their upload fails is taken again', async () => {
  const world = await TieredCluster.started(rarely);

  await deleteDuringFailedUploads(world);

  expect(await restored(world)).toEqual(range(15, 20));
});

test('a point with a gap fails its proof, its verification and its restore', async () => {
  const world = await TieredCluster.started(rarely, { ...tierRules, losesPin: () => false });
  await deleteDuringFailedUploads(world);
  const id = world.image.bucket.points.at(-1)?.id ?? 0;
  const abandoned = new AbandonedBucket(world.store.objects);
  const gap = 'lacks the offsets from 10 to 14';

  await world.until(() => (pointOf(world, id)?.provedAtMs ?? pointOf(world, id)?.damage) !== undefined);

  expect(pointOf(world, id)?.damage).toContain(gap);
  expect((await abandoned.verify(id)).lost).toMatchObject([
    { reason: expect.stringContaining(gap), stopsRestore: true },
  ]);
  await expect(abandoned.restore({ point: id })).rejects.toThrow(gap);
  await world.until(() => world.image.bucket.points.some((point) => point.id > id && point.provedAtMs !== undefined));
  expect(await restored(world)).toEqual(range(15, 20));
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

test('the newest complete point is never older than the interval', async () => {
  const world = await TieredCluster.started({ 'backup.enable': 'true', 'backup.interval.ms': '2000' });
  await world.create('t', {});
  world.store.fate = () => ({ delayMs: 30 });
  await backUp(world);

  for (let round = 0; round < 80; round += 1) {
    await world.write('t', 1);
    await world.pass(50);
    const newest = world.image.bucket.points.findLast(({ isComplete }) => isComplete);
    expect(world.control.time.clock.wallMs() - (newest?.takenAtMs ?? 0)).toBeLessThanOrEqual(2000);
  }
});

test('a partition that is not tiered is uploaded again if a sweep misses one of its objects', async () => {
  const world = await TieredCluster.started(rarely);
  await world.create('t', {});
  await world.write('t', 40);
  await backUp(world);
  const point = world.image.bucket.points.at(-1)?.id;

  world.store.objects.delete(world.keys('/segments/')[0] ?? '');
  await expect(restore(world, { point })).rejects.toThrow(/partition 0 of t has a lost object.*--skip-lost/);
  await world.until(() => world.image.bucket.points.some(({ id, isComplete }) => isComplete && id > (point ?? 0)));

  expect(await restored(world)).toEqual(range(0, 40));
  expect(await described(world)).toMatchObject({ backupDamage: '' });
  const [node] = (await described(world))?.nodes ?? [];
  expect(node?.problem).toContain('missing or damaged');
  expect(node?.problemCode).toBe('damage');
});

test('a lost object of a tiered topic spoils the backup, and a restore can give up the records up to it', async () => {
  const world = await TieredCluster.started(rarely);
  await world.create('t', tiered);
  for (let round = 0; round < 4; round += 1) {
    await world.write('t', 5);
    await world.untilRemote('t');
  }
  await backUp(world);

  world.store.objects.delete(world.keys('/segments/')[1] ?? '');
  await world.pass(4000);

  expect((await described(world))?.backupDamage).toContain('partition 0 of t');
  world.machine(1).kill();
  await world.until(() => world.image.brokers.get(1 as BrokerId)?.fenced === true);
  world.store.fate = ({ key }) => (key === 'topics/' ? { fault: 'fails' } : {});
  await world.pass(2000);
  expect((await described(world))?.backupDamage, 'the next coordinator, which cannot sweep').toContain(
    'partition 0 of t',
  );
  expect(await restore(world, { skipsLost: true })).toMatchObject({
    offsets: range(10, 20),
    skipped: [{ topic: 't', partition: 0, startOffset: 0, endOffset: 10 }],
  });
});

test('a copy whose point is deleted meanwhile reports it, and skips nothing', async () => {
  const world = await TieredCluster.started(rarely);
  await world.create('t', {});
  await world.write('t', 5);
  await backUp(world);
  world.store.fate = ({ kind, key }) => {
    if (kind === 'get' && key.includes('/segments/'))
      for (const gone of [key, ...world.keys('points/')]) world.store.objects.delete(gone);
    return {};
  };

  await expect(restore(world, { skipsLost: true })).rejects.toThrow('has deleted point');
});

test('with too few replicas, a point has the committed records, and a transaction whose commit was decided', async () => {
  const world = await TieredCluster.started({ ...rarely, 'transaction.state.log.num.partitions': '1' });
  await world.create('t', { 'min.insync.replicas': '3' });
  const transactionalId = 'decided';
  await world.settle(world.node.broker.services.transactions.findCoordinator(nodeCaller, transactionalId));
  await world.pass(1000);
  const coordinator = (): BrokerServices['transactions'] => world.services('__transaction_state').transactions;
  const fresh = { transactionalId, producerId: -1, producerEpoch: -1, timeoutMs: 60_000 };
  const { producerId, producerEpoch } = await world.settle(coordinator().init(nodeCaller, fresh));
  const producer = { transactionalId, producerId, producerEpoch };
  const partitions = [{ topic: 't', partition: 0 }];
  await world.settle(coordinator().addPartitions(nodeCaller, { ...producer, verifyOnly: false }, partitions));
  await world.write('t', 5, { producerId });
  await loseFollower(world);
  await world.settle(coordinator().end(nodeCaller, { ...producer, commit: true, raisesEpoch: false }));
  // A marker of another producer, which cannot be committed.
  world.end('t', producerId + 1, 'abort');
  await world.pass(100);

  await backUp(world);

  expect(await restore(world)).toMatchObject({ offsets: range(0, 5), committed: 1, aborted: 0 });
});

test('a new leader that has records which the old one had deleted does not block the points', async () => {
  const world = await TieredCluster.started(rarely);
  await world.create('t', {});
  await world.write('t', 5);
  await backUp(world);
  // With another owner, the log tells no follower of the deletion.
  world
    .leader('t')
    .log.belongTo({ topicName: 't', appliesRetention: false, archive: undefined, onStartMoved: () => undefined });
  await world.settle(world.leader('t').log.deleteRecordsBefore(5 as Offset));
  await world.until(() => [...world.image.archives.values()].every(({ manifest }) => manifest === ''));
  await world.killLeader('t');
  expect(world.leader('t').log.startOffset).toBe(0);
  await world.write('t', 2);
  await world.pass(2000);

  await backUp(world);

  expect(await restored(world)).toEqual([5, 6]);
});

test('a deletion does not spoil a point whose other uploads are slow', async () => {
  const world = await TieredCluster.started({ ...rarely, 'remote.sweep.interval.ms': '3600000' });
  await world.create('many', {}, 51);
  await world.create('t', {});
  await backUp(world);
  const many = world.leader('many').topicId;
  world.store.fate = ({ key }) => ({ delayMs: key.includes(`${many}/`) && key.includes('/segments/') ? 4000 : 0 });
  for (const index of range(0, 51)) world.end('many', 7, 'abort', index);
  await world.write('t', 5);
  const completion = await requestPoint(world);
  await world.pass(700);

  await world.deleteBefore('t', 5);
  await completion();

  expect(await restored(world)).toEqual(range(0, 5));
});

test('a take-over must be forced while the cluster renews its claim, or has tiered records long after the point', async () => {
  const world = await TieredCluster.started({
    'backup.enable': 'true',
    'remote.sweep.interval.ms': '3600000',
    'backup.interval.ms': '5000',
    // A proof would write a claim before the renewal.
    'backup.verify.bytes.per.second': '0',
  });
  await world.create('t', {});
  await world.write('t', 5);
  await backUp(world);
  const point = world.image.bucket.points.at(-1)?.id;
  world.store.fate = ({ key }) =>
    key.startsWith('snapshots/') && !world.store.objects.has(key) ? { fault: 'fails' } : {};
  await world.until(() => world.keys('claims/').length > 1, 65_000);
  await world.alter('t', tiered);
  await world.write('t', 3);
  await world.untilRemote('t');
  const before = world.keys('');

  await expect(restore(world, { point, takesOver: true })).rejects.toThrow(/may still run.*t have 3 records/);
  expect(world.keys('')).toEqual(before);

  expect(await restore(world, { point, takesOver: true, isForced: true })).toMatchObject({
    discarded: [{ topic: 't', partition: 0, startOffset: 5, endOffset: 8 }],
  });
  await expect(restore(world, { point, takesOver: true }), 'a repetition').rejects.toThrow('t have 3 records');
});

test('a take-over that fails in its downloads leaves the bucket to its owner', async () => {
  const world = await TieredCluster.started({ ...rarely, 'remote.sweep.interval.ms': '3600000' });
  await world.create('t', {});
  await world.write('t', 5);
  await backUp(world);
  const before = world.keys('');
  world.store.fate = ({ key }) => (key.includes('/segments/') ? { fault: 'fails' } : {});

  await expect(restore(world, { takesOver: true, isForced: true })).rejects.toThrow('no response');

  expect(world.keys('')).toEqual(before);
});

test('the claim is renewed during a point whose uploads take minutes', async () => {
  const world = await TieredCluster.started({ ...rarely, 'remote.sweep.interval.ms': '3600000' });
  await world.create('t', {});
  await backUp(world);
  world.store.fate = ({ key }) => ({ delayMs: key.includes('/segments/') ? 4500 : 0 });
  await world.write('t', 1000);
  const [{ claim }, askedMs] = [world.image.bucket, world.control.time.clock.wallMs()];
  const completion = await requestPoint(world);

  await world.until(() => world.image.bucket.claim > claim, 65_000);
  expect(world.image.bucket.points.at(-1)?.takenAtMs).toBeLessThan(askedMs);
  world.store.fate = () => ({});
  await completion();

  expect(world.image.bucket.points.at(-1)?.takenAtMs).toBeLessThan(askedMs + 5000);
  expect(await restored(world)).toEqual(range(0, 1000));
});

test('a busy log of a coordinator stays small, and spoils no point although the bucket is slow', async () => {
  const topic = '__transaction_state';
  const world = await TieredCluster.started({ ...rarely, 'remote.segment.bytes': '8388608' });
  await world.create(topic, { 'cleanup.policy': 'compact', 'segment.bytes': '104857600', 'segment.ms': '3600000' });
  const writeForASecond = async (): Promise<void> => {
    await world.write(topic, 1, { padding: 50_000, writer: 'coordinator' });
    await world.pass(1000);
  };
  const completePoints = (): number => world.image.bucket.points.filter(({ isComplete }) => isComplete).length;
  for (let second = 0; second < 20; second += 1) await writeForASecond();
  const before = completePoints();
  world.store.fate = ({ kind }) => ({ delayMs: kind === 'put' ? 3000 : 0 });

  await requestPoint(world);
  for (let second = 0; second < 45; second += 1) await writeForASecond();

  expect(completePoints()).toBe(before + 1);
  for (const { log } of world.replicas(topic)) expect(log.sizeBytes).toBeLessThan(15 * 50_000);
});
