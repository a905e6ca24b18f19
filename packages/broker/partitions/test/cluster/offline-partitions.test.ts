/** Partitions whose logs could not be opened for a while. */

import { diskSpaceCheckMs } from '@ottla/admission';
import type { BrokerEpoch, BrokerId } from '@ottla/base';
import { startTestNode, type TestNode, testCaller } from '@ottla/broker/testing';
import { expect, test } from 'vitest';

const brokerId = 1 as BrokerId;

/** The leader that clients see. */
function leaderIn(node: TestNode): number | undefined {
  return node.broker.services.topics.describe(testCaller, [{ name: 't', topicId: undefined }])[0]?.partitions[0]
    ?.leaderId;
}

test('FAULT-69: a topic that was created on a full volume is served when the volume has space again', async () => {
  const node = await startTestNode();
  const { freeBytes } = node;
  node.freeBytes = 0;
  node.files.capacityBytes = 0;
  await node.time.advance(2 * diskSpaceCheckMs);
  await node.createTopic('t');
  const whileFull = leaderIn(node);

  node.freeBytes = freeBytes;
  node.files.capacityBytes = Number.POSITIVE_INFINITY;
  await node.time.advance(2 * diskSpaceCheckMs);

  expect([whileFull, leaderIn(node)]).toEqual([-1, brokerId]);
  await node.stop();
});

test('FAULT-68: a partition that could be opened after a change of its metadata has a leader again', async () => {
  const node = await startTestNode();
  node.files.faults.add({ operation: 'sync', effect: { kind: 'error', code: 'io' } });
  await node.createTopic('t');
  const before = leaderIn(node);

  const brokerEpoch = node.metadata.image().brokers.get(brokerId)?.epoch as BrokerEpoch;
  const state = { kind: 'setBrokerState', brokerId, brokerEpoch, shuttingDown: false } as const;
  for (const fenced of [true, false]) await node.settle(node.metadata.submit({ ...state, fenced }));
  await node.time.advance(1_000);

  expect([before, leaderIn(node)]).toEqual([-1, brokerId]);
  await node.stop();
});
