import type { BrokerId, PartitionIndex } from '@ottla/base';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { proposeMoves } from '../../src/index.ts';
import { clusterOf, createTopics, newTopic, run } from '../cluster-of-tests.ts';

/** The replica lists of each topic. */
type Topics = readonly (readonly (readonly number[])[])[];
type Racks = readonly (string | undefined)[];

/** The topics after the proposed moves. */
function rebalanced(racks: Racks, topics: Topics): Topics {
  const created = topics.map((lists, index) => {
    const assignments = lists.map((replicas, partition) => ({
      partition: partition as PartitionIndex,
      replicas: replicas as readonly BrokerId[],
    }));
    return newTopic(`t${index}`, { partitions: -1, replicationFactor: -1, assignments });
  });
  const proposed = proposeMoves(run(clusterOf(racks), createTopics(...created)).image, { kind: 'rebalance' });
  if (!proposed.ok) throw new Error(proposed.outcome.message);
  const moves = new Map(proposed.moves.map((move) => [`${move.topic}/${move.partition}`, move.to]));
  return topics.map((lists, index) => lists.map((list, partition) => moves.get(`t${index}/${partition}`) ?? list));
}

function counts(brokers: number, ids: readonly (number | undefined)[]): readonly number[] {
  return Array.from({ length: brokers }, (_, index) => ids.filter((id) => id === index + 1).length);
}

const leadersOf = (lists: Topics[number]): readonly (number | undefined)[] => lists.map(([first]) => first);
const spread = (numbers: readonly number[]): number => Math.max(...numbers) - Math.min(...numbers);
const withoutRacks = (brokers: number): Racks => Array.from({ length: brokers }, () => undefined);

function onThree(partitions: number): Topics[number] {
  return Array.from({ length: partitions }, (_, index) => [0, 1, 2].map((step) => ((index + step) % 3) + 1));
}

/** From 2 to 7 brokers, of which some have no replicas, and topics with one replication factor or several. */
const clusters = fc
  .record({ used: fc.integer({ min: 2, max: 5 }), added: fc.nat(2), factor: fc.option(fc.integer({ min: 1, max: 3 })) })
  .chain(({ used, added, factor }) => {
    const ids = Array.from({ length: used }, (_, index) => index + 1);
    const factors = factor === null ? fc.integer({ min: 1, max: 3 }) : fc.constant(factor);
    const topic = factors.chain((wanted) => {
      const length = Math.min(wanted, used);
      return fc.array(fc.shuffledSubarray(ids, { minLength: length, maxLength: length }), {
        minLength: 1,
        maxLength: 12,
      });
    });
    const rack = fc.constantFrom(undefined, 'a', 'b', 'c');
    return fc.record({
      racks: fc.array(rack, { minLength: used + added, maxLength: used + added }),
      topics: fc.array(topic, { minLength: 1, maxLength: 8 }),
    });
  });

test('a fourth broker gets its share of each topic, and no other broker gets a copy', () => {
  const before = [onThree(50), onThree(12)];

  const after = rebalanced(withoutRacks(4), before);

  expect(counts(4, leadersOf(after[1] ?? []))).toEqual([3, 3, 3, 3]);
  expect(counts(4, (after[1] ?? []).flat())).toEqual([9, 9, 9, 9]);
  expect(counts(4, after.flat(2))[3]).toBe(46);
});

test('topics with one replica do not all go to the new broker, which would have to lead them', () => {
  const single = Array.from({ length: 24 }, (_, index) => [[(index % 3) + 1]]);

  const after = rebalanced(withoutRacks(4), [...single, ...onThree(24).map((list) => [list])]);

  expect(counts(4, leadersOf(after.flat()))).toEqual([12, 12, 12, 12]);
});

test('without racks, brokers differ by at most one replica and one leader, in each topic and in total', async () => {
  await fc.assert(
    fc.property(clusters, ({ racks: { length: brokers }, topics }) => {
      const after = rebalanced(withoutRacks(brokers), topics);

      for (const lists of after) {
        expect(spread(counts(brokers, lists.flat()))).toBeLessThanOrEqual(1);
        expect(spread(counts(brokers, leadersOf(lists)))).toBeLessThanOrEqual(1);
      }
      const factors = new Set(topics.flat().map(({ length }) => length));
      expect(spread(counts(brokers, after.flat(2)))).toBeLessThanOrEqual(1);
      expect(spread(counts(brokers, leadersOf(after.flat())))).toBeLessThanOrEqual(factors.size);
    }),
    { numRuns: 300 },
  );
});

test('each partition keeps its number of replicas and of racks, and a second plan is empty', async () => {
  await fc.assert(
    fc.property(clusters, ({ racks, topics }) => {
      const racksOf = (list: readonly number[]): number => new Set(list.map((id) => racks[id - 1] ?? id)).size;

      const after = rebalanced(racks, topics);

      for (const [index, before] of topics.flat().entries()) {
        const list = after.flat()[index] ?? [];
        expect([list.length, new Set(list).size]).toEqual([before.length, before.length]);
        expect(racksOf(list)).toBeGreaterThanOrEqual(racksOf(before));
      }
      expect(rebalanced(racks, after)).toEqual(after);
    }),
    { numRuns: 200 },
  );
});
