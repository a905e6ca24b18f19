/** A follower that receives the messages of its leader repeatedly or out of order, as after a reconnect. FAULT-59. */
import { type BrokerId, ErrorCode, type LeaderEpoch, type Offset, ThrottledLog } from '@ottla/base';
import { batchOf, other, startTestNode, storedBatches, type TestNode, testPartition } from '@ottla/broker/testing';
import type { ReplicaSubscription } from '@ottla/rpc';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { FollowedReplica } from '../../src/replication/followed-replica.ts';

let node: TestNode;
let subscriptions: ReplicaSubscription[];
let durable: number[];
let grantedBytes: number;

beforeEach(async () => {
  node = await startTestNode();
  subscriptions = [];
  durable = [];
  grantedBytes = 0;
});
afterEach(() => node.stop());

/** The replica, and the replicas that will subscribe again. */
async function follow(
  setAside = (): void => undefined,
): Promise<{ readonly replica: FollowedReplica; readonly retries: Set<FollowedReplica> }> {
  const retries = new Set<FollowedReplica>();
  const { clock } = node.time;
  const replica = new FollowedReplica(await testPartition(node, other), {
    nodeId: 2 as BrokerId,
    setAside: () => Promise.resolve().then(setAside),
    nextId: () => subscriptions.length + 1,
    subscribe: (subscription) => void subscriptions.push(subscription),
    unsubscribe: () => undefined,
    durable: (_, endOffset) => void durable.push(endOffset),
    grant: (bytes) => void (grantedBytes += bytes),
    retryLater: (one) => void retries.add(one),
    lacksSpace: () => false,
    wallMs: () => clock.wallMs(),
    logger: node.logger,
    problems: new ThrottledLog(node.logger, clock),
  });
  replica.subscribe();
  return { replica, retries };
}

/** A batch with one record, as the leader stores it at this offset. */
function stored(offset: number): Uint8Array {
  const batch = batchOf([`value ${offset}`]);
  const header = new DataView(batch.buffer, batch.byteOffset);
  header.setBigInt64(0, BigInt(offset));
  header.setInt32(12, 1);
  return batch;
}

function message(startOffset: number, ...offsets: number[]) {
  return { subscription: 1, batches: offsets.map(stored), remainingBytes: 0, arrivedMs: 0, startOffset };
}

test('FAULT-168: a follower stores no batch of its leader that is cut off or has a changed byte', async () => {
  const { replica, retries } = await follow();
  const whole = stored(0);
  // The checksum covers neither the base offset (bytes 0 to 7), which compaction may raise, nor the epoch (12 to 15).
  const positions = [...whole.keys()].filter((at) => (at > 7 && at < 12) || at > 15);
  const changed = positions.map((at) => whole.map((byte, index) => (index === at ? byte ^ 0x55 : byte)));

  for (const batch of [...changed, whole.subarray(0, 5), whole.subarray(0, -1)]) {
    replica.take({ ...message(0), batches: [batch] }, undefined);
    for (const one of retries) one.retry();
  }
  await node.time.advance(100);
  expect(replica.partition.log.endOffset).toBe(0);

  replica.take(message(0, 0), undefined);
  await node.time.advance(100);
  expect(replica.partition.log.endOffset).toBe(1);
});

test.each([
  ['that it has already', message(0, 0, 1)],
  ['after a gap', message(3, 3)],
])('FAULT-59: a follower does not append batches %s, and asks for the next ones', async (_, wrong) => {
  const { replica, retries } = await follow();
  replica.take(message(0, 0, 1), undefined);
  await node.time.advance(100);

  replica.take(wrong, undefined);
  for (const one of retries) one.retry();
  replica.take(message(2, 2), undefined);
  await node.time.advance(100);

  const { log } = replica.partition;
  const read = await log.read({
    startOffset: 0 as Offset,
    endOffsetMax: log.endOffset,
    bytesMax: 1e6,
    minOneBatch: true,
  });
  const bytes = read.kind === 'batches' ? Buffer.concat(read.chunks) : null;
  expect(subscriptions.map(({ endOffset }) => endOffset)).toEqual([0, 2]);
  expect(storedBatches(bytes).map(({ baseOffset }) => baseOffset)).toEqual([0, 1, 2]);
  expect(durable.at(-1)).toBe(3);
});

