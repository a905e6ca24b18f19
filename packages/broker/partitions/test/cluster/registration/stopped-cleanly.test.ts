/** FAULT-48: a broker reports truthfully whether it stopped cleanly, because otherwise it may lack acknowledged records. */
import type { BrokerId, PartitionIndex } from '@ottla/base';
import { startTestNode } from '@ottla/broker/testing';
import { topicByName } from '@ottla/metadata-core';
import { expect, test } from 'vitest';

test.each([
  ['is still eligible after a clean stop', true, [1]],
  ['is no longer eligible after a crash', false, []],
] as const)('with flush.policy=os, a replica outside of a too small ISR %s', async (_, isClean, eligibleLeaders) => {
  const node = await startTestNode();
  const registration = { kind: 'registerBroker', brokerId: 2 as BrokerId, incarnationId: '2'.repeat(32) } as const;
  await node.settle(node.metadata.submit({ ...registration, endpoints: [], rack: undefined, fenced: false }));
  const assignments = [{ partition: 0 as PartitionIndex, replicas: [1, 2] as BrokerId[] }];
  const configs = new Map([
    ['flush.policy', 'os'],
    ['min.insync.replicas', '2'],
  ]);
  const topic = { name: 't', partitions: -1, replicationFactor: -1, assignments, configs };
  await node.settle(node.metadata.submit({ kind: 'createTopics', topics: [topic], validateOnly: false }));

  await node.stop();
  // A crash leaves no such file.
  if (!isClean) await node.files.remove('/data/logs/clean-stop');
  await node.settle(node.start());

  const state = topicByName(node.metadata.image(), 't')?.partitions[0];
  expect(state).toMatchObject({ leader: 2, isr: [2], eligibleLeaders });
  await node.stop();
});
