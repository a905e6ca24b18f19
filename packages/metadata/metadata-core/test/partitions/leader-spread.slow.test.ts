/** The leaders of a lost broker or rack are spread over the others, as far as the replicas allow. */
import type { BrokerId, PartitionIndex } from '@ottla/base';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeRecords, encodeRecords, levelOf, type MetadataImage, type NewTopic } from '../../src/index.ts';
import { electionsPerBalanceMax } from '../../src/limits.ts';
import { clusterOf, context, createTopics, incarnation, newTopic, run } from '../cluster-of-tests.ts';
import { handedOver } from './handed-over.ts';
import {
  balanced,
  busiest,
  type ClusterShape,
  caughtUp,
  clusterWith,
  lose,
  optimum,
  partitionsOf,
  withBrokerState,
} from './outages.ts';

const repeated = <Item>(count: number, item: Item): Item[] => Array.from({ length: count }, () => item);
const most = (image: MetadataImage): number => busiest(partitionsOf(image));
const leadersOf = (image: MetadataImage): number[] => partitionsOf(image).map(({ leader }) => leader);
const balance = { kind: 'balanceLeaders' } as const;

/** Six brokers and 60 topics of three partitions. Without one broker, an even share is 36. */
const small: ClusterShape = { racks: repeated(6, undefined), topics: repeated(60, 3), placement: 'adjacent', seed: 1 };
const adjacent = clusterWith(small);

function byHand(name: string, lists: readonly (readonly number[])[], configs = new Map<string, string>()): NewTopic {
  const assignments = lists.map((replicas, index) => ({
    partition: index as PartitionIndex,
    replicas: replicas as BrokerId[],
  }));
  return newTopic(name, { partitions: -1, replicationFactor: -1, assignments, configs });
}

test.each(['crash', 'silence', 'clean stop'] as const)(
  'FAULT-314: after a %s, no neighbour inherits all partitions of many small topics',
  (failure) => {
    const spread = clusterWith({ ...small, placement: 'spread' });
    for (const lost of [1, 2, 3, 4, 5, 6]) {
      const { image, using } = lose(adjacent, [lost], failure);

      expect(most(lose(spread, [lost], failure).image)).toBeLessThanOrEqual(1.15 * 36);
      expect(most(balanced(image, using).image)).toBeLessThanOrEqual(1.15 * 36);
    }
  },
);

test('FAULT-314: each broker is the first follower of each other one in small topics', () => {
  const pairs = (image: MetadataImage): number =>
    new Set(partitionsOf(image).map(({ replicas }) => `${replicas[0]} ${replicas[1]}`)).size;

  expect([pairs(adjacent), pairs(clusterWith({ ...small, placement: 'spread' }))]).toEqual([6, 30]);
});

test.each(['adjacent', 'spread'] as const)('the leaders of a lost rack are spread, with %s replicas', (placement) => {
  const racks = 'abcdabcdabcd'.split('');
  const { image } = lose(clusterWith({ ...small, racks, topics: repeated(120, 3), placement }), [1, 5, 9]);

  expect(most(balanced(image).image)).toBeLessThanOrEqual(1.15 * 40);
});

