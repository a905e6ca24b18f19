/** Which partitions the assignors `range` and `copartitioned` give to the members of a group with server-side assignment. */
import { expect, test } from 'vitest';
import { beat, joinConsumer } from './consumer-rig.ts';
import { createTopic, Rig } from './rig.ts';

/** `t0 t1 u0`: the target assignment of each member, after all have joined. */
function assigned(
  rig: Rig,
  members: Readonly<Record<string, readonly string[]>>,
  serverAssignor = 'range',
): Record<string, string> {
  for (const [id, subscribedTopicNames] of Object.entries(members))
    joinConsumer(rig, id, { subscribedTopicNames, serverAssignor });
  const described = rig.ask('describeConsumers', { groupId: 'g' });
  expect(described).toMatchObject({ errorCode: 0, assignorName: serverAssignor });
  return Object.fromEntries(
    (described?.members ?? []).map(({ memberId, targetAssignment }) => [
      memberId,
      targetAssignment.topicPartitions
        .flatMap(({ topicName, partitions }) => partitions.map((partition) => `${topicName}${partition}`))
        .toSorted()
        .join(' '),
    ]),
  );
}

test('each member gets a range of each topic, and the first members get the remainder', () => {
  const rig = new Rig();
  createTopic(rig, 't', 8);

  const all = assigned(rig, { b: ['t'], a: ['t'], c: ['t'], d: ['t'], e: ['t'] });

  expect(all).toEqual({ a: 't0 t1', b: 't2 t3', c: 't4 t5', d: 't6', e: 't7' });
});

test('the same partitions of two topics belong to the same member, so that they can be joined', () => {
  const rig = new Rig();
  createTopic(rig, 't', 3);
  createTopic(rig, 'u', 3);

  expect(assigned(rig, { a: ['t', 'u'], b: ['t', 'u'] })).toEqual({ a: 't0 t1 u0 u1', b: 't2 u2' });
});

test('only subscribers of a topic share it, and members without a partition stay in the group', () => {
  const rig = new Rig();
  createTopic(rig, 't', 2);
  createTopic(rig, 'u', 1);

  expect(assigned(rig, { a: ['t'], b: ['t', 'u'], c: ['u'] })).toEqual({ a: 't0', b: 't1 u0', c: '' });
});

test('when a member leaves, the ranges of the others cover all partitions', () => {
  const rig = new Rig();
  createTopic(rig, 't', 4);
  assigned(rig, { a: ['t'], b: ['t'], c: ['t'] });

  beat(rig, 'a', -1);
  beat(rig, 'b', 3);

  expect(assigned(rig, {})).toEqual({ b: 't0 t1', c: 't2 t3' });
});

test('copartitioned keeps equal numbers together, and moves only the partitions that it must', () => {
  const rig = new Rig();
  createTopic(rig, 't', 6);
  createTopic(rig, 'u', 4);
  const both = ['t', 'u'];

  const two = assigned(rig, { b: both, c: both }, 'copartitioned');
  const three = assigned(rig, { a: both }, 'copartitioned');
  const changing = assigned(rig, { d: ['t'] }, 'copartitioned');

  expect(two).toEqual({ b: 't0 t1 t2 u0 u1 u2', c: 't3 t4 t5 u3' });
  expect(three).toEqual({ a: 't2 t5 u2', b: 't0 t1 u0 u1', c: 't3 t4 u3' });
  expect(changing).toEqual({ a: 't2 t5 u2', b: 't0 t1 u0 u1', c: 't3 u3', d: 't4' });
});
