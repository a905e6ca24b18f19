/** The goals besides repairs: disks, racks, and even brokers. */
import { createSeededRandomness } from '@ottla/testing';
import { expect, test } from 'vitest';
import { gigabyte, World } from './world.ts';

const inGigabytes = (sizes: readonly number[]): number[] => sizes.map((size) => size * gigabyte);
const bytesOf = (world: World): number[] => world.perBroker(({ bytes }) => bytes / gigabyte);
const widthOf = (numbers: readonly number[]): number => Math.max(...numbers) - Math.min(...numbers);

function fullDisk(): World {
  const world = new World(3);
  world.configure('balancer.mode', 'repair');
  world.createTopic('t', [[1], [1], [1], [1], [1]], { bytes: inGigabytes([400, 300, 100, 60, 10]) });
  world.pass();
  return world;
}

test('a full disk gives up the smallest replica that brings it below 80 % (FAULT-313)', () => {
  const world = fullDisk();

  const { moves } = world.round();
  world.rest();

  expect(moves).toMatchObject([{ partition: 2, reason: 'disk', why: 'the volume of node 1 is above 80 %' }]);
  expect([world.begun, bytesOf(world)]).toEqual([1, [770, 100, 0]]);
});

test('reports from before and during a move cause no further one (FAULT-302)', () => {
  const world = fullDisk();
  world.round();

  world.round();
  world.pass();
  world.round();
  world.catchUp();
  const afterwards = world.round();

  expect(afterwards.brokers[0]?.diskPercent).toBe(87);
  expect([world.begun, afterwards.state]).toEqual([1, 'idle']);
});

test('planned moves count, so a disk is not filled beyond the limit by several at once (FAULT-302)', () => {
  const world = new World(3);
  world.configure('balancer.mode', 'repair');
  world.disks.set(3, { other: 600 * gigabyte });
  world.createTopic(
    't',
    Array.from({ length: 9 }, () => [1, 2]),
    { bytes: inGigabytes(Array.from({ length: 9 }, () => 100)) },
  );

  const status = world.rest();

  expect(bytesOf(world)).toEqual([800, 900, 100]);
  expect(status.summary).toBe(
    'the volume of node 2 is 90 % full and cannot be relieved, because no other broker has room',
  );
});

test('replicas stay on a disk that other files fill (FAULT-313), and where they are damaged', () => {
  const world = fullDisk();
  world.disks.set(2, { other: 950 * gigabyte });
  world.createTopic('small', [[2], [2]], { bytes: inGigabytes([1, 2]) });
  for (const partition of [0, 1, 2, 3, 4]) world.damaged.add(`t-${partition}@1`);

  const { obstacles } = world.rest();

  expect(world.begun).toBe(0);
  expect(obstacles.map(({ nodeId, found }) => [nodeId, found.includes('other files fill it')])).toEqual([
    [2, true],
    [1, true],
  ]);
});

test('a repair uses a rack twice if it must, and the replicas spread again when the rack is back', () => {
  const world = new World(['a', 'b', 'c', 'a', 'b']);
  world.configure('balancer.mode', 'repair');
  world.addTopic('t', 10, 3);
  const racksOf = (): number[] => world.statesOf('t').map(({ replicas }) => new Set(replicas.map((id) => id % 3)).size);
  world.lose(3);

  world.rest();
  const without = racksOf();
  world.fence(3, false);
  const { moves } = world.plan().status;
  world.rest();

  expect([new Set(without), new Set(racksOf()), world.begun]).toEqual([new Set([2]), new Set([3]), 20]);
  expect(moves).toEqual([]);
});

test('a new broker gets its share of each topic, of the leaders and of the bytes, by the fewest moves', () => {
  const world = new World(3);
  world.addTopic('large', 12, 3, () => 20 * gigabyte);
  world.addTopic('small', 24, 3, () => gigabyte);
  world.join(4);

  world.pass(30_000);
  const early = world.round();
  world.rest();

  expect([early.state, early.summary]).toEqual([
    'waiting',
    'it delays 27 moves, because brokers have just come or gone',
  ]);
  expect([world.begun, bytesOf(world)]).toEqual([27, [198, 198, 198, 198]]);
  expect(world.perBroker(({ isFirst }) => Number(isFirst))).toEqual([9, 9, 9, 9]);
});

test('in the mode repair, a new broker stays empty', () => {
  const world = new World(3);
  world.configure('balancer.mode', 'repair');
  world.addTopic('t', 12, 3);
  world.join(4);

  expect([world.rest().state, world.begun]).toEqual(['idle', 0]);
});

