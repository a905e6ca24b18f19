/** Reassignments of replicas. FAULT-54: new replicas count when they are in the ISR, and a cancellation restores the old ones. */
import { type BrokerEpoch, type BrokerId, ErrorCode, type PartitionIndex } from '@ottla/base';
import { expect, test } from 'vitest';
import {
  decodeRecords,
  emptyImage,
  encodeRecords,
  levelOf,
  type MetadataImage,
  type PartitionState,
  reassignmentsIn,
  replayAll,
  snapshotRecords,
  topicByName,
} from '../../src/index.ts';
import { clusterOf, createTopics, newTopic, run } from '../cluster-of-tests.ts';
import { handedOver } from './handed-over.ts';

const ids = (...all: number[]): BrokerId[] => all as BrokerId[];

function topicOn(...replicas: number[]): MetadataImage {
  const assignments = [{ partition: 0 as PartitionIndex, replicas: ids(...replicas) }];
  const topic = newTopic('t', { partitions: -1, replicationFactor: -1, assignments });
  return run(clusterOf([undefined, undefined, undefined, undefined]), createTopics(topic)).image;
}

function partition(image: MetadataImage): PartitionState {
  const state = topicByName(image, 't')?.partitions[0];
  if (state === undefined) throw new Error('there is no partition');
  return state;
}

function reassign(image: MetadataImage, replicas: readonly number[] | undefined, allowReplicationFactorChange = true) {
  const partitions = [{ topic: 't', partition: 0, replicas: replicas as readonly BrokerId[] | undefined }];
  const { reply, ...result } = run(image, { kind: 'reassignPartitions', partitions, allowReplicationFactorChange });
  return { ...result, code: reply.partitions[0]?.outcome.code };
}

function changeIsr(image: MetadataImage, ...isr: number[]) {
  const { leader, leaderEpoch, partitionEpoch } = partition(image);
  return run(image, {
    kind: 'changePartition',
    topicId: topicByName(image, 't')!.id,
    partition: 0 as PartitionIndex,
    brokerId: leader,
    brokerEpoch: image.brokers.get(leader)!.epoch,
    leaderEpoch,
    partitionEpoch,
    isr: ids(...isr).map((brokerId) => ({ brokerId, brokerEpoch: -1 as BrokerEpoch })),
    recovering: false,
  });
}

test('FAULT-54: a partition gets two more replicas, and has them when both are in the ISR', () => {
  const begun = reassign(topicOn(1), [1, 2, 3]).image;
  const one = changeIsr(begun, 1, 2).image;
  const both = changeIsr(one, 1, 2, 3).image;

  expect(partition(begun)).toMatchObject({
    replicas: [1, 2, 3],
    isr: [1],
    reassignment: { adding: [2, 3], removing: [] },
  });
  expect(reassignmentsIn(one)).toMatchObject([{ topic: 't', partition: 0 }]);
  expect(partition(both)).toMatchObject({ replicas: [1, 2, 3], isr: [1, 2, 3], leader: 1 });
  expect(partition(both).reassignment).toBeUndefined();
});

test.each([
  ['moves', [3, 4], 2],
  ['gets another replica', [1, 2, 3], 3],
])(
  'partitions that are added while the first one %s have as many replicas as it has in the end',
  (_, replicas, count) => {
    const moving = reassign(topicOn(1, 2), replicas).image;

    const topics = [{ name: 't', count: 2, assignments: undefined }];
    const grown = run(moving, { kind: 'createPartitions', topics, validateOnly: false }).image;

    expect(topicByName(grown, 't')?.partitions[1]?.replicas).toHaveLength(count);
  },
);

