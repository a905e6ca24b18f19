/** Hosts in registrations, in each kind of placement, and in the balancer. Broker 21 is the third one of host 1. */
import { type BrokerId, ErrorCode, type PartitionIndex } from '@ottla/base';
import { createSeededRandomness } from '@ottla/testing';
import { expect, test } from 'vitest';
import { ConfigResourceType, configOf, type MoveAim, proposeMoves, replicationUpgrade } from '../../src/index.ts';
import { gigabyte, World } from '../balancer/world.ts';
import { createTopics, newTopic, node } from '../cluster-of-tests.ts';

/** Hosts with these numbers of brokers. */
function hosts(...sizes: readonly number[]): World {
  return grown(new World(sizes.length), sizes);
}

function grown(world: World, sizes: readonly number[]): World {
  for (const [index, size] of sizes.entries())
    for (let further = 1; further < size; further += 1) world.joinHost(10 * further + index + 1, index + 1);
  return world;
}

const hostsOf = (replicas: readonly number[]): string =>
  replicas
    .map((id) => id % 10)
    .sort((one, other) => one - other)
    .join();
const hostSets = (world: World): readonly string[] => [
  ...new Set(world.statesOf('t').map(({ replicas }) => hostsOf(replicas))),
];

function proposed(world: World, aim: MoveAim): readonly (readonly number[])[] | string {
  const result = proposeMoves(world.image, aim);
  return result.ok ? result.moves.map(({ to }) => to) : result.outcome.message;
}

test('below level 10, only the first broker of a host registers', () => {
  const world = hosts(1);
  world.image = { ...world.image, cluster: { ...world.image.cluster, metadataLevel: 9 } };

  expect(world.joinHost(1, 1).code).toBe(ErrorCode.NONE);
  expect(world.joinHost(11, 1).message).toMatch(/^Several brokers on a host need level 10/);
});

test('a host has one name, and takes no broker that would bring a second replica', () => {
  const world = hosts(2, 1, 1);
  world.createTopic('t', [[11, 2]]);

  expect(world.joinHost(21, 11).message).toMatch(/set broker.host.id of broker 21 to 1/);
  expect(world.joinHost(1, 3).message).toMatch(/first node of the host of broker 11/);
  expect(world.joinHost(21, -1).code).toBe(ErrorCode.INVALID_REGISTRATION);
  expect(world.joinHost(2, 1).message).toMatch(/has a replica of t-0, like broker 11/);
  expect(world.joinHost(3, 1).code).toBe(ErrorCode.NONE);
});

test('the default number of replicas and the growth of internal topics count hosts', () => {
  const world = hosts(3, 3);
  const create = (name: string, replicationFactor: number) =>
    world.run(createTopics(newTopic(name, { replicationFactor }))).topics[0];

  expect(create('t', -1)?.replicationFactor).toBe(1);
  expect(create('u', 3)?.outcome.message).toMatch(/the 6 brokers .* are on 2 hosts/);
  expect(replicationUpgrade(world.image, 't', { node })).toBeUndefined();

  world.join(3);
  world.run(replicationUpgrade(world.image, 't', { node })!);

  expect([create('v', -1)?.replicationFactor, hostSets(world)]).toEqual([3, ['1,2,3']]);
});

test('a new topic is even over the brokers of equal hosts', () => {
  const world = hosts(3, 3, 3);

  world.addTopic('t', 18, 3);

  expect(hostSets(world)).toEqual(['1,2,3']);
  expect([new Set(world.perBroker()), new Set(world.perBroker(({ isFirst }) => Number(isFirst)))]).toEqual([
    new Set([6]),
    new Set([2]),
  ]);
});

test('hosts that are out of service get one replica each of a new partition', () => {
  const world = hosts(3, 2, 2);
  for (const id of [21, 2, 12, 3, 13]) world.fence(id);

  world.addTopic('t', 12, 3);

  expect(hostSets(world)).toEqual(['1,2,3']);
});

test('a person cannot put two replicas on a host', () => {
  const world = hosts(2, 1);
  world.createTopic('t', [[1, 2]]);
  const replicas = [1, 11] as BrokerId[];
  const assignments = [{ partition: 0 as PartitionIndex, replicas }];

  const results = [
    ...world.run(createTopics(newTopic('u', { partitions: -1, replicationFactor: -1, assignments }))).topics,
    ...world.run({
      kind: 'createPartitions',
      topics: [{ name: 't', count: 2, assignments: [replicas] }],
      validateOnly: false,
    }).topics,
    ...world.run({
      kind: 'reassignPartitions',
      partitions: [{ topic: 't', partition: 0, replicas }],
      allowReplicationFactorChange: true,
    }).partitions,
  ];

  expect(results.map(({ outcome }) => outcome.message.split(',')[0])).toEqual(
    Array(3).fill('The brokers 1 and 11 are both on host 1'),
  );
});

test('the decommission of a broker stays on its host, and that of a host needs another one', () => {
  const world = hosts(2, 2, 1);
  world.createTopic('t', [
    [11, 2, 3],
    [1, 2, 3],
  ]);
  const brokerId = 11 as BrokerId;

  expect(proposed(world, { kind: 'decommissionHost', brokerId })).toMatch(/without host 1 only 2 hosts/);

  world.join(4);

  expect(proposed(world, { kind: 'decommission', brokerId })).toEqual([[1, 2, 3]]);
  expect(proposed(world, { kind: 'decommissionHost', brokerId })).toEqual([
    [4, 2, 3],
    [4, 2, 3],
  ]);
});

