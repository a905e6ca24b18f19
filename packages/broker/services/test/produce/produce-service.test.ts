/** The produce service without a listener. FAULT-52: acks=all with too few replicas is refused before the write. */
import { type BrokerId, ErrorCode, type PartitionIndex } from '@ottla/base';
import { batchOf, startTestNode, testCaller } from '@ottla/broker/testing';
import { topicNamed } from '@ottla/partitions';
import { expect, test } from 'vitest';
import type { ProduceResult } from '../../src/index.ts';

test.each([
  ['acks=all with fewer in-sync replicas than min.insync.replicas is refused and writes nothing', [1, 2], 0],
  ['a partition never needs more replicas than it has', [1], 1],
])('%s', async (_, replicas, written) => {
  const node = await startTestNode();
  const away = { kind: 'registerBroker', brokerId: 2 as BrokerId, incarnationId: '2'.repeat(32) } as const;
  await node.settle(node.metadata.submit({ ...away, endpoints: [], rack: undefined, fenced: true }));
  const assignments = [{ partition: 0 as PartitionIndex, replicas: replicas as BrokerId[] }];
  const configs = new Map([['min.insync.replicas', '2']]);
  const topic = { name: 't', partitions: -1, replicationFactor: -1, assignments, configs };
  await node.settle(node.metadata.submit({ kind: 'createTopics', topics: [topic], validateOnly: false }));
  await node.time.advance(100);
  const item = { topic: topicNamed('t'), partition: 0, batches: batchOf(['a']) };
  const request = { acks: 'all', timeoutMs: 1000, transactionalId: undefined, partitions: [item] } as const;
  const responses: (readonly ProduceResult[])[] = [];

  node.broker.services.produce.produce(testCaller, request, (results) => void responses.push(results));
  await node.time.advance(2000);

  const error = written === 0 ? ErrorCode.NOT_ENOUGH_REPLICAS : ErrorCode.NONE;
  expect(responses).toMatchObject([[{ error, baseOffset: written - 1 }]]);
  expect([...node.logManager.logs.values()].map((log) => log.endOffset)).toEqual([written]);
  await node.stop();
});

/** `produce` resolves with the base offsets. */
async function withWideTopic(syncMs: number) {
  const node = await startTestNode({ syncMs });
  const topics = Object.entries({ wide: 300, other: 1 }).map(([name, partitions]) => ({
    name,
    partitions,
    replicationFactor: 1,
    assignments: [],
    configs: new Map(),
  }));
  await node.settle(node.metadata.submit({ kind: 'createTopics', topics, validateOnly: false }));
  const logs = () => [...node.logManager.logs.values()];
  await node.time.advance(1000 + 1000 * syncMs);
  const cancels: (() => void)[] = [];
  const produce = (name: string, indexes: readonly number[]): Promise<number[]> =>
    new Promise((resolve) => {
      const partitions = indexes.map((partition) => ({ topic: topicNamed(name), partition, batches: batchOf(['a']) }));
      const request = { acks: 'all', timeoutMs: 1000, transactionalId: undefined, partitions } as const;
      cancels.push(
        node.broker.services.produce.produce(testCaller, request, (results) =>
          resolve(results.map(({ baseOffset }) => baseOffset)),
        ),
      );
    });
  return { node, produce, cancels, written: () => logs().filter((log) => log.endOffset > 0).length };
}

const all = Array.from({ length: 300 }, (_, index) => index);

test('a request for many partitions lets one for another topic pass, but none for its own', async () => {
  const { node, produce, written } = await withWideTopic(1);

  const offsets = Promise.all([produce('wide', all), produce('wide', [299])]);

  expect(await node.settle(produce('other', [0]).then(written))).toBe(1);
  expect(await node.settle(offsets)).toEqual([all.map(() => 0), [1]]);
  await node.stop();
});

test('it does not wait for a slow acknowledgement, and appends everything after its client has gone', async () => {
  const { node, produce, cancels, written } = await withWideTopic(50);

  void produce('wide', all).then(() => expect.fail('a cancelled request gets no response'));
  cancels[0]!();

  expect(await node.settle(produce('other', [0]).then(written))).toBe(301);
  expect(await node.settle(produce('wide', all))).toEqual(all.map(() => 1));
  await node.stop();
});

test('only a bounded number of such requests waits', async () => {
  const { node, produce, written } = await withWideTopic(0);

  const results = Array.from({ length: 120 }, () => produce('wide', all));

  expect(written()).toBe(300);
  expect(await node.settle(Promise.all(results))).toEqual(results.map((_, offset) => all.map(() => offset)));
  await node.stop();
});
