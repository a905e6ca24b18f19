/** A damaged replica gives up its records only while another one leads. INV-REPAIR-1. */
import { type BrokerEpoch, type BrokerId, ErrorCode, type PartitionIndex } from '@ottla/base';
import { expect, test } from 'vitest';
import { levelOf, type MetadataImage, topicByName } from '../../src/index.ts';
import { clusterOf, createTopics, newTopic, run } from '../cluster-of-tests.ts';

const partition = 0 as PartitionIndex;

function topicWith(configs: Record<string, string> = {}): MetadataImage {
  const assignments = [{ partition, replicas: [1, 2] as BrokerId[] }];
  const all = new Map(Object.entries({ 'min.insync.replicas': '2', ...configs }));
  const topic = newTopic('t', { partitions: -1, replicationFactor: -1, assignments, configs: all });
  return run(clusterOf([undefined, undefined]), createTopics(topic)).image;
}

const stateOf = (image: MetadataImage) => topicByName(image, 't')!.partitions[0]!;
const partitionIn = (image: MetadataImage) => ({ topicId: topicByName(image, 't')!.id, partition });

function withdraw(image: MetadataImage, id: number, { partitionEpoch } = stateOf(image)) {
  return run(image, { kind: 'withdrawReplica', ...partitionIn(image), brokerId: id as BrokerId, partitionEpoch });
}

/** Broker 1 proposes an ISR, from the state that it knows. */
function propose(image: MetadataImage, ids: readonly number[], { leaderEpoch, partitionEpoch } = stateOf(image)) {
  const isr = ids.map((id) => ({ brokerId: id as BrokerId, brokerEpoch: -1 as BrokerEpoch }));
  const { id: brokerId, epoch: brokerEpoch } = image.brokers.get(1 as BrokerId)!;
  const epochs = { brokerEpoch, leaderEpoch, partitionEpoch };
  return run(image, { kind: 'changePartition', ...partitionIn(image), brokerId, ...epochs, isr, recovering: false });
}

function fence(image: MetadataImage, id: number): MetadataImage {
  const { id: brokerId, epoch: brokerEpoch } = image.brokers.get(id as BrokerId)!;
  return run(image, { kind: 'setBrokerState', brokerId, brokerEpoch, fenced: true, shuttingDown: false }).image;
}

test('a withdrawn replica is neither in sync nor eligible, whichever it was', () => {
  const eligible = propose(topicWith(), [1]).image;

  expect(stateOf(eligible).eligibleLeaders).toEqual([2]);
  for (const image of [topicWith(), eligible])
    expect(stateOf(withdraw(image, 2).image)).toMatchObject({
      leader: 1,
      leaderEpoch: 1,
      isr: [1],
      eligibleLeaders: [],
    });
});

test('a proposal from before the withdrawal cannot add the emptied replica, although it was in no ISR', () => {
  const outside = propose(topicWith({ 'min.insync.replicas': '1' }), [1]).image;

  const late = propose(withdraw(outside, 2).image, [1, 2], stateOf(outside));

  expect(late.reply.outcome.code).toBe(ErrorCode.FENCED_LEADER_EPOCH);
});

const level6 = (image: MetadataImage): MetadataImage => ({
  ...image,
  cluster: { ...image.cluster, metadataLevel: levelOf('replicaRepairs') - 1 },
});

test.each([
  ['by the leader', () => withdraw(topicWith(), 1), ErrorCode.LEADER_NOT_AVAILABLE],
  ['without a leader', () => withdraw(fence(fence(topicWith(), 2), 1), 2), ErrorCode.LEADER_NOT_AVAILABLE],
  [
    'from the ISR with flush.policy=os',
    () => withdraw(topicWith({ 'flush.policy': 'os' }), 2),
    ErrorCode.LEADER_NOT_AVAILABLE,
  ],
  [
    'that is repeated',
    () => withdraw(withdraw(topicWith(), 2).image, 2, stateOf(topicWith())),
    ErrorCode.INVALID_UPDATE_VERSION,
  ],
  ['below its feature level', () => withdraw(level6(topicWith()), 2), ErrorCode.UNSUPPORTED_VERSION],
])('a withdrawal %s is refused', (_, attempt, code) => {
  expect(attempt()).toMatchObject({ records: [], reply: { outcome: { code } } });
});
