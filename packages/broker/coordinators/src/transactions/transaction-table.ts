import { assert, isPooledId } from '@ottla/base';
import {
  evictionIdleMsMin,
  newTransactionalIdsShare,
  transactionBytes,
  transactionPartitionBytes,
  transactionTopicBytes,
} from '../limits.ts';
import type { ProducerInput } from './messages.ts';
import { isEnding, type Transaction } from './transaction.ts';

/** The memory of the transactions that all coordinators of a node have. They change the counts. */
export interface TransactionMemory {
  readonly bytesMax: number;
  usedBytes: number;
  /** The part of `usedBytes` for evictable ids without an open transaction. */
  evictableBytes: number;
}

/** A transactional id with what is not stored. Times are on the monotonic clock. */
export interface TransactionEntry {
  transaction: Transaction;
  /** When the open transaction times out. */
  abortAtMs: number;
  /** When the timer of the id expires; Infinity if none is set. */
  timerMs: number;
  /** Requests that wait for the markers, the oldest first. */
  waiting: { readonly input: ProducerInput; readonly untilMs: number }[];
}

/** The transactional ids of a coordinator. It estimates their memory. */
export class TransactionTable {
  readonly #entries = new Map<string, TransactionEntry>();
  /** The evictable ids without an open transaction, in the order of their last change. */
  readonly #evictable = new Set<TransactionEntry>();
  readonly #memory: TransactionMemory;

  constructor(memory: TransactionMemory) {
    this.#memory = memory;
  }

  get(transactionalId: string): TransactionEntry | undefined {
    return this.#entries.get(transactionalId);
  }

  values(): MapIterator<TransactionEntry> {
    return this.#entries.values();
  }

  /** Whether the node has memory for this state. New ids are refused first, so that known producers can continue. */
  hasRoomFor(next: Transaction): boolean {
    const { usedBytes, bytesMax } = this.#memory;
    const known = this.#entries.get(next.transactionalId);
    if (known === undefined) return usedBytes + bytesOf(next) <= bytesMax * newTransactionalIdsShare;
    const moreBytes = bytesOf(next) - bytesOf(known.transaction);
    return moreBytes <= 0 || usedBytes + moreBytes <= bytesMax;
  }

  /** Whether a new id will fit when the node has evicted all ids that it can. */
  willHaveRoomFor(next: Transaction): boolean {
    const { usedBytes, evictableBytes, bytesMax } = this.#memory;
    return usedBytes - evictableBytes + bytesOf(next) <= bytesMax * newTransactionalIdsShare;
  }

  get hasEvictable(): boolean {
    return this.#evictable.size > 0;
  }

  /** Deletes the oldest evictable ids while the node uses more than `share` of its memory, and returns them. */
  evict(nowMs: number, share: number, countMax: number): string[] {
    const evicted: string[] = [];
    for (const { transaction } of this.#evictable) {
      if (evicted.length >= countMax || this.#memory.usedBytes <= this.#memory.bytesMax * share) break;
      // A time in the future is from a clock that was ahead, and must not keep all later ids.
      if (Math.abs(nowMs - transaction.updatedMs) < evictionIdleMsMin) break;
      this.delete(transaction.transactionalId);
      evicted.push(transaction.transactionalId);
    }
    return evicted;
  }

  set(transaction: Transaction): TransactionEntry {
    const known = this.#entries.get(transaction.transactionalId);
    if (known !== undefined) this.#release(known);
    const entry = known ?? { transaction, abortAtMs: Infinity, timerMs: Infinity, waiting: [] };
    entry.transaction = transaction;
    this.#entries.set(transaction.transactionalId, entry);
    const bytes = bytesOf(transaction);
    this.#memory.usedBytes += bytes;
    // Forgetting an id fences its producer, so an id that a user has chosen is never evicted.
    if (transaction.state !== 'Ongoing' && !isEnding(transaction) && isPooledId(transaction.transactionalId)) {
      this.#evictable.add(entry);
      this.#memory.evictableBytes += bytes;
    }
    return entry;
  }

  delete(transactionalId: string): void {
    const known = this.#entries.get(transactionalId);
    if (known !== undefined) this.#release(known);
    this.#entries.delete(transactionalId);
  }

  /** Drops all ids and gives their memory back, when the coordinator is closed. */
  clear(): void {
    for (const transactionalId of this.#entries.keys()) this.delete(transactionalId);
  }

  #release(entry: TransactionEntry): void {
    const bytes = bytesOf(entry.transaction);
    this.#memory.usedBytes -= bytes;
    if (this.#evictable.delete(entry)) this.#memory.evictableBytes -= bytes;
    const { evictableBytes, usedBytes } = this.#memory;
    assert(evictableBytes >= 0 && evictableBytes <= usedBytes, 'the evictable bytes are a part of the used bytes');
  }
}

function bytesOf({ transactionalId, partitions }: Transaction): number {
  let bytes = transactionBytes + 2 * transactionalId.length;
  for (const [topic, { size }] of partitions)
    bytes += transactionTopicBytes + topic.length + size * transactionPartitionBytes;
  return bytes;
}
