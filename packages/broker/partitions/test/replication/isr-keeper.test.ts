/**
 * Proposals of the ISR with a real metadata service. FAULT-42: a new member counts until the outcome of its proposal is
 * certain. FAULT-68, FAULT-69: the leader hands over if its disk has failed or is full.
 */
import {
  type BrokerEpoch,
  type BrokerId,
  BufferPool,
  createSameThreadPool,
  ErrorCode,
  type LeaderEpoch,
  type Offset,
  outcome,
  type PartitionIndex,
  silentLogger,
} from '@ottla/base';
import { batchOf } from '@ottla/broker/testing';
import { defaultLogSettings, openLogManager } from '@ottla/log';
import {
  levelOf,
  type MetadataAccess,
  type MetadataCommand,
  type SubmitResult,
  topicByName,
} from '@ottla/metadata-core';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { BrokerMetrics, unreadAt } from '@ottla/services';
import { createRecordingMetrics, VirtualDisk } from '@ottla/testing';
import { expect, test } from 'vitest';
import { Partition, PartitionTable } from '../../src/index.ts';
import { isrCheckMs } from '../../src/limits.ts';
import type { ReplicaReader } from '../../src/partition/replica-tracker.ts';
import { IsrKeeper } from '../../src/replication/isr-keeper.ts';
import { OfflineLeaders } from '../../src/replication/offline-leaders.ts';
import { RegistrationRig } from '../cluster/registration/rig.ts';

const leader = 1 as BrokerId;
const follower = 2 as BrokerId;
const third = 3 as BrokerId;
const index = 0 as PartitionIndex;

/** A partition of broker 1 in a cluster where the followers have replicas and are not in the ISR. */
async function setUp({ followers = [follower], minInsyncReplicas = 1 } = {}) {
  const rig = await RegistrationRig.started();
  const { metadata, time, logger } = rig;
  const submit = (command: MetadataCommand) => time.settle(metadata.submit(command));
  for (const brokerId of [leader, ...followers]) {
    const incarnationId = String(brokerId).repeat(32);
    await submit({ kind: 'registerBroker', brokerId, incarnationId, endpoints: [], rack: undefined, fenced: false });
  }
  const assignments = [{ partition: index, replicas: [leader, ...followers] }];
  const topic = { name: 't', partitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  await submit({ kind: 'createTopics', topics: [topic], validateOnly: false });
  const epochOf = (id: BrokerId): BrokerEpoch => metadata.image().brokers.get(id)?.epoch as BrokerEpoch;
  for (const brokerId of followers)
    for (const fenced of [true, false])
      await submit({ kind: 'setBrokerState', brokerId, brokerEpoch: epochOf(brokerId), fenced, shuttingDown: false });

  const metrics = createRecordingMetrics();
  const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c };
  const workerPool = createSameThreadPool({ timers: time.timers, ...tools });
  const { clock, timers } = time;
  const files = new VirtualDisk();
  const ports = { files, buffers: new BufferPool(), clock, timers, ...tools, workerPool, logger };
  const logs = await time.settle(openLogManager({ ports, directory: '/logs', settingsOf: () => defaultLogSettings }));
  const state = topicByName(metadata.image(), 't');
  const first = state?.partitions[index];
  if (state === undefined || first === undefined) throw new Error('there is no partition');
  const log = await time.settle(logs.create(state.id, index, defaultLogSettings));
  const traffic = new BrokerMetrics(metrics, clock).traffic.of('t');
  const partition = new Partition({ topicId: state.id, topicName: 't', index, log, traffic }, first, {
    nodeId: leader,
    nowMs: () => clock.monotonicMs(),
    roleChanged: () => undefined,
  });
  partition.takeRole(first, minInsyncReplicas);
  metadata.subscribe((delta) => {
    for (const { after } of delta.partitions) if (after !== undefined) partition.takeRole(after, minInsyncReplicas);
  });
  const partitions = new PartitionTable();
  partitions.addTopic(state.id, 't').partitions[index] = partition;
  const keeperWith = (access: MetadataAccess, lacksSpace = false): IsrKeeper =>
    new IsrKeeper({
      longerFollowers: { successorOf: () => undefined },
      nodeId: leader,
      metadata: access,
      partitions,
      timers,
      nowMs: () => clock.monotonicMs(),
      logger,
      metrics,
      lagMsMax: 30_000,
      lacksSpace: () => lacksSpace,
    });
  const reader: ReplicaReader = {
    follower,
    brokerEpoch: epochOf(follower),
    startOffset: 0 as Offset,
    nextOffset: 0 as Offset,
    lacksSpace: false,
    written: () => undefined,
    progressed: () => undefined,
    ended: () => undefined,
  };
  return { time, metadata, files, partition, reader, keeperWith, epochOf };
}

