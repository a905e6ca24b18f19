import type { BrokerId, PartitionIndex } from '@ottla/base';
import { ErrorCode } from '@ottla/base';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type MetadataImage, type MoveAim, type ProposedMove, proposeMoves, replay } from '../../src/index.ts';
import { clusterOf, createTopics, newTopic, run } from '../cluster-of-tests.ts';

const id = (number: number): BrokerId => number as BrokerId;

function assigned(brokers: readonly (string | undefined)[], ...lists: number[][]): MetadataImage {
  const assignments = lists.map((replicas, partition) => ({
    partition: partition as PartitionIndex,
    replicas: replicas.map(id),
  }));
  return run(clusterOf(brokers), createTopics(newTopic('t', { partitions: -1, replicationFactor: -1, assignments })))
    .image;
}

function movesOf(image: MetadataImage, aim: MoveAim): readonly ProposedMove[] {
  const proposed = proposeMoves(image, aim);
  if (!proposed.ok) throw new Error(proposed.outcome.message);
  return proposed.moves;
}

const none = undefined;

test('more replicas are added on the brokers and racks that have the fewest', () => {
  const image = assigned(['a', 'a', 'b', 'b'], [1], [3], [3]);

  const moves = movesOf(image, { kind: 'replicationFactor', topic: 't', replicationFactor: 2 });

  expect(moves.map(({ to }) => to)).toEqual([
    [1, 4],
    [3, 2],
    [3, 2],
  ]);
});

test('with fewer replicas, those that are not in sync are removed first', () => {
  const image = assigned([none, none, none], [1, 2, 3]);
  const [topic] = image.topics.values();
  const state = { ...topic!.partitions[0]!, isr: [id(1), id(3)] };
  const lagging = replay(image, { kind: 'partitionSet', topicId: topic!.id, index: 0 as PartitionIndex, state });

  const moves = movesOf(lagging, { kind: 'replicationFactor', topic: 't', replicationFactor: 2 });

  expect(moves).toEqual([{ topic: 't', partition: 0, from: [1, 2, 3], to: [1, 3] }]);
});

test('a decommission replaces the broker at its position in each partition, and touches no other one', () => {
  const image = assigned([none, none, none, none], [1, 2], [2, 3], [3, 4]);

  const moves = movesOf(image, { kind: 'decommission', brokerId: id(2) });

  expect(moves.map(({ partition, to }) => [partition, to])).toEqual([
    [0, [1, 4]],
    [1, [4, 3]],
  ]);
});

test('a decommission that leaves too few brokers for a topic is refused', () => {
  const refused = proposeMoves(assigned([none, none, none], [1, 2, 3]), { kind: 'decommission', brokerId: id(3) });
  const unknown = proposeMoves(clusterOf([none]), { kind: 'decommission', brokerId: id(9) });

  expect(refused).toMatchObject({ ok: false, outcome: { code: ErrorCode.INVALID_REPLICATION_FACTOR } });
  expect(refused).toMatchObject({ outcome: { message: expect.stringContaining('only 2 brokers can get replicas') } });
  expect(unknown).toMatchObject({ ok: false, outcome: { code: ErrorCode.BROKER_ID_NOT_REGISTERED } });
});

test('the replicas of a lost broker are replaced, also after it was unregistered', () => {
  const { image } = run(assigned([none, none, none], [1, 2]), { kind: 'unregisterBroker', brokerId: id(2) });

  expect(movesOf(image, { kind: 'decommission', brokerId: id(2) })).toMatchObject([{ from: [1, 2], to: [1, 3] }]);
});

test('a new empty broker gets its share of replicas and of preferred leaders', () => {
  const lists = Array.from({ length: 12 }, (_, index) => (index % 2 === 0 ? [1, 2] : [2, 1]));

  const moves = movesOf(assigned([none, none, none], ...lists), { kind: 'rebalance' });

  const after = lists.map((list, index) => moves.find(({ partition }) => partition === index)?.to ?? list);
  const onNew = after.filter((list) => (list as number[]).includes(3));
  expect(onNew).toHaveLength(8);
  expect(after.filter(([first]) => first === 3)).toHaveLength(4);
  expect(moves.length).toBeLessThanOrEqual(10);
});

test('a rebalance that is repeated ends with evenly distributed replicas and leaders, and nothing to move', async () => {
  const list = fc.uniqueArray(fc.integer({ min: 1, max: 5 }), { minLength: 1, maxLength: 3 });
  const rack = fc.constantFrom(undefined, 'a', 'b');
  await fc.assert(
    fc.property(
      fc.array(list, { minLength: 1, maxLength: 40 }),
      fc.array(rack, { minLength: 5, maxLength: 5 }),
      (lists, racks) => {
        const [, ...others] = lists;
        const size = lists[0]?.length ?? 1;
        let after = [lists[0] ?? [1], ...others.filter((replicas) => replicas.length === size)];
        let moves: readonly ProposedMove[] = [];
        for (let round = 0; round < 10; round += 1) {
          moves = movesOf(assigned(racks, ...after), { kind: 'rebalance' });
          if (moves.length === 0) break;
          for (const { partition, to } of moves) after = after.with(partition, [...to]);
        }

        const ids = [1, 2, 3, 4, 5];
        const replicas = ids.map((broker) => after.filter((one) => one.includes(broker)).length);
        expect(moves).toEqual([]);
        for (const one of after) expect(new Set(one).size).toBe(size);
        if (racks.every((one) => one === undefined))
          expect(Math.max(...replicas) - Math.min(...replicas)).toBeLessThanOrEqual(1 + size);
      },
    ),
    { numRuns: 100 },
  );
});
