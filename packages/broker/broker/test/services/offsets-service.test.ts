import { ErrorCode } from '@ottla/base';
import { topicNamed } from '@ottla/partitions';
import { expect, test } from 'vitest';
import { batchOf } from '../support/batches.ts';
import { startTestNode, testCaller } from '../support/test-node.ts';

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
  const answers = await node.settle(node.broker.services.offsets.listOffsets(testCaller, 'readUncommitted', requested));

  expect(answers.map(({ error, offset }) => [error, offset])).toEqual([
    [ErrorCode.KAFKA_STORAGE_ERROR, -1],
    [ErrorCode.NONE, 0],
  ]);
  await node.stop();
});
