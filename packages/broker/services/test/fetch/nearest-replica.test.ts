/** Clients that name their rack read from the nearest replica (KIP-392): the choice of the leader, and the reads of a follower. */

import { Admission } from '@ottla/admission';
import {
  type BrokerEpoch,
  type BrokerId,
  ErrorCode,
  type LeaderEpoch,
  type Offset,
  type PartitionIndex,
  type TopicId,
} from '@ottla/base';
import { batchOf, noLogins, openAuthorizer, startTestNode, type TestNode, testCaller } from '@ottla/broker/testing';
import { defaultLogSettings } from '@ottla/log';
import type { Caller } from '@ottla/login';
import type { PartitionState } from '@ottla/metadata-core';
import { Partition, PartitionTable, Purgatory, type ReplicaReader, topicNamed } from '@ottla/partitions';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { BrokerMetrics, type FetchResult, FetchService } from '../../src/index.ts';

const topicId = 'a'.repeat(32) as TopicId;
const [self, near, alsoNear] = [7, 8, 9] as BrokerId[] as [BrokerId, BrokerId, BrokerId];
const racks = new Map([
  [self, 'here'],
  [near, 'there'],
  [alsoNear, 'there'],
]);

let node: TestNode;
let partition: Partition;
let fetch: FetchService;
/** Whether the metadata leader does not respond to this broker. */
let isSilent: boolean;

beforeEach(async () => {
  isSilent = false;
  node = await startTestNode({ syncMs: 1 });
  for (const [brokerId, rack] of racks)
    await node.settle(
      node.metadata.submit({
        kind: 'registerBroker',
        brokerId,
        incarnationId: String(brokerId).repeat(32),
        endpoints: (brokerId === alsoNear ? ['kafka'] : ['kafka', 'kafka:INSIDE', 'kafka:OUTSIDE']).map((name) => ({
          name,
          host: `broker-${brokerId}`,
          port: 9092,
          securityProtocol: 'PLAINTEXT',
        })),
        rack,
        fenced: false,
      }),
    );
  const log = await node.settle(node.logManager.create(topicId, 0 as PartitionIndex, defaultLogSettings));
  const { traffic, refusals } = new BrokerMetrics(node.metrics, node.time.clock);
  partition = new Partition(
    { topicId, topicName: 'p', index: 0 as PartitionIndex, log, traffic: traffic.of('p') },
    stateOf(self, 0),
    {
      nodeId: self,
      nowMs: () => node.time.clock.monotonicMs(),
      roleChanged: () => undefined,
    },
  );
  const partitions = new PartitionTable();
  partitions.addTopic(topicId, 'p').partitions[0] = partition;
  fetch = new FetchService({
    metadata: node.metadata,
    partitions,
    admission: new Admission({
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
    }),
    waiting: new Purgatory(node.time),
    refusals,
    soon: (task) => node.time.timers.soon(task),
    bytesMax: 1 << 20,
    readsFromNearest: true,
    isSilent: () => isSilent,
  });
});
afterEach(() => node.stop());

function stateOf(leader: BrokerId, epoch: number, isr: readonly BrokerId[] = [self, near, alsoNear]): PartitionState {
  return {
    replicas: [self, near, alsoNear],
    isr,
    eligibleLeaders: [],
    leader,
    leaderEpoch: epoch as LeaderEpoch,
    partitionEpoch: epoch,
    recovering: false,
  };
}

/** The result of a fetch; undefined while it waits. */
function read(
  rack: string,
  fetchOffset: number,
  maxWaitMs = 0,
  caller: Caller = testCaller,
): { readonly result: FetchResult | undefined } {
  const found: { result: FetchResult | undefined } = { result: undefined };
  const item = { topic: topicNamed('p'), partition: 0, fetchOffset, bytesMax: 1 << 20 };
  fetch.fetch(
    caller,
    {
      maxWaitMs,
      minBytes: 1,
      bytesMax: 1 << 20,
      isolation: 'readUncommitted',
      rack,
      partitions: [{ ...item, currentLeaderEpoch: -1, lastFetchedEpoch: -1 }],
    },
    ({ results }) => {
      found.result = results[0];
    },
  );
  return found;
}

/** Appends a record with the next offset, as the leader or as a follower. */
async function append(origin: 'client' | 'replica', offset = 0): Promise<void> {
  const batch = batchOf({ values: ['value'], timestampMs: 0 });
  new DataView(batch.buffer, batch.byteOffset).setBigInt64(0, BigInt(offset));
  if (origin === 'client') partition.append(batch, 0);
  else partition.log.append(batch, { leaderEpoch: 1 as LeaderEpoch, origin, nowMs: 0 });
  await node.time.advance(100);
}

/** A follower whose disk has everything up to this offset. */
function follow(follower: BrokerId, endOffset: number, startOffset = 0): void {
  const reader: ReplicaReader = {
    follower,
    brokerEpoch: 1 as BrokerEpoch,
    startOffset: startOffset as Offset,
    nextOffset: endOffset as Offset,
    lacksSpace: false,
    written: () => undefined,
    progressed: () => undefined,
    ended: () => undefined,
  };
  partition.replicas?.subscribe(reader, endOffset as Offset, 0);
}