/** Appends a record without a waiting request. */
function append(partition: Partition): void {
  const appended = partition.append(batchOf({ values: ['a'], timestampMs: 0 }), 0);
  if (appended.kind === 'refused') throw new Error(appended.message);
}

/** The outcome of the first command is unknown, and it takes effect later. Its repetitions are refused. */
function withLateCommand(metadata: MetadataAccess): {
  readonly access: MetadataAccess;
  takeEffect(): Promise<unknown>;
} {
  let late: MetadataCommand | undefined;
  let isConnected = false;
  const submit = async (command: MetadataCommand): Promise<SubmitResult<never>> => {
    if (isConnected) return (await metadata.submit(command)) as SubmitResult<never>;
    const isFirst = late === undefined;
    late ??= command;
    return isFirst
      ? { kind: 'unknown', outcome: outcome(ErrorCode.REQUEST_TIMED_OUT) }
      : { kind: 'refused', outcome: outcome(ErrorCode.NOT_CONTROLLER) };
  };
  const access: MetadataAccess = {
    image: () => metadata.image(),
    quorum: metadata.quorum,
    balancer: metadata.balancer,
    position: () => metadata.position(),
    subscribe: (publisher) => metadata.subscribe(publisher),
    watch: (filter, after, ready) => metadata.watch(filter, after, ready),
    submit,
    caughtUp: () => metadata.caughtUp(),
    timeLeft: (sessions) => metadata.timeLeft(sessions),
    keepAlive: (session) => metadata.keepAlive(session),
  };
  return {
    access,
    takeEffect: () => {
      isConnected = true;
      return late === undefined ? Promise.reject(new Error('no command was sent')) : metadata.submit(late);
    },
  };
}

test('FAULT-42 a proposed member counts while its proposal may still take effect, also if a repetition was refused', async () => {
  const { time, metadata, partition, reader, keeperWith } = await setUp();
  const { access, takeEffect } = withLateCommand(metadata);
  const keeper = keeperWith(access);
  partition.replicas?.subscribe(reader, 0 as Offset, time.clock.monotonicMs());
  keeper.check(partition);
  await time.advance(3 * isrCheckMs);

  append(partition);
  await time.advance(3 * isrCheckMs);
  const whileUnknown = [partition.log.durableEndOffset, partition.highWatermark];
  await time.settle(takeEffect());
  await time.advance(3 * isrCheckMs);
  const afterwards = [partition.state.isr, partition.highWatermark];
  partition.replicas?.durable(reader, 1 as Offset);

  expect(whileUnknown).toEqual([1, 0]);
  expect(afterwards).toEqual([[leader, follower], 0]);
  expect(partition.highWatermark).toBe(1);
  keeper.close();
});

