/** The records of several partitions on one stream to a follower. FAULT-60: a large partition does not delay the others. */
import { type BrokerEpoch, ErrorCode, type LeaderEpoch, type Offset, type RpcStream } from '@ottla/base';
import { batchOf, other, self, startTestNode, type TestNode, testPartition, testTopicId } from '@ottla/broker/testing';
import type { MetadataImage } from '@ottla/metadata-core';
import type { ReplicaSubscription, ReplicateRequest, ReplicateResponse } from '@ottla/rpc';
import { type DeletedRecords, deletedEverywhere } from '@ottla/services';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Partition, PartitionTable, Purgatory } from '../../src/index.ts';
import { ReplicaFeed } from '../../src/replication/replica-feed.ts';
import { ReplicationThrottle } from '../../src/replication/replication-throttle.ts';

let node: TestNode;
let partitions: PartitionTable;
/** The partitions of the messages with records, in their order. */
let sent: number[];
/** The subscriptions that the leader has ended. */
let refused: number[];
/** The partitions that a follower can join. */
let joining: Partition[];

beforeEach(async () => {
  node = await startTestNode();
  partitions = new PartitionTable();
  sent = [];
  refused = [];
  joining = [];
});
afterEach(() => node.stop());

async function lead(index: number, values: readonly string[]): Promise<Partition> {
  const partition = await testPartition(node, self, index);
  partitions.addTopic(testTopicId, 'p').partitions[index] = partition;
  for (const value of values) append(partition, value);
  await node.time.advance(100);
  return partition;
}

function append(partition: Partition, value: string): void {
  const outcome = partition.append(batchOf({ values: [value], timestampMs: 0 }), 0);
  if (outcome.kind === 'refused') throw new Error(outcome.message);
}

/** A stream that has room for one message at a time. */
function feedOf(sharesMessages = true, messages: number[][] = []): ReplicaFeed {
  const stream: RpcStream<ReplicateResponse> = {
    write: ({ batches, refusals }) => {
      for (const { subscription } of batches) sent.push(subscription - 1);
      if (batches.length > 0) messages.push(batches.map(({ subscription }) => subscription - 1));
      for (const { subscription } of refusals) refused.push(subscription);
      return batches.length === 0;
    },
    pause: () => undefined,
    resume: () => undefined,
    end: () => undefined,
    abort: (error) => {
      throw error;
    },
  };
  const { clock, timers } = node.time;
  const nowMs = (): number => clock.monotonicMs();
  const image = (): MetadataImage => node.metadata.image();
  const throttle = new ReplicationThrottle({
    nodeId: self,
    image,
    defaults: { brokerId: self, texts: new Map() },
    nowMs,
  });
  const follower = { id: other, epoch: 1 as BrokerEpoch };
  return new ReplicaFeed(stream, follower, {
    partitions,
    timers,
    nowMs,
    throttle,
    sharesMessages: () => sharesMessages,
    sendsArrivalTimes: () => true,
    yieldsTo: () => false,
    mayJoin: (one) => void joining.push(one),
  });
}

function subscription(partition: number): ReplicaSubscription {
  const ends = { endOffset: 0, lastEpoch: -1, durableEndOffset: 0, removedTombstonesEnd: 0, startOffset: 0 };
  return { id: partition + 1, topicId: testTopicId, partition, leaderEpoch: 1, ...ends };
}

const request: ReplicateRequest = { unsubscribe: [], subscribe: [], durable: [], creditBytes: 1e9, lacksSpace: false };

test('FAULT-60: a partition with much to copy and one with little take turns', async () => {
  const large = 'x'.repeat(900_000);
  await lead(
    0,
    Array.from({ length: 10 }, () => large),
  );
  const small = await lead(1, []);
  const feed = feedOf();
  feed.take({ ...request, subscribe: [subscription(0), subscription(1)] });

  for (let turn = 0; turn < 12; turn += 1) {
    append(small, `value ${turn}`);
    await node.time.advance(10);
    feed.drained();
    await node.time.advance(10);
  }

  const turns = sent.join('');
  expect(turns).toContain('0101');
  expect(turns).not.toMatch(/000/);
  feed.close();
});

