import { type Clock, releaseAll } from '@ottla/base';
import type { ReadBatches, ReadOutcome, ReadRequest } from '@ottla/log';
import type { Partition } from '@ottla/partitions';
import { scannedBatches } from '../limits.ts';

interface Kept {
  readonly startOffset: number;
  readonly read: ReadBatches;
  readonly untilMs: number;
}

/** The size of the scanned batches that all queues of a node keep in memory. */
export interface ScannedMemory {
  bytes: number;
}

/**
 * The batches that a queue has just scanned. A worker on a backlog gets them a moment later, so they are not read and
 * verified a second time. They are committed, and therefore do not change while the queue lives.
 */
export class ScannedBatches {
  readonly #partition: Pick<Partition, 'records'>;
  readonly #clock: Clock;
  readonly #memory: ScannedMemory;
  /** Ascending. */
  readonly #kept: Kept[] = [];
  #isClosed = false;

  constructor(partition: Pick<Partition, 'records'>, clock: Clock, memory: ScannedMemory) {
    this.#partition = partition;
    this.#clock = clock;
    this.#memory = memory;
  }

  get isEmpty(): boolean {
    return this.#kept.length === 0;
  }

  keep(startOffset: number, read: ReadBatches): void {
    const { readsMax, bytesMax, ms } = scannedBatches;
    if (this.#isClosed || this.#kept.length >= readsMax || this.#memory.bytes + read.bytes > bytesMax) return;
    for (const bufferRef of read.bufferRefs) bufferRef.retain();
    this.#memory.bytes += read.bytes;
    this.#kept.push({ startOffset, read, untilMs: this.#clock.monotonicMs() + ms });
  }

  /** Reads from the kept batches, or else from the log. Kept batches may start before the requested offset, and exceed the size. */
  read(request: ReadRequest): ReadOutcome | Promise<ReadOutcome> {
    this.#dropWhile(({ read }) => read.nextOffset <= request.startOffset);
    const [first] = this.#kept;
    const { records } = this.#partition;
    if (first === undefined || request.startOffset < Math.max(first.startOffset, records.startOffset))
      return records.read(request);
    for (const bufferRef of first.read.bufferRefs) bufferRef.retain();
    return first.read;
  }

  expire(): void {
    this.#dropWhile(({ untilMs }) => untilMs <= this.#clock.monotonicMs());
  }

  close(): void {
    this.#isClosed = true;
    this.#dropWhile(() => true);
  }

  #dropWhile(isDropped: (kept: Kept) => boolean): void {
    for (let first = this.#kept[0]; first !== undefined && isDropped(first); first = this.#kept[0]) {
      this.#kept.shift();
      this.#memory.bytes -= first.read.bytes;
      releaseAll(first.read.bufferRefs);
    }
  }
}
