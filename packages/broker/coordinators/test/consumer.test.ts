/**
 * Groups with server-side assignment (KIP-848). The error codes were compared with Apache Kafka's group coordinator.
 * FAULT-120: a partition has one owner at a time. FAULT-123: members of an older epoch are fenced.
 */
import { ErrorCode, noTopicId, type TopicId } from '@ottla/base';
import { encodeConsumerProtocolSubscription, Writer } from '@ottla/kafka-protocol';
import { expect, test } from 'vitest';
import type { ConsumerHeartbeatReply } from '../src/index.ts';
import { beat, given, joinConsumer } from './consumer-rig.ts';
import { committed, committing, createTopic, joining, joinWithId, Rig } from './rig.ts';

function rigWithTopic(partitions = 4): Rig {
  const rig = new Rig();
  createTopic(rig, 't', partitions);
  return rig;
}

/** Member `a` takes all partitions. Returns the id of their topic. */
function joinedWithAll(rig: Rig): TopicId {
  const topicPartitions = joinConsumer(rig, 'a').assignment?.topicPartitions ?? [];
  beat(rig, 'a', 2, { topicPartitions });
  return topicPartitions[0]?.topicId ?? noTopicId;
}

test('a first member receives all partitions with its first heartbeat', () => {
  const rig = rigWithTopic();

  const joined = joinConsumer(rig, 'a');

  expect(joined).toMatchObject({ errorCode: 0, memberId: 'a', memberEpoch: 2, heartbeatIntervalMs: 5_000 });
  expect(given(joined)).toEqual([0, 1, 2, 3]);
  expect(beat(rig, 'a', 2).assignment).toBeNull();
});

test('a member survives a suspension of the process that begins before its next heartbeat', () => {
  const rig = rigWithTopic();
  joinConsumer(rig, 'a');

  rig.suspend(60_000);
  rig.wait(1_000);

  expect(beat(rig, 'a', 2)).toMatchObject({ errorCode: 0, memberEpoch: 2 });
});

test('a partition goes to the new owner after the old one has revoked it', () => {
  const rig = rigWithTopic();
  const topicId = joinedWithAll(rig);

  expect(given(joinConsumer(rig, 'b'))).toEqual([]);
  expect(beat(rig, 'a', 2)).toMatchObject({
    memberEpoch: 2,
    assignment: { topicPartitions: [{ partitions: [0, 1] }] },
  });
  expect(given(beat(rig, 'b', 3))).toBeUndefined();
  expect(beat(rig, 'a', 2, { topicPartitions: [{ topicId, partitions: [0, 1] }] }).memberEpoch).toBe(3);

  expect(given(beat(rig, 'b', 3))).toEqual([2, 3]);
  expect(rig.ask('describeConsumers', { groupId: 'g' })).toMatchObject({
    groupState: 'Stable',
    groupEpoch: 3,
    assignmentEpoch: 3,
    assignorName: 'uniform',
    members: [
      { memberId: 'a', memberEpoch: 3 },
      { memberId: 'b', memberEpoch: 3 },
    ],
  });
});

test('a partition that a client took while its heartbeat was in flight stays its own until the client has revoked it', () => {
  const rig = rigWithTopic(2);
  const topicId = joinConsumer(rig, 'a').assignment?.topicPartitions[0]?.topicId ?? noTopicId;
  joinConsumer(rig, 'b');
  const allFields = { rebalanceTimeoutMs: 30_000, subscribedTopicNames: ['t'] };

  expect(beat(rig, 'a', 2, { ...allFields, topicPartitions: [] }).memberEpoch).toBe(3);
  beat(rig, 'a', 3, { topicPartitions: [{ topicId, partitions: [0, 1] }] });
  expect(given(beat(rig, 'b', 3))).toBeUndefined();
  beat(rig, 'a', 3, { topicPartitions: [{ topicId, partitions: [0] }] });

  expect(given(beat(rig, 'b', 3))).toEqual([1]);
});

