/**
 * Logs of topics that are not in the metadata are kept and reported, because missing metadata is no reason to delete
 * data. Logs of replicas that the metadata assigns to other brokers are deleted.
 */
import type { BrokerEpoch, BrokerId, LeaderEpoch, PartitionIndex, TopicId } from '@ottla/base';
import { batchOf, startTestNode, testCaller } from '@ottla/broker/testing';
import { defaultLogSettings } from '@ottla/log';
import { expect, test } from 'vitest';

test('the log of an unknown topic is kept after a restart, and a log event has its path', async () => {
  const node = await startTestNode();
  const topicId = 'abababababababababababababababab' as TopicId;
  await node.settle(node.logManager.create(topicId, 0 as PartitionIndex, defaultLogSettings));

  await node.restart();

  expect(node.logManager.get(topicId, 0 as PartitionIndex)).toBeDefined();
  expect(node.logger.events.filter(({ event }) => event === 'log.orphaned')).toMatchObject([
    { fields: { topicId, partition: 0 } },
  ]);
  await node.stop();
});

test('the log of a replica that was removed while the broker was stopped is deleted, unless it may be newer than the metadata', async () => {
  const node = await startTestNode();
  const other = 2 as BrokerId;
  const registration = { kind: 'registerBroker', brokerId: other, incarnationId: '2'.repeat(32) } as const;
  await node.settle(node.metadata.submit({ ...registration, endpoints: [], rack: undefined, fenced: false }));
  const assignments = [0, 1].map((partition) => ({ partition: partition as PartitionIndex, replicas: [other] }));
  const topic = { name: 't', partitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  await node.settle(node.metadata.submit({ kind: 'createTopics', topics: [topic], validateOnly: false }));
  // The partitions are in a later leader epoch than the first log.
  const brokerEpoch = node.metadata.image().brokers.get(other)?.epoch as BrokerEpoch;
  for (const fenced of [true, false])
    await node.settle(
      node.metadata.submit({ kind: 'setBrokerState', brokerId: other, brokerEpoch, fenced, shuttingDown: false }),
    );
  const topicId = node.metadata.image().topicIds.get('t') as TopicId;
  const logOf = (partition: number) => node.logManager.get(topicId, partition as PartitionIndex);
  for (const [partition, leaderEpoch] of [0, 50].entries()) {
    const log = await node.settle(node.logManager.create(topicId, partition as PartitionIndex, defaultLogSettings));
    log.append(batchOf({ values: ['a'], timestampMs: 0 }), {
      leaderEpoch: leaderEpoch as LeaderEpoch,
      origin: 'client',
      nowMs: 0,
    });
    await node.settle(log.sync());
  }

  await node.restart();
  await node.time.advance(100);

  expect([logOf(0), logOf(1)?.endOffset]).toEqual([undefined, 1]);
  const events = node.logger.events.filter(({ event }) => event.startsWith('log.former_replica'));
  expect(events).toMatchObject([
    { event: 'log.former_replica.deleted', fields: { topicId, partition: 0 } },
    { event: 'log.former_replica.kept', fields: { topicId, partition: 1 } },
  ]);
  const examined = await node.settle(node.broker.services.diagnosis.examine(testCaller));
  const findings = examined.ok ? examined.reply.findings : [];
  expect(findings.find(({ check }) => check === 'orphaned logs')?.remedy).toContain(`${topicId}/1.`);
  await node.stop();
});

test('a replica that is removed while its log is being created leaves nothing on the disk', async () => {
  const node = await startTestNode({ syncMs: 20 });
  const [own, other] = [1 as BrokerId, 2 as BrokerId];
  const registration = { kind: 'registerBroker', brokerId: other, incarnationId: '2'.repeat(32) } as const;
  await node.settle(node.metadata.submit({ ...registration, endpoints: [], rack: undefined, fenced: false }));
  const assignments = [{ partition: 0 as PartitionIndex, replicas: [other] }];
  const topic = { name: 't', partitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  await node.settle(node.metadata.submit({ kind: 'createTopics', topics: [topic], validateOnly: false }));
  const move = (replicas: readonly BrokerId[] | undefined) =>
    node.settle(
      node.metadata.submit({
        kind: 'reassignPartitions',
        partitions: [{ topic: 't', partition: 0, replicas }],
        allowReplicationFactorChange: true,
      }),
    );

  await move([other, own]);
  await move(undefined);
  await node.time.advance(5_000);

  expect([...node.logManager.logs.keys()]).toEqual([]);
  await node.stop();
});
