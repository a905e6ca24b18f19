/** The configs of consumer groups. The error codes are those of Apache Kafka 4.3. */
import { ErrorCode } from '@ottla/base';
import { startTestNode, type TestNode } from '@ottla/broker/testing';
import {
  ApiKey,
  type ConsumerGroupHeartbeatResponse,
  type DescribeConfigsResponse,
  type IncrementalAlterConfigsResponse,
  type ListConfigResourcesResponse,
} from '@ottla/kafka-protocol';
import { expect, test } from 'vitest';

const [session, heartbeat] = ['consumer.session.timeout.ms', 'consumer.heartbeat.interval.ms'];

async function clientOf(node: TestNode) {
  const client = await node.connect();
  const send = <Response>(key: ApiKey, version: number, request: object): Promise<Response> =>
    node.settle(client.send<Response>(key, version, request));
  return {
    send,
    /** Null deletes the config. */
    set: async (resourceName: string, name: string, value: string | null) => {
      const resources = [
        { resourceType: 32, resourceName, configs: [{ name, value, configOperation: value === null ? 1 : 0 }] },
      ];
      return (await send<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, { resources }))
        .responses[0]?.errorCode;
    },
    describe: async (resourceName: string) => {
      const resources = [{ resourceType: 32, resourceName, configurationKeys: null }];
      const { results } = await send<DescribeConfigsResponse>(ApiKey.DescribeConfigs, 4, { resources });
      return results[0]?.configs
        .filter(({ name }) => name.startsWith('consumer.'))
        .map(({ name, value, configSource }) => [name, value, configSource]);
    },
    beat: (groupId: string, memberEpoch: number) => {
      const joining =
        memberEpoch === 0 ? { rebalanceTimeoutMs: 10_000, subscribedTopicNames: ['t'], topicPartitions: [] } : {};
      return send<ConsumerGroupHeartbeatResponse>(ApiKey.ConsumerGroupHeartbeat, 1, {
        groupId,
        memberId: 'm',
        memberEpoch,
        ...joining,
      });
    },
  };
}

test('configs of a group are checked, stored, listed, and described with their source', async () => {
  const node = await startTestNode({ settings: { 'group.consumer.heartbeat.interval.ms': '1000' } });
  const { set } = await clientOf(node);
  const refused = [
    await set('g', session, '1000'),
    await set('g', session, '100000'),
    await set('g', session, 'x'),
    await set('g', 'streams.num.standby.replicas', '1'),
  ];
  const codes = [await set('', session, '50000'), await set('g', session, '50000')];
  await node.restart();
  const client = await clientOf(node);

  const listed = await client.send<ListConfigResourcesResponse>(ApiKey.ListConfigResources, 1, { resourceTypes: [32] });

  expect(new Set(refused)).toEqual(new Set([ErrorCode.INVALID_CONFIG]));
  expect(codes).toEqual([ErrorCode.INVALID_REQUEST, ErrorCode.NONE]);
  expect(listed.configResources).toEqual([{ resourceType: 32, resourceName: 'g' }]);
  expect(await client.describe('g')).toEqual([
    [heartbeat, '1000', 4],
    [session, '50000', 8],
  ]);
  await client.set('g', session, null);
  expect(await client.describe('g')).toEqual([
    [heartbeat, '1000', 4],
    [session, '45000', 5],
  ]);
  await node.stop();
});

test('configs apply to the members of their group from the next heartbeat on', async () => {
  const node = await startTestNode({
    settings: { 'offsets.topic.num.partitions': '1', 'group.consumer.min.session.timeout.ms': '6000' },
  });
  const { send, set, beat } = await clientOf(node);
  await send(ApiKey.FindCoordinator, 2, { key: 'g', keyType: 0 });
  await node.time.advance(100);
  for (const group of ['g', 'other']) await beat(group, 0);
  const codes = [
    await set('g', session, '10000'),
    await set('g', heartbeat, '10000'),
    await set('g', heartbeat, '6000'),
  ];

  const intervals = [await beat('g', 2), await beat('other', 2)].map((reply) => reply.heartbeatIntervalMs);
  await node.time.advance(11_000);
  const later = [await beat('g', 2), await beat('other', 2)].map((reply) => reply.errorCode);

  expect(codes).toEqual([ErrorCode.NONE, ErrorCode.INVALID_CONFIG, ErrorCode.NONE]);
  expect(intervals).toEqual([6_000, 5_000]);
  expect(later).toEqual([ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.NONE]);
  await node.stop();
});
