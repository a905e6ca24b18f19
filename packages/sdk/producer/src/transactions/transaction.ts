import type { AbortOptions, ChosenOffset } from '@ottla/client-core';
import type { ProducerRecord, RecordMetadata, SentRange } from '../record.ts';

/**
 * Records and consumer offsets that become visible together or not at all. You don't have to await each call: `commit`
 * waits for them, and fails if one of them has failed.
 */
export interface Transaction<Key = string | Uint8Array, Value = string | Uint8Array> {
  /** Like `Producer.send`. Rejects with a `TransactionFailedError`. */
  send(record: ProducerRecord<Key, Value>, options?: AbortOptions): Promise<RecordMetadata>;
  /** Like `Producer.sendMany`. Rejects with a `TransactionFailedError`. */
  sendMany(records: readonly ProducerRecord<Key, Value>[], options?: AbortOptions): Promise<SentRange[]>;
  /**
   * Adds a consumer's offsets to the transaction: by default, the positions after all records that your application has
   * received. The `Consumer` must have a `groupId` and `enableAutoCommit: false`. From then on, whenever a transaction
   * of this producer does not commit, the consumer is rewound to its committed offsets.
   *
   * If your application holds records back, pass `offsets` with the next offset to read for each partition. These
   * partitions must be assigned to the consumer. Your `revoked` listener must then commit or drop the records held for
   * a partition. Without that listener, a rebalance fails the transaction.
   */
  sendOffsets(consumer: object, offsets?: readonly ChosenOffset[], options?: AbortOptions): Promise<void>;
  /**
   * Commits the transaction. Rejects with a `TransactionFailedError` (the transaction is then already aborted), a
   * `ProducerFencedError` or a `CommitUnknownError`.
   */
  commit(): Promise<void>;
  /**
   * The signal cancels only the wait, not the commit. Call `commit` again to get the result before you start the next
   * transaction.
   */
  commit(options: AbortOptions): Promise<void>;
  /** Discards the transaction. If the coordinator cannot be reached, it rejects, and the next transaction repeats the abort first. */
  abort(): Promise<void>;
  /** The signal cancels only the wait, not the abort. Await `abort` again before you start the next transaction. */
  abort(options: AbortOptions): Promise<void>;
}
