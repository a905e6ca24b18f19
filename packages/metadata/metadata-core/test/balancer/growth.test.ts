/** Topics with the default replication factor get their replicas when the cluster grows. */
import { expect, test } from 'vitest';
import {
  ConfigResourceType,
  configOf,
  decodeRecords,
  emptyImage,
  encodeRecords,
  isGrowthDue,
  type MoveAim,
  noBroker,
  proposeMoves,
  replayAll,
  replicaCountOf,
  snapshotRecords,
  topicByName,
} from '../../src/index.ts';
import { ElectionRules } from '../../src/partitions/election-rules.ts';
import { nextState } from '../../src/partitions/next-state.ts';
import { context, createTopics, newTopic, node } from '../cluster-of-tests.ts';
import { handedOver } from '../partitions/handed-over.ts';
import { gigabyte, World } from './world.ts';

function oneBroker(partitions = 1): World {
  const world = new World(1);
  world.addTopic('t', partitions, -1, () => 10 * gigabyte);
  return world;
}

function grow(world: World, ...joining: readonly number[]): void {
  for (const id of joining) world.join(id);
  world.pass();
  world.run(world.growth());
}

/** As the commands of an operator do. */
function reach(world: World, aim: MoveAim): void {
  const proposed = proposeMoves(world.image, aim);
  const partitions = proposed.ok ? proposed.moves.map((move) => ({ ...move, replicas: move.to })) : [];
  world.run({ kind: 'reassignPartitions', partitions, allowReplicationFactorChange: true });
}

const minimumOf = ({ image }: World, name = 't'): string | undefined =>
  configOf(image, { type: ConfigResourceType.topic, name }).get('min.insync.replicas');

const oneReplica = { kind: 'replicationFactor', topic: 't', replicationFactor: 1 } as const;

test('the third host brings three replicas, which count for the minimum only when they are complete', () => {
  const world = oneBroker();
  world.addTopic('chosen', 1, 1);
  world.configure('balancer.mode', 'off');
  world.joinHost(11, 1);

  grow(world, 2);
  expect([world.moving, isGrowthDue(world.image, node)]).toEqual([[], false]);

  grow(world, 3);
  expect(world.moving).toEqual(['t-0:  to 2,3 (growth)']);
  expect([minimumOf(world), world.statesOf('t').map(replicaCountOf)]).toEqual(['2', [1]]);

  world.catchUp();
  expect(world.statesOf('t').map(replicaCountOf)).toEqual([3]);
  expect([minimumOf(world, 'chosen'), isGrowthDue(world.image, node)]).toEqual([undefined, false]);
});

test('a snapshot keeps the source of each factor, and the running growth', () => {
  const world = oneBroker();
  world.addTopic('chosen', 1, 1);
  grow(world, 2, 3);

  const restored = replayAll(emptyImage, decodeRecords(encodeRecords(snapshotRecords(world.image))));

  for (const name of ['t', 'chosen']) expect(topicByName(restored, name)).toEqual(topicByName(world.image, name));
});

test('below its feature level nothing new is stored', () => {
  const world = new World(3);
  world.image = { ...world.image, cluster: { ...world.image.cluster, metadataLevel: 12 } };

  world.addTopic('t', 1, -1);

  expect(topicByName(world.image, 't')).not.toHaveProperty('replicationSource');
});

test('no more than balancer.moves.max replicas are copied at a time', () => {
  const world = oneBroker(15);

  grow(world, 2, 3);
  grow(world);
  expect(world.moving).toHaveLength(10);

  world.catchUp();
  grow(world);
  expect(world.moving).toHaveLength(5);
});

test('a small disk gets only the partitions that fit', () => {
  const world = oneBroker(5);
  world.disks.set(3, { capacity: 28 * gigabyte });

  grow(world, 2, 3);
  grow(world);

  expect(world.moving).toHaveLength(2);
});

test.each<[string, (world: World) => unknown]>([
  ['the balancer is paused', (world) => world.configure('balancer.paused', 'true')],
  ['the default factor is set to 1', (world) => world.configure('default.replication.factor', '1')],
  ['the operator has confirmed one replica', (world) => reach(world, oneReplica)],
])('nothing grows if %s', (_, prepare) => {
  const world = oneBroker();
  prepare(world);

  grow(world, 2, 3);

  expect([world.moving, minimumOf(world)]).toEqual([[], undefined]);
});

