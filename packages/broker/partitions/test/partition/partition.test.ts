/** A partition with a real log: roles, waits, and FAULT-130: a log that ends with control batches. */

import { Admission } from '@ottla/admission';
import {
  type BrokerId,
  ErrorCode,
  type LeaderEpoch,
  type Offset,
  type PartitionIndex,
  type ProducerId,
  type TopicId,
} from '@ottla/base';
import {
  batchOf,
  noLogins,
  openAuthorizer,
  startTestNode,
  storedBatches,
  type TestNode,
  type TestNodeOptions,
  testCaller,
} from '@ottla/broker/testing';
import { defaultLogSettings } from '@ottla/log';
import type { PartitionState } from '@ottla/metadata-core';
import { nodeCrc32c } from '@ottla/platform-node';
import { buildEndTransactionBatch } from '@ottla/record-batch';
import { BrokerMetrics, type FetchReply, FetchService } from '@ottla/services';
import { expect, test } from 'vitest';
import { Partition, PartitionTable, Purgatory, topicNamed } from '../../src/index.ts';

const topicId = 'a'.repeat(32) as TopicId;
const self = 7 as BrokerId;
const other = 8 as BrokerId;

let partitionEpoch = 0;

/** Each state is newer than the one before. */
function stateOf(leader: BrokerId, leaderEpoch: number, isr: readonly BrokerId[] = [self]): PartitionState {
  partitionEpoch += 1;
  return {
    replicas: [self, other],
    isr,
    eligibleLeaders: [],
    leader,
    leaderEpoch: leaderEpoch as LeaderEpoch,
    partitionEpoch,
    recovering: false,
  };
}

async function setUp(
  options: TestNodeOptions = {},
): Promise<{ node: TestNode; partition: Partition; fetch: FetchService }> {
  const node = await startTestNode({ syncMs: 1, ...options });
  const log = await node.settle(node.logManager.create(topicId, 0 as PartitionIndex, defaultLogSettings));
  const context = {
    nodeId: self,
    nowMs: () => node.time.clock.monotonicMs(),
    roleChanged: () => undefined,
  };
  const { traffic, refusals } = new BrokerMetrics(node.metrics, node.time.clock);
  const identity = { topicId, topicName: 'p', index: 0 as PartitionIndex, log, traffic: traffic.of('p') };
  const partition = new Partition(identity, stateOf(self, 0), context);
  partition.takeRole(stateOf(self, 0), 1);
  const partitions = new PartitionTable();
  partitions.addTopic(topicId, 'p').partitions[0] = partition;
  const admission = new Admission({
    ...noLogins(node.time),
    authorizer: openAuthorizer(),
    quotas: { clock: node.time.clock, metrics: node.metrics, samples: 11, sampleMs: 1000 },
    connectionsMax: 1,
    connectionsPerAddressMax: 1,
    requestMemoryBytes: 1 << 20,
    readAheadMemoryBytes: 1 << 20,
    responseMemoryBytes: 1 << 20,
    pendingWrites: { bytes: 0, whenAtMost: () => undefined },
    pendingWriteBytesMax: 1 << 20,
  });
  const waiting = new Purgatory(node.time);
  const fetch = new FetchService({
    metadata: node.metadata,
    partitions,
    admission,
    waiting,
    refusals,
    soon: (task) => node.time.timers.soon(task),
    bytesMax: 1 << 20,
    readsFromNearest: false,
    isSilent: () => false,
  });
  return { node, partition, fetch };
}

interface Heard {
  readonly outcomes: (ErrorCode | 'stored')[];
  acknowledged(slot: number): void;
  rejected(slot: number, code: ErrorCode): void;
}

function listen(): Heard {
  const outcomes: (ErrorCode | 'stored')[] = [];
  return {
    outcomes,
    acknowledged: () => void outcomes.push('stored'),
    rejected: (_, code) => void outcomes.push(code),
  };
}

function produce(partition: Partition, value: string, acks: 'all' | 'leader' = 'all'): Heard {
  const heard = listen();
  const outcome = partition.append(batchOf({ values: [value], timestampMs: 0 }), 0, { acks, waiter: heard });
  if (outcome.kind === 'refused') throw new Error(outcome.message);
  return heard;
}

