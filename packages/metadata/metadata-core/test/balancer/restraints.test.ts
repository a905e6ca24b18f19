/** What restrains the balancer: lost brokers, versions, a pause, and placement by hand. */
import { type BrokerId, ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import {
  balancerSettings,
  decodeRecords,
  effectiveBrokerConfig,
  emptyImage,
  encodeRecords,
  replayAll,
  snapshotRecords,
} from '../../src/index.ts';
import { node } from '../cluster-of-tests.ts';
import { fourBrokers, gigabyte, World } from './world.ts';

test('it stops while many brokers are away, until the operator gives one up', () => {
  const world = new World(6);
  world.createTopic('t', [
    [1, 2, 4],
    [1, 2, 5],
    [1, 2, 6],
  ]);
  world.lose(4, 5, 6);

  const stopped = world.round();
  const moving = world.moving;
  world.configure('cordoned.log.dirs', '*', '6');
  world.round();

  expect(stopped).toMatchObject({ state: 'stopped', blockedRepairs: 3 });
  expect(stopped.summary).toContain('3 of 6 brokers are out of service (nodes 4, 5, 6), which is more than 40 %');
  expect([moving.length, world.moving.length]).toEqual([0, 3]);
});

test('it stops while brokers run different versions, and below its feature level', () => {
  const world = fourBrokers();
  world.disks.set(2, { version: 'next' });
  world.lose(3);

  const mixed = world.round();
  world.disks.clear();
  world.pass();
  world.image = { ...world.image, cluster: { ...world.image.cluster, metadataLevel: 7 } };
  const low = world.round();

  expect(world.configure('balancer.mode', 'balance')).toBe(ErrorCode.UNSUPPORTED_VERSION);
  expect([mixed.state, low.state, world.moving]).toEqual(['stopped', 'stopped', []]);
  expect(mixed.summary).toContain('an upgrade is running: the metadata leader has version this, unlike node 2');
  expect(low.summary).toContain('run "ottla cluster upgrade --execute"');
});

test('a pause also refuses the moves that were planned before it', () => {
  const world = fourBrokers();
  world.lose(3);
  const planned = world.plan();

  world.configure('balancer.paused', 'true');

  expect(world.submit(planned)).toEqual([ErrorCode.POLICY_VIOLATION]);
  expect(world.plan()).toMatchObject({
    changes: [],
    status: { state: 'paused', moves: [{ state: 'planned' }], blockedRepairs: 1 },
  });
});

test('a cluster of an earlier version stays off until the operator decides', () => {
  const world = fourBrokers();
  const isNew = balancerSettings(world.image, node).mode;
  world.image = replayAll(world.image, [{ kind: 'clusterInitialised', clusterId: 'tests', metadataLevel: 9 }]);
  world.lose(3);

  const undecided = world.round();
  const described = effectiveBrokerConfig(world.image, node).get('balancer.mode')?.text;
  expect([isNew, described, world.moving]).toEqual(['balance', 'off', []]);
  expect(undecided).toMatchObject({
    state: 'off',
    modeChosen: false,
    moves: [{ state: 'planned' }],
    blockedRepairs: 0,
  });
  expect(world.configure('balancer.mode', 'repair', '1')).toBe(ErrorCode.INVALID_CONFIG);
  world.configure('balancer.mode', 'repair');
  world.round();

  expect(world.moving).toHaveLength(1);
});

test('a snapshot has the default of the mode, the manual placement and the reasons of moves', () => {
  const world = fourBrokers();
  world.createTopic(
    'manual',
    [
      [1, 2],
      [1, 2],
    ],
    { byHand: true },
  );
  world.moveByHand('manual', 1, [1, 4]);
  world.lose(3);
  world.round();
  const before = { moving: world.moving.toSorted(), manual: world.statesOf('manual') };

  world.image = replayAll(emptyImage, decodeRecords(encodeRecords([...snapshotRecords(world.image)])));

  expect(before.moving).toEqual(['manual-1: 2 to 4 (hand)', 't-0: 3 to 4 (repair)']);
  expect({ moving: world.moving.toSorted(), manual: world.statesOf('manual') }).toEqual(before);
  expect(world.plan().status).toMatchObject({ mode: 'balance', manualPartitions: 2, manualTopics: ['manual'] });
});

test('a move by hand marks its partition when it ends, and a cancelled one does not', () => {
  const world = new World(4);
  world.createTopic('t', [
    [1, 2],
    [1, 2],
    [1, 2],
  ]);

  for (const partition of [0, 1]) world.moveByHand('t', partition, [1, 3]);
  world.moveByHand('t', 1, undefined);
  world.moveByHand('t', 2, [2, 1]);
  world.catchUp();

  expect(world.statesOf('t').map(({ placedByHand }) => placedByHand)).toEqual([true, undefined, true]);
});

test('only the lost replicas of a manual placement move, and it stays manual', () => {
  const world = new World(['a', 'a', 'b', 'c']);
  world.createTopic(
    't',
    [
      [1, 2],
      [1, 2],
      [1, 3],
      [1, 2],
    ],
    { byHand: true, bytes: [900 * gigabyte] },
  );

  const untouched = world.rest();
  world.lose(3);
  world.rest();

  expect(untouched.obstacles.map(({ reason, nodeId }) => [reason, nodeId])).toEqual([
    ['disk', 1],
    ['disk', 2],
  ]);
  expect(world.begun).toBe(1);
  expect(world.statesOf('t')[2]).toMatchObject({ replicas: [1, 4], placedByHand: true });
});

test('a move by hand that a command changes still marks its partition', () => {
  const world = new World(4);
  world.createTopic('t', [[1, 2]]);

  world.moveByHand('t', 0, [1, 3]);
  const partitions = [{ topic: 't', partition: 0, replicas: [1, 4] as BrokerId[] }];
  world.run({ kind: 'reassignPartitions', partitions, allowReplicationFactorChange: true });
  world.catchUp();

  expect(world.statesOf('t')).toMatchObject([{ replicas: [1, 4], placedByHand: true }]);
});

test('the balancer cannot be switched on before placement by hand is recorded', () => {
  const world = new World(3);
  world.image = { ...world.image, cluster: { ...world.image.cluster, metadataLevel: 8 } };

  const codes = ['off', 'repair', 'balance'].map((mode) => world.configure('balancer.mode', mode));

  expect(codes.map((code) => code === ErrorCode.NONE)).toEqual([true, false, false]);
});