test.each([
  ['full', 'noSpace'],
  ['failed', 'failed'],
] as const)(
  'a leader with a %s disk hands over to a follower that has all acknowledged records',
  async (kind, state) => {
    const { time, metadata, files, partition, reader, keeperWith } = await setUp();
    const keeper = keeperWith(metadata);
    keeper.start();
    partition.replicas?.subscribe(reader, 0 as Offset, time.clock.monotonicMs());
    await time.advance(2 * isrCheckMs);
    append(partition);
    await time.advance(10);
    partition.replicas?.durable(reader, 1 as Offset);
    const before = [partition.state.leader, partition.highWatermark];

    if (kind === 'full') files.capacityBytes = 0;
    else files.faults.add({ operation: 'sync', effect: { kind: 'error', code: 'io' } });
    append(partition);
    await time.advance(2 * isrCheckMs);

    expect(before).toEqual([leader, 1]);
    expect(partition.log.state).toBe(state);
    expect(partition.state).toMatchObject({ leader: follower, isr: [follower], recovering: false });
    expect(partition.log.endOffset).toBe(1);
    keeper.close();
  },
);

test('FAULT-68: a leader with a failed disk hands over to a follower that has also the records that the leader lost', async () => {
  const { time, metadata, files, partition, reader, keeperWith } = await setUp();
  const keeper = keeperWith(metadata);
  keeper.start();
  partition.replicas?.subscribe(reader, 0 as Offset, time.clock.monotonicMs());
  await time.advance(2 * isrCheckMs);

  files.faults.add({ operation: 'sync', effect: { kind: 'error', code: 'io' } });
  append(partition);
  partition.replicas?.durable(reader, 1 as Offset);
  await time.advance(60_000);

  expect([partition.log.state, partition.log.endOffset]).toEqual(['failed', 0]);
  expect(partition.state).toMatchObject({ leader: follower, isr: [follower] });
  keeper.close();
});

test('FAULT-68: a leader with a failed disk waits for a connected follower, because others may have crashed', async () => {
  const { time, metadata, files, partition, reader, keeperWith } = await setUp();
  const keeper = keeperWith(metadata);
  keeper.start();
  partition.replicas?.subscribe(reader, 0 as Offset, time.clock.monotonicMs());
  await time.advance(2 * isrCheckMs);
  partition.replicas?.unsubscribe(reader, time.clock.monotonicMs());

  files.faults.add({ operation: 'sync', effect: { kind: 'error', code: 'io' } });
  append(partition);
  await time.advance(2 * isrCheckMs);
  const whileAway = partition.state;
  partition.replicas?.subscribe(reader, 0 as Offset, time.clock.monotonicMs());
  await time.advance(2 * isrCheckMs);

  expect(whileAway).toMatchObject({ leader, isr: [leader, follower] });
  expect(partition.state).toMatchObject({ leader: follower, isr: [follower] });
  keeper.close();
});

test.each([
  [false, follower],
  [true, leader],
])(
  'with only the reserve left, a leader hands over when a client writes, unless the follower has no more (%s)',
  async (lacksSpace, expected) => {
    const { time, metadata, partition, reader, keeperWith } = await setUp();
    const keeper = keeperWith(metadata, true);
    keeper.start();
    partition.replicas?.subscribe({ ...reader, lacksSpace }, 0 as Offset, time.clock.monotonicMs());
    await time.advance(2 * isrCheckMs);
    const whileIdle = partition.state;

    partition.replicas?.noteRefusedWrite();
    await time.advance(2 * isrCheckMs);

    expect(whileIdle).toMatchObject({ leader, isr: [leader, follower] });
    expect(partition.state.leader).toBe(expected);
    keeper.close();
  },
);

/** The metadata at the feature level before automatic copies of damaged replicas. */
function withoutRepairs(metadata: MetadataAccess): MetadataAccess {
  const cluster = { ...metadata.image().cluster, metadataLevel: levelOf('replicaRepairs') - 1 };
  const used: Pick<MetadataAccess, 'image' | 'submit'> = {
    image: () => ({ ...metadata.image(), cluster }),
    submit: (command) => metadata.submit(command),
  };
  return used as MetadataAccess;
}

