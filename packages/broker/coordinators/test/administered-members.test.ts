/** Members of the consumer protocol that an administrator removes, or that a classic group cannot take. */
import { ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import { beat, given, joinConsumer } from './consumer-rig.ts';
import { beating, createTopic, joining, joinReply, joinWithId, Rig, syncing } from './rig.ts';

function remove(rig: Rig, memberId: string, groupInstanceId: string | null = null): number | undefined {
  return rig.ask('leave', { groupId: 'g', members: [{ memberId, groupInstanceId, reason: null }] })[0]?.errorCode;
}

test('an administrator removes members of the consumer protocol by their member id or their instance id', () => {
  const rig = new Rig();
  createTopic(rig, 't', 2);
  const { memberEpoch } = joinConsumer(rig, 'a');
  joinConsumer(rig, 'b', { instanceId: 'i' });

  const codes = [remove(rig, 'a', 'i'), remove(rig, 'a'), remove(rig, '', 'i'), remove(rig, 'a')];
  rig.reload();

  expect(codes).toEqual([ErrorCode.FENCED_INSTANCE_ID, ErrorCode.NONE, ErrorCode.NONE, ErrorCode.UNKNOWN_MEMBER_ID]);
  expect(beat(rig, 'a', memberEpoch).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  expect(given(joinConsumer(rig, 'c', { instanceId: 'i' }))).toEqual([0, 1]);
});

test('a group returns to the classic protocol when its last member of the consumer protocol is removed', () => {
  const rig = new Rig();
  createTopic(rig, 't', 2);
  joinConsumer(rig, 'a');
  rig.ask('join', joining({ groupInstanceId: 'classic' }));

  remove(rig, 'a');

  expect(rig.ask('list', {})).toMatchObject([{ type: 'classic' }]);
});

test.each([
  { userData: [0, 0, 0, 1, 7], error: ErrorCode.GROUP_ID_NOT_FOUND, type: 'classic', heartbeat: ErrorCode.NONE },
  { userData: [0, 0, 0, 0], error: ErrorCode.NONE, type: 'consumer', heartbeat: ErrorCode.REBALANCE_IN_PROGRESS },
])('a classic group whose assignment has the user data $userData is a $type group afterwards', (expected) => {
  const rig = new Rig();
  createTopic(rig, 't', 2);
  const { id, to } = joinWithId(rig);
  const generation = joinReply(rig, to)?.generationId ?? -1;
  const assignments = [{ memberId: id, assignment: Uint8Array.from([0, 0, 0, 0, 0, 0, ...expected.userData]) }];
  rig.ask('sync', { request: { ...syncing(id, generation).request, assignments } });

  const { errorCode } = joinConsumer(rig, 'a');

  expect(errorCode).toBe(expected.error);
  expect(rig.ask('list', {})).toMatchObject([{ type: expected.type }]);
  expect(rig.ask('heartbeat', beating(id, generation))).toBe(expected.heartbeat);
});