test.each([
  { sizes: [4], replicas: 1, share: 6, leaders: 6 },
  { sizes: [4, 4, 4], replicas: 3, share: 6, leaders: 2 },
])('the balancer fills the new brokers of the hosts $sizes', ({ sizes, replicas, share, leaders }) => {
  const world = new World(sizes.length);
  world.addTopic('t', 24, replicas, () => 25 * gigabyte);

  const { state } = grown(world, sizes).rest();

  expect([state, new Set(world.perBroker()), world.begun]).toEqual(['idle', new Set([share]), 18 * replicas]);
  for (const led of world.perBroker(({ isFirst }) => Number(isFirst)))
    expect(Math.abs(led - leaders)).toBeLessThanOrEqual(1);
});

test('a full volume is relieved once for all its brokers, and only to another host', () => {
  const world = hosts(4);
  world.configure('balancer.mode', 'repair');
  world.createTopic('t', [[1], [11], [21]], { bytes: Array(3).fill(280 * gigabyte) });

  expect(world.rest().obstacles.map(({ remedy }) => remedy)).toEqual(['add a host, or enlarge the volume']);

  world.join(2);

  expect([world.rest().state, world.begun, hostSets(world)]).toEqual(['idle', 1, ['2', '1']]);
});

test('the brokers of a host do not each promise its free space', () => {
  const world = hosts(1, 1, 3);
  world.disks.set(3, { capacity: 300 * gigabyte });
  world.createTopic('t', Array(3).fill([1, 2]), { bytes: Array(3).fill(200 * gigabyte) });

  world.lose(2);
  world.round();

  expect(world.moving).toHaveLength(1);
});

test('one lost host is repaired although it had most brokers, and two lost hosts of four stop the balancer', () => {
  const world = hosts(5, 1, 1, 1);
  world.addTopic('t', 8, 3);

  world.lose(1, 11, 21, 31, 41);
  world.rest();

  expect(hostSets(world)).toEqual(['2,3,4']);

  for (const id of [1, 11, 21, 31, 41]) world.fence(id, false);
  world.lose(2, 3);

  expect(world.round().summary).toMatch(/^brokers on 2 of 4 hosts are out of service/);
});

test('on random hosts and racks, no plan puts two replicas on a host, and the balancer comes to rest (INV-HOST-1)', () => {
  for (let seed = 1; seed <= 30; seed += 1) {
    const chance = createSeededRandomness(seed);
    const racks = chance.pick([[undefined], ['a', 'b', 'c'], ['a', 'b']]);
    const sizes = Array.from({ length: chance.between(4, 5) }, () => chance.between(1, 4));
    const world = grown(new World(sizes.map(() => chance.pick(racks))), sizes);
    world.addTopic('t', chance.between(1, 20), chance.between(2, 3), () => chance.pick([0, 1, 20]) * gigabyte);
    world.disks.set(2, { other: chance.pick([0, 750]) * gigabyte });
    world.joinHost(93, 3);
    const aims: MoveAim[] = [
      { kind: 'rebalance' },
      { kind: 'replicationFactor', topic: 't', replicationFactor: 4 },
      { kind: 'decommission', brokerId: 1 as BrokerId },
      { kind: 'decommissionHost', brokerId: 1 as BrokerId },
    ];
    const lists = [
      ...world.statesOf('t').map(({ replicas }) => replicas),
      ...aims.flatMap((aim) => proposed(world, aim) as number[][]),
    ];
    world.lose(...[...world.image.brokers.keys()].filter((id) => id % 10 === 1));

    // It throws if the metadata refuses a move.
    const { lostReplicas } = world.rest();

    const sharing = lists.filter((ids) => new Set(ids.map((id) => id % 10)).size < ids.length);
    expect([seed, sharing, lostReplicas]).toEqual([seed, [], 0]);
  }
});

const configsOf = (world: World, id: number): object =>
  Object.fromEntries(configOf(world.image, { type: ConfigResourceType.broker, name: String(id) }));

test('the new broker of a cordoned host gets no replicas', () => {
  const world = hosts(2, 1);
  for (const id of ['1', '11']) world.configure('cordoned.log.dirs', '*', id);

  world.joinHost(21, 1);
  world.run(createTopics(newTopic('t', { partitions: 8, replicationFactor: 1 })));

  expect(hostSets(world)).toEqual(['2']);
});

test('a new broker takes the configs on which its host agrees, and a returning one keeps its own', () => {
  const world = hosts(2, 1);
  world.createTopic('t', [[11]]);
  world.configure('log.retention.ms', '1000', '1');
  world.run({ kind: 'unregisterBroker', brokerId: 11 as BrokerId });
  world.joinHost(11, 1);
  for (const id of ['1', '11']) world.configure('log.retention.bytes', '-1', id);

  world.joinHost(21, 1);
  world.joinHost(12, 2);

  const agreed = { 'log.retention.bytes': '-1' };
  expect([11, 21, 12].map((id) => configsOf(world, id))).toEqual([agreed, agreed, {}]);
});