test.each([
  ['share a message', true, [[0, 1]]],
  ['have a message each if the follower may have an earlier version', false, [[0], [1]]],
])('the small reads of one turn %s', async (_, sharesMessages, expected) => {
  await lead(0, ['a']);
  await lead(1, ['b']);
  const messages: number[][] = [];
  const feed = feedOf(sharesMessages, messages);

  feed.take({ ...request, subscribe: [subscription(0), subscription(1)] });
  await node.time.advance(10);
  feed.drained();

  expect(messages).toEqual(expected);
  feed.close();
});

/** The follower has deleted these two records, and then its connection was lost. */
async function deleted(partition: Partition): Promise<ReplicaSubscription> {
  const feed = feedOf();
  feed.take({ ...request, subscribe: [subscription(0)] });
  feed.take({ ...request, durable: [{ subscription: 1, endOffset: 2, startOffset: 0 }] });
  await node.settle(partition.deleteRecordsBefore(2 as Offset));
  feed.close();
  return { ...subscription(0), endOffset: 2, lastEpoch: 1, durableEndOffset: 2, startOffset: 2 };
}

test('a deletion has ended when a follower without the records connects again', async () => {
  const partition = await lead(0, ['a', 'b']);
  const again = await deleted(partition);
  const waiting = new Purgatory(node.time);
  const results: DeletedRecords[] = [];
  const wanted = { partition, before: 2 as Offset, timeoutMs: 10_000 };
  void deletedEverywhere(waiting, wanted).then((result) => results.push(result));

  const feed = feedOf();
  feed.take({ ...request, subscribe: [again] });
  await node.time.advance(100);

  expect(results).toEqual([{ error: ErrorCode.NONE, logStartOffset: 2 }]);
  feed.close();
});

test('a follower without space gets no records, until it has space or the next ones are deleted', async () => {
  const partition = await lead(0, ['a', 'b']);
  const feed = feedOf();
  feed.take({ ...request, subscribe: [subscription(0)], lacksSpace: true });
  await node.time.advance(100);
  const without = [...sent];
  feed.take({ ...request, lacksSpace: false });
  await node.time.advance(100);

  expect(without).toEqual([]);
  expect(sent).toEqual([0]);
  expect(partition.log.endOffset).toBe(2 as Offset);
  feed.close();
});

test('FAULT-69: a follower with records that a new leader could not write compares the logs again', async () => {
  const partition = await lead(0, ['a', 'b']);
  node.files.capacityBytes = 0;
  append(partition, 'lost');
  partition.takeRole({ ...partition.state, leaderEpoch: 2 as LeaderEpoch, partitionEpoch: 2 }, 1);
  const feed = feedOf();
  const ends = { endOffset: 3, lastEpoch: 1, durableEndOffset: 3 };
  feed.take({ ...request, subscribe: [{ ...subscription(0), ...ends, leaderEpoch: 2 }] });
  await node.time.advance(100);
  node.files.capacityBytes = Number.POSITIVE_INFINITY;
  await node.settle(node.logManager.upkeep());

  for (const value of ['c', 'd']) append(partition, value);
  await node.time.advance(100);
  feed.take({ ...request, durable: [{ subscription: 1, endOffset: 3, startOffset: 0 }] });

  expect({ sent, refused, highWatermark: partition.highWatermark }).toEqual({
    sent: [],
    refused: [1],
    highWatermark: 2,
  });
  feed.close();
});

test('a follower that needs a damaged batch counts as blocked', async () => {
  await node.stop();
  node = await startTestNode({ tailCacheBytesMax: 0 });
  const partition = await lead(0, ['a', 'b']);
  node.files.flipBit(`/data/logs/${testTopicId}/0/00000000000000000000.log`, 65);

  const feed = feedOf();
  feed.take({ ...request, subscribe: [subscription(0)] });
  await node.time.advance(100);

  expect([partition.isDamaged, partition.replicas?.blocked]).toEqual([true, [other]]);
  feed.close();
});
