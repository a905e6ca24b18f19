/**
 * The waiting batches of one partition, in the order in which they must be appended to the log, and the number of
 * batches in flight. It is pure: it has no clock and sends nothing.
 *
 * INV-SEND-ORDER: while a batch that failed before is waiting, only the first batch of the partition is sent, and
 * alone. The first batch of an epoch is sent alone too. A new partition leader that has no state of the producer would otherwise
 * store a later one before it.
 *
 * INV-RETRY-KNOWN: an idempotent producer sends at most four batches behind one that has no response. Counting the batches in flight is
 * not enough, because responses overtake each other: batch 0 may wait in a request with a slow partition while 1 to 5 are acknowledged.
 * The broker has then forgotten batch 0, and would reject its retry.
 */
import type { LentSequence } from '@ottla/client-core';
import { idempotentInFlightMax, sequenceCount } from '../limits.ts';
import type { PendingBatch } from './pending-batch.ts';

export class PartitionQueue {
  readonly topic: string;
  readonly partition: number;
  readonly #waiting: PendingBatch[] = [];
  /** The batches in flight, the oldest first, each with the value of `#sentCount` before it was sent. */
  readonly #inFlight = new Map<PendingBatch, number>();
  #sentCount = 0;
  #nextSequence = 0;
  /** Set while a conditional append has the next sequence number. No batch is sent then. */
  #loan: LentSequence | undefined;
  /** Whether no batch is known to be stored since the sequence numbers began at 0. */
  #isNewEpoch = true;
  /** The `order` of the last batch that was in flight when the epoch changed. Storing it does not confirm the new epoch. */
  #lastOrderOfEarlierEpoch = -Infinity;
  /** The size of the last batch that was sent, before compression. */
  lastBatchBytes: number = 0;
  /** The maximum size of new batches, after larger ones were refused. */
  batchBytesMax: number = Infinity;

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
  }

  get isIdle(): boolean {
    return this.#waiting.length === 0 && this.#inFlight.size === 0;
  }

  get waiting(): readonly PendingBatch[] {
    return this.#waiting;
  }

  get underWay(): readonly PendingBatch[] {
    return [...this.#inFlight.keys()];
  }

  /** Whether another batch would break INV-RETRY-KNOWN. */
  get isAtRetryLimit(): boolean {
    const [oldest = this.#sentCount] = this.#inFlight.values();
    return this.#sentCount - oldest >= idempotentInFlightMax;
  }

  /** The batch that accepts new records, if there is one. */
  get open(): PendingBatch | undefined {
    const last = this.#waiting.at(-1);
    return last === undefined || last.closed ? undefined : last;
  }

  add(batch: PendingBatch): void {
    const last = this.#waiting.at(-1);
    if (last !== undefined) last.closed = true;
    this.#waiting.push(batch);
  }

  /**
   * When the first batch may be sent: now or earlier, or at a later time. Undefined while it must wait for responses.
   */
  sendableAtMs(lingerMs: number): number | undefined {
    const first = this.#waiting[0];
    if (first === undefined || this.#loan !== undefined) return undefined;
    if (first.attempts > 0) return this.#inFlight.size > 0 ? undefined : first.retryAtMs;
    if (this.#isNewEpoch && this.#inFlight.size > 0) return undefined;
    if (this.underWay.some(({ attempts }) => attempts > 0)) return undefined;
    return first.closed ? 0 : first.createdAtMs + lingerMs;
  }

  /** Removes the first batch for sending. */
  take(): PendingBatch | undefined {
    const first = this.#waiting.shift();
    if (first === undefined) return undefined;
    first.closed = true;
    this.lastBatchBytes = Math.max(first.builder.estimatedSizeBytes, Math.ceil(this.lastBatchBytes / 2));
    this.#inFlight.set(first, this.#sentCount);
    this.#sentCount += 1;
    return first;
  }

  /** The sequence number of the first record in the next batch. It continues the earlier ones. */
  nextSequence(recordCount: number): number {
    const base = this.#nextSequence;
    this.#nextSequence = (base + recordCount) % sequenceCount;
    return base;
  }

  /**
   * Lends the next sequence number to a conditional append. The queue must be idle. The loan ends with its epoch, so a late response
   * of an aborted transaction cannot change the next one.
   */
  lendSequence(): LentSequence & { giveBack(): void } {
    const loan = {
      baseSequence: this.#nextSequence,
      advance: (recordCount: number): void => {
        if (this.#loan === loan) this.nextSequence(recordCount);
      },
      giveBack: (): void => {
        if (this.#loan === loan) this.#loan = undefined;
      },
    };
    this.#loan = loan;
    return loan;
  }

  /** Restarts the sequence numbers at 0, in a new epoch. */
  resetSequences(): void {
    this.#nextSequence = 0;
    this.#loan = undefined;
    this.#isNewEpoch = true;
    for (const { order } of this.underWay)
      this.#lastOrderOfEarlierEpoch = Math.max(this.#lastOrderOfEarlierEpoch, order);
  }

  /** The partition leader has stored the batch. */
  stored({ order }: PendingBatch): void {
    if (order > this.#lastOrderOfEarlierEpoch) this.#isNewEpoch = false;
  }

  /** A batch is complete. */
  settle(batch: PendingBatch): void {
    this.#inFlight.delete(batch);
    const at = this.#waiting.indexOf(batch);
    if (at >= 0) this.#waiting.splice(at, 1);
  }

  /** Puts a batch back at its position, to be sent again. */
  putBack(batch: PendingBatch): void {
    this.#inFlight.delete(batch);
    const at = this.#waiting.findIndex(({ order }) => order > batch.order);
    if (at < 0) this.#waiting.push(batch);
    else this.#waiting.splice(at, 0, batch);
  }

  /** Replaces a batch that was in flight by its parts. */
  replace(batch: PendingBatch, parts: readonly PendingBatch[]): void {
    this.#inFlight.delete(batch);
    for (const part of parts) this.putBack(part);
  }

  /** Whether all earlier batches have their responses. */
  isFirst(batch: PendingBatch): boolean {
    const earlier = (other: PendingBatch): boolean => other.order < batch.order;
    return !this.#waiting.some(earlier) && !this.underWay.some(earlier);
  }
}