test.each(['has caught up', 'needs the damaged batch'])(
  'without repairs, a leader with a damaged batch keeps min.insync.replicas, and hands over when a third replica %s',
  async (event) => {
    const rig = await setUp({ followers: [follower, third], minInsyncReplicas: 2 });
    const { time, metadata, partition, reader } = rig;
    const keeper = rig.keeperWith(withoutRepairs(metadata));
    keeper.start();
    partition.replicas?.subscribe(reader, 0 as Offset, time.clock.monotonicMs());
    await time.advance(2 * isrCheckMs);

    partition.log.noteDamage({ file: 'a.log', reason: 'a test', endOffset: 1 });
    await time.advance(2 * isrCheckMs);
    const whileTwo = [partition.state.leader, partition.hasEnoughReplicas];
    const thirdReader = { ...reader, follower: third, brokerEpoch: rig.epochOf(third) };
    if (event === 'has caught up') partition.replicas?.subscribe(thirdReader, 0 as Offset, time.clock.monotonicMs());
    else partition.replicas?.noteBlocked(third);
    await time.advance(3 * isrCheckMs);

    expect(whileTwo).toEqual([leader, true]);
    expect(partition.state).toMatchObject({
      leader: follower,
      isr: event === 'has caught up' ? [follower, third] : [follower],
    });
    keeper.close();
  },
);

test.each([
  [1, ErrorCode.KAFKA_STORAGE_ERROR],
  [2, ErrorCode.CORRUPT_MESSAGE],
])(
  'without repairs, with two replicas and min.insync.replicas=%i, readers of a damaged batch get error %i',
  async (minInsyncReplicas, error) => {
    const { time, metadata, partition, reader, keeperWith } = await setUp({ minInsyncReplicas });
    const keeper = keeperWith(metadata);
    partition.replicas?.subscribe(reader, 0 as Offset, time.clock.monotonicMs());
    keeper.check(partition);
    await time.advance(10);
    const reading = { startOffset: 0 as Offset, endOffsetMax: 0 as Offset, logStartOffset: 0 as Offset };

    expect(
      unreadAt(partition, reading, ErrorCode.CORRUPT_MESSAGE, { metadata: withoutRepairs(metadata) }),
    ).toMatchObject({ error });
    keeper.close();
  },
);

test('a leader whose log could not be opened hands over to a follower', async () => {
  const { time, metadata, partition, reader, keeperWith } = await setUp();
  const keeper = keeperWith(metadata);
  partition.replicas?.subscribe(reader, 0 as Offset, time.clock.monotonicMs());
  keeper.check(partition);
  await time.advance(10);
  const before = partition.state.leader;

  const partitions = new PartitionTable();
  partitions.goOffline(partition.topicId, index);
  const offline = new OfflineLeaders({ nodeId: leader, metadata, partitions, logger: silentLogger });
  offline.handOver();
  await time.advance(10);

  expect(before).toBe(leader);
  expect(partition.state).toMatchObject({ leader: follower, isr: [follower] });
  keeper.close();
});

test('FAULT-68: a leader that loses the first record of its epoch does not tell followers to remove older records', async () => {
  const { time, files, partition } = await setUp();
  append(partition);
  await time.advance(10);
  const leaderEpoch = (partition.leaderEpoch + 1) as LeaderEpoch;
  partition.takeRole({ ...partition.state, leaderEpoch, partitionEpoch: partition.state.partitionEpoch + 1 }, 1);

  files.faults.add({ operation: 'sync', effect: { kind: 'error', code: 'io' } });
  append(partition);
  await time.advance(10);
  const follower = { endOffset: 2 as Offset, lastEpoch: leaderEpoch, removedTombstonesEnd: 0 as Offset };

  expect([partition.log.state, partition.log.endOffset]).toEqual(['failed', 1]);
  expect(partition.rules.findDivergence(partition.log, follower)).toEqual({ leaderEpoch, endOffset: 1 });
});
