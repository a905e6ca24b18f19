/** A batch until its result is known. It collects records, is encoded once, and informs its waiters once. */

import { type TopicLife } from '@ottla/base';
import type { OttlaClientError } from '@ottla/client-core';
import type { BatchProducer, NewRecord, RecordBatchBuilder, RecordData } from '@ottla/record-batch';
import { type Receipt } from '../record.ts';

/** The position of a stored batch. */
export interface BatchResult {
  readonly topic: string;
  readonly partition: number;
  /** The offset of the record with index `firstIndex`; -1 if unknown. */
  readonly baseOffset: number;
  readonly firstIndex: number;
  readonly logAppendTimeMs: number;
}

/** Waits for `count` records of a batch, from this index on. */
export interface BatchWaiter {
  readonly index: number;
  readonly count: number;
  stored(result: BatchResult): void;
  failed(error: OttlaClientError): void;
  /** Keeps only the records before `index`, and returns a waiter for the others. Called for an index in between. */
  cut(index: number): BatchWaiter;
}

/** The errors of single records, each with its index in the encoded batch. */
export type RecordErrors = readonly (readonly [index: number, error: OttlaClientError])[];

/** The offset of the record with this index; -1 if unknown. */
export function offsetOf({ baseOffset, firstIndex }: BatchResult, index: number): number {
  return baseOffset < 0 ? -1 : baseOffset + index - firstIndex;
}

/** The position of a batch in its partition. */
export interface BatchPosition {
  readonly topic: string;
  readonly partition: number;
  readonly order: number;
  readonly createdAtMs: number;
}

/** Open → built → settled, or split into parts that replace it. `order` increases with each batch of a producer. */
export class PendingBatch {
  readonly topic: string;
  readonly partition: number;
  readonly order: number;
  readonly createdAtMs: number;
  readonly builder: RecordBatchBuilder;
  readonly waiters: BatchWaiter[] = [];
  /** The receipts, by the record's index in this batch. The array is sparse, because a record may have none. */
  receipts: Receipt[] | undefined;
  /** The id that the topic had when the partition was chosen. The parts of a split batch have none. */
  topicId: string | undefined;
  /** The encoded batch, after the first attempt to send it. */
  bytes: Uint8Array | undefined;
  /** The producer's id, its epoch and the first sequence number, once they are assigned. */
  producer: BatchProducer | undefined;
  /** The number of failed attempts. */
  attempts = 0;
  /** The reason of the last failure, and the nodes that were responsible for the partition then. */
  lastFailure: { readonly reason: string; readonly nodeIds: readonly number[] } | undefined;
  retryAtMs = 0;
  /** Whether an attempt may have stored the batch. */
  mayHaveTakenEffect = false;
  /** Whether the batch accepts no more records. */
  closed = false;
  /** The index of the first record, as its waiters know it. It is above 0 in a part of a split batch. */
  firstIndex = 0;
  /** The minimum difference to the `order` of the next batch. The parts of a split batch lie in between. */
  orderSpan = 1;

  constructor(position: BatchPosition, builder: RecordBatchBuilder) {
    this.topic = position.topic;
    this.partition = position.partition;
    this.order = position.order;
    this.createdAtMs = position.createdAtMs;
    this.builder = builder;
  }

  get sizeBytes(): number {
    return this.bytes?.length ?? this.builder.estimatedSizeBytes;
  }

  get recordCount(): number {
    return this.builder.recordCount;
  }

  /** Appends a record, or returns false if the batch is full. */
  tryAppend(record: NewRecord<RecordData>): boolean {
    if (this.closed) return false;
    if (this.builder.tryAppend(record)) return true;
    this.closed = true;
    return false;
  }

  stored(result: Omit<BatchResult, 'firstIndex'>, life: TopicLife): void {
    const { topic, partition, baseOffset, logAppendTimeMs } = result;
    // All waiters share one object: with single sends, a batch has as many waiters as records.
    const shared: BatchResult = { topic, partition, baseOffset, logAppendTimeMs, firstIndex: this.firstIndex };
    this.receipts?.forEach((receipt, index) => {
      receipt.position = { partition, offset: offsetOf(shared, this.firstIndex + index), life };
    });
    for (const waiter of this.waiters) waiter.stored(shared);
  }

  /** The records without an error in `own` get `error`. */
  failed(error: OttlaClientError, own: RecordErrors = []): void {
    for (const waiter of this.waiters) {
      const first = waiter.index - this.firstIndex;
      waiter.failed(own.find(([index]) => index >= first && index < first + waiter.count)?.[1] ?? error);
    }
  }
}
