import { type BrokerId, ErrorCode, type Offset, type PartitionIndex } from '@ottla/base';
import { expect, test } from 'vitest';
import { pointerOf, range, TieredCluster, tiered, withRemoteRecords } from './tiered-cluster.ts';

test('FAULT-412: a quiet partition is uploaded by age, and reads the same from the bucket', async () => {
  const world = await withRemoteRecords(100);

  expect(await world.readAll('t')).toEqual(range(0, 100));
  const kinds = ['earliest', 'earliestLocal', 'lastUploaded', 'firstNotUploaded', 'latest'] as const;
  for (const [index, kind] of kinds.entries())
    expect(await world.offset('t', { kind })).toBe([0, 100, 99, 100, 100][index]);
});

test('FAULT-401: DeleteRecords needs no bucket, and the next leader offers no deleted offset', async () => {
  const world = await withRemoteRecords(100);
  const segments = world.keys('/segments/').length;
  world.store.fate = () => ({ fault: 'fails' });

  expect(await world.deleteBefore('t', 55)).toEqual([{ error: ErrorCode.NONE, logStartOffset: 55 }]);
  await world.killLeader('t');
  world.store.fate = () => ({});

  expect((await world.fetch('t', [54]))[0]?.error).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
  await world.until(() => world.keys('/segments/').length < segments);
  expect(await world.readAll('t')).toEqual(range(55, 100));
});

test('FAULT-402: an uncleanly elected leader continues after the committed uploads', async () => {
  const world = await withRemoteRecords(20, { 'unclean.leader.election.enable': 'true' });
  const { topicId } = world.leader('t');
  const [first = 0, second = 0, behind = 0] = world.leader('t').state.replicas;
  world.machine(behind).kill();
  await world.write('t', 40);
  await world.untilRemote('t');
  for (const id of [first, second]) world.machine(id).kill();
  await world.settle(world.machine(second).disk.removeDirectory(`/data/logs/${topicId}`));

  await world.settle(Promise.all([behind, second].map((id) => world.machine(id).start())));
  await world.until(() => world.replicas('t').some(({ knowsCommitted }) => knowsCommitted));
  await world.write('t', 5);

  expect(await world.readAll('t')).toEqual(range(0, 65));
});

test('FAULT-403: everything expires, although leaders have uploaded in turns', async () => {
  const world = await withRemoteRecords(30);
  await world.write('t', 17);
  await world.killLeader('t');
  await world.write('t', 30);
  await world.untilRemote('t');
  expect(await world.readAll('t')).toEqual(range(0, 77));

  await world.alter('t', { 'retention.ms': '100' });

  await world.until(() => world.keys('topics/').length === 0);
  expect(await world.offset('t', { kind: 'earliest' })).toBe(77);
});

test('FAULT-404: failed uploads delete nothing, do not count for retention, and are swept', async () => {
  const world = await withRemoteRecords(20, { 'retention.bytes': '20000' });
  world.store.fate = ({ key }) => (key.includes('/manifests/') ? { fault: 'losesResponse' } : {});
  await world.write('t', 60);
  await world.pass(10_000);
  expect(world.leader('t').log.startOffset).toBe(20);
  expect(world.keys('/segments/').length).toBeGreaterThan(20);

  world.store.fate = () => ({});
  await world.untilRemote('t');

  await world.until(() => world.keys('topics/').length === pointerOf(world).segments + 1);
  expect(await world.readAll('t')).toEqual(range(0, 80));
  await world.write('t', 200);
  await world.until(() => pointerOf(world).endOffset === 280 && pointerOf(world).bytes < 23_000);
  expect(pointerOf(world).bytes).toBeGreaterThanOrEqual(20_000);
});

