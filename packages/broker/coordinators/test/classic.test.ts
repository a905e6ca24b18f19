/**
 * Groups of the classic protocol. The error codes were compared with Apache Kafka's group coordinator. FAULT-121,
 * FAULT-123: members and fenced processes get the right codes. FAULT-122: a member receives its whole assignment.
 * FAULT-124: a rebalance ends although a member does not respond.
 */
import { ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import { beating, bytes, joining, joinReply, joinWithId, Rig, stableGroup, syncing, syncReply, text } from './rig.ts';

test('a first member joins immediately with its assigned id', () => {
  const rig = new Rig();

  const requested = rig.ask('join', joining());
  const joined = rig.ask('join', joining({ memberId: requested.memberId }));

  expect(requested).toMatchObject({ errorCode: ErrorCode.MEMBER_ID_REQUIRED, memberId: 'client-1' });
  expect(joined).toMatchObject({ errorCode: 0, generationId: 1, leader: 'client-1', protocolName: 'range' });
  expect(joined.members).toHaveLength(1);
});

test('a client of an old version joins without asking for an id', () => {
  const rig = new Rig();

  const joined = rig.ask('join', { ...joining(), asksForMemberId: false });

  expect(joined).toMatchObject({ errorCode: 0, generationId: 1 });
});

test('consumers that start at the same time share the first generation', () => {
  const rig = new Rig();
  const one = rig.ask('join', joining()).memberId;
  const two = rig.ask('join', joining()).memberId;

  const first = rig.send('join', joining({ memberId: one }));
  expect(joinReply(rig, first)).toBeUndefined();
  const second = rig.send('join', joining({ memberId: two }));

  expect(joinReply(rig, first)).toMatchObject({ generationId: 1, leader: one });
  expect(joinReply(rig, second)).toMatchObject({ generationId: 1, leader: one, members: [] });
});

test('the first member waits only briefly for a client that got an id and disappeared', () => {
  const rig = new Rig();
  rig.ask('join', joining());

  const { to } = joinWithId(rig);
  rig.wait(3_000);

  expect(joinReply(rig, to)).toMatchObject({ errorCode: 0, generationId: 1 });
});

test('members receive their assignment when its record is committed', () => {
  const rig = new Rig();
  rig.holdsCommits = true;
  const one = rig.ask('join', joining()).memberId;
  const two = rig.ask('join', joining()).memberId;
  rig.send('join', joining({ memberId: one }));
  rig.send('join', joining({ memberId: two }));

  const follower = rig.send('sync', syncing(two, 1));
  const leader = rig.send('sync', syncing(one, 1, { [one]: 'a', [two]: 'b' }));
  expect(rig.replies.has(follower) || rig.replies.has(leader)).toBe(false);
  rig.commit();

  expect(text(syncReply(rig, follower)?.assignment ?? bytes(''))).toBe('b');
  expect(text(syncReply(rig, leader)?.assignment ?? bytes(''))).toBe('a');
});

test('a new member makes the others join again, and the leader remains the same', () => {
  const rig = new Rig();
  const { ids, generation } = stableGroup(rig, 2);
  const [leader = '', follower = ''] = ids;

  const third = joinWithId(rig);
  expect(rig.ask('heartbeat', beating(leader, generation))).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  const again = [leader, follower].map((memberId) => rig.send('join', joining({ memberId })));

  for (const to of [...again, third.to]) expect(joinReply(rig, to)).toMatchObject({ generationId: 2, leader });
});

test('a member that leaves causes a rebalance at once, and the last one leaves an empty group', () => {
  const rig = new Rig();
  const { ids, generation } = stableGroup(rig, 2);
  const [one = '', two = ''] = ids;
  const leaving = (memberId: string) => ({
    groupId: 'g',
    members: [{ memberId, groupInstanceId: null, reason: null }],
  });

  expect(rig.ask('leave', leaving(one))[0]?.errorCode).toBe(ErrorCode.NONE);
  expect(rig.ask('heartbeat', beating(two, generation))).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  rig.ask('leave', leaving(two));

  expect(rig.ask('describe', { groupId: 'g' })?.groupState).toBe('Empty');
  expect(rig.ask('leave', leaving(two))[0]?.errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
});

test('a member without heartbeats is removed after its session timeout', () => {
  const rig = new Rig();
  const { ids, generation } = stableGroup(rig, 2);
  const [one = '', two = ''] = ids;

  rig.wait(9_000);
  rig.ask('heartbeat', beating(one, generation));
  rig.wait(2_000);

  expect(rig.ask('heartbeat', beating(one, generation))).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(rig.ask('heartbeat', beating(two, generation))).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
});

test('a rebalance ends without the members that do not join again', () => {
  const rig = new Rig();
  const { ids, generation } = stableGroup(rig, 2);
  const [one = '', two = ''] = ids;
  const third = joinWithId(rig);
  const again = rig.send('join', joining({ memberId: one }));
  for (let beats = 0; beats < 6; beats += 1) {
    rig.ask('heartbeat', beating(two, generation));
    rig.wait(5_000);
  }

  expect(joinReply(rig, again)?.members).toHaveLength(2);
  expect(joinReply(rig, third.to)?.generationId).toBe(generation + 1);
  expect(rig.ask('heartbeat', beating(two, generation))).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
});

test('a member that does not request its assignment is removed', () => {
  const rig = new Rig();
  const one = rig.ask('join', joining()).memberId;
  const two = rig.ask('join', joining()).memberId;
  for (const memberId of [one, two]) rig.send('join', joining({ memberId }));

  rig.ask('sync', syncing(one, 1, { [one]: 'a' }));
  for (let beats = 0; beats < 6; beats += 1) {
    for (const id of [one, two]) rig.ask('heartbeat', beating(id, 1));
    rig.wait(5_000);
  }

  expect(rig.ask('heartbeat', beating(two, 1))).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  expect(rig.ask('heartbeat', beating(one, 1))).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
});

test('members survive a suspended process', () => {
  const rig = new Rig();
  const { ids, generation } = stableGroup(rig, 3);

  rig.suspend(60_000);

  for (const id of ids) expect(rig.ask('heartbeat', beating(id, generation))).toBe(ErrorCode.NONE);
});

test('members survive a suspension that begins before their next heartbeat', () => {
  const rig = new Rig();
  const { ids, generation } = stableGroup(rig, 2);
  for (let beats = 0; beats < 3; beats += 1) {
    rig.wait(3_000);
    for (const id of ids) rig.ask('heartbeat', beating(id, generation));
  }
  // The first timer expires after 10 seconds. The next one is set to the end of the sessions.
  rig.wait(2_000);

  rig.suspend(60_000);
  rig.wait(1_000);

  for (const id of ids) expect(rig.ask('heartbeat', beating(id, generation))).toBe(ErrorCode.NONE);
});

test('members survive a suspension during a rebalance, before they have joined again or sent SyncGroup', () => {
  const rig = new Rig();
  const { ids, generation } = stableGroup(rig, 2);
  const { id, to } = joinWithId(rig);

  rig.suspend(60_000);
  rig.wait(1_000);

  for (const one of ids) expect(rig.ask('heartbeat', beating(one, generation))).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  for (const memberId of ids) rig.send('join', joining({ memberId }));
  expect(joinReply(rig, to)).toMatchObject({ errorCode: 0, generationId: generation + 1 });

  rig.suspend(60_000);
  rig.wait(1_000);

  for (const one of [...ids, id]) expect(rig.ask('heartbeat', beating(one, generation + 1))).toBe(ErrorCode.NONE);
});

test('a restarted static member keeps its assignment, and fences the process before it', () => {
  const rig = new Rig();
  const first = rig.ask('join', joining({ groupInstanceId: 'i' }));
  rig.ask('sync', syncing(first.memberId, 1, { [first.memberId]: 'mine' }));

  const second = rig.ask('join', joining({ groupInstanceId: 'i' }));

  expect(second).toMatchObject({ errorCode: 0, generationId: 1, skipAssignment: true, leader: second.memberId });
  expect(text(rig.ask('sync', syncing(second.memberId, 1)).assignment)).toBe('mine');
  expect(rig.ask('heartbeat', beating(first.memberId, 1, 'i'))).toBe(ErrorCode.FENCED_INSTANCE_ID);
});

test('the protocol that most members prefer wins among those that all support', () => {
  const rig = new Rig();
  const protocols = (...names: string[]) => names.map((name) => ({ name, metadata: bytes(name) }));
  const ids = [0, 1, 2].map(() => rig.ask('join', joining({ protocols: protocols('a', 'b') })).memberId);
  const offers = [protocols('x', 'a', 'b'), protocols('b', 'a'), protocols('b', 'a')];

  const joins = ids.map((memberId, index) => rig.send('join', joining({ memberId, protocols: offers[index] ?? [] })));

  expect(joins.map((to) => joinReply(rig, to)?.protocolName)).toEqual(['b', 'b', 'b']);
});

test('requests of foreign or outdated members are refused', () => {
  const rig = new Rig({ membersMax: 2 });
  const { ids, generation } = stableGroup(rig, 2);
  const [one = ''] = ids;
  const code = (more: Parameters<typeof joining>[0]) => rig.ask('join', joining(more)).errorCode;

  expect(code({ protocolType: 'connect' })).toBe(ErrorCode.GROUP_MAX_SIZE_REACHED);
  expect(code({ memberId: one, protocolType: 'connect' })).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  expect(code({ memberId: one, protocols: [] })).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  expect(code({ groupId: '' })).toBe(ErrorCode.INVALID_GROUP_ID);
  expect(code({ groupId: 'other', memberId: 'x' })).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  expect(code({ sessionTimeoutMs: 1 })).toBe(ErrorCode.INVALID_SESSION_TIMEOUT);
  expect(rig.ask('sync', syncing(one, generation + 1)).errorCode).toBe(ErrorCode.ILLEGAL_GENERATION);
  expect(rig.ask('sync', syncing('x', generation)).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  expect(rig.ask('heartbeat', beating(one, generation - 1))).toBe(ErrorCode.ILLEGAL_GENERATION);
  expect(rig.ask('delete', { groupId: 'g' })).toBe(ErrorCode.NON_EMPTY_GROUP);
  expect(rig.ask('delete', { groupId: 'other' })).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
});

test('members continue in their generation when another coordinator loads the group', () => {
  const rig = new Rig();
  const { ids, generation } = stableGroup(rig, 2);

  rig.reload();

  for (const id of ids) expect(rig.ask('heartbeat', beating(id, generation))).toBe(ErrorCode.NONE);
  expect(text(rig.ask('sync', syncing(ids[1] ?? '', generation)).assignment)).toBe(ids[1]);
  expect(rig.ask('describe', { groupId: 'g' })).toMatchObject({ groupState: 'Stable', protocolData: 'range' });
});

test('clients that create groups without joining them use a limited amount of memory', () => {
  const rig = new Rig();
  stableGroup(rig, 1);

  for (let group = 0; group < 1_500; group += 1) rig.ask('join', joining({ groupId: `unused-${group}` }));

  expect(rig.coordinator.size).toBeLessThanOrEqual(1_001);
  expect(rig.ask('describe', { groupId: 'g' })?.groupState).toBe('Stable');
});
