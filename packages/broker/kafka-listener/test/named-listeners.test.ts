/** Responses to Kafka clients that came through a named listener: each broker has the address of that listener. */
import { ErrorCode } from '@ottla/base';
import { startTestNode, TestClient, type TestNode } from '@ottla/broker/testing';
import { ApiKey, type DescribeClusterResponse, type MetadataResponse } from '@ottla/kafka-protocol';
import { expect, test } from 'vitest';

async function addBroker(node: TestNode, id: number, names: readonly string[]): Promise<void> {
  const endpoints = names.map((name, index) => {
    return { name, host: `broker-${id}`, port: 9000 + index, securityProtocol: 'PLAINTEXT' as const };
  });
  const incarnationId = String(id).repeat(32);
  const command = { brokerId: id as never, incarnationId, endpoints, rack: undefined, fenced: false };
  await node.settle(node.metadata.submit({ kind: 'registerBroker', ...command }));
}

test('each listener has its own addresses, and a leader without the listener is reported', async () => {
  const node = await startTestNode();
  await addBroker(node, 2, ['kafka', 'kafka:INTERNAL', 'kafka:EXTERNAL']);
  await addBroker(node, 3, ['kafka', 'kafka:INTERNAL']);
  const address = {
    through: { name: 'EXTERNAL', isInterBroker: false },
    advertised: { host: 'public', port: 19_092 },
  };
  await node.settle(node.broker.listenKafka('0.0.0.0', 9192, address));
  const inside = await node.connect();
  const network = node.network.host('outside');
  const outside = await node.settle(TestClient.connect(network, { host: 'node', port: 9192 }));
  const assignments = [{ partitionIndex: 0, brokerIds: [3] }];
  const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
  await node.settle(inside.send(ApiKey.CreateTopics, 5, { topics, timeoutMs: 1000, validateOnly: false }));

  const seen = [];
  for (const client of [inside, outside]) {
    const wanted = { topics: [{ name: 't' }] };
    const metadata = await node.settle(client.send<MetadataResponse>(ApiKey.Metadata, 9, wanted));
    const cluster = await node.settle(client.send<DescribeClusterResponse>(ApiKey.DescribeCluster, 0, {}));
    const { errorCode, leaderId } = metadata.topics[0]!.partitions[0]!;
    const addresses = metadata.brokers.map(({ nodeId, host, port }) => `${nodeId}@${host}:${port}`);
    expect(cluster.brokers.map(({ brokerId, host, port }) => `${brokerId}@${host}:${port}`)).toEqual(addresses);
    seen.push({ addresses, errorCode, leaderId });
  }

  expect(seen).toEqual([
    { addresses: ['1@node:9092', '2@broker-2:9000', '3@broker-3:9000'], errorCode: ErrorCode.NONE, leaderId: 3 },
    { addresses: ['1@public:19092', '2@broker-2:9002'], errorCode: ErrorCode.LISTENER_NOT_FOUND, leaderId: -1 },
  ]);
  await node.stop();
});
