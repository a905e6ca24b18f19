/** Transactions as the admin client shows them. */
import type { TopicPartition } from '../types.ts';

/** A transactional id, with its open or last transaction. */
export interface TransactionListing {
  readonly transactionalId: string;
  /** `Empty`, `Ongoing`, `PrepareCommit`, `PrepareAbort`, `CompleteCommit` or `CompleteAbort`. */
  readonly state: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  /** Milliseconds since 1970, or -1 before the first transaction. */
  readonly startTimeMs: number;
}

export interface TransactionDescription extends TransactionListing {
  /** The partitions of the open transaction. */
  readonly partitions: readonly TopicPartition[];
}

/** The beginning of a transaction in a partition. */
export interface TransactionStart extends TopicPartition {
  readonly startOffset: number;
}

/** The oldest open transaction of a partition. `read_committed` consumers wait at its first offset. */
export interface BlockingTransaction extends TransactionStart {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** How long the partition leader has known about the transaction, in milliseconds. The transaction may be older. */
  readonly blockingMs: number;
  /** Undefined if no coordinator that has responded knows the producer. */
  readonly transactionalId: string | undefined;
}

export interface TransactionListings<Item> {
  readonly transactions: readonly Item[];
  /** Set if a node did not respond. */
  readonly incompleteBecause: string | undefined;
}
