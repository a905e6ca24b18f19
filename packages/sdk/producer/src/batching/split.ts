/** Splits a batch that is too large for its topic into two batches that replace it. */
import type { CodecId, Compression } from '@ottla/base';
import { RecordBatchBuilder, readRecords } from '@ottla/record-batch';
import { sequenceCount } from '../limits.ts';
import { type BatchWaiter, PendingBatch } from './pending-batch.ts';

/**
 * The two halves, with the records, waiters and sequence numbers of the original. Their order is between the original
 * and the next batch. The original must be encoded, contain at least two records, and must not have been stored by any
 * attempt.
 */
export function splitBatch(
  whole: PendingBatch,
  format: { readonly codec: CodecId; readonly transactional: boolean },
  compression: Compression,
): readonly PendingBatch[] {
  const records = [...readRecords(whole.bytes ?? new Uint8Array(0), 0, { compression })];
  const middle = Math.ceil(records.length / 2);
  const orderSpan = whole.orderSpan / 2;
  const { topic, partition, createdAtMs, order } = whole;
  return [0, middle].map((from) => {
    const builder = new RecordBatchBuilder({
      ...format,
      expectedBytes: Math.ceil(whole.builder.estimatedSizeBytes / 2),
    });
    for (const record of records.slice(from, from === 0 ? middle : undefined)) builder.tryAppend(record);
    const half = new PendingBatch(
      { topic, partition, createdAtMs, order: order + (from === 0 ? 0 : orderSpan) },
      builder,
    );
    half.firstIndex = whole.firstIndex + from;
    half.orderSpan = orderSpan;
    half.closed = true;
    half.attempts = whole.attempts;
    const { producer } = whole;
    if (producer !== undefined) {
      half.producer = { ...producer, baseSequence: (producer.baseSequence + from) % sequenceCount };
      builder.setProducer(half.producer);
    }
    half.receipts = whole.receipts?.slice(from, from + half.recordCount);
    takeWaiters(whole.waiters, half);
    return half;
  });
}

/** Moves the waiters for records of this half, which is the next one in order. */
function takeWaiters(waiters: BatchWaiter[], half: PendingBatch): void {
  const endIndex = half.firstIndex + half.recordCount;
  const next = waiters.findIndex(({ index, count }) => index + count > endIndex);
  const own = waiters.splice(0, next < 0 ? waiters.length : next);
  const [across] = waiters;
  if (across !== undefined && across.index < endIndex) {
    waiters[0] = across.cut(endIndex);
    own.push(across);
  }
  for (const waiter of own) half.waiters.push(waiter);
}