test('FAULT-405, FAULT-406: a long aborted transaction is known in its first segment after few requests', async () => {
  const world = await TieredCluster.started();
  await world.create('t', tiered);
  await world.write('t', 1, { producerId: 7 });
  await world.write('t', 4000);
  await world.until(() => pointerOf(world).endOffset === 4001);
  await world.pass(3000);
  expect(world.leader('t').log.startOffset).toBe(0);
  world.end('t', 7, 'abort');
  await world.untilRemote('t');
  await world.killLeader('t');
  let reads = 0;
  world.store.fate = ({ kind, key }) => ((reads += Number(kind === 'get' && key.includes('/segments/'))), {});

  const [result] = await world.fetch('t', [0]);

  expect(world.keys('/pages/').length).toBeGreaterThan(0);
  expect(result?.abortedTransactions).toEqual([{ producerId: 7, firstOffset: 0 }]);
  expect(reads).toBeLessThan(8);
});

test('FAULT-407, FAULT-409: all partitions of a fetch progress within its limit, with a cache that is too small for them', async () => {
  const world = await TieredCluster.started();
  const assignments = range(0, 12).map((partition) => ({
    partition: partition as PartitionIndex,
    replicas: [1, 2, 3] as BrokerId[],
  }));
  const topic = {
    name: 't',
    partitions: -1,
    replicationFactor: -1,
    assignments,
    configs: new Map(Object.entries(tiered)),
  };
  await world.settle(world.node.metadata.submit({ kind: 'createTopics', topics: [topic], validateOnly: false }));
  await world.pass(500);
  for (const index of range(0, 12)) await world.write('t', 30, { index });
  for (const index of range(0, 12)) await world.untilRemote('t', index);
  const offsets = range(0, 12).map(() => 0);

  for (let fetches = 0; fetches < 400 && offsets.some((offset) => offset < 30); fetches += 1) {
    const results = await world.fetch('t', offsets, { bytesMax: 2000 });
    expect(results.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThanOrEqual(2000);
    for (const [index, { messages }] of results.entries()) offsets[index] = (offsets[index] ?? 0) + messages;
  }

  expect(offsets).toEqual(range(0, 12).map(() => 30));
});

test('FAULT-408: a download that is slower than the wait of a fetch is not begun again', async () => {
  const world = await withRemoteRecords(3);
  let reads = 0;
  world.store.fate = ({ kind, key }) => (
    (reads += Number(kind === 'get' && key.includes('/segments/'))), { delayMs: 2000 }
  );

  expect((await world.fetch('t', [0], { maxWaitMs: 100 }))[0]).toMatchObject({ error: ErrorCode.NONE, bytes: 0 });

  expect(await world.readAll('t')).toEqual(range(0, 3));
  expect(reads).toBeLessThanOrEqual(3);
});

test('FAULT-410: lookups by time respond like an untiered twin when the log is empty', async () => {
  const world = await TieredCluster.started();
  const times = [50, 10, 90, 30, 90, 70].map((ms) => world.control.time.clock.wallMs() - 1000 + ms);
  for (const [topic, configs] of [
    ['t', tiered],
    ['twin', {}],
  ] as const) {
    await world.create(topic, configs);
    for (const timestampMs of times) await world.write(topic, 9, { timestampMs });
    await world.deleteBefore(topic, 4);
  }
  await world.untilRemote('t');

  const byTime = times
    .flatMap((ms) => [ms, ms + 1])
    .map((timestampMs) => ({ kind: 'timestamp', timestampMs }) as const);
  for (const at of [...byTime, { kind: 'maxTimestamp' }, { kind: 'offset', offset: 0 }, { kind: 'earliest' }] as const)
    expect(await world.offset('t', at), JSON.stringify(at)).toBe(await world.offset('twin', at));
});

test('FAULT-411: an upload in flight does not undo DeleteRecords', async () => {
  const world = await withRemoteRecords(30);
  world.store.fate = ({ kind }) => ({ delayMs: kind === 'put' ? 2000 : 0 });
  await world.write('t', 30);
  await world.pass(1000);

  await world.deleteBefore('t', 25);
  await world.until(() => pointerOf(world).endOffset === 60);

  expect(await world.readAll('t')).toEqual(range(25, 60));
});

test('FAULT-413: a damaged download is an error, and is not kept', async () => {
  const world = await withRemoteRecords(30);
  world.store.fate = () => ({ fault: 'corrupts' });

  expect((await world.fetch('t', [0], { maxWaitMs: 5000 }))[0]?.error).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  // The first request for a segment is for its index, so now only the batches are damaged.
  const requested = new Set<string>();
  world.store.fate = ({ key }) => (requested.has(key) ? { fault: 'corrupts' } : (requested.add(key), {}));
  expect((await world.fetch('t', [0], { maxWaitMs: 5000 }))[0]?.error).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  world.store.fate = () => ({});

  expect(await world.readAll('t')).toEqual(range(0, 30));
});

test('a replica that was away copies only the local part, and has the producers and epochs also after a power loss', async () => {
  const world = await withRemoteRecords(5);
  const away = world.leader('t').state.replicas[2] ?? 0;
  world.machine(away).kill();
  await world.write('t', 40, { producerId: 7 });
  world.end('t', 7, 'commit');
  await world.untilRemote('t');

  await world.settle(world.machine(away).start());
  await world.until(() => world.leader('t').state.isr.length === 3);
  world.machine(away).powerLoss();
  await world.settle(world.machine(away).start());

  const log = world.replicas('t')[0]?.log;
  expect([
    log?.startOffset,
    log?.sizeBytes,
    log?.producers.describeOne(7)?.lastSequence,
    log?.epochOfOffset(0 as Offset),
  ]).toEqual([46, 0, 39, 0]);
});

test('FAULT-914: a replica that reaches its leader before the metadata still takes the epochs and producers', async () => {
  const world = await TieredCluster.started();
  await world.create('t', tiered, 3);
  const metadataLeader = world.cluster.members[0]!;
  await world.settle(world.node.metadata.quorum.transferLeadership(metadataLeader.id));
  const index = [0, 1, 2].find((one) => world.leader('t', one).state.leader !== metadataLeader.id)!;
  const leader = world.leader('t', index);
  const away = world.cluster.members.find(({ id }) => id !== metadataLeader.id && id !== leader.state.leader)!;
  const linksTo = (host: string): [string, string][] => [
    [away.host, host],
    [host, away.host],
  ];
  const healReplication = world.cluster.stall(linksTo(`n${leader.state.leader}`));
  const healMetadata = world.cluster.stall(linksTo(metadataLeader.host));
  // Until its stream has broken, the batches would only wait in the network.
  await world.pass(10_000);
  await world.write('t', 5, { index, producerId: 7 });
  world.end('t', 7, 'commit', index);
  await world.until(() => leader.log.startOffset === 6);

  healReplication();
  await world.pass(10_000);
  await world.write('t', 1, { index });
  await world.pass(100);
  healMetadata();

  await world.until(() => world.leader('t', index).state.isr.length === 3);
  const histories = world
    .replicas('t', index)
    .map(({ log }) => [log.epochOfOffset(0 as Offset), log.producers.describeOne(7)?.lastSequence]);
  expect(histories).toEqual(Array(3).fill([0, 4]));
});

test('tiering is switched on for an existing topic, and off only with consent', async () => {
  const world = await TieredCluster.started();
  await world.create('t', {});
  await world.write('t', 30);
  await world.alter('t', tiered);
  await world.untilRemote('t');
  expect(await world.alter('t', { 'cleanup.policy': 'compact' })).toContain('Compacted topics');
  expect(await world.alter('t', { 'remote.storage.enable': 'false' })).toContain('remote.log.delete.on.disable');
  await world.alter('t', { 'remote.log.copy.disable': 'true' });
  await world.write('t', 30);
  await world.pass(5000);
  expect([pointerOf(world).endOffset, await world.readAll('t')]).toEqual([30, range(0, 60)]);

  await world.alter('t', { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });

  await world.until(() => world.keys('topics/').length === 0);
  expect(await world.readAll('t')).toEqual(range(30, 60));
});

test('when uploads resume, the short local retention deletes nothing before its upload', async () => {
  const world = await TieredCluster.started();
  await world.create('t', { ...tiered, 'remote.log.copy.disable': 'true' });
  await world.write('t', 30);
  await world.pass(3000);
  world.store.fate = () => ({ fault: 'fails' });

  await world.alter('t', { 'remote.log.copy.disable': 'false' });
  await world.settle(world.node.logs.upkeep());

  expect(world.replicas('t').map(({ log }) => log.startOffset)).toEqual([0, 0, 0]);
});

test('the objects of a deleted topic are swept, and foreign ones stay', async () => {
  const world = await withRemoteRecords(30);
  const foreign = ['topics/notes.txt', (world.keys('/segments/')[0] ?? '').replace(/[0-9a-f]{32}/, 'f'.repeat(32))];
  for (const key of foreign) world.store.objects.set(key, new Uint8Array(1));

  await world.settle(world.node.metadata.submit({ kind: 'deleteTopics', topics: [{ name: 't', topicId: undefined }] }));

  await world.until(() => world.keys('topics/').length === 2);
  expect(world.keys('topics/')).toEqual(foreign.sort());
});

test('a fetch that has read from the bucket does not wait for its minimum of bytes', async () => {
  const world = await withRemoteRecords(30);
  const beganMs = world.control.time.elapsedMs;

  const [result] = await world.fetch('t', [0], { maxWaitMs: 5000, minBytes: 100_000 });

  expect(result?.bytes).toBeGreaterThan(0);
  expect(world.control.time.elapsedMs - beganMs).toBeLessThan(1000);
});

test('a damaged batch is read from the bucket, and a damaged replica is replaced', async () => {
  const world = await TieredCluster.started();
  await world.create('t', { 'remote.storage.enable': 'true' });
  await world.write('t', 30);
  await world.until(() => pointerOf(world).endOffset === 30);
  const { log, state } = world.leader('t');
  const machine = world.machine(state.leader);
  await world.settle(machine.stop());
  machine.disk.flipBit(`${log.describe().directory}/${'0'.repeat(20)}.log`, 100);
  await world.settle(machine.start());
  await world.until(() => world.replicas('t').length === 3);
  const damaged = machine.node?.logs.get(log.topicId, log.partition);
  const { records } = world.replicas('t').find((one) => one.log === damaged) ?? world.leader('t');
  const request = { startOffset: 0 as Offset, endOffsetMax: 30 as Offset, bytesMax: 1, minOneBatch: true };

  expect(await world.settle(Promise.resolve(records.read(request)))).toMatchObject({ kind: 'batches', nextOffset: 1 });

  expect(damaged?.damage).toBeDefined();
  await world.alter('t', tiered);
  const { logs } = machine.node ?? world.node;
  await world.until(() => damaged?.state === 'closed' && logs.setAsideLogs.size === 0);
  await world.until(() => world.replicas('t').some((one) => one.isLeader && one.state.isr.length === 3));
  expect(await world.readAll('t')).toEqual(range(0, 30));
});

test('the backup of a compacted topic stays near its size', async () => {
  const world = await TieredCluster.started({
    'backup.enable': 'true',
    'backup.interval.ms': '2000',
    'backup.retention.ms': '100',
  });
  await world.create('t', {
    'cleanup.policy': 'compact',
    'min.cleanable.dirty.ratio': '0',
    'max.compaction.lag.ms': '300',
  });
  for (const round of range(0, 10)) {
    await world.write('t', 50, { key: `key-${round % 2}` });
    await world.pass(2000);
  }

  await world.pass(30_000);

  expect(pointerOf(world).bytes).toBeLessThan(6000);
  expect(world.control.time.clock.wallMs() - (world.image.bucket.points.at(-1)?.takenAtMs ?? 0)).toBeLessThan(2000);
});
