/** The replacement of lost replicas. */
import { type BrokerId, ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import { incarnation } from '../cluster-of-tests.ts';
import { handedOver } from '../partitions/handed-over.ts';
import { fourBrokers, gigabyte, minute, World } from './world.ts';

test('the replicas of a broker are replaced after 15 minutes, and not before', () => {
  const world = fourBrokers();
  world.fence(3);

  world.pass(15 * minute - 1);
  const early = world.round();
  world.pass(1);
  const due = world.round();

  expect(early).toMatchObject({ state: 'waiting', moves: [], lostReplicas: 0 });
  expect(due.moves).toMatchObject([{ fromId: 3, toId: 4, why: 'node 3 was out of service for 15 min' }]);
  expect(world.rest()).toMatchObject({ state: 'idle', lostReplicas: 0 });
  expect(world.statesOf('t')).toMatchObject([{ replicas: [1, 2, 4], isr: [1, 2, 4] }]);
});

test('the absences of a broker in a crash loop add up, and it gets no replicas back until it stays', () => {
  const world = new World(4);
  world.createTopic('t', [
    [1, 2, 3],
    [2, 3, 1],
    [3, 1, 2],
    [1, 3, 2],
  ]);
  for (let crashes = 0; crashes < 3; crashes += 1) {
    world.fence(3);
    world.pass(4 * minute);
    world.fence(3, false);
    world.pass(10_000);
  }
  world.fence(3);

  world.pass(2 * minute);
  expect(world.round().summary).toContain('its replicas are replaced in 60 s');
  world.pass(minute);
  world.rest();
  expect(world.statesOf('t').flatMap(({ replicas }) => replicas)).not.toContain(3);

  world.fence(3, false);
  world.pass(4 * minute);
  world.round();
  expect(world.moving).toEqual([]);
  world.pass(minute);
  world.round();
  expect(world.moving).not.toEqual([]);
});

test('a broker that serves for five minutes in between begins its time anew', () => {
  const world = fourBrokers();
  world.fence(3);
  world.pass(14 * minute);
  world.fence(3, false);
  world.pass(5 * minute);
  world.fence(3);

  world.pass(14 * minute);

  expect(world.round().summary).toBe('node 3 is out of service; its replicas are replaced in 60 s unless it returns');
});

test('a move ends although another replica is lost, and the ISR does not shrink (FAULT-301)', () => {
  const world = new World(5);
  world.createTopic('t', [[1, 2, 3]]);
  world.lose(2, 3);

  world.round();
  world.catchUp();

  expect(world.statesOf('t')).toMatchObject([{ replicas: [1, 4, 3], isr: [1, 4] }]);
  world.rest();
  expect(world.statesOf('t')[0]?.isr.toSorted()).toEqual([1, 4, 5]);
});

test('a node that has just started takes no broker for lost (FAULT-303), and repairs later without an event (FAULT-312)', () => {
  const world = fourBrokers();
  world.lose(3);
  world.restartLeader();

  world.pass();
  const early = world.round();
  world.pass(14 * minute);
  world.round();

  expect(early.brokers.map(({ state }) => state)).toEqual(['active', 'active', 'away', 'active']);
  expect(early.moves).toEqual([]);
  expect(world.moving).toEqual(['t-0: 3 to 4 (repair)']);
});

test('a repair needs no report, and also replaces a broker that is not registered (FAULT-307)', () => {
  const world = fourBrokers();
  world.fence(3);
  world.run({ kind: 'unregisterBroker', brokerId: 3 as BrokerId });
  world.restartLeader();

  world.nowMs += 15 * minute;
  world.round();

  expect(world.moving).toEqual(['t-0: 3 to 4 (repair)']);
});

test('partitions with the fewest in-sync replicas come first, and only a few move at a time', () => {
  const world = new World(6);
  world.configure('balancer.moves.max', '2');
  world.createTopic('t', [
    [1, 2, 5],
    [1, 2, 5],
    [1, 5, 6],
    [1, 2, 5],
    [2, 5, 6],
  ]);
  world.lose(5, 6);

  const status = world.round();
  world.round();

  expect(world.moving.map((move) => move.slice(0, 3))).toEqual(['t-2', 't-4']);
  expect([status.moves.length, status.lostReplicas]).toEqual([5, 7]);
});

test('a cordoned broker gets nothing, and the drain of a command is left alone (FAULT-304)', () => {
  const world = new World(6);
  world.configure('balancer.mode', 'repair');
  world.createTopic('t', [
    [1, 2, 3],
    [1, 2, 4],
  ]);
  world.lose(3);
  const planned = world.plan();
  const { toId } = planned.status.moves[0]!;
  world.configure('cordoned.log.dirs', '*', String(toId));
  expect(world.submit(planned)).toEqual([ErrorCode.INVALID_REPLICA_ASSIGNMENT]);
  world.configure('cordoned.log.dirs', '', String(toId));
  world.submit(planned);
  const drain = [{ topic: 't', partition: 1, replicas: [1, 2, 6] as BrokerId[] }];
  world.run({ kind: 'reassignPartitions', partitions: drain, allowReplicationFactorChange: false });

  for (const id of ['4', '5']) world.configure('cordoned.log.dirs', '*', id);
  world.round();
  world.round();

  expect(toId).toBe(5);
  expect(world.moving).toEqual(['t-0: 3 to 6 (repair)', 't-1: 4 to 6 (undefined)']);
});

test('a move to a lost broker is cancelled, but only while the earlier replicas can serve (FAULT-305)', () => {
  const world = new World(8);
  world.createTopic('t', [[1, 2]]);
  world.lose(2);
  world.round();
  world.lose(1, 3);

  const withoutLeader = world.round();
  const kept = world.moving;
  world.fence(1, false);
  world.round();
  world.round();

  expect(kept).toEqual(['t-0: 2 to 3 (repair)']);
  expect(withoutLeader.obstacles[0]?.found).toContain('because no replica with all records is in service');
  expect(world.moving).toEqual(['t-0: 2 to 4 (repair)']);
});

test('the deletion of a topic drops only its moves, also if its name is used again (FAULT-306)', () => {
  const world = new World(4);
  for (const name of ['a', 'b', 'c']) world.createTopic(name, [[1, 2, 3]]);
  world.lose(3);
  const planned = world.plan();
  for (const name of ['a', 'b']) world.run({ kind: 'deleteTopics', topics: [{ name, topicId: undefined }] });
  world.createTopic('b', [[1, 2, 3]]);

  world.submit(planned);

  expect(planned.changes).toHaveLength(3);
  expect(world.moving).toEqual(['c-0: 3 to 4 (repair)']);
});

test('preferred leaders are elected during moves, and never a replica that is being copied (FAULT-311)', () => {
  const world = new World(4);
  world.createTopic('moved', [[3, 1, 2]]);
  world.createTopic('other', [[2, 4, 1]]);
  world.fence(2);
  world.fence(2, false);
  world.catchUp();
  world.lose(3);
  world.round();

  world.run({ kind: 'balanceLeaders' });
  world.image = handedOver(world.image);

  expect(world.statesOf('moved')).toMatchObject([{ replicas: [4, 1, 2, 3], leader: 1 }]);
  expect(world.statesOf('other')).toMatchObject([{ leader: 2 }]);
});

test.each([
  ['each other broker has a replica already', (world: World) => world.configure('cordoned.log.dirs', '*', '4')],
  ['no other broker has room', (world: World) => world.disks.set(4, { other: 899.5 * gigabyte })],
  // Deleted segments take their space until they are removed.
  [
    'no other broker has room',
    (world: World) => world.disks.set(4, { other: 899.5 * gigabyte, deleted: 800 * gigabyte }),
  ],
  ['the replica of the leader is damaged', (world: World) => world.damaged.add('t-0@1')],
  [
    'a move of a command waits for that node',
    (world: World) => {
      world.moveByHand('t', 0, [1, 2]);
      world.fence(3);
      world.moveByHand('t', 0, [1, 3]);
    },
  ],
])('an impossible repair moves nothing and names its obstacle: %s (FAULT-313)', (cause, arrange) => {
  const world = fourBrokers();
  arrange(world);
  world.lose(3);

  const status = world.round();

  expect(status).toMatchObject({ state: 'blocked', moves: [], blockedRepairs: 1 });
  expect(status.summary).toContain(`the replicas of partition 0 of t on node 3 cannot be replaced, because ${cause}`);
});

test('a copy that does not grow is named if no other broker can take it', () => {
  const world = fourBrokers();
  world.lose(3);

  const states = Array.from({ length: 8 }, () => {
    world.pass();
    return world.round().moves[0]?.state;
  });

  expect(states).toEqual(['planned', 'copying', 'copying', 'copying', 'copying', 'copying', 'stalled', 'stalled']);
  expect(world.round()).toMatchObject({ state: 'blocked', blockedRepairs: 1 });
});

test('a copy that does not grow is cancelled, and its target is avoided', () => {
  const world = new World(5);
  world.configure('balancer.mode', 'repair');
  world.createTopic('t', [[1, 2, 3]], { bytes: [gigabyte] });
  world.lose(3);
  world.round();
  const first = world.moving;

  for (let minutes = 0; minutes < 7; minutes += 1) {
    world.pass();
    world.round();
  }

  expect([first, world.moving]).toEqual([['t-0: 3 to 4 (repair)'], ['t-0: 3 to 5 (repair)']]);
});

test('a cancelled move gives the old replica its position back', () => {
  const world = new World(4);
  world.createTopic('t', [[3, 1, 2]]);
  world.lose(3);
  world.round();

  world.configure('cordoned.log.dirs', '*', '4');
  world.round();

  expect(world.statesOf('t')[0]?.replicas).toEqual([3, 1, 2]);
});

test('a broker that registers again and again without serving becomes lost', () => {
  const world = fourBrokers();
  world.fence(3);

  for (let start = 10; start < 15; start += 1) {
    world.run({
      kind: 'registerBroker',
      brokerId: 3 as BrokerId,
      incarnationId: incarnation(start),
      endpoints: [],
      rack: undefined,
      fenced: true,
    });
    world.pass(3 * minute);
  }
  world.round();

  expect(world.moving).toEqual(['t-0: 3 to 4 (repair)']);
});

test('a volume that compresses its files takes replicas as long as df shows room', () => {
  const world = fourBrokers();
  world.configure('balancer.mode', 'repair');
  world.createTopic('large', [[4]], { bytes: [960 * gigabyte] });
  world.disks.set(4, { compression: 3 });
  world.lose(3);

  const { brokers, obstacles } = world.round();

  expect([world.moving, obstacles, brokers[3]?.diskPercent]).toEqual([['t-0: 3 to 4 (repair)'], [], 32]);
});
