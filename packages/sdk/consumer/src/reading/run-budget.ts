/**
 * Bounds the bytes that a run keeps in memory beside the fetched ones: its unfinished records, and the batches that it reads them from.
 *
 * Any partition may fill a common pool. Once that is full, each still has its equal share of a second one, so that a partition with a
 * slow handler does not stop the others. A take may exceed a bound by one record or one batch, so that none is too large to be read.
 * Paused partitions do not count, because they would leave no room for the others.
 */
import { runPoolShare } from '../limits.ts';
import type { Ownership } from '../ownership/ownership.ts';

export class RunBudget {
  readonly #prefetchBytes: () => number;
  #partitions = 1;
  #pendingBytes = 0;
  #openBytes = 0;

  constructor(prefetchBytes: () => number) {
    this.#prefetchBytes = prefetchBytes;
  }

  get poolBytes(): number {
    return this.#prefetchBytes() * runPoolShare;
  }

  /** As of the last take. */
  get isPoolFull(): boolean {
    return this.#pendingBytes >= this.poolBytes;
  }

  get mayOpenBatch(): boolean {
    return this.#openBytes < this.#prefetchBytes();
  }

  /** Recounts the bytes in use. Call it at the start of each take: one pass that moves records from the buffers into the run. */
  measure(owners: readonly Ownership[]): this {
    this.#partitions = owners.length;
    this.#pendingBytes = 0;
    this.#openBytes = 0;
    for (const { mayTake, pendingBytes, state } of owners) {
      if (!mayTake) continue;
      this.#pendingBytes += pendingBytes;
      this.#openBytes += state.reader.openBytes;
    }
    return this;
  }

  /** The bytes of the records that may be taken from this partition. */
  roomFor(owner: Ownership): number {
    const { poolBytes } = this;
    const ofShare = Math.min(poolBytes / this.#partitions - owner.pendingBytes, 2 * poolBytes - this.#pendingBytes);
    return Math.max(poolBytes - this.#pendingBytes, ofShare);
  }

  /** Records were taken from a partition. `openBytes` is negative if its open batch is smaller than before. */
  add(pendingBytes: number, openBytes: number): void {
    this.#pendingBytes += pendingBytes;
    this.#openBytes += openBytes;
  }
}