test('a leader sends a client to the follower on its rack that has most records', async () => {
  partition.takeRole(stateOf(self, 1), 1);
  for (let count = 0; count < 3; count += 1) await append('client');
  follow(near, 2);
  follow(alsoNear, 3);

  expect(read('there', 1).result).toMatchObject({ error: ErrorCode.NONE, preferredReplica: alsoNear, bytes: 0 });
  expect(read('there', 3).result?.preferredReplica).toBe(alsoNear);
});

test('a client is sent only to a follower with the listener that it uses itself', async () => {
  partition.takeRole(stateOf(self, 1), 1);
  for (let count = 0; count < 3; count += 1) await append('client');
  follow(near, 2);
  follow(alsoNear, 3);
  const through = (name: string, isInterBroker = false): Caller => ({
    ...testCaller,
    listener: 'kafka',
    through: { name, isInterBroker },
  });

  expect(read('there', 1, 0, { ...testCaller, listener: 'kafka' }).result?.preferredReplica).toBe(alsoNear);
  expect(read('there', 1, 0, through('INSIDE', true)).result?.preferredReplica).toBe(alsoNear);
  expect(read('there', 1, 0, through('OUTSIDE')).result?.preferredReplica).toBe(near);
  for (const caller of [through('VPN'), { ...testCaller, listener: 'grpc' } as const])
    expect(read('there', 1, 0, caller).result).toMatchObject({ messages: 1 });
});

test('a leader serves clients without a rack, on its own rack and on unknown racks', async () => {
  partition.takeRole(stateOf(self, 1), 1);
  await append('client');
  follow(near, 1);
  follow(alsoNear, 1);

  for (const rack of ['', 'here', 'elsewhere']) {
    const { result } = read(rack, 0);
    expect(result?.preferredReplica).toBeUndefined();
    expect(result?.messages).toBe(1);
  }
});

test('a follower that is not in sync, or whose log begins later, is not selected', async () => {
  partition.takeRole(stateOf(self, 1, [self, alsoNear]), 1);
  await append('client');
  follow(near, 1);
  follow(alsoNear, 1, 1);

  expect(read('there', 0).result?.preferredReplica).toBeUndefined();
  expect(read('there', 1).result?.preferredReplica).toBe(alsoNear);
});

test('a follower serves clients with a rack up to its high watermark, while it is connected to the leader', async () => {
  partition.takeRole(stateOf(near, 1), 1);
  await append('replica', 0);
  await append('replica', 1);
  const before = read('here', 0).result?.error;
  partition.following.progressed(1 as Offset);

  expect(before).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  expect(read('here', 0).result).toMatchObject({ error: ErrorCode.NONE, messages: 1, highWatermark: 1 });
  expect(read('', 0).result?.error).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  partition.following.disconnected();
  expect(read('here', 0).result?.error).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test('FAULT-57: a fetch that waits at a follower ends when the high watermark advances, or the leader is lost', async () => {
  partition.takeRole(stateOf(near, 1), 1);
  await append('replica', 0);
  partition.following.progressed(0 as Offset);

  const first = read('here', 0, 10_000);
  const isWaiting = first.result === undefined;
  partition.following.progressed(1 as Offset);
  await node.time.advance(0);
  const second = read('here', 1, 10_000);
  partition.following.disconnected();
  await node.time.advance(0);

  expect(isWaiting).toBe(true);
  expect(first.result?.messages).toBe(1);
  expect(second.result?.error).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test('a follower without the offset sends the client back, and reports the range of its log to the leader', async () => {
  partition.takeRole(stateOf(near, 1), 1);
  await append('replica', 0);
  partition.following.progressed(1 as Offset);
  const reported: number[] = [];
  partition.following.onDurable = (endOffset) => void reported.push(endOffset);

  expect(read('here', 5).result?.error).toBe(ErrorCode.OFFSET_NOT_AVAILABLE);
  expect(reported).toEqual([1]);
});

test('a broker to which the metadata leader does not respond returns its records, and then sends readers away', async () => {
  partition.takeRole(stateOf(self, 1, [self]), 1);
  await append('client');
  isSilent = true;

  const found = read('', 0);
  const waiting = read('', 1, 500);
  await node.time.advance(400);
  const before = waiting.result;
  await node.time.advance(200);

  expect(found.result).toMatchObject({ error: ErrorCode.NONE, messages: 1 });
  expect(before).toBeUndefined();
  expect(waiting.result).toMatchObject({ error: ErrorCode.NOT_LEADER_OR_FOLLOWER, currentLeader: undefined });
});

test('a broker to which the metadata leader does not respond tells nobody that an offset behind its log is out of range', async () => {
  partition.takeRole(stateOf(self, 1, [self]), 1);
  await append('client');
  const before = read('', 5);
  await node.time.advance(10);
  isSilent = true;
  const whileSilent = read('', 5);
  await node.time.advance(10);

  expect(before.result?.error).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
  expect(whileSilent.result?.error).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test('an offset behind the log is out of range only if the metadata is current, also before a silence is noticed', async () => {
  partition.takeRole(stateOf(self, 1, [self]), 1);
  await append('client');
  await node.settle(node.metadata.stop());
  const found = read('', 5);
  await node.time.advance(10);

  expect(found.result?.error).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test('a partition without other replicas keeps its readers, although the metadata leader does not respond', async () => {
  partition.takeRole({ ...stateOf(self, 1, [self]), replicas: [self] }, 1);
  isSilent = true;

  expect(read('', 0).result?.error).toBe(ErrorCode.NONE);
});