test.each([0, 5])('a new broker gets its share of topics with one partition of %i GB', (size) => {
  const world = new World(3);
  for (let topic = 0; topic < 40; topic += 1) world.addTopic(`t${topic}`, 1, 3, () => size * gigabyte);
  world.join(4);

  world.rest();

  expect(widthOf(world.perBroker())).toBeLessThanOrEqual(3);
  expect(world.begun).toBe(world.perBroker()[3]);
});

test('brokers with equally many replicas exchange large ones for small ones', () => {
  const world = new World(2);
  world.createTopic('t', [[1], [1], [2], [2]], { bytes: inGigabytes([100, 100, 1, 1]) });

  world.rest();

  expect([world.begun, bytesOf(world)]).toEqual([2, [101, 101]]);
});

test('sizes that swing with retention cause no moves after their first swing (FAULT-302)', () => {
  const world = new World(4);
  world.addTopic('t', 8, 3);
  const swing = (): void => {
    for (let step = 0; step < 10; step += 1) {
      for (let index = 0; index < 8; index += 1)
        world.sizes.set(`t-${index}`, (((step + index * 3) % 10) * gigabyte) / 10);
      world.rest();
    }
  };
  swing();
  const { begun } = world;

  swing();
  swing();

  expect(world.begun).toBe(begun);
});

test('one huge partition does not drive the empty ones from its broker (FAULT-313)', () => {
  const world = new World(2);
  world.createTopic('huge', [[1]], { bytes: [500 * gigabyte] });
  for (let topic = 0; topic < 20; topic += 1) world.createTopic(`t${topic}`, [[1 + (topic % 2)]]);

  expect([world.rest().state, world.begun]).toEqual(['idle', 0]);
});

test('half of the moves are kept for repairs', () => {
  const world = new World(4);
  world.addTopic('t', 100, 3);
  world.join(5);
  world.pass();
  world.round();
  world.round();
  const lesser = world.moving.length;

  world.lose(1);
  world.round();

  expect([lesser, world.moving.filter((move) => move.endsWith('(repair)')).length]).toEqual([10, 10]);
});

test('random clusters come to rest, with all replicas and within the limit of their disks (FAULT-302)', () => {
  for (let seed = 1; seed <= 30; seed += 1) {
    const chance = createSeededRandomness(seed);
    const racks = chance.pick([[undefined], ['a', 'b', 'c'], ['a', 'b']]);
    const world = new World(Array.from({ length: chance.between(4, 7) }, () => chance.pick(racks)));
    world.configure('balancer.moves.max', String(chance.pick([1, 3, 20])));
    for (let topic = chance.between(1, 6); topic > 0; topic -= 1)
      world.addTopic(
        `t${topic}`,
        chance.between(1, 12),
        chance.between(2, 3),
        () => chance.pick([0, 1, 3, 20]) * gigabyte,
      );
    const replicas = world.image.replicaCount;
    world.disks.set(2, { other: chance.pick([0, 700]) * gigabyte });
    world.join(10, chance.pick(racks));
    world.lose(1);

    const { obstacles, brokers, lostReplicas } = world.rest();

    const full = brokers.filter(({ diskPercent = 0 }) => diskPercent > 80).map(({ id }) => id);
    const named = obstacles.filter(({ reason }) => reason === 'disk').map(({ nodeId }) => nodeId);
    expect([seed, lostReplicas, world.image.replicaCount, full]).toEqual([seed, 0, replicas, named]);
    expect(world.begun, `seed ${seed}`).toBeLessThanOrEqual(replicas);
    if (racks.length > 1 || obstacles.length > 0) continue;
    for (const { name } of world.image.topics.values())
      expect(
        widthOf(world.perBroker(({ topic }) => Number(topic === name)).slice(1)),
        `seed ${seed}`,
      ).toBeLessThanOrEqual(1);
  }
});

test('a plan lists a bounded number of moves, and can be interrupted after the replicas of two brokers', () => {
  const world = new World(5);
  for (let topic = 0; topic < 30; topic += 1) world.addTopic(`t${topic}`, 100, 3, (index) => index * 1e6);
  world.join(6);
  world.pass();

  const { status, changes } = world.plan();

  expect([status.moves.length, status.morePlanned, changes.length]).toEqual([100, true, 10]);
  expect(world.longestStep).toBeLessThan((2 * world.image.replicaCount) / 5 + 10);
});
