/** Requests that wait until new partitions are open, while the metadata of these partitions changes. */
import { type BrokerEpoch, type BrokerId, ErrorCode } from '@ottla/base';
import { startTestNode, type TestNode, testCaller } from '@ottla/broker/testing';
import { expect, test } from 'vitest';

const brokerId = 1 as BrokerId;
const request = { validateOnly: false, timeoutMs: 60_000 };

const requests = {
  'creates a topic': (node: TestNode) =>
    node.broker.services.topics.create(testCaller, {
      ...request,
      topics: [{ name: 't', partitions: 100, replicationFactor: 1, assignments: [], configs: new Map() }],
    }),
  'adds partitions': async (node: TestNode) =>
    node.broker.services.topics.grow(testCaller, {
      ...request,
      topics: [{ name: 't', count: 100, assignments: undefined }],
    }),
};

const changes = {
  'change their leader': async (node: TestNode) => {
    const brokerEpoch = node.metadata.image().brokers.get(brokerId)?.epoch as BrokerEpoch;
    const state = { kind: 'setBrokerState', brokerId, brokerEpoch, shuttingDown: false } as const;
    for (const fenced of [true, false]) await node.metadata.submit({ ...state, fenced });
  },
  'are deleted': async (node: TestNode) => {
    await node.metadata.submit({ kind: 'deleteTopics', topics: [{ name: 't', topicId: undefined }] });
  },
};

const cases = Object.entries(requests).flatMap(([what, send]) =>
  Object.entries(changes).map(([how, change]) => ({ what, how, send, change })),
);

test.each(cases)('a request that $what succeeds before its timeout if the partitions $how meanwhile', async (one) => {
  const node = await startTestNode({ syncMs: 50 });
  if (one.what === 'adds partitions') await node.createTopic('t');
  const startMs = node.time.clock.monotonicMs();

  const sent = one.send(node);
  await node.time.advance(1);
  await node.settle(one.change(node));
  const [result] = await node.settle<Awaited<typeof sent>>(sent);

  expect(result?.outcome.code).toBe(ErrorCode.NONE);
  expect(node.time.clock.monotonicMs() - startMs).toBeLessThan(request.timeoutMs / 2);
  await node.stop();
});