test.each([
  ['truncates its log when it has set records aside', 0, 1],
  ['keeps its records if the leader changes while it sets them aside (FAULT-916)', 1, 2],
])('a follower %s', async (_, elections, endOffset) => {
  const { replica } = await follow(() => {
    const { state } = replica.partition;
    replica.partition.takeRole({ ...state, leaderEpoch: (state.leaderEpoch + elections) as LeaderEpoch }, 1);
  });
  replica.take(message(0, 0, 1), undefined);
  await node.time.advance(100);
  replica.progressed({ subscription: 1, highWatermark: 2, logStartOffset: 0, removedTombstonesEnd: 0 });

  await node.settle(replica.diverged({ leaderEpoch: 1 as LeaderEpoch, endOffset: 1 as Offset }));

  expect(replica.partition.log.endOffset).toBe(endOffset);
  expect(subscriptions.at(-1)).toMatchObject({ endOffset, leaderEpoch: replica.partition.leaderEpoch });
});

test('a follower with a damaged batch ends its subscription at once, so that clients read from the leader', async () => {
  const { replica, retries } = await follow();
  replica.take(message(0, 0), undefined);
  await node.time.advance(100);
  replica.progressed({ subscription: 1, highWatermark: 1, logStartOffset: 0, removedTombstonesEnd: 0 });
  const { partition } = replica;

  partition.log.noteDamage({ file: 'a.log', reason: 'a test', endOffset: 1 });

  expect([...retries]).toEqual([replica]);
  expect(partition.checkEpoch(-1, true)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test('a follower whose disk fails once deletes the records of its leader after a pause', async () => {
  const { replica, retries } = await follow();
  replica.take(message(0, 0, 1), undefined);
  await node.time.advance(100);
  const { log } = replica.partition;
  node.files.faults.add({ operation: 'write', effect: { kind: 'error', code: 'io' } });

  replica.progressed({ subscription: 1, highWatermark: 2, logStartOffset: 2, removedTombstonesEnd: 0 });
  await node.time.advance(100);
  const afterFault = log.startOffset;
  for (const one of retries) one.retry();
  await node.time.advance(100);

  expect(afterFault).toBe(0);
  expect(log.startOffset).toBe(2);
  expect(subscriptions).toHaveLength(1);
});

test.each([
  ['is full', 'noSpace'],
  ['has failed', 'failed'],
] as const)('a follower whose disk %s returns the credit of lost records at once, and waits', async (_, state) => {
  const { replica, retries } = await follow();
  const lost = message(0, 0, 1);
  if (state === 'noSpace') node.files.capacityBytes = 0;
  else node.files.faults.add({ operation: 'sync', effect: { kind: 'error', code: 'io' } });

  replica.take(lost, undefined);
  await node.time.advance(100);

  expect(replica.partition.log).toMatchObject({ state, endOffset: 0 });
  expect(grantedBytes).toBe(lost.batches.reduce((sum, { length }) => sum + length, 0));
  expect([...retries]).toEqual([replica]);
});

test('a follower gets the records again that it has lost because its disk was full', async () => {
  const { replica, retries } = await follow();
  node.files.capacityBytes = 0;
  replica.take(message(0, 0, 1), undefined);
  await node.time.advance(100);

  node.files.capacityBytes = Number.POSITIVE_INFINITY;
  await node.settle(node.logManager.upkeep());
  for (const one of retries) one.retry();
  replica.take(message(0, 0, 1), undefined);
  await node.time.advance(100);

  expect(subscriptions.map(({ endOffset }) => endOffset)).toEqual([0, 0]);
  expect(durable.at(-1)).toBe(2);
});

test.each([
  ['at once that its leader cannot read a batch', ErrorCode.CORRUPT_MESSAGE, [1, 1]],
  ['only after a long time that its leader does not know the partition', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, [0, 1]],
])('a follower warns %s', async (_, code, expected) => {
  const { replica } = await follow();
  const hasWarned: number[] = [];

  for (const pauseMs of [100, 4000]) {
    for (let refusals = 0; refusals < 10; refusals += 1) {
      replica.refused(code);
      await node.time.advance(pauseMs);
      replica.retry();
    }
    hasWarned.push(Number(node.logger.events.some(({ event }) => event === 'replica.stalled')));
  }

  expect(hasWarned).toEqual(expected);
});
