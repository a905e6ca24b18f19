/** Settles the promises of `send` (one record) and `sendMany` (many records) when their batches are stored or fail. */
import { type OttlaClientError } from '@ottla/client-core';
import type { RecordMetadata, SentMany, SentRange } from '../record.ts';
import { type BatchResult, type BatchWaiter, offsetOf } from './pending-batch.ts';

/** The owner of a record that is being added to a batch. */
export interface RecordOwner {
  /** The record has the position `index` in its batch. */
  appended(waiters: BatchWaiter[], index: number): void;
  /** The record was never added to a batch. */
  failed(error: OttlaClientError): void;
}

/** One record with a promise of its own. */
export class SingleOwner implements RecordOwner, BatchWaiter {
  readonly #resolve: (metadata: RecordMetadata) => void;
  readonly #reject: (error: OttlaClientError) => void;
  readonly #timestampMs: number;
  readonly count = 1;
  #index = 0;

  constructor(
    timestampMs: number,
    resolve: (metadata: RecordMetadata) => void,
    reject: (error: OttlaClientError) => void,
  ) {
    this.#timestampMs = timestampMs;
    this.#resolve = resolve;
    this.#reject = reject;
  }

  get index(): number {
    return this.#index;
  }

  appended(waiters: BatchWaiter[], index: number): void {
    this.#index = index;
    waiters.push(this);
  }

  stored(result: BatchResult): void {
    const { topic, partition, logAppendTimeMs } = result;
    this.#resolve({
      topic,
      partition,
      offset: offsetOf(result, this.#index),
      timestamp: logAppendTimeMs < 0 ? this.#timestampMs : logAppendTimeMs,
    });
  }

  cut(): BatchWaiter {
    return this;
  }

  failed(error: OttlaClientError): void {
    this.#reject(error);
  }
}

/** Many records with one promise, which settles when all results are known. */
export class GroupOwner implements RecordOwner {
  readonly #settled: (outcome: SentMany) => void;
  readonly #ranges: SentRange[] = [];
  #left: number;
  #error: OttlaClientError | undefined;

  constructor(recordCount: number, settled: (outcome: SentMany) => void) {
    this.#left = recordCount;
    this.#settled = settled;
  }

  appended(waiters: BatchWaiter[], index: number): void {
    // Records with keys take turns between batches, so the range to extend is the last one of this batch.
    const last = waiters.at(-1);
    if (last instanceof GroupRange && last.group === this && index === last.index + last.count) last.count += 1;
    else waiters.push(new GroupRange(this, index));
  }

  failed(error: OttlaClientError): void {
    this.settled(1, undefined, error);
  }

  /** The results of some of the records are known. */
  settled(count: number, range: SentRange | undefined, error: OttlaClientError | undefined): void {
    this.#left -= count;
    if (range !== undefined) this.#ranges.push(range);
    this.#error ??= error;
    if (this.#left === 0) this.#settled({ stored: this.#ranges, error: this.#error });
  }
}

/** Successive records of a group in the same batch. */
class GroupRange implements BatchWaiter {
  readonly index: number;
  readonly group: GroupOwner;
  count = 1;

  constructor(group: GroupOwner, index: number) {
    this.group = group;
    this.index = index;
  }

  stored(result: BatchResult): void {
    const { topic, partition } = result;
    const baseOffset = offsetOf(result, this.index);
    this.group.settled(this.count, { topic, partition, baseOffset, recordCount: this.count }, undefined);
  }

  cut(index: number): GroupRange {
    const rest = new GroupRange(this.group, index);
    rest.count = this.index + this.count - index;
    this.count -= rest.count;
    return rest;
  }

  failed(error: OttlaClientError): void {
    this.group.settled(this.count, undefined, error);
  }
}

/** Throws the first error of the records. */
export function allStored({ stored, error }: SentMany): SentRange[] {
  if (error !== undefined) throw error;
  return stored;
}