test('the replicas of two unregistered brokers are replaced one after the other', () => {
  const unregister = (image: MetadataImage, id: number): MetadataImage =>
    run(image, { kind: 'unregisterBroker', brokerId: id as BrokerId }).image;
  const lost = unregister(unregister(topicOn(1, 2, 3), 2), 3);

  const first = reassign(lost, [1, 4, 3]);
  const second = reassign(first.image, [1, 4]);

  expect([first.code, second.code]).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
  expect(reassign(lost, [1, 9, 3]).code).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
  expect(partition(changeIsr(second.image, 1, 4).image).replicas).toEqual([1, 4]);
});

test('below the level of hand-overs, the ISR that ends a move replaces the leader at once', () => {
  const topic = topicOn(1, 2);
  const begun = reassign(
    { ...topic, cluster: { ...topic.cluster, metadataLevel: levelOf('handOvers') - 1 } },
    [3, 2],
  ).image;

  const { image, reply } = changeIsr(begun, 1, 2, 3);

  expect(partition(begun)).toMatchObject({
    replicas: [3, 2, 1],
    leader: 1,
    reassignment: { adding: [3], removing: [1] },
  });
  expect(reply.outcome.code).toBe(ErrorCode.NEW_LEADER_ELECTED);
  expect(partition(image)).toMatchObject({ replicas: [3, 2], isr: [2, 3], leader: 3, leaderEpoch: 1 });
});

test('fewer replicas, or another order, need no copy', () => {
  const fewer = handedOver(reassign(topicOn(1, 2, 3), [2, 3]).image);
  const reordered = reassign(topicOn(1, 2, 3), [3, 1, 2]).image;

  expect(partition(fewer)).toMatchObject({ replicas: [2, 3], isr: [2, 3], leader: 2 });
  expect(partition(reordered)).toMatchObject({ replicas: [3, 1, 2], leader: 1, leaderEpoch: 0 });
});

