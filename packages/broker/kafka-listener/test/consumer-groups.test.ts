/** Groups with server-side assignment over the Kafka listener. */
import { ErrorCode } from '@ottla/base';
import { startTestNode } from '@ottla/broker/testing';
import {
  ApiKey,
  type ConsumerGroupDescribeResponse,
  type ConsumerGroupHeartbeatResponse,
  type DescribeGroupsResponse,
  type FindCoordinatorResponse,
  type ListGroupsResponse,
  type OffsetFetchResponse,
} from '@ottla/kafka-protocol';
import { expect, test } from 'vitest';

test('members share the partitions of a topic, and get those of topics that are created later', async () => {
  const node = await startTestNode({ settings: { 'offsets.topic.num.partitions': '4' } });
  await node.createTopic('orders');
  const client = await node.connect();
  await node.settle(client.send<FindCoordinatorResponse>(ApiKey.FindCoordinator, 2, { key: 'g', keyType: 0 }));
  const beat = (memberEpoch: number, more: object = {}): Promise<ConsumerGroupHeartbeatResponse> =>
    node.settle(client.send(ApiKey.ConsumerGroupHeartbeat, 1, { groupId: 'g', memberId: 'm', memberEpoch, ...more }));

  const joined = await beat(0, { rebalanceTimeoutMs: 10_000, subscribedTopicRegex: 'orders.*', topicPartitions: [] });
  await node.createTopic('orders-eu');
  const later = await beat(2);
  const fetches = await Promise.all(
    [2, 3].map((memberEpoch) =>
      node.settle(
        client.send<OffsetFetchResponse>(ApiKey.OffsetFetch, 9, {
          groups: [{ groupId: 'g', memberId: 'm', memberEpoch, topics: null }],
        }),
      ),
    ),
  );
  const described = await node.settle(
    client.send<ConsumerGroupDescribeResponse>(ApiKey.ConsumerGroupDescribe, 1, { groupIds: ['g', 'other'] }),
  );
  const classic = await node.settle(client.send<DescribeGroupsResponse>(ApiKey.DescribeGroups, 6, { groups: ['g'] }));
  const listed = await node.settle(
    client.send<ListGroupsResponse>(ApiKey.ListGroups, 5, { typesFilter: ['consumer'] }),
  );

  expect(joined).toMatchObject({ errorCode: 0, memberId: 'm', memberEpoch: 2 });
  expect(joined.assignment?.topicPartitions).toHaveLength(1);
  expect(later.memberEpoch).toBe(3);
  expect(later.assignment?.topicPartitions).toHaveLength(2);
  expect(fetches.map(({ groups }) => groups[0]?.errorCode)).toEqual([ErrorCode.STALE_MEMBER_EPOCH, ErrorCode.NONE]);
  expect(described.groups).toMatchObject([
    { groupState: 'Stable', members: [{ subscribedTopicRegex: 'orders.*', memberType: 1 }] },
    { errorCode: ErrorCode.GROUP_ID_NOT_FOUND },
  ]);
  expect(classic.groups[0]?.errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
  expect(listed.groups).toMatchObject([{ groupId: 'g', groupType: 'consumer', groupState: 'Stable' }]);
  await node.stop();
});