test('the busiest broker is within 10 % of an even share, or no choice of leaders is better', async () => {
  const shapes = fc.record({
    racks: fc.array(fc.constantFrom('a', 'b', 'c', 'd', undefined), { minLength: 4, maxLength: 9 }),
    topics: fc.oneof(
      fc.array(fc.integer({ min: 1, max: 12 }), { minLength: 1, maxLength: 30, size: 'max' }),
      fc.integer({ min: 1, max: 60 }).map((count) => repeated(count, 1)),
      fc.integer({ min: 1, max: 60 }).map((count) => [count]),
    ),
    placement: fc.constantFrom('adjacent', 'spread'),
    seed: fc.nat(),
    replicationFactor: fc.integer({ min: 2, max: 4 }),
  });
  const failures = fc.constantFrom('crash', 'silence', 'clean stop');
  const property = fc.property(shapes, failures, fc.boolean(), (shape, failure, isRack) => {
    const before = clusterWith(shape);
    const ofRack = shape.racks.flatMap((rack, index) => (rack === shape.racks[0] ? [index + 1] : []));
    const lost = isRack ? ofRack.slice(0, shape.replicationFactor - 1) : [1];
    const old = partitionsOf(before);
    fc.pre(old.some(({ leader }) => lost.includes(leader)));
    const candidates: number[][] = old.map(({ replicas }) => replicas.filter((id) => !lost.includes(id)));
    const share = old.length / (shape.racks.length - lost.length);
    const allowed = Math.max(Math.ceil(share), 1.1 * share);

    const { image, using } = lose(before, lost, failure);
    const after = balanced(image, using);

    // A failover moves only the leaders that it must.
    const forced: number[][] = old.map(({ leader }, index) => (lost.includes(leader) ? candidates[index]! : [leader]));
    expect(leadersOf(image).filter((leader, index) => !forced[index]!.includes(leader))).toEqual([]);
    // With several larger topics, it puts their evenness before that of the totals.
    const hasOneGoal = shape.topics.length === 1 || shape.topics.every((count) => count === 1);
    if (lost.length === 1 && hasOneGoal) expect(most(image)).toBeLessThanOrEqual(Math.max(allowed, optimum(forced)));
    expect(leadersOf(after.image).filter((leader, index) => !candidates[index]!.includes(leader))).toEqual([]);
    expect(most(after.image)).toBeLessThanOrEqual(Math.max(allowed, optimum(candidates)));
  });

  await fc.assert(property, { numRuns: 100 });
});

test('FAULT-315: brokers that are out of service are no spare capacity, and an empty one blocks nothing', () => {
  const empty = { kind: 'registerBroker', endpoints: [], rack: undefined } as const;
  const withSeventh = (fenced: boolean): MetadataImage =>
    run(adjacent, { ...empty, brokerId: 7 as BrokerId, incarnationId: incarnation(7), fenced }).image;
  const afterLoss = (image: MetadataImage): MetadataImage => balanced(lose(image, [1]).image).image;

  expect(leadersOf(afterLoss(withSeventh(true)))).toEqual(leadersOf(afterLoss(adjacent)));
  expect(most(afterLoss(withSeventh(false)))).toBe(36);
});

test('FAULT-316: thousands of leaders are spread in full batches', () => {
  // Each topic is on the brokers 1, 2, 3 and 2, 3, 4.
  const topics = Array.from({ length: 1_500 }, (_, index) =>
    newTopic(`t${index}`, { partitions: 2, replicationFactor: 3 }),
  );
  const { image } = lose(run(clusterOf(small.racks), createTopics(...topics)).image, [1]);

  const after = balanced(image);

  expect(most(after.image)).toBe(3_000 / 3);
  expect(after.batches).toHaveLength(2);
  // A batch ends before a chain of moves that does not fit.
  expect(after.batches[0]).toBeGreaterThan(0.9 * electionsPerBalanceMax);
  expect(after.batches[0]).toBeLessThanOrEqual(electionsPerBalanceMax);
});

test('FAULT-316: preferred leaders return in full batches', () => {
  const before = clusterWith({ ...small, racks: repeated(3, undefined), topics: repeated(150, 30) });

  const { batches } = balanced(caughtUp(withBrokerState(lose(before, [1]).image, 1)));

  expect(batches).toEqual([electionsPerBalanceMax, 1_500 - electionsPerBalanceMax]);
});

