/**
 * Follows the transactions of a log while compaction reads its batches in order. Batches of aborted transactions are
 * removed. A marker must stay as long as any batch of its transaction is in the log. Otherwise readers would take an
 * aborted transaction for a committed one, or for an open one.
 */
import { batchIsTransactional, batchLastOffset, batchProducerId } from '@ottla/record-batch';
import type { AbortedTransaction } from '../../outcomes/read-outcome.ts';
import { resetProducerId } from '../../producers/producer-states.ts';
import { readTransactionMarker } from '../../producers/transaction-marker.ts';

/** What compaction needs to know about a transaction marker. */
export interface SeenMarker {
  /** Whether the log has no batch of the transaction. */
  readonly isLone: boolean;
  /** The entry in the index of aborted transactions. It stays as long as the marker. */
  readonly aborted: AbortedTransaction | undefined;
}

export class Transactions {
  /** Aborted transactions that begin later, in the order of their start offsets. */
  readonly #later: AbortedTransaction[];
  #next = 0;
  readonly #aborted = new Map<number, { readonly transaction: AbortedTransaction; hasBatches: boolean }>();
  /** Producers with batches of a transaction that was not aborted. */
  readonly #committed = new Set<number>();

  constructor(aborted: readonly AbortedTransaction[]) {
    this.#later = aborted.toSorted((left, right) => left.startOffset - right.startOffset);
  }

  /** Notes a batch of records. Returns whether it belongs to an aborted transaction. */
  noteBatch(bytes: Uint8Array, at: number): boolean {
    this.#beginUpTo(batchLastOffset(bytes, at));
    if (!batchIsTransactional(bytes, at)) return false;
    const producerId = batchProducerId(bytes, at);
    const aborted = this.#aborted.get(producerId);
    if (aborted === undefined) this.#committed.add(producerId);
    else aborted.hasBatches = true;
    return aborted !== undefined;
  }

  /** Notes a control batch. Returns undefined if it does not end a transaction. */
  noteMarker(bytes: Uint8Array, at: number): SeenMarker | undefined {
    this.#beginUpTo(batchLastOffset(bytes, at));
    const marker = readTransactionMarker(bytes, at);
    // A mirror's marker that resets all producer states is never removed: a new replica needs it to rebuild them from the batches.
    if (marker === undefined || marker.producerId === resetProducerId) return undefined;
    const hasCommitted = this.#committed.delete(marker.producerId);
    if (!marker.aborted) return { isLone: !hasCommitted, aborted: undefined };
    const aborted = this.#aborted.get(marker.producerId);
    this.#aborted.delete(marker.producerId);
    return { isLone: !hasCommitted && aborted?.hasBatches !== true, aborted: aborted?.transaction };
  }

  #beginUpTo(offset: number): void {
    for (let next = this.#later[this.#next]; next !== undefined && next.startOffset <= offset;) {
      if (!this.#aborted.has(next.producerId))
        this.#aborted.set(next.producerId, { transaction: next, hasBatches: false });
      this.#next += 1;
      next = this.#later[this.#next];
    }
  }
}
