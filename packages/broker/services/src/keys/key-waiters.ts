import type { KeyIndex } from '@ottla/log';
import type { Cancel, ReadWaiter } from '@ottla/partitions';
import type { IndexedPartition } from './indexed-partition.ts';

interface KeyWaiter {
  readonly wake: () => void;
  /** Whether the transaction that stopped the read is still undecided. */
  readonly isBlocked: () => boolean;
}

/** The reads that wait for a key of one partition. The index reads new records once, and only the readers of their keys are woken. */
export class KeyWaiters implements ReadWaiter {
  readonly #indexed: IndexedPartition;
  /** The waiters by the hash of their key. Those under `transaction` wait for a transaction to end. No set is empty. */
  readonly #waiters = new Map<number | 'transaction', Set<KeyWaiter>>();

  constructor(indexed: IndexedPartition) {
    this.#indexed = indexed;
  }

  /** Calls `wake` at each event until the wait is cancelled. A wake may be spurious, but never happens during this call. */
  add(index: KeyIndex, event: number | 'transaction', waiter: KeyWaiter): Cancel {
    const { partition } = this.#indexed;
    const waiters = this.#waiters.getOrInsertComputed(event, () => new Set());
    waiters.add(waiter);
    index.onRow ??= (hash) => this.#wake(hash);
    partition.watch(this);
    if (index.needsAdvance) this.#scan();
    return () => {
      if (waiters.delete(waiter) && waiters.size === 0) this.#waiters.delete(event);
      if (this.#waiters.size > 0) return;
      index.onRow = undefined;
      partition.unwatch(this);
    };
  }

  moreBytes(): void {
    for (const { wake, isBlocked } of this.#waiters.get('transaction') ?? []) if (!isBlocked()) wake();
    this.#scan();
  }

  changed(): void {
    for (const event of this.#waiters.keys()) this.#wake(event);
  }

  /**
   * Indexes the new records, which wakes their readers. If the index has failed or was replaced, all readers are woken to find that out.
   */
  #scan(): void {
    this.#indexed.caughtUp().then(
      ({ onRow }) => (onRow === undefined ? this.changed() : undefined),
      () => this.changed(),
    );
  }

  #wake(event: number | 'transaction'): void {
    for (const { wake } of this.#waiters.get(event) ?? []) wake();
  }
}