test('FAULT-54: a cancelled reassignment leaves the earlier replicas', () => {
  const begun = changeIsr(reassign(topicOn(1, 2), [3, 4]).image, 1, 2, 3).image;

  const cancelled = reassign(begun, undefined);

  expect(partition(cancelled.image)).toMatchObject({ replicas: [1, 2], isr: [1, 2], leader: 1 });
  expect(partition(cancelled.image).reassignment).toBeUndefined();
  expect(reassign(cancelled.image, undefined).code).toBe(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
});

test('a new reassignment replaces the current one, and a cancellation still restores the first replicas', () => {
  const first = reassign(topicOn(1, 2), [1, 3]).image;

  const second = reassign(first, [1, 4]).image;

  expect(partition(second)).toMatchObject({ replicas: [1, 4, 2], reassignment: { adding: [4], removing: [2] } });
  expect(partition(reassign(second, undefined).image).replicas).toEqual([1, 2]);
});

test('a cancellation that would remove the only complete replica is refused', () => {
  const begun = changeIsr(reassign(topicOn(1), [2, 3]).image, 1, 2).image;
  const fenced = run(begun, {
    kind: 'setBrokerState',
    brokerId: ids(1)[0]!,
    brokerEpoch: 1 as BrokerEpoch,
    fenced: true,
    shuttingDown: false,
  }).image;

  expect(partition(fenced)).toMatchObject({ leader: 2, isr: [2] });
  expect(reassign(fenced, undefined).code).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
});

test.each<[string, readonly number[], boolean, ErrorCode]>([
  ['without replicas', [], true, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
  ['to a broker twice', [1, 1], true, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
  ['to an unknown broker', [1, 9], true, ErrorCode.INVALID_REPLICA_ASSIGNMENT],
  ['that changes the number of replicas against the request', [1], false, ErrorCode.INVALID_REPLICATION_FACTOR],
])('a reassignment %s is refused', (_, replicas, mayResize, code) => {
  const { code: refused, records } = reassign(topicOn(1, 2), replicas, mayResize);

  expect(refused).toBe(code);
  expect(records).toEqual([]);
});

test('below level 4 nothing is reassigned', () => {
  const old = { ...topicOn(1), cluster: { clusterId: 'tests', metadataLevel: 3 } };

  expect(reassign(old, [2]).code).toBe(ErrorCode.UNSUPPORTED_VERSION);
});

test('a snapshot contains current reassignments', () => {
  const { image, records } = reassign(topicOn(1), [2]);

  const restored = replayAll(emptyImage, decodeRecords(encodeRecords(snapshotRecords(image))));

  expect(records.map(({ kind }) => kind)).toEqual(['partitionReassigning']);
  expect(partition(restored)).toEqual(partition(image));
});

test('a move ends without a replica that stays and is out of sync, when the new one is in sync', () => {
  const begun = reassign(changeIsr(topicOn(1, 2, 3), 1, 2).image, [1, 4, 3]).image;

  const ended = changeIsr(begun, 1, 2, 4).image;

  expect(partition(begun).reassignment).toEqual({ adding: [4], removing: [2] });
  expect(partition(ended)).toMatchObject({ replicas: [1, 4, 3], isr: [1, 4] });
  expect(partition(ended).reassignment).toBeUndefined();
});

test('a move to fewer replicas waits for all that stay, so that it leaves no partition with a single copy', () => {
  const begun = reassign(changeIsr(topicOn(1, 2, 3), 1, 2).image, [4, 3]).image;

  const copied = changeIsr(begun, 1, 2, 4).image;

  expect(partition(copied).isr).toEqual([1, 2, 4]);
  expect(partition(handedOver(changeIsr(copied, 1, 2, 4, 3).image)).replicas).toEqual([4, 3]);
});

function fence(image: MetadataImage, id: number): MetadataImage {
  const { id: brokerId, epoch: brokerEpoch } = image.brokers.get(id as BrokerId)!;
  return run(image, { kind: 'setBrokerState', brokerId, brokerEpoch, fenced: true, shuttingDown: false }).image;
}

function electPreferred(image: MetadataImage): MetadataImage {
  return run(image, { kind: 'electLeaders', election: 'preferred', partitions: undefined }).image;
}

test('a move away from the leader ends when the leader has handed over or is fenced', () => {
  const copied = changeIsr(reassign(topicOn(1, 2), [3, 2]).image, 1, 2, 3).image;

  expect(partition(copied)).toMatchObject({ leader: 1, isr: [1, 2, 3], reassignment: { removing: [1] } });
  for (const ended of [handedOver(copied), fence(copied, 1)])
    expect(partition(ended)).toMatchObject({ replicas: [3, 2], isr: [2, 3], leader: 3, leaderEpoch: 1 });
});

test('a new replica that leads hands over before a cancellation removes it', () => {
  const halfDone = changeIsr(reassign(topicOn(1, 2), [3, 4]).image, 1, 2, 3).image;

  const cancelled = reassign(handedOver(electPreferred(halfDone)), undefined).image;

  expect(partition(cancelled).leader).toBe(3);
  expect(reassign(cancelled, undefined).records).toEqual([]);
  for (const ended of [handedOver(cancelled), fence(cancelled, 3)]) {
    expect(partition(ended)).toMatchObject({ replicas: [1, 2], isr: [1, 2], leader: 1 });
    expect(reassignmentsIn(ended)).toEqual([]);
  }
});

test('a waiting election survives a snapshot and changes of the ISR, unless the preferred leader leaves it', () => {
  const waiting = electPreferred(reassign(topicOn(1, 2, 3), [2, 1, 3]).image);

  const restored = replayAll(emptyImage, decodeRecords(encodeRecords([...snapshotRecords(waiting)])));

  expect(partition(changeIsr(restored, 1, 2).image)).toMatchObject({ leader: 1, electsPreferred: true });
  for (const ended of [changeIsr(waiting, 1, 3).image, fence(waiting, 2), fence(waiting, 1), handedOver(waiting)])
    expect(partition(ended).electsPreferred).toBeUndefined();
});
