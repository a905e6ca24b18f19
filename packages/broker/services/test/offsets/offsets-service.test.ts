import { type BrokerId, ErrorCode, type LeaderEpoch, type PartitionIndex, type TopicId } from '@ottla/base';
import { batchOf, startTestNode, testCaller } from '@ottla/broker/testing';
import { defaultLogSettings } from '@ottla/log';
import { Partition, PartitionTable, Purgatory, topicNamed } from '@ottla/partitions';
import { expect, test } from 'vitest';
import { BrokerMetrics, OffsetsService } from '../../src/index.ts';

test('a partition with unreadable records does not fail the timestamp lookups of other partitions', async () => {
  const node = await startTestNode();
  const client = await node.connect();
  await node.createTopic('t', 2);
  for (const partition of [0, 1]) await node.settle(client.produce('t', batchOf(['a']), { partition }));
  node.files.faults.add({
    operation: 'read',
    effect: { kind: 'error', code: 'io' },
    on: (path) => path.endsWith('.log'),
  });

  const at = { kind: 'timestamp', timestampMs: 0 } as const;
  const requested = [0, 1].map((partition) => ({ topic: topicNamed('t'), partition, currentLeaderEpoch: -1, at }));
  const results = await node.settle(node.broker.services.offsets.listOffsets(testCaller, 'readUncommitted', requested));

  expect(results.map(({ error, offset }) => [error, offset])).toEqual([
    [ErrorCode.KAFKA_STORAGE_ERROR, -1],
    [ErrorCode.NONE, 0],
  ]);
  await node.stop();
});

test('a new leader lets the client repeat a deletion of records that may be committed', async () => {
  const node = await startTestNode();
  const [topicId, index] = ['a'.repeat(32) as TopicId, 0 as PartitionIndex];
  const log = await node.settle(node.logManager.create(topicId, index, defaultLogSettings));
  log.append(batchOf(['a']), { leaderEpoch: 0 as LeaderEpoch, origin: 'client', nowMs: node.time.clock.wallMs() });
  await node.time.advance(100);
  const leader = 7 as BrokerId;
  const replicas = [leader, 8 as BrokerId];
  const partitions = new PartitionTable();
  const partition = new Partition(
    { topicId, topicName: 't', index, log, traffic: new BrokerMetrics(node.metrics, node.time.clock).traffic.of('t') },
    {
      replicas,
      isr: replicas,
      eligibleLeaders: [],
      leader,
      leaderEpoch: 1 as LeaderEpoch,
      partitionEpoch: 1,
      recovering: false,
    },
    { nodeId: leader, nowMs: () => 0, roleChanged: () => undefined },
  );
  partition.takeRole(partition.state, 1);
  partitions.addTopic(topicId, 't').partitions[0] = partition;
  const offsets = new OffsetsService({
    metadata: node.metadata,
    partitions,
    admission: node.broker.admission,
    waiting: new Purgatory(node.time),
    soon: (task) => node.time.timers.soon(task),
    defaults: { brokerId: leader, texts: new Map() },
  });

  const requested = [1, 2].map((beforeOffset) => ({ topic: topicNamed('t'), partition: 0, beforeOffset }));
  const results = await node.settle(offsets.deleteRecords(testCaller, requested));

  expect(results.map(({ error }) => error)).toEqual([ErrorCode.LEADER_NOT_AVAILABLE, ErrorCode.OFFSET_OUT_OF_RANGE]);
  await node.stop();
});
