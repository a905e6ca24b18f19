/** The Kafka APIs for reassignments, as Kafka's tools use them. */
import { ErrorCode } from '@ottla/base';
import { startTestNode } from '@ottla/broker/testing';
import {
  type AlterPartitionReassignmentsResponse,
  type AlterReplicaLogDirsResponse,
  ApiKey,
  type ListPartitionReassignmentsResponse,
} from '@ottla/kafka-protocol';
import { expect, test } from 'vitest';

test('a partition is reassigned to a broker that is down, listed, and the reassignment is cancelled', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  await node.settle(
    node.metadata.submit({
      kind: 'registerBroker',
      brokerId: 2 as never,
      incarnationId: '2'.repeat(32),
      endpoints: [],
      rack: undefined,
      fenced: true,
    }),
  );
  const client = await node.connect();
  const alter = async (partitionIndex: number, replicas: readonly number[] | null): Promise<number | undefined> => {
    const request = { topics: [{ name: 't', partitions: [{ partitionIndex, replicas }] }] };
    const sent = client.send<AlterPartitionReassignmentsResponse>(ApiKey.AlterPartitionReassignments, 1, request);
    const { errorCode, responses } = await node.settle(sent);
    expect(errorCode).toBe(ErrorCode.NONE);
    return responses[0]?.partitions[0]?.errorCode;
  };
  const list = async (topics: unknown): Promise<ListPartitionReassignmentsResponse['topics']> => {
    const sent = client.send<ListPartitionReassignmentsResponse>(ApiKey.ListPartitionReassignments, 0, { topics });
    return (await node.settle(sent)).topics;
  };

  expect(await alter(0, null)).toBe(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
  expect(await alter(7, [1])).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  expect(await alter(0, [1, 2])).toBe(ErrorCode.NONE);
  const listed = { partitionIndex: 0, replicas: [1, 2], addingReplicas: [2], removingReplicas: [] };
  expect(await list(null)).toEqual([{ name: 't', partitions: [listed] }]);
  expect(await list([{ name: 't', partitionIndexes: [1] }])).toEqual([]);
  expect(await alter(0, null)).toBe(ErrorCode.NONE);
  expect(await list(null)).toEqual([]);
  await node.stop();
});

test('a replica can be moved only to the log directory that it is in, as a rollback file demands', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const broker = { brokerId: 2 as never, incarnationId: '2'.repeat(32), endpoints: [], rack: undefined, fenced: false };
  await node.settle(node.metadata.submit({ kind: 'registerBroker', ...broker }));
  const assignments = [{ partition: 0, replicas: [2] }] as never;
  const elsewhere = { name: 'elsewhere', partitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  await node.settle(node.metadata.submit({ kind: 'createTopics', topics: [elsewhere], validateOnly: false }));
  const client = await node.connect();
  const move = async (path: string, name: string, partitions: readonly number[]): Promise<readonly number[]> => {
    const request = { dirs: [{ path, topics: [{ name, partitions }] }] };
    const sent = client.send<AlterReplicaLogDirsResponse>(ApiKey.AlterReplicaLogDirs, 2, request);
    return (await node.settle(sent)).results.flatMap((topic) => topic.partitions.map(({ errorCode }) => errorCode));
  };

  expect(await move('/data/logs', 't', [0, 9])).toEqual([ErrorCode.NONE, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]);
  expect(await move('/data/logs', 'elsewhere', [0])).toEqual([ErrorCode.REPLICA_NOT_AVAILABLE]);
  expect(await move('/other', 't', [0, 9])).toEqual([ErrorCode.LOG_DIR_NOT_FOUND, ErrorCode.LOG_DIR_NOT_FOUND]);
  await node.stop();
});