test('FAULT-130 readers advance past control batches at the end of the log', async () => {
  const { node, partition, fetch } = await setUp();
  produce(partition, 'a');
  const producer = { producerId: 3 as ProducerId, producerEpoch: 0 };
  const control = buildEndTransactionBatch({ kind: 'commit', coordinatorEpoch: 0 }, producer, {
    timestampMs: 0,
    crc32c: nodeCrc32c,
  });
  const marked = partition.append(control, 0, { writer: 'transactionMarker' });
  await node.time.advance(100);
  const ask = (fetchOffset: number): FetchReply['results'][number] => {
    let found: FetchReply | undefined;
    const item = {
      topic: topicNamed('p'),
      partition: 0,
      fetchOffset,
      bytesMax: 1 << 20,
      currentLeaderEpoch: -1,
      lastFetchedEpoch: -1,
    };
    const request = {
      maxWaitMs: 0,
      minBytes: 1,
      bytesMax: 1 << 20,
      isolation: 'readUncommitted',
      partitions: [item],
    } as const;
    fetch.fetch(testCaller, request, (reply) => void (found = reply));
    return found!.results[0]!;
  };

  const tail = ask(1);
  const last = storedBatches(Buffer.concat(tail.chunks)).at(-1)!;

  expect(marked.kind).toBe('appended');
  expect(last.lastOffset).toBe(1);
  expect(ask(last.lastOffset + 1)).toMatchObject({ error: ErrorCode.NONE, bytes: 0, highWatermark: 2 });
  await node.stop();
});

/** Appends a record of producer 3 in a transaction, or a marker that ends it. */
function transact(partition: Partition, step: number | 'commit' | 'abort'): void {
  const producer = { producerId: 3 as ProducerId, producerEpoch: 0 };
  const bytes =
    typeof step === 'number'
      ? batchOf({ values: ['x'.repeat(1000)], producer: { id: 3, epoch: 0, sequence: step }, transactional: true })
      : buildEndTransactionBatch({ kind: step, coordinatorEpoch: 0 }, producer, { timestampMs: 0, crc32c: nodeCrc32c });
  const outcome = partition.append(bytes, 0, { writer: 'coordinator' });
  if (outcome.kind === 'refused') throw new Error(outcome.message);
}

/** Begins a read_committed fetch at offset 0. The list gets its result. */
function fetchCommitted(fetch: FetchService, minBytes: number): FetchReply['results'][number][] {
  const results: FetchReply['results'][number][] = [];
  const limits = { bytesMax: 1 << 20, minBytes, maxWaitMs: 30_000 };
  const item = {
    topic: topicNamed('p'),
    partition: 0,
    fetchOffset: 0,
    bytesMax: 1 << 20,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
  };
  fetch.fetch(
    testCaller,
    { ...limits, isolation: 'readCommitted', partitions: [item] },
    (reply) => void results.push(...reply.results),
  );
  return results;
}

test('a waiting read_committed fetch returns when a marker releases its bytes, however small the marker is', async () => {
  const { node, partition, fetch } = await setUp();
  const results = fetchCommitted(fetch, 1000);
  transact(partition, 0);
  await node.time.advance(10);
  const whileOpen = results.length;

  transact(partition, 'commit');
  const whileUncommitted = partition.readEnd('readCommitted');
  await node.time.advance(10);

  expect([whileOpen, whileUncommitted]).toEqual([0, 0]);
  expect(results).toMatchObject([{ lastStableOffset: 2, messages: 2 }]);
  await node.stop();
});

test('a slow read returns no aborted batch whose transaction was deleted meanwhile', async () => {
  const { node, partition, fetch } = await setUp({ tailCacheBytesMax: 0, readMs: () => 500 });
  partition.log.configure({ ...defaultLogSettings, segmentBytes: 1200 });
  for (const step of [0, 'abort', 1, 'commit'] as const) transact(partition, step);
  await node.time.advance(100);

  const results = fetchCommitted(fetch, 1);
  await node.time.advance(1);
  await node.settle(partition.deleteRecordsBefore(2 as Offset));
  const whileDeleting = results.length;
  await node.time.advance(2000);

  expect(whileDeleting).toBe(0);
  expect(results).toMatchObject([{ error: ErrorCode.OFFSET_OUT_OF_RANGE, bytes: 0 }]);
  await node.stop();
});

test('a read that a deletion overtakes reports no log start above its records (FAULT-923)', async () => {
  const { node, partition, fetch } = await setUp({ tailCacheBytesMax: 0, readMs: () => 500 });
  for (const value of ['a', 'b', 'c']) produce(partition, value);
  await node.time.advance(100);

  const results = fetchCommitted(fetch, 1);
  await node.time.advance(1);
  await node.settle(partition.deleteRecordsBefore(2 as Offset));
  const whileDeleting = results.length;
  await node.time.advance(2000);

  expect(whileDeleting).toBe(0);
  expect(results).toMatchObject([{ error: ErrorCode.NONE, messages: 3, logStartOffset: 0, highWatermark: 3 }]);
  await node.stop();
});

