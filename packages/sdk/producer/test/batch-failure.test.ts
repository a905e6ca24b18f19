import { ErrorCode } from '@ottla/base';
import type { ClusterView } from '@ottla/client-core';
import { expect, test } from 'vitest';
import type { PendingBatch } from '../src/batching/pending-batch.ts';
import { failureError, lostPartitionError } from '../src/sending/batch-failure.ts';

test.each([
  ['fails if its topic was created again without the partition', 'new', 1, 'UNKNOWN_TOPIC_OR_PARTITION'],
  ['goes on if its topic was created again with the partition', 'new', 2, undefined],
  ['waits if a node does not know of the added partition yet', 'old', 1, undefined],
])('a batch %s', (_, topicId, partitionCount, kafkaError) => {
  const batch = { topic: 'orders', topicId: 'old', partition: 1 } as unknown as PendingBatch;
  const topics = new Map([['orders', { topicId, partitions: Array.from({ length: partitionCount }) }]]);

  expect(lostPartitionError(batch, { topics } as unknown as ClusterView)?.kafkaError).toBe(kafkaError);
});

test('the error for a batch that is too large has the command that raises the limit', () => {
  const reason = 'the batch has 2500000 bytes and max.message.bytes is 1048588; raise it';
  const failure = { kind: 'code', code: ErrorCode.MESSAGE_TOO_LARGE } as const;

  const { message } = failureError(failure, reason, {
    topic: 'orders',
    partition: 0,
    outcome: 'definitelyFailed',
    sizeBytes: 2_500_000,
  });

  expect(message).toContain('"ottla config set topic orders max.message.bytes=3MiB"');
});