test('a choice overrules a growth that is already planned', () => {
  const world = oneBroker(2);
  for (const id of [2, 3]) world.join(id);
  world.pass();
  const planned = world.growth();

  reach(world, oneReplica);
  world.run(planned);

  expect([planned.partitions.length, world.moving]).toEqual([2, []]);
  expect(proposeMoves(world.image, oneReplica)).toEqual({ ok: true, moves: [] });
});

test.each([true, false])('a reduction stays (growth complete: %s)', (isComplete) => {
  const world = oneBroker();
  grow(world, 2, 3);
  if (isComplete) world.catchUp();

  reach(world, oneReplica);
  grow(world);

  expect(world.statesOf('t')).toMatchObject([{ replicas: [1] }]);
});

test('a move to another broker is no choice of a factor, and growth waits for its end', () => {
  const world = oneBroker();
  world.join(2);
  world.moveByHand('t', 0, [2]);

  grow(world, 3);
  expect(world.moving).toEqual(['t-0: 1 to 2 (hand)']);

  world.catchUp();
  grow(world);
  expect(world.moving).toEqual(['t-0:  to 1,3 (growth)']);
});

test('a broker that is lost during its copy is replaced', () => {
  const world = oneBroker();
  grow(world, 2, 3);
  world.lose(3);
  world.catchUp();

  grow(world, 4);

  expect(world.statesOf('t')).toMatchObject([{ replicas: [1, 2, 4], isr: [1, 2] }]);
});

test('a chosen minimum stays', () => {
  const world = new World(1);
  world.run(createTopics(newTopic('t', { replicationFactor: -1, configs: new Map([['min.insync.replicas', '1']]) })));

  grow(world, 2, 3);

  expect([world.statesOf('t')[0]?.replicas, minimumOf(world)]).toEqual([[1, 2, 3], '1']);
});

test.each([
  ['by itself', 1, 9],
  ['by itself', 9, 1],
  ['by a command', 1, 9],
  ['by a command', 9, 1],
])('growth %s spreads the preferred leaders of %i topics with %i partitions', (way, topics, partitions) => {
  const world = new World(1);
  const names = Array.from({ length: topics }, (_, index) => `t${index}`);
  for (const name of names) world.addTopic(name, partitions, way === 'by itself' ? -1 : 1);
  const states = () => names.flatMap((name) => world.statesOf(name));

  grow(world, 2, 3);
  if (way === 'by a command')
    for (const topic of names) reach(world, { kind: 'replicationFactor', topic, replicationFactor: 3 });
  expect(new Set(states().map(({ leader }) => leader))).toEqual(new Set([1]));
  world.catchUp();

  expect([1, 2, 3].map((id) => states().filter(({ replicas }) => replicas[0] === id).length)).toEqual([3, 3, 3]);
});

test('a new preferred leader takes over only after the growth', () => {
  const world = oneBroker(2);
  const balanced = (): number | undefined => {
    world.run({ kind: 'balanceLeaders' });
    world.image = handedOver(world.image);
    return world.statesOf('t')[0]?.leader;
  };
  grow(world, 2, 3);

  world.catchUp([3]);
  expect(world.statesOf('t')[0]).toMatchObject({ replicas: [2, 1, 3], isr: expect.arrayContaining([1, 2]) });
  expect(balanced()).toBe(1);

  world.catchUp();
  expect(balanced()).toBe(2);
});

test('a forced election without reports of logs prefers the original replica to a new, empty one', () => {
  const world = oneBroker(2);
  grow(world, 2, 3);
  const offline = { ...world.statesOf('t')[0]!, leader: noBroker, comparison: { awaitsAbsent: false, logs: [] } };

  const elected = nextState(offline, { election: 'unclean' }, new ElectionRules(world.image, context()).of('t'));

  expect(elected).toMatchObject({ replicas: [2, 1, 3], leader: 1 });
});
