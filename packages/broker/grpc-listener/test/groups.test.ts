/** The `Groups` service for groups with server-side assignment. `ottla group` is tested with classic groups. */
import { ErrorCode } from '@ottla/base';
import { startGrpcRig } from '@ottla/broker/testing';
import { ApiKey } from '@ottla/kafka-protocol';
import { groupsService, type JoinResponse, membershipService } from '@ottla/rpc';
import { expect, test } from 'vitest';

test('a group with server-side assignment is described, and protected while it has members', async () => {
  const { node, channel } = await startGrpcRig({ settings: { 'offsets.topic.num.partitions': '1' } });
  await node.createTopic('orders');
  const client = await node.connect();
  await node.settle(channel.unary(groupsService.findCoordinators, { groupIds: ['g'] }));
  const member = { groupId: 'g', memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 10_000, topicPartitions: [] };
  await node.settle(client.send(ApiKey.ConsumerGroupHeartbeat, 1, { ...member, subscribedTopicNames: ['orders'] }));

  const { groups } = await node.settle(channel.unary(groupsService.describeGroups, { groupIds: ['g', 'x'] }));
  const offset = { topic: 'orders', partition: 0, offset: 0, leaderEpoch: -1, metadata: '' };
  const set = await node.settle(channel.unary(groupsService.setGroupOffsets, { groupId: 'g', offsets: [offset] }));
  const deleted = await node.settle(channel.unary(groupsService.deleteGroups, { groupIds: ['g'] }));

  expect(groups).toMatchObject([
    { state: 'Stable', members: [{ memberId: 'm', partitions: [{ topic: 'orders', partition: 0 }] }] },
    { error: { code: ErrorCode.GROUP_ID_NOT_FOUND } },
  ]);
  expect([set.offsets[0]?.error?.code, deleted.groups[0]?.error?.code]).toEqual([
    ErrorCode.NON_EMPTY_GROUP,
    ErrorCode.NON_EMPTY_GROUP,
  ]);
  await node.stop();
});

test('a member learns the session timeout of the node, if that is shorter than its own', async () => {
  const settings = { 'offsets.topic.num.partitions': '1', 'group.consumer.session.timeout.ms': '6000' };
  const { node, channel } = await startGrpcRig({ settings });
  await node.createTopic('orders');
  await node.settle(channel.unary(groupsService.findCoordinators, { groupIds: ['g'] }));
  const timeoutFor = (sessionTimeoutMs: number): Promise<number> => {
    const responded = new Promise<JoinResponse>((resolve) => {
      const ignore = (): void => undefined;
      const stream = channel.open(membershipService.join, {
        message: resolve,
        drained: ignore,
        ended: ignore,
        failed: ignore,
      });
      const member = { groupId: 'g', memberId: `m${sessionTimeoutMs}`, memberEpoch: 0, instanceId: '', rack: '' };
      const times = { sessionTimeoutMs, rebalanceTimeoutMs: 10_000 };
      const read = { topics: ['orders'], topicPattern: '', assignment: 0, partitions: [] };
      stream.write({ correlationId: 1, ...member, ...times, ...read });
    });
    return node.settle(responded.then((response) => response.sessionTimeoutMs));
  };

  expect([await timeoutFor(45_000), await timeoutFor(3000)]).toEqual([6000, 3000]);
  await node.stop();
});
