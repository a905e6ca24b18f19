/** Two whole clusters on virtual time. Each test creates the topic `t` anew. */
import {
  type BrokerId,
  ErrorCode,
  noTopicId,
  type Offset,
  type PartitionIndex,
  type ProducerId,
  type TopicId,
} from '@ottla/base';
import { type BrokerServices, nodeCaller, type ProduceResult, topicNamed } from '@ottla/broker';
import { ApiKey } from '@ottla/kafka-protocol';
import { resetProducerId } from '@ottla/log';
import type { NewTopic } from '@ottla/metadata-core';
import type { PartitionCopy } from '@ottla/mirror';
import type { Partition } from '@ottla/partitions';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { buildEndTransactionBatch, RecordBatchBuilder, setBatchLeaderEpoch, sliceBatch } from '@ottla/record-batch';
import { createSeededRandomness } from '@ottla/testing';
import { afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { withVersions } from '../../../../broker/kafka-source/test/support.ts';
import { drawClusterSwarm } from '../../src/cluster/swarm.ts';
import {
  appendAtOffsets,
  appendMarker,
  appendRecords,
  type Contents,
  type NewBatch,
  readContents,
} from '../../src/mirror/batches.ts';
import { Site, tieredConfigs } from '../../src/mirror/site.ts';
import { RunControl } from '../../src/run-control.ts';
import { kafkaPort, type Machine } from '../../src/world/machine.ts';

const control = new RunControl({ seed: 1 });
const chance = createSeededRandomness(1);
const swarm = {
  ...drawClusterSwarm(chance),
  syncMs: [1, 2],
  wireMs: [1, 2],
  sessionTimeoutMs: 1500,
  replicaLagMs: 1000,
} as const;
/** Of the source, for new connections of the mirror. */
const versionsMax: Record<number, number> = {};
const source = new Site({ name: 'source', control, chance: chance.stream('source'), swarm });
const target = new Site({
  name: 'target',
  control,
  chance: chance.stream('target'),
  swarm,
  beside: source,
  hasBucket: true,
  sourceNetwork: (network) => withVersions(network, versionsMax),
});
const compacted = {
  'cleanup.policy': 'compact',
  'min.cleanable.dirty.ratio': '0',
  'max.compaction.lag.ms': '100',
  'delete.retention.ms': '1',
};
let wasLoadedWithoutMirror = true;

const nowMs = (): number => control.time.clock.wallMs();
const leader = (site: Site): Partition => site.leader('t') as Partition;
const machineOf = (site: Site, id: number = leader(site).state.leader): Machine =>
  site.cluster.members[id - 1]?.machine as Machine;
const services = (): BrokerServices => machineOf(target).node?.broker.services as BrokerServices;
const contents = async (site: Site): Promise<Contents> => (await settle(readContents(leader(site)))) as Contents;
const status = async (): Promise<PartitionCopy> => (await settle(target.status()))[0] as PartitionCopy;
const pause = (isPaused: boolean): Promise<void> => settle(target.change({ kind: 'update', definition: { isPaused } }));
const copied = (): Promise<void> => until(() => target.leader('t')?.highWatermark === leader(source).log.endOffset);
const stopped = (): Promise<void> => until(() => target.topic('t')?.mirror?.phase === 'stopped');
const startsAt = (offset: number): Promise<void> =>
  until(() => target.replicas('t').every(({ records }) => records.startOffset === offset));
const deleteBefore = (offset: number): Promise<Offset> => settle(leader(source).deleteRecordsBefore(offset as Offset));
const remove = (site: Site): Promise<unknown> =>
  settle(site.submit({ kind: 'deleteTopics', topics: [{ name: 't', topicId: undefined }] }));

async function settle<Result>(work: Promise<Result>): Promise<Result> {
  await control.within(30_000, 'the work', work);
  return work;
}

async function until(holds: () => boolean): Promise<void> {
  if (!(await control.until(30_000, 20, holds)))
    throw new Error(
      `never ${holds.toString()}\n${JSON.stringify(await status())}\n${control.timeline.last(8).join('\n')}`,
    );
}

async function create(
  site: Site,
  configs = {},
  layout: Partial<NewTopic> & { sourceTopicId?: TopicId } = {},
): Promise<TopicId> {
  const id = await settle(site.create('t', configs, layout));
  await until(() => site.leader('t')?.topicId === id);
  return id;
}

async function mirror(targetConfigs = {}, sourceConfigs = {}): Promise<void> {
  await create(target, targetConfigs, { sourceTopicId: await create(source, sourceConfigs) });
}

/** One batch with a record for each value. */
async function write(values: readonly string[], how: Partial<NewBatch> = {}, site = source): Promise<void> {
  const records = values.map((value) => ['key', value] as const);
  expect(appendRecords(leader(site), { records, timestampMs: nowMs(), ...how })).toMatchObject({ kind: 'appended' });
  await until(() => leader(site).highWatermark === leader(site).log.endOffset);
}

async function promote(): Promise<void> {
  await settle(target.change({ kind: 'promote', topicIds: [leader(target).topicId] }));
  await until(() => leader(target).mode.kind === 'open');
}

async function failOver(site: Site): Promise<void> {
  machineOf(site).kill();
  await until(() => site.leader('t')?.knowsCommitted === true);
  await settle(site.cluster.up());
}

/** Overwrites the key until the source has no record up to this offset. */
async function compactSource(offset: number): Promise<void> {
  while ([...(await contents(source)).values.keys()].some((kept) => kept <= offset)) {
    await write(['later']);
    await control.pass(1100);
  }
}

function batchAt(baseOffset: number): Uint8Array {
  const builder = new RecordBatchBuilder({ baseOffset: baseOffset as Offset });
  builder.tryAppend({ key: null, value: Buffer.from('a'), timestampMs: nowMs() });
  return builder.build(createNodeCompression(), nodeCrc32c);
}

beforeAll(async () => {
  await settle(Promise.all([source.cluster.up(), target.cluster.up()]));
  wasLoadedWithoutMirror = target.hasLoadedMirroring;
  await settle(Promise.all([source.mirrorFrom(target), target.mirrorFrom(source)]));
});

afterEach(async () => {
  await settle(source.cluster.up());
  await remove(target);
  await remove(source);
  await settle(target.change({ kind: 'update', definition: { isPaused: false, bytesPerSecond: 0 } }));
});

test('a node loads mirroring only when the cluster has a mirror', () => {
  expect([wasLoadedWithoutMirror, target.hasLoadedMirroring]).toEqual([false, true]);
});

test('M1, M3, M16: a promotion aborts open transactions, and a new producer with an id of the source loses nothing', async () => {
  await mirror();
  await write(['theirs'], { producerId: 0 });
  await write(['open'], { producerId: 1, transactional: true });
  await copied();
  expect(await status()).toMatchObject({
    openTransactions: 1,
    isWritable: false,
    lagRecords: 0,
    lagMs: 0,
    problem: '',
  });
  expect(services().transactionAdmin.listOpen(nodeCaller)).toEqual([]);

  await promote();
  await failOver(target);
  await write(['ours'], { producerId: 0, baseSequence: 0 }, target);

  expect(await status()).toMatchObject({ isWritable: true });
  expect(target.topic('t')?.mirror?.ends.get(0)).toEqual({
    endOffset: 2,
    sourceEndOffset: 2,
    abortedTransactions: 1,
    isSealed: true,
  });
  expect([...(await contents(target)).visible]).toEqual([0, 4]);
});

/** An abort marker of producer 5, of which compaction has left the header. */
function emptiedMarkerAt(baseOffset: number): Uint8Array {
  const marker = buildEndTransactionBatch(
    { kind: 'abort', coordinatorEpoch: 0 },
    { producerId: 5 as ProducerId, producerEpoch: 0 },
    { timestampMs: nowMs(), crc32c: nodeCrc32c, baseOffset: baseOffset as Offset },
  );
  setBatchLeaderEpoch(marker, 0, leader(source).leaderEpoch);
  return sliceBatch(marker, 0, [], nodeCrc32c);
}

test.each<{ further: string; extend: () => unknown; endOffset: number; abortedTransactions: number }>([
  { further: 'record', extend: () => write(['b']), endOffset: 2, abortedTransactions: 1 },
  {
    further: 'commit',
    extend: () => appendMarker(leader(source), 0, 'commit', nowMs()),
    endOffset: 2,
    abortedTransactions: 0,
  },
  {
    further: 'emptied marker',
    extend: () => appendAtOffsets(leader(source), emptiedMarkerAt(1), nowMs()),
    endOffset: 2,
    abortedTransactions: 1,
  },
  {
    further: 'skip',
    extend: async () => {
      appendMarker(leader(source), 0, 'commit', nowMs());
      await write(['b', 'c']);
      await deleteBefore(4);
    },
    endOffset: 4,
    abortedTransactions: 0,
  },
])(
  'FAULT-919: a promotion corrects its end if a replica with a further $further leads later',
  async ({ extend, endOffset, abortedTransactions }) => {
    await create(target, {}, { replicationFactor: 2, sourceTopicId: await create(source) });
    await write(['a'], { producerId: 0, transactional: true });
    await until(() => target.replicas('t').every(({ highWatermark }) => highWatermark === 1));
    const longer = leader(target);
    const { hosts } = target.cluster;
    const isolate = ({ state }: Partition): (() => void) => {
      const own = hosts[state.leader - 1] as string;
      return target.cluster.stall(hosts.flatMap((host) => [[own, host] as const, [host, own] as const]));
    };
    await pause(true);
    await extend();
    void target.change({ kind: 'update', definition: { isPaused: false } });
    await control.time.runUntil(() => longer.log.endOffset === endOffset, 30_000);
    const reconnect = isolate(longer);
    await until(() => leader(target) !== longer);
    expect(leader(target).log.endOffset).toBe(1);

    await settle(target.change({ kind: 'promote', topicIds: [longer.topicId] }));
    await control.pass(2000);
    machineOf(target).kill();
    reconnect();
    await until(() => leader(target) === longer && longer.leaderEpoch > 1);
    await settle(target.cluster.up());
    await until(() => leader(target).mode.kind === 'open');

    expect(target.topic('t')?.mirror?.ends.get(0)).toMatchObject({ endOffset, abortedTransactions });
    expect(leader(target).log.producers.describe()).toEqual([]);
  },
);

test('compaction keeps the marker that resets the producers', async () => {
  await mirror(compacted);
  await write(['open'], { producerId: 1, transactional: true });
  await copied();
  await promote();

  for (let round = 0; round < 5; round += 1) {
    await write(['ours'], {}, target);
    await control.pass(1100);
  }

  expect([...(await contents(target)).values][0]).toEqual([2, 'abort']);
});

test('M2, M8: records and markers keep their offsets across an election on the source, under the epoch of the mirror', async () => {
  await mirror();
  await write(['a', 'b'], { producerId: 1, transactional: true });
  await failOver(source);
  appendMarker(leader(source), 1, 'abort', nowMs());
  await write(['c']);

  await copied();

  expect(await contents(target)).toEqual(await contents(source));
  expect([leader(source).log.lastEpoch > 0, leader(target).log.lastEpoch]).toEqual([true, 0]);
});

test('a mirror refuses records, deletions and markers of clients', async () => {
  await mirror();
  const topicPartition = { topic: topicNamed('t'), partition: 0 };
  const request = {
    acks: 'all',
    timeoutMs: 1000,
    transactionalId: undefined,
    partitions: [{ ...topicPartition, batches: batchAt(0) }],
  } as const;
  const marker = { producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, commit: false, hasNextEpoch: false };

  const [produced] = await new Promise<readonly ProduceResult[]>(
    (resolve) => void services().produce.produce(nodeCaller, request, resolve),
  );
  const [deleted] = await services().offsets.deleteRecords(nodeCaller, [{ ...topicPartition, beforeOffset: 0 }]);
  const [marked] = await services().transactionAdmin.writeMarkers(nodeCaller, {
    ...marker,
    partitions: [{ topic: 't', partition: 0, leaderEpoch: -1 }],
  });

  expect(new Set([produced?.error, deleted?.error, marked])).toEqual(new Set([ErrorCode.POLICY_VIOLATION]));
  expect(produced?.message).toContain('ottla mirror promote');
  expect(appendMarker(leader(target), 1, 'abort', nowMs()).kind).toBe('refused');
});

test('a transaction that has only named a mirror can end, and leaves no marker there', async () => {
  await mirror();
  const transactionalId = 'early';
  await settle(services().transactions.findCoordinator(nodeCaller, transactionalId));
  await control.pass(1000);
  const coordinator = machineOf(target, target.leader('__transaction_state')?.state.leader);
  const { transactions } = coordinator.node?.broker.services as BrokerServices;
  const fresh = { transactionalId, producerId: -1, producerEpoch: -1, timeoutMs: 60_000 };
  const { producerId, producerEpoch } = await settle(transactions.init(nodeCaller, fresh));
  const producer = { transactionalId, producerId, producerEpoch };
  await settle(
    transactions.addPartitions(nodeCaller, { ...producer, verifyOnly: false }, [{ topic: 't', partition: 0 }]),
  );

  await settle(transactions.end(nodeCaller, { ...producer, commit: false, raisesEpoch: false }));
  await control.pass(200);

  expect(await settle(transactions.init(nodeCaller, fresh))).toMatchObject({ producerEpoch: producerEpoch + 1 });
  expect(leader(target).log.endOffset).toBe(0);
});

test('M10: limits on timestamps and sizes do not apply to copies, and retention begins with the promotion', async () => {
  await mirror({ 'message.timestamp.before.max.ms': '1', 'max.message.bytes': '100', 'retention.ms': '1' });
  await write(['old'.repeat(100)], { timestampMs: nowMs() - 60_000 });
  await copied();
  await control.pass(2500);
  expect((await contents(target)).values.size).toBe(1);

  await promote();

  await startsAt(1);
});

test('M11: the start follows an idle source into a batch, also in the bucket, and no longer after the promotion', async () => {
  await mirror(tieredConfigs);
  await write(['a', 'b', 'c']);
  await until(() => target.replicas('t').every(({ log }) => log.startOffset === 3));
  await failOver(target);

  await deleteBefore(1);
  await startsAt(1);
  await promote();
  await deleteBefore(3);
  await control.pass(1500);

  // Just after a failover, the promotion may append a marker (FAULT-905).
  expect([...(await contents(target)).values.values()].filter((value) => value !== 'abort')).toEqual(['b', 'c']);
});

test.each([3, 4])(
  'records that the source deletes up to %i before the copy are counted, and leave no transaction open',
  async (start) => {
    await mirror();
    await write(['a'], { producerId: 1, transactional: true });
    await copied();
    await pause(true);
    appendMarker(leader(source), 1, 'abort', nowMs());
    await write(['b', 'c']);
    await deleteBefore(start);

    await pause(false);
    await startsAt(start);

    expect(await contents(target)).toEqual(await contents(source));
    await failOver(target);
    expect(await status()).toMatchObject({ skippedOffsets: start - 1, openTransactions: 0 });
  },
);

test('the first records of a partition are counted too if the source deletes them before the copy', async () => {
  await mirror();
  await control.pass(1500);
  await pause(true);
  await write(['a', 'b']);
  await deleteBefore(2);

  await pause(false);
  await startsAt(2);
  await promote();

  expect(await status()).toMatchObject({ skippedOffsets: 2 });
});

test('a new leader stops a copy that may have missed tombstones, and the next one knows of the resume', async () => {
  await mirror(compacted, compacted);
  await write(['a']);
  await copied();
  await pause(true);
  await write(['missed']);
  await compactSource(1);
  control.time.jumpWall(2 * 3_600_000);
  await failOver(target);

  await pause(false);
  await stopped();
  expect(target.topic('t')?.mirror?.reason).toContain('may have removed tombstones');

  await failOver(target);
  await pause(false);
  await copied();
});

test('neither a client nor a coordinator can use the producer id of the reset', async () => {
  await create(source);
  const batch = {
    records: [['key', 'a']],
    timestampMs: nowMs(),
    producerId: resetProducerId,
    transactional: true,
  } as const;

  for (const outcome of [
    appendRecords(leader(source), batch),
    appendMarker(leader(source), resetProducerId, 'abort', nowMs()),
  ])
    expect(outcome).toMatchObject({ kind: 'refused', message: 'this producer id is reserved' });
});

test('the way back copies the markers of a promotion, and can be promoted again', async () => {
  await mirror();
  await write(['open'], { producerId: 1, transactional: true });
  await copied();
  await promote();
  await write(['second'], { producerId: 1 }, target);
  await remove(source);

  const topicId = await create(source, {}, { sourceTopicId: leader(target).topicId });
  await until(() => leader(source).highWatermark === 4);
  expect(await contents(source)).toEqual(await contents(target));
  await settle(source.change({ kind: 'promote', topicIds: [topicId] }));
  await until(() => leader(source).mode.kind === 'open');
  await write(['third'], { producerId: 1, baseSequence: 0 });

  expect([...(await contents(source)).visible]).toEqual([3, 5]);
});

test('a mirror can begin at an offset above 32 bits, and keeps it through a power loss', async () => {
  const sourceTopicId = await create(source);
  const batch = batchAt(2 ** 40);
  setBatchLeaderEpoch(batch, 0, leader(source).leaderEpoch);
  appendAtOffsets(leader(source), batch, nowMs());
  await write(['b']);
  await deleteBefore(2 ** 40);

  await create(target, {}, { sourceTopicId });
  await copied();
  for (const { machine } of target.cluster.members) machine.powerLoss();
  await settle(target.cluster.up());
  await copied();
  await startsAt(2 ** 40);

  expect(await contents(target)).toEqual(await contents(source));
});

/** The source loses the copied record at offset 1, and writes others. */
async function electUncleanly(topicConfigs = {}, beforeElection?: () => Promise<void>): Promise<void> {
  const assignments = [{ partition: 0 as PartitionIndex, replicas: [1, 2] as BrokerId[] }];
  const configs = { ...topicConfigs, 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' };
  const id = await create(source, configs, { partitions: -1, replicationFactor: -1, assignments });
  await create(target, topicConfigs, { sourceTopicId: ApiKey.Metadata in versionsMax ? noTopicId : id });
  await write(['kept']);
  machineOf(source, 2).kill();
  await write(['lost']);
  await copied();
  await beforeElection?.();
  machineOf(source, 1).kill();
  await settle(machineOf(source, 2).start());
  await until(() => source.leader('t') !== undefined);
  await write(['other']);
  await write(['more']);
}

test('M4: a new leader notices an unclean election after the source has compacted that offset', async () => {
  await electUncleanly(compacted, () => pause(true));
  await compactSource(1);
  await failOver(target);

  await pause(false);
  await stopped();

  expect(target.topic('t')?.mirror?.reason).toContain('partition 0 at offset 1, as after an unclean election');
});

/** As the sync does, which these mirrors do not run. */
async function noteOttlaSource(): Promise<void> {
  const note = (value: string | null) =>
    settle(target.change({ kind: 'note', notes: new Map([['ottla-source', value]]) }));
  await note('true');
  onTestFinished(() => note(null));
}

test.each([true, false])(
  'M4: an unclean election at an Ottla stops a compacted topic; allowed by its config: %s',
  async (isAllowed) => {
    await noteOttlaSource();
    await electUncleanly(
      {
        ...compacted,
        'unclean.leader.election.enable': `${isAllowed}`,
        ...(isAllowed ? {} : { 'max.compaction.lag.ms': '3600000' }),
      },
      () => pause(true),
    );
    if (isAllowed) await compactSource(1);

    await pause(false);

    await stopped();
  },
);

test.each(['all', 'the end'])(
  'a mirror continues after the source has compacted %s of its last epoch, and moved the partition',
  async (part) => {
    await noteOttlaSource();
    const partition = 0 as PartitionIndex;
    const layout = { partitions: -1, replicationFactor: -1, assignments: [{ partition, replicas: [1 as BrokerId] }] };
    const moveTo = async (id: number): Promise<void> => {
      await settle(
        source.submit({
          kind: 'reassignPartitions',
          allowReplicationFactorChange: false,
          partitions: [{ topic: 't', partition, replicas: [id as BrokerId] }],
        }),
      );
      await until(() => source.leader('t')?.state.replicas.join() === `${id}`);
    };
    await create(target, compacted, {
      sourceTopicId: await create(source, { ...compacted, 'min.insync.replicas': '1' }, layout),
    });
    await write([], { records: [['other', 'kept']] });
    if (part === 'all') await moveTo(2);
    await write(['a']);
    await copied();
    await pause(true);
    await moveTo(3);
    while ((await contents(source)).values.has(1)) {
      await write(['later']);
      await control.pass(1100);
    }
    await moveTo(1);

    await pause(false);

    await copied();
  },
);

test('M4: a source with Fetch 11 and Metadata 8 is checked and copied, and its unclean election stops the mirror', async () => {
  Object.assign(versionsMax, {
    [ApiKey.Fetch]: 11,
    [ApiKey.Metadata]: 8,
    [ApiKey.ListOffsets]: 4,
    [ApiKey.ListGroups]: 2,
  });
  onTestFinished(() => {
    for (const key of Object.keys(versionsMax)) Reflect.deleteProperty(versionsMax, key);
  });
  await pause(true);
  await pause(false);

  await electUncleanly({}, async () => {
    const options = {
      source: [{ name: 'bootstrap.servers', value: `${source.cluster.hosts[0]}:${kafkaPort}` }],
      acceptedSettings: [],
    };
    expect(await settle(services().mirrors.call(nodeCaller, 'check', { options }))).toMatchObject({
      reply: { plan: { topics: [{ name: 't', records: 2 }] } },
    });
  });
  await stopped();

  expect([...(await contents(target)).values.values()]).toEqual(['kept', 'lost']);
});

test('M4: an unclean election on the source stops the mirror, also after a resume', async () => {
  await electUncleanly();

  await stopped();
  await pause(false);
  await stopped();

  expect(target.topic('t')?.mirror?.reason).toContain('partition 0 at offset 1, as after an unclean election');
  expect(target.topic('t')?.mirror?.reason).toContain('"ottla mirror promote other t --force"');
  expect([...(await contents(target)).values.values()]).toEqual(['kept', 'lost']);
});

test.each([true, false])(
  'M29: a source topic that was created again stops the mirror (with topic ids: %s)',
  async (hasIds) => {
    const id = await create(source);
    await create(target, {}, { sourceTopicId: hasIds ? id : noTopicId });
    await write(['old']);
    await copied();

    await remove(source);
    await control.pass(1000);
    expect((await status()).problem).toContain('If its topic was deleted');
    await create(source);
    await write(['new']);
    await write(['newer']);
    await stopped();

    expect([...(await contents(target)).values.values()]).toEqual(['old']);
  },
);

test('a marker that the source has removed before the copy stops the mirror', async () => {
  await mirror({}, compacted);
  await write(['a'], { producerId: 1, transactional: true });
  await copied();
  await pause(true);
  appendMarker(leader(source), 1, 'abort', nowMs());
  for (let round = 0; round < 10; round += 1) {
    await write(['b'], { producerId: 1 });
    if (round > 4) await control.pass(1100);
  }

  await pause(false);
  await stopped();

  expect(target.topic('t')?.mirror?.reason).toContain('removed its marker');
});

test('the rate of a mirror limits the copy, and the lag shows it', async () => {
  await pause(true);
  await mirror();
  for (let batch = 0; batch < 40; batch += 1) await write(['.'.repeat(930)]);

  await settle(target.change({ kind: 'update', definition: { isPaused: false, bytesPerSecond: 10_000 } }));
  await control.pass(2000);

  const { lagRecords, lagMs } = await status();
  expect(lagRecords).toBeGreaterThan(14);
  expect(lagRecords).toBeLessThan(22);
  expect(lagMs).toBeGreaterThan(2000);
});

test.each([1, 3])(
  'three leaders together copy at the rate of the mirror if %i of them have a backlog',
  async (busy) => {
    const indexes = [0, 1, 2];
    const copiedBatches = (): number =>
      indexes.reduce((sum, index) => sum + (target.leader('t', index)?.highWatermark ?? 0), 0);
    await pause(true);
    await create(target, {}, { partitions: 3, sourceTopicId: await create(source, {}, { partitions: 3 }) });
    await until(() => indexes.every((index) => source.leader('t', index) !== undefined));
    expect(new Set(target.topic('t')?.partitions.map((state) => state.leader)).size).toBe(3);
    for (let batch = 0; batch < 120; batch += 1)
      appendRecords(source.leader('t', batch % busy) as Partition, {
        records: [['key', '.'.repeat(930)]],
        timestampMs: nowMs(),
      });
    await settle(target.change({ kind: 'update', definition: { isPaused: false, bytesPerSecond: 10_000 } }));
    await control.pass(3000);
    const before = copiedBatches();

    await control.pass(4000);

    expect(copiedBatches() - before).toBeGreaterThan(34);
    expect(copiedBatches() - before).toBeLessThan(45);
  },
);

test('a consumer with a leader epoch of the source finds no truncation after the promotion', async () => {
  await mirror();
  await write(['a', 'b']);
  await copied();
  await promote();
  const { leaderEpoch } = leader(target);
  const asked = { topic: topicNamed('t'), partition: 0, currentLeaderEpoch: -1, leaderEpoch: leaderEpoch + 1 };

  expect(services().offsets.epochEnds(nodeCaller, [asked])).toEqual([
    { error: ErrorCode.NONE, leaderEpoch, endOffset: 2 },
  ]);
});

test.each([
  ['when it has as many records', ['x']],
  ['when it has more records', ['x', 'y', 'z']],
])('a source that starts twice from one snapshot stops the mirror %s', async (_, later) => {
  const machines = source.cluster.members.map(({ machine }) => machine);
  const restart = async (meanwhile: () => void): Promise<void> => {
    for (const machine of machines) machine.kill();
    meanwhile();
    await settle(source.cluster.up());
    await until(() => source.leader('t')?.knowsCommitted === true);
  };
  // With one replica, both starts lead to the same leader epoch.
  const assignments = [{ partition: 0 as PartitionIndex, replicas: [1 as BrokerId] }];
  const layout = { partitions: -1, replicationFactor: -1, assignments };
  await create(target, {}, { sourceTopicId: await create(source, { 'min.insync.replicas': '1' }, layout) });
  await write(['a']);
  let copies: (() => void)[] = [];
  await restart(() => void (copies = machines.map((machine) => machine.copyData())));
  await write(['b']);
  await copied();
  const { leaderEpoch } = leader(source);
  const resume = source.cluster.stall(
    source.cluster.hosts.flatMap((host) => target.cluster.hosts.map((own) => [own, host] as const)),
  );

  await restart(() => copies.forEach((putBack) => putBack()));
  for (const value of later) await write([value]);
  resume();
  await stopped();

  expect(leader(source).leaderEpoch).toBe(leaderEpoch);
  expect(target.topic('t')?.mirror?.reason).toMatch(
    /reverted snapshot.*Delete the mirror topic.*promote other t --force/,
  );
  expect([...(await contents(target)).values.values()]).toEqual(['a', 'b']);
  await promote();
  expect([...(await contents(target)).values.values()].slice(0, 2)).toEqual(['a', 'b']);
});
