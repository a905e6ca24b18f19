/** The configs of a compacted topic take effect in its logs. */

import { batchOf, startTestNode, storedBatches, testCaller } from '@ottla/broker/testing';
import { createNodeCompression } from '@ottla/platform-node';
import { readRecords } from '@ottla/record-batch';
import { expect, it } from 'vitest';
import { topicNamed } from '../../src/index.ts';

const compacted = { 'min.cleanable.dirty.ratio': '0', 'max.compaction.lag.ms': '100', 'segment.ms': '100' };

it.each([
  ['compact', ['new']],
  ['compact,delete', ['new']],
  ['delete', ['old', 'new']],
])('a topic with cleanup.policy %s keeps %j of two values of a key', async (policy, kept) => {
  const node = await startTestNode();
  await node.settle(node.createTopic('t', 1, { ...compacted, 'cleanup.policy': policy }));
  for (const value of ['old', 'new']) {
    const partitions = [{ topic: topicNamed('t'), partition: 0, batches: batchOf({ values: [value], key: 'k' }) }];
    const request = { acks: 'all', timeoutMs: 1000, transactionalId: undefined, partitions } as const;
    await node.settle(
      new Promise<void>((resolve) => void node.broker.services.produce.produce(testCaller, request, () => resolve())),
    );
  }
  await node.time.advance(5000);

  const [log] = [...node.logManager.logs.values()];
  if (log === undefined) throw new Error('there is no log');
  const request = { startOffset: log.startOffset, endOffsetMax: log.endOffset, bytesMax: 1 << 20, minOneBatch: true };
  const outcome = await node.settle(Promise.resolve(log.read(request)));
  const batches = outcome.kind === 'batches' ? outcome.chunks.flatMap((chunk) => storedBatches(chunk)) : [];
  const records = batches.flatMap(({ bytes }) => [...readRecords(bytes, 0, { compression: createNodeCompression() })]);

  expect(records.map(({ value }) => Buffer.from(value ?? []).toString())).toEqual(kept);
  await node.stop();
});
