import {
  newTransactionalIdsShare,
  transactionBytes,
  transactionPartitionBytes,
  transactionTopicBytes,
} from '../limits.ts';
import type { ProducerInput } from './messages.ts';
import type { Transaction } from './transaction.ts';

/** The memory of the transactions that all coordinators of a node have. They change `usedBytes`. */
export interface TransactionMemory {
  readonly bytesMax: number;
  usedBytes: number;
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

  set(transaction: Transaction): TransactionEntry {
    const known = this.#entries.get(transaction.transactionalId);
    this.#memory.usedBytes += bytesOf(transaction) - (known === undefined ? 0 : bytesOf(known.transaction));
    const entry = known ?? { transaction, abortAtMs: Infinity, timerMs: Infinity, waiting: [] };
    entry.transaction = transaction;
    this.#entries.set(transaction.transactionalId, entry);
    return entry;
  }

  delete(transactionalId: string): void {
    const known = this.#entries.get(transactionalId);
    if (known !== undefined) this.#memory.usedBytes -= bytesOf(known.transaction);
    this.#entries.delete(transactionalId);
  }

  /** The coordinator is not needed any more. */
  clear(): void {
    for (const transactionalId of this.#entries.keys()) this.delete(transactionalId);
  }
}

function bytesOf({ transactionalId, partitions }: Transaction): number {
  let bytes = transactionBytes + 2 * transactionalId.length;
  for (const [topic, { size }] of partitions)
    bytes += transactionTopicBytes + topic.length + size * transactionPartitionBytes;
  return bytes;
}
