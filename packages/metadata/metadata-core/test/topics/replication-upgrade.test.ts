/** An internal topic that was created before the cluster had three brokers. */
import type { BrokerEpoch, BrokerId, PartitionIndex } from '@ottla/base';
import { expect, test } from 'vitest';
import { configOf, type MetadataImage, replicationUpgrade, topicByName } from '../../src/index.ts';
import { clusterOf, context, createTopics, newTopic, run } from '../cluster-of-tests.ts';

const offsets = '__consumer_offsets';
const nextStep = (image: MetadataImage, texts: [string, string][] = []) =>
  replicationUpgrade(image, offsets, context(new Map(texts)));

function withOneReplica(brokers: number): MetadataImage {
  const cluster = clusterOf(Array.from({ length: brokers }, () => undefined));
  return run(cluster, createTopics(newTopic(offsets, { partitions: 2 }))).image;
}

/** The leaders add all replicas to the ISR. */
function synced(image: MetadataImage): MetadataImage {
  const topic = topicByName(image, offsets)!;
  return topic.partitions.reduce(
    (before, { leader, leaderEpoch, partitionEpoch, replicas }, index) =>
      run(before, {
        kind: 'changePartition',
        topicId: topic.id,
        partition: index as PartitionIndex,
        brokerId: leader,
        brokerEpoch: before.brokers.get(leader)!.epoch,
        leaderEpoch,
        partitionEpoch,
        isr: replicas.map((brokerId: BrokerId) => ({ brokerId, brokerEpoch: -1 as BrokerEpoch })),
        recovering: false,
      }).image,
    image,
  );
}

test('it gets three replicas, and min.insync.replicas when they are in sync', () => {
  const first = run(withOneReplica(3), nextStep(withOneReplica(3))!).image;
  const copied = synced(first);
  const second = run(copied, nextStep(copied)!).image;

  expect(nextStep(first)).toBeUndefined();
  expect(topicByName(second, offsets)?.partitions.map(({ isr }) => isr.length)).toEqual([3, 3]);
  expect(configOf(second, { type: 2, name: offsets }).get('min.insync.replicas')).toBe('2');
  expect(nextStep(second)).toBeUndefined();
});

test('it stays as it is with two brokers, or if default.replication.factor is 1', () => {
  expect(nextStep(withOneReplica(2))).toBeUndefined();
  expect(nextStep(withOneReplica(3), [['default.replication.factor', '1']])).toBeUndefined();
  expect(nextStep(clusterOf([undefined]))).toBeUndefined();
});

test('it gets the replication factor of its own setting when there are enough brokers', () => {
  const stepWith = (brokers: number) => replicationUpgrade(withOneReplica(brokers), offsets, context(new Map()), 2);

  expect(stepWith(1)).toBeUndefined();
  expect(stepWith(2)).toMatchObject({ partitions: [{ replicas: { length: 2 } }, { replicas: { length: 2 } }] });
});
