/** Brokers that get no new replicas, as during a decommission (KIP-1066). */
import { type BrokerId, ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import { ConfigResourceType, type MetadataImage, proposeMoves, topicByName } from '../../src/index.ts';
import { clusterOf, createTopics, newTopic, run } from '../cluster-of-tests.ts';

const id = (number: number): BrokerId => number as BrokerId;

const cordon = (broker: number, value = '*') =>
  ({
    kind: 'incrementalAlterConfigs',
    resources: [
      {
        type: ConfigResourceType.broker,
        name: String(broker),
        changes: [{ name: 'cordoned.log.dirs', operation: 'set', value }],
      },
    ],
    validateOnly: false,
  }) as const;

/** The brokers with replicas of a topic. */
const brokersOf = (image: MetadataImage, topic: string): readonly number[] =>
  [...new Set(topicByName(image, topic)?.partitions.flatMap(({ replicas }) => replicas))].sort();

const four = clusterOf([undefined, undefined, undefined, undefined]);
const cordoned = run(four, cordon(2)).image;

test('new partitions are placed on the other brokers', () => {
  const { image } = run(cordoned, createTopics(newTopic('t', { partitions: 12, replicationFactor: 3 })));

  expect(brokersOf(image, 't')).toEqual([1, 3, 4]);
});

test('a topic cannot have more replicas than the other brokers', () => {
  const { reply } = run(cordoned, createTopics(newTopic('t', { replicationFactor: 4 })));

  expect(reply.topics[0]?.outcome.code).toBe(ErrorCode.INVALID_REPLICATION_FACTOR);
});

test('without a replication factor, a topic is refused if fewer than three other brokers remain', () => {
  const { reply } = run(run(cordoned, cordon(3)).image, createTopics(newTopic('t', { replicationFactor: -1 })));

  expect(reply.topics[0]).toMatchObject({ outcome: { code: ErrorCode.INVALID_REPLICATION_FACTOR } });
});

test('a rebalance moves no replicas to the broker, until it may get new ones again', () => {
  const filled = run(cordoned, createTopics(newTopic('t', { partitions: 12, replicationFactor: 1 }))).image;

  expect(proposeMoves(filled, { kind: 'rebalance' })).toEqual({ ok: true, moves: [] });
  const again = proposeMoves(run(filled, cordon(2, '')).image, { kind: 'rebalance' });
  expect(again.ok && again.moves.map(({ to }) => to)).toEqual([[2], [2], [2]]);
});

test('a topic that gets fewer replicas loses those on the broker', () => {
  const filled = run(four, createTopics(newTopic('t', { partitions: 4, replicationFactor: 4 }))).image;

  const proposed = proposeMoves(run(filled, cordon(2)).image, {
    kind: 'replicationFactor',
    topic: 't',
    replicationFactor: 3,
  });

  expect(proposed.ok && proposed.moves.map(({ to }) => to.toSorted().join())).toEqual([
    '1,3,4',
    '1,3,4',
    '1,3,4',
    '1,3,4',
  ]);
});

test('a broker that was unregistered may get new replicas when it returns', () => {
  const { image } = run(cordoned, { kind: 'unregisterBroker', brokerId: id(2) });

  expect(image.configs.size).toBe(0);
});

test('single directories are refused', () => {
  const { reply } = run(four, cordon(2, '/data/logs'));

  expect(reply.resources[0]?.outcome.code).toBe(ErrorCode.INVALID_CONFIG);
});
