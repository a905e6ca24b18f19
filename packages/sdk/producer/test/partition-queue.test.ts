import { RecordBatchBuilder } from '@ottla/record-batch';
import { expect, it } from 'vitest';
import { PartitionQueue } from '../src/batching/partition-queue.ts';
import { PendingBatch } from '../src/batching/pending-batch.ts';

it('sends the first batch of a new epoch alone, because a new leader without state of the producer accepts any batch', () => {
  const queue = new PartitionQueue('t', 0);
  for (let order = 0; order < 4; order += 1)
    queue.add(new PendingBatch({ topic: 't', partition: 0, order, createdAtMs: 0 }, new RecordBatchBuilder({})));
  const sent: PendingBatch[] = [];
  /** Sends all batches that may be sent, and returns their number. */
  const send = (): number => {
    const before = sent.length;
    while (queue.sendableAtMs(0) === 0 && sent.length < before + 2) sent.push(queue.take()!);
    return sent.length - before;
  };
  const acknowledge = (batch: PendingBatch): void => {
    queue.stored(batch);
    queue.settle(batch);
  };
  sent.push(queue.take()!);

  queue.resetSequences();

  expect(send()).toBe(0);
  acknowledge(sent[0]!);
  expect(send()).toBe(1);
  acknowledge(sent[1]!);
  expect(send()).toBe(2);
});

it('continues at sequence 0 after the last one, also inside a batch', () => {
  const queue = new PartitionQueue('t', 0);

  expect([2 ** 31 - 1, 3, 1].map((count) => queue.nextSequence(count))).toEqual([0, 2 ** 31 - 1, 2]);
});