test('FAULT-317: each topic is evened out, although the totals would be even without that', () => {
  const ofFailed = repeated(4, [1, 2, 3]);
  const topics = [
    byHand('a', [...ofFailed, ...repeated(4, [2, 3, 1])]),
    byHand('b', [...ofFailed, ...repeated(4, [3, 2, 1])]),
  ];

  const { image } = lose(run(clusterOf(repeated(3, undefined)), createTopics(...topics)).image, [1]);

  expect([...image.topics.values()].map(({ partitions }) => busiest(partitions))).toEqual([4, 4]);
});

test('FAULT-317: large topics stay even while the small ones are spread', () => {
  const { image } = lose(clusterWith({ ...small, topics: [60, 30, ...small.topics] }), [1]);

  const large = [...balanced(image).image.topics.values()].filter(({ partitions }) => partitions.length > 3);

  expect(large).toHaveLength(2);
  for (const { partitions } of large) expect(busiest(partitions)).toBeLessThanOrEqual(partitions.length / 5 + 1);
});

test('FAULT-318: the spread stays until the lost broker is in sync again, and then all preferred leaders return', () => {
  const strict = context(new Map([['leader.imbalance.per.broker.percentage', '0']]));
  const spread = balanced(lose(adjacent, [1]).image);
  const lagging = withBrokerState(spread.image, 1);

  expect(spread.batches).toHaveLength(1);
  expect(balanced(spread.image, strict).batches).toEqual([]);
  expect(most(balanced(lagging, strict).image)).toBeLessThanOrEqual(most(spread.image));
  expect(leadersOf(balanced(caughtUp(lagging)).image)).toEqual(leadersOf(adjacent));
});

test('without an outage, uneven preferred leaders stay', () => {
  expect(run(clusterWith({ ...small, topics: [2, 2, 2, 2, 2, 2] }), balance).records).toEqual([]);
});

test('a preferred leader that an operator has named keeps its partitions', () => {
  const topic = byHand('t', [[1, 2, 3], ...repeated(9, [2, 3, 1])]);

  const { image } = lose(run(clusterOf(repeated(3, undefined)), createTopics(topic)).image, [1]);

  expect(leadersOf(balanced(image).image)).toEqual([3, ...repeated(9, 2)]);
});

test('a leader in service is replaced only after its hand-over, and the request is stored', () => {
  const { image } = lose(adjacent, [1]);

  const requested = run(image, balance);

  expect(requested.records.length).toBeGreaterThan(0);
  expect([...decodeRecords(encodeRecords(requested.records))]).toEqual(requested.records);
  expect(leadersOf(requested.image)).toEqual(leadersOf(image));
  expect(run(requested.image, balance).records).toEqual([]);
  expect(leadersOf(handedOver(requested.image))).toEqual(
    partitionsOf(requested.image).map(({ successor, leader }) => successor ?? leader),
  );
});

test('the hand-over to a successor is cancelled if the successor fails', () => {
  const requested = run(lose(adjacent, [1]).image, balance).image;
  const index = partitionsOf(requested).findIndex(({ successor }) => successor !== undefined);
  const { leader, successor } = partitionsOf(requested)[index]!;

  const after = partitionsOf(lose(requested, [successor!]).image)[index]!;

  expect([after.leader, after.successor]).toEqual([leader, undefined]);
});

test('below the feature level, only the failover spreads leaders', () => {
  const cluster = { ...adjacent.cluster, metadataLevel: levelOf('leaderSuccessors') - 1 };

  const { image } = lose({ ...adjacent, cluster }, [1]);

  expect(leadersOf(image)).toEqual(leadersOf(lose(adjacent, [1]).image));
  expect(run(image, balance).records).toEqual([]);
});

test('the leaders of a broker that is unregistered while it leads are spread too', () => {
  const before = run(clusterOf(repeated(3, undefined)), createTopics(byHand('t', repeated(4, [1, 2, 3])))).image;

  const { image } = run(before, { kind: 'unregisterBroker', brokerId: 1 as BrokerId });

  expect(leadersOf(image)).toEqual([2, 3, 2, 3]);
});
