/** The metadata after `ottla recover` and `ottla snapshot restore`. */
import { awaitsSharedEnd, type BrokerId, sharedEndOffset } from '@ottla/base';
import { expect, test } from 'vitest';
import {
  ConfigResourceType,
  configOf,
  emptyImage,
  type MetadataImage,
  replayAll,
  snapshotRecords,
  soleMemberImage,
  topicByName,
} from '../../src/index.ts';
import { clusterOf, createTopics, newTopic, run } from '../cluster-of-tests.ts';

const offsets = '__consumer_offsets';
const cluster = clusterOf([undefined, undefined, undefined, undefined]);
const [self = 0 as BrokerId] = cluster.brokers.keys();
const spread = { partitions: 4, replicationFactor: 3 };
const { image: lost } = run(cluster, createTopics(newTopic('orders', spread), newTopic(offsets, spread)));

/** As the node reads it from its new log. */
function continuedBy(id: number): MetadataImage {
  return replayAll(emptyImage, [...snapshotRecords(soleMemberImage(lost, id as BrokerId, 1_000))]);
}

function replicasOf(image: MetadataImage, topic: string): readonly (readonly number[])[] {
  return topicByName(image, topic)?.partitions.map(({ replicas }) => replicas) ?? [];
}

test('no lost broker stays registered, so none gets replicas of new topics', () => {
  expect(continuedBy(self).brokers.size).toBe(0);
});

test('all partitions of the offsets move to the node, but no partition of a user that had no replica there', () => {
  const image = continuedBy(self);
  const before = replicasOf(lost, 'orders');

  expect(replicasOf(image, offsets)).toEqual([[self], [self], [self], [self]]);
  expect(before.some((replicas) => !replicas.includes(self))).toBe(true);
  expect(replicasOf(image, 'orders')).toEqual(before.map((replicas) => (replicas.includes(self) ? [self] : replicas)));
});

test('the offsets are created again if the node was no broker', () => {
  expect(topicByName(continuedBy(99), offsets)).toBeUndefined();
});

test('a second recovery before the first start keeps the offsets', () => {
  expect(replicasOf(soleMemberImage(continuedBy(self), self, 2_000), offsets)).toHaveLength(4);
});

test('revisions continue above all earlier ones, and again with the first value of cluster.generation', () => {
  const image = continuedBy(self);
  const later = run(image, { kind: 'beginGeneration', generation: 1, nowMs: 2_000 }).image;

  expect([image.coordination.revision, later.coordination.revision]).toEqual([1_000_000, 2_000_000]);
});

test('a node that was cordoned takes new partitions again, because no other can', () => {
  const resource = { type: ConfigResourceType.broker, name: String(self) };
  const cordoned = replayAll(lost, [{ kind: 'configSet', resource, name: 'cordoned.log.dirs', value: '*' }]);

  expect(configOf(cordoned, resource).size).toBe(1);
  expect(configOf(soleMemberImage(cordoned, self, 1_000), resource).size).toBe(0);
});

test('a topic begins a new life, which shares with the lost one what the present leader reports first', () => {
  const image = continuedBy(self);
  const { id: topicId, partitions } = topicByName(image, 'orders')!;
  const { leaderEpoch } = partitions[0]!;
  const report = (epoch: number, endOffset: number) => ({ topicId, partition: 0, leaderEpoch: epoch, endOffset });
  const ends = [report(leaderEpoch - 1, 9), report(leaderEpoch, 5), report(leaderEpoch, 3)];

  const life = run(image, { kind: 'reportSharedEnds', ends }).image.topics.get(topicId)!.life!;

  expect(sharedEndOffset(life, topicId, 0)).toBe(5);
  expect([awaitsSharedEnd(life, 0), awaitsSharedEnd(life, 1)]).toEqual([false, true]);
  expect(soleMemberImage(lost, self, 2_000).topics.get(topicId)?.life?.id).not.toBe(life.id);
});