test('a leader that loses its leadership rejects waiting requests, and accepts new ones only when it leads again', async () => {
  const { node, partition } = await setUp();
  const waiting = produce(partition, 'a');

  partition.takeRole(stateOf(other, 1), 1);
  const checked = [partition.isLeader, partition.checkEpoch(-1)];
  await node.time.advance(100);
  partition.takeRole(stateOf(self, 2), 1);
  const again = produce(partition, 'b');
  await node.time.advance(100);

  expect(waiting.outcomes).toEqual([ErrorCode.NOT_LEADER_OR_FOLLOWER]);
  expect(checked).toEqual([false, ErrorCode.NOT_LEADER_OR_FOLLOWER]);
  expect(again.outcomes).toEqual(['stored']);
  expect([partition.checkEpoch(1), partition.checkEpoch(2), partition.checkEpoch(3)]).toEqual([
    ErrorCode.FENCED_LEADER_EPOCH,
    ErrorCode.NONE,
    ErrorCode.UNKNOWN_LEADER_EPOCH,
  ]);
  await node.stop();
});

test('a restarted leader does not lead in the epoch of its earlier process', async () => {
  const { node, partition: earlier } = await setUp();
  const { log, traffic } = earlier;
  let isRegistered = false;
  const partition = new Partition(
    { topicId, topicName: 'p', index: 0 as PartitionIndex, log, traffic },
    stateOf(self, 0),
    {
      nodeId: self,
      nowMs: () => 0,
      roleChanged: () => undefined,
      isRegistered: () => isRegistered,
    },
  );

  partition.takeRole(stateOf(self, 0), 1);
  const before = partition.isLeader;
  isRegistered = true;
  partition.takeRole(stateOf(self, 1), 1);

  expect([before, partition.isLeader]).toEqual([false, true]);
  await node.stop();
});

test('acks=all waits for another replica in the ISR, acks=1 does not', async () => {
  const { node, partition } = await setUp();
  partition.takeRole(stateOf(self, 0, [self, other]), 1);

  const all = produce(partition, 'a', 'all');
  const leader = produce(partition, 'b', 'leader');
  await node.time.advance(100);
  const before = [[...all.outcomes], [...leader.outcomes], partition.highWatermark];
  partition.takeRole(stateOf(self, 0, [self]), 1);

  expect(before).toEqual([[], ['stored'], 0]);
  expect([all.outcomes, partition.highWatermark]).toEqual([['stored'], 2]);
  expect(partition.waiting).toEqual({ appends: 0, reads: 0 });
  await node.stop();
});

test('with too few replicas in the ISR, acks=all is refused before the write', async () => {
  const { node, partition } = await setUp();

  partition.requireReplicas(2);

  expect(partition.hasEnoughReplicas).toBe(false);
  partition.requireReplicas(1);
  expect(partition.hasEnoughReplicas).toBe(true);
  await node.stop();
});

test('FAULT-16 a leader that is elected again returns only records that its disk has confirmed', async () => {
  const { node, partition } = await setUp();
  produce(partition, 'a');

  partition.takeRole(stateOf(other, 1), 1);
  partition.takeRole(stateOf(self, 2), 1);
  const shown = [partition.log.durableEndOffset, partition.highWatermark, partition.readEnd('readUncommitted')];
  const again = produce(partition, 'b', 'leader');
  const early = again.outcomes.slice();
  await node.time.advance(100);

  expect(shown).toEqual([0, 0, 0]);
  expect(early).toEqual([]);
  expect([again.outcomes, partition.highWatermark]).toEqual([['stored'], 2]);
  await node.stop();
});

test.each(['all', 'leader'] as const)(
  'FAULT-86 a duplicate is acknowledged only when the original batch is durable (acks=%s)',
  async (acks) => {
    const { node, partition } = await setUp();
    const bytes = (): Uint8Array =>
      batchOf({
        values: ['a'],
        timestampMs: 0,
        producer: { id: 3, epoch: 0, sequence: 0 },
      });
    // The first request was cancelled: only the duplicate is waiting.
    partition.append(bytes(), 0);
    const heard = listen();
    const repeated = partition.append(bytes(), 0, { acks, waiter: heard });
    if (repeated.kind !== 'duplicate') throw new Error(repeated.kind);

    const early = heard.outcomes.slice();
    const durable = partition.log.durableEndOffset;
    await node.time.advance(100);

    expect([durable, early]).toEqual([0, []]);
    expect(heard.outcomes).toEqual(['stored']);
    await node.stop();
  },
);
