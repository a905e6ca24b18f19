/**
 * Below level 4 of metadata.version, a second replica is refused, because brokers of older versions would never update
 * it.
 */
import { type BrokerId, ErrorCode, type PartitionIndex } from '@ottla/base';
import { expect, test } from 'vitest';
import { levelOf, type MetadataImage, type NewTopic, topicByName } from '../../src/index.ts';
import { clusterOf, context, createTopics, newTopic, run } from '../cluster-of-tests.ts';

const three = clusterOf([undefined, undefined, undefined]);
const replicationLevel = levelOf('replication');
const atLevel = (metadataLevel: number): MetadataImage => ({
  ...three,
  cluster: { clusterId: 'tests', metadataLevel },
});
const level3 = atLevel(replicationLevel - 1);
const ids = (...all: number[]): BrokerId[] => all as BrokerId[];
const byHand = (...lists: number[][]): Partial<NewTopic> => ({
  partitions: -1,
  replicationFactor: -1,
  assignments: lists.map((replicas, index) => ({ partition: index as PartitionIndex, replicas: ids(...replicas) })),
});
const ofTwo = new Map([['default.replication.factor', '2']]);

const requests: [string, Partial<NewTopic>, ReadonlyMap<string, string>][] = [
  ['in the request', { replicationFactor: 2 }, new Map()],
  ['of default.replication.factor', { replicationFactor: -1 }, ofTwo],
  ['in an assignment', byHand([2, 3]), new Map()],
];

test.each(requests)('at level 3 a second replica %s is refused with advice, and nothing changes', (_, more, texts) => {
  const { reply, records } = run(level3, createTopics(newTopic('t', more)), context(texts));

  const refused = reply.topics[0]?.outcome;
  expect(refused?.code).toBe(ErrorCode.INVALID_REPLICATION_FACTOR);
  expect(refused?.message).toBe(
    'The replication factor is 2, but a partition has one replica at level 3 of metadata.version. ' +
      'Raise it to 4 once every node runs this version.',
  );
  expect(records).toEqual([]);
});

test.each(requests)('at level 4 a topic gets the second replica %s', (_, more, texts) => {
  const { reply } = run(atLevel(replicationLevel), createTopics(newTopic('t', more)), context(texts));

  expect(reply.topics[0]).toMatchObject({ outcome: { code: ErrorCode.NONE }, replicationFactor: 2 });
});

test('at level 3 a new partition cannot be assigned to two brokers', () => {
  const { image } = run(level3, createTopics(newTopic('t')));
  const topics = [{ name: 't', count: 2, assignments: [ids(1, 2)] }];

  const { reply, records } = run(image, { kind: 'createPartitions', topics, validateOnly: false });

  expect(reply.topics[0]?.outcome.code).toBe(ErrorCode.INVALID_REPLICATION_FACTOR);
  expect(records).toEqual([]);
});

test('at level 3 a topic can have one replica in the request, by default and in an assignment', () => {
  for (const more of [{ replicationFactor: 1 }, { replicationFactor: -1 }, byHand([2])]) {
    const { reply } = run(level3, createTopics(newTopic('t', more)));
    expect(reply.topics[0]).toMatchObject({ outcome: { code: ErrorCode.NONE }, replicationFactor: 1 });
  }
});

test('a topic of level 3 keeps its replicas when the level is raised', () => {
  const { image } = run(level3, createTopics(newTopic('t')));
  const updates = [{ name: 'metadata.version', level: replicationLevel }];

  const raised = run(image, { kind: 'updateFeatures', updates, validateOnly: false });

  expect(raised.reply.updates[0]?.outcome.code).toBe(ErrorCode.NONE);
  expect(topicByName(raised.image, 't')).toEqual(topicByName(image, 't'));
});
