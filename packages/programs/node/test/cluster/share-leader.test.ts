/** Kafka's requests of share groups while a partition moves. */
import { Admin } from '@ottla/admin';
import { ErrorCode } from '@ottla/base';
import { TestClient } from '@ottla/broker/testing';
import { ApiKey, type ShareFetchResponse } from '@ottla/kafka-protocol';
import { nodeByteNetwork } from '@ottla/platform-node';
import { expect, test } from 'vitest';
import { startCluster } from '../../src/index.ts';

test('a waiting fetch returns the next leader when its partition gets one (FAULT-208)', async () => {
  await using cluster = await startCluster({ brokers: 3, settings: { 'offsets.topic.num.partitions': '1' } });
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap });
  await admin.createTopics([{ name: 'jobs', partitions: 1, replicationFactor: 3 }]);
  await admin.queues.create('workers', 'jobs');
  const [topic] = await admin.describeTopics(['jobs']);
  const { leaderId, replicaIds } = topic!.partitions[0]!;
  const port = cluster.nodes.find(({ nodeId }) => nodeId === leaderId)!.ports.kafka;
  const client = await TestClient.connect(nodeByteNetwork, { host: '127.0.0.1', port });
  const fetch = async (shareSessionEpoch: number, maxWaitMs: number) => {
    const topics = [{ topicId: topic!.topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }];
    const bounds = { maxWaitMs, minBytes: 1, maxRecords: 1, batchSize: 1, forgottenTopicsData: [] };
    const request = { groupId: 'workers', memberId: 'a', shareSessionEpoch, topics, ...bounds };
    return (await client.send<ShareFetchResponse>(ApiKey.ShareFetch, 2, request)).responses[0]?.partitions[0];
  };
  expect(await fetch(0, 0)).toMatchObject({ errorCode: ErrorCode.NONE });
  // At the end of its wait, it would have no error.
  const waiting = fetch(1, 30_000);
  await admin.queues.describe('workers');

  const successor = replicaIds.find((id) => id !== leaderId)!;
  const others = replicaIds.filter((id) => id !== successor);
  await admin.reassignPartitions([{ topic: 'jobs', partition: 0, replicaIds: [successor, ...others] }]);
  await admin.electLeaders('preferred', [{ topic: 'jobs', partition: 0 }]);
  await admin.close();

  expect(await waiting).toMatchObject({
    errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    currentLeader: { leaderId: successor },
  });
});