test('a member that does not revoke in time is removed, and the others continue', () => {
  const rig = rigWithTopic();
  joinConsumer(rig, 'a', { rebalanceTimeoutMs: 8_000 });
  joinConsumer(rig, 'b');
  beat(rig, 'a', 2);

  for (let second = 0; second < 9; second += 1) {
    rig.wait(1_000);
    beat(rig, 'a', 2);
  }

  expect(beat(rig, 'a', 2).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  expect(given(beat(rig, 'b', 3))).toEqual([0, 1, 2, 3]);
});

test('the partitions of a failed member are reassigned when its session ends', () => {
  const rig = rigWithTopic();
  joinConsumer(rig, 'a');
  rig.wait(40_000);
  joinConsumer(rig, 'b');

  rig.wait(5_000);

  expect(given(beat(rig, 'b', 3))).toEqual([0, 1, 2, 3]);
});

test('the partitions of a member that leaves are reassigned immediately', () => {
  const rig = rigWithTopic();
  joinConsumer(rig, 'a');
  joinConsumer(rig, 'b');

  expect(beat(rig, 'a', -1)).toMatchObject({ errorCode: 0, memberEpoch: -1 });

  expect(given(beat(rig, 'b', 3))).toEqual([0, 1, 2, 3]);
});

test('a member with a wrong epoch is fenced, unless it lost only the last response', () => {
  const rig = rigWithTopic();
  const topicId = joinedWithAll(rig);
  joinConsumer(rig, 'b');
  beat(rig, 'a', 2);
  beat(rig, 'a', 2, { topicPartitions: [{ topicId, partitions: [0, 1] }] });

  expect(beat(rig, 'a', 4).errorCode).toBe(ErrorCode.FENCED_MEMBER_EPOCH);
  expect(beat(rig, 'a', 2).errorCode).toBe(ErrorCode.FENCED_MEMBER_EPOCH);
  expect(beat(rig, 'a', 2, { topicPartitions: [{ topicId, partitions: [0, 1] }] })).toMatchObject({ memberEpoch: 3 });
  expect(beat(rig, 'c', 2).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
});

test('a static member that comes back keeps its partitions, and others cannot take its instance id', () => {
  const rig = rigWithTopic();
  joinConsumer(rig, 'a', { instanceId: 'one' });
  joinConsumer(rig, 'b', { instanceId: 'two' });
  expect(joinConsumer(rig, 'c', { instanceId: 'one' }).errorCode).toBe(ErrorCode.UNRELEASED_INSTANCE_ID);
  beat(rig, 'a', 2, { instanceId: 'one' });

  expect(beat(rig, 'a', -2, { instanceId: 'one' }).memberEpoch).toBe(-2);
  const back = joinConsumer(rig, 'c', { instanceId: 'one' });

  expect(back).toMatchObject({ memberId: 'c', memberEpoch: 3 });
  expect(given(back)).toEqual([0, 1]);
  expect(beat(rig, 'a', 2, { instanceId: 'one' }).errorCode).toBe(ErrorCode.FENCED_INSTANCE_ID);
});

test('topics that are created, extended and deleted change the assignment', () => {
  const rig = new Rig();
  expect(given(joinConsumer(rig, 'a', { subscribedTopicNames: ['t', 'u'] }))).toEqual([]);

  createTopic(rig, 't', 1);
  expect(given(beat(rig, 'a', 2))).toEqual([0]);
  createTopic(rig, 't', 2);
  expect(given(beat(rig, 'a', 3))).toEqual([0, 1]);
  rig.topics.delete('t');
  createTopic(rig, 'u', 1);
  expect(given(beat(rig, 'a', 4))).toEqual([]);
  expect(given(beat(rig, 'a', 4, { topicPartitions: [] }))).toEqual([0]);
});

test('a member that joins late is told which partitions were added while the group read the topic', () => {
  const rig = rigWithTopic(2);
  const subscription = { subscribedTopicNames: ['t', 'u'], subscribedTopicRegex: 'v.*' };
  const sizes = (reply: ConsumerHeartbeatReply): unknown =>
    [...rig.topics].flatMap(([name, { id }]) => (reply.addedFrom?.has(id) ? [[name, reply.addedFrom.get(id)]] : []));

  expect(sizes(joinConsumer(rig, 'a', subscription))).toEqual([['t', 2]]);
  createTopic(rig, 't', 3);
  createTopic(rig, 'u', 1);
  createTopic(rig, 'v1', 1);
  createTopic(rig, 'w', 1);
  const added = [
    ['t', 2],
    ['u', 0],
    ['v1', 0],
  ];
  expect(sizes(joinConsumer(rig, 'b', { ...subscription, subscribedTopicNames: ['t', 'u', 'w'] }))).toEqual([
    ...added,
    ['w', 1],
  ]);

  rig.reload();
  createTopic(rig, 't', 4);
  expect(sizes(joinConsumer(rig, 'c'))).toContainEqual(['t', 3]);
  for (const member of ['a', 'b', 'c']) beat(rig, member, -1);
  expect(sizes(joinConsumer(rig, 'a'))).toEqual([['t', 4]]);
});

test('an expression subscribes to all topics whose names match, also to later ones', () => {
  const rig = rigWithTopic(1);
  const subscription = { subscribedTopicNames: null, subscribedTopicRegex: 't.*' };

  expect(given(joinConsumer(rig, 'a', subscription))).toEqual([0]);
  createTopic(rig, 'other', 1);
  expect(beat(rig, 'a', 2)).toMatchObject({ memberEpoch: 2, assignment: null });
  createTopic(rig, 'two', 1);
  expect(given(beat(rig, 'a', 2))).toEqual([0, 0]);

  expect(joinConsumer(rig, 'b', { ...subscription, subscribedTopicRegex: 't(' })).toMatchObject({
    errorCode: ErrorCode.INVALID_REGULAR_EXPRESSION,
    memberEpoch: 0,
  });
});

test('another coordinator continues with the same epochs and partitions', () => {
  const rig = rigWithTopic();
  joinConsumer(rig, 'a', { subscribedTopicNames: null, subscribedTopicRegex: 't' });
  joinConsumer(rig, 'b', { instanceId: 'two', serverAssignor: 'range' });
  beat(rig, 'a', 2);
  const before = rig.ask('describeConsumers', { groupId: 'g' });

  rig.reload();

  expect(rig.ask('describeConsumers', { groupId: 'g' })).toEqual(before);
  expect(beat(rig, 'b', 3)).toMatchObject({ errorCode: 0, memberEpoch: 3, assignment: null });
});

test('members commit with their epoch, or with the one in which they received the partition', () => {
  const rig = rigWithTopic();
  const topicId = joinedWithAll(rig);
  joinConsumer(rig, 'b');
  beat(rig, 'a', 2);
  beat(rig, 'a', 2, { topicPartitions: [{ topicId, partitions: [0, 1] }] });
  const codesOf = (memberId: string, generation: number) => {
    const input = committing({ 't-0': 5, 't-2': 5 }, { memberId, generation });
    const offsets = input.offsets.map((offset) => ({ ...offset, topicId: rig.topics.get('t')?.id ?? offset.topicId }));
    return rig.ask('commitOffsets', { ...input, offsets });
  };

  expect(codesOf('a', 3)).toEqual([0, 0]);
  expect(codesOf('a', 2)).toEqual([0, ErrorCode.STALE_MEMBER_EPOCH]);
  expect(codesOf('a', 4)).toEqual([ErrorCode.STALE_MEMBER_EPOCH, ErrorCode.STALE_MEMBER_EPOCH]);
  expect(codesOf('x', 2)).toEqual([ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.UNKNOWN_MEMBER_ID]);
  expect(committed(rig, 't', 0)).toBe(5);
});

test('an empty group changes its protocol, and keeps its offsets', () => {
  const rig = new Rig({ migrationPolicy: 'disabled' });
  createTopic(rig, 't', 4);
  const { memberId } = rig.ask('join', joining());
  rig.ask('join', joining({ memberId }));
  expect(joinConsumer(rig, 'a')).toMatchObject({
    errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
    errorMessage: expect.stringContaining('Stop them first, or set group.consumer.migration.policy'),
  });
  rig.ask('leave', { groupId: 'g', members: [{ memberId, groupInstanceId: null, reason: null }] });
  rig.ask('commitOffsets', committing({ 't-0': 7 }));

  expect(joinConsumer(rig, 'a').errorCode).toBe(0);
  expect(rig.ask('list', {})).toMatchObject([{ type: 'consumer', state: 'Stable', protocolType: 'consumer' }]);
  expect(committed(rig, 't', 0)).toBe(7);
  beat(rig, 'a', -1);
  expect(rig.ask('join', joining()).errorCode).toBe(ErrorCode.MEMBER_ID_REQUIRED);

  rig.reload();
  expect(rig.ask('list', {})).toMatchObject([{ type: 'classic', state: 'Empty' }]);
  expect(committed(rig, 't', 0)).toBe(7);
});

test('a group changes its protocol also if a classic client announces version 1 and sends the fields of version 0', () => {
  const rig = rigWithTopic();
  const writer = new Writer(64);
  writer.int16(1);
  encodeConsumerProtocolSubscription(writer, { topics: ['t'] }, 0);
  const { id } = joinWithId(rig, { protocols: [{ name: 'roundrobin', metadata: Buffer.concat(writer.finish()) }] });

  expect(joinConsumer(rig, 'a')).toMatchObject({ errorCode: 0, memberEpoch: 2 });
  expect(rig.ask('describeConsumers', { groupId: 'g' })).toMatchObject({
    members: [{ memberId: id, subscribedTopicNames: ['t'] }, { memberId: 'a' }],
  });
});

test('a refused member creates no group', () => {
  const rig = new Rig();

  const refused = joinConsumer(rig, 'a', { subscribedTopicRegex: '(' });

  expect(refused.errorCode).toBe(ErrorCode.INVALID_REGULAR_EXPRESSION);
  expect(rig.ask('list', {})).toEqual([]);
});
