/** Collects records in batches, with one open batch for each partition, and counts their memory. */
import type { CodecId, Compression } from '@ottla/base';
import type { ClientPlatform } from '@ottla/client-core';
import { type NewRecord, RecordBatchBuilder, type RecordData } from '@ottla/record-batch';
import { writeBinary } from '../text.ts';
import { PartitionQueue } from './partition-queue.ts';
import { PendingBatch } from './pending-batch.ts';
import { splitBatch } from './split.ts';

export interface AccumulatorOptions {
  readonly batchSize: number;
  readonly bufferMemory: number;
  readonly codec: CodecId;
  readonly transactionalId?: string | undefined;
}

/** The batch and position of an appended record. */
export interface Appended {
  readonly batch: PendingBatch;
  /** The index of the record in the batch, from 0. */
  readonly index: number;
  /** Whether the previous batch was full and a new one was started. */
  readonly startedBatch: boolean;
}

/** A new batch gets this many times the memory of the last one, so that it seldom has to grow. */
const expectedGrowth = 1.25;

export class Accumulator {
  readonly #options: AccumulatorOptions;
  readonly #platform: Pick<ClientPlatform, 'clock' | 'buffers'>;
  readonly #queues = new Map<string, PartitionQueue[]>();
  /** Queues whose batches wait or are in flight. */
  readonly active: Set<PartitionQueue> = new Set();
  #usedBytes = 0;
  #releasedBytes = 0;
  #order = 0;

  constructor(options: AccumulatorOptions, platform: Pick<ClientPlatform, 'clock' | 'buffers'>) {
    this.#options = options;
    this.#platform = platform;
  }

  /** The total size of all batches so far, including the completed ones. */
  get appendedBytes(): number {
    return this.#usedBytes + this.#releasedBytes;
  }

  /** Whether another record is accepted. A record may exceed the limit if the buffer was below it before. */
  get hasRoom(): boolean {
    return this.#usedBytes < this.#options.bufferMemory;
  }

  /** Whether no batch waits or is in flight. */
  get isEmpty(): boolean {
    return this.active.size === 0;
  }

  /** The topics whose batches wait or are in flight. */
  *topics(): Generator<string> {
    for (const { topic } of this.active) yield topic;
  }

  /** Whether the partition has a batch that takes more records. */
  readonly hasOpenBatch = (topic: string, partition: number): boolean =>
    this.#queues.get(topic)?.[partition]?.open !== undefined;

  append(topic: string, partition: number, record: NewRecord<RecordData>): Appended {
    const queue = this.queueOf(topic, partition);
    const before = queue.open;
    const bytesBefore = before?.builder.estimatedSizeBytes ?? 0;
    if (before?.tryAppend(record) === true) {
      this.#usedBytes += before.builder.estimatedSizeBytes - bytesBefore;
      return { batch: before, index: before.recordCount - 1, startedBatch: false };
    }
    // The next batch will probably be about as large as the last one.
    const batch = this.#newBatch(queue, Math.max(bytesBefore, queue.lastBatchBytes) * expectedGrowth);
    batch.tryAppend(record);
    queue.add(batch);
    this.active.add(queue);
    this.#usedBytes += batch.builder.estimatedSizeBytes;
    return { batch, index: 0, startedBatch: before !== undefined };
  }

  /** A batch is complete: frees its memory. */
  release(queue: PartitionQueue, batch: PendingBatch): void {
    queue.settle(batch);
    this.#usedBytes -= batch.builder.estimatedSizeBytes;
    this.#releasedBytes += batch.builder.estimatedSizeBytes;
    if (queue.isIdle) this.active.delete(queue);
  }

  /** All queues that have been created. */
  *queues(): Generator<PartitionQueue> {
    for (const queues of this.#queues.values()) yield* queues.filter(Boolean);
  }

  /**
   * A batch was refused as too large and was not stored. Its two halves replace it, and later batches are limited to
   * their size.
   */
  split(queue: PartitionQueue, batch: PendingBatch, compression: Compression): void {
    const bytes = batch.builder.estimatedSizeBytes;
    queue.batchBytesMax = Math.min(queue.batchBytesMax, Math.ceil(bytes / 2));
    const { codec, transactionalId } = this.#options;
    const halves = splitBatch(batch, { codec, transactional: transactionalId !== undefined }, compression);
    queue.replace(batch, halves);
    this.#usedBytes -= bytes;
    for (const { builder } of halves) this.#usedBytes += builder.estimatedSizeBytes;
  }

  #newBatch(queue: PartitionQueue, expectedBytes: number): PendingBatch {
    const { batchSize, codec, transactionalId } = this.#options;
    const { topic, partition } = queue;
    const batchBytesMax = Math.min(batchSize, queue.batchBytesMax);
    const builder = new RecordBatchBuilder({
      batchBytesMax,
      codec,
      transactional: transactionalId !== undefined,
      expectedBytes: Math.min(Math.ceil(expectedBytes), batchBytesMax),
      buffers: this.#platform.buffers,
      writeBinary,
    });
    const createdAtMs = this.#platform.clock.monotonicMs();
    return new PendingBatch({ topic, partition, createdAtMs, order: this.#order++ }, builder);
  }

  queueOf(topic: string, partition: number): PartitionQueue {
    let queues = this.#queues.get(topic);
    if (queues === undefined) this.#queues.set(topic, (queues = []));
    return (queues[partition] ??= new PartitionQueue(topic, partition));
  }
}
