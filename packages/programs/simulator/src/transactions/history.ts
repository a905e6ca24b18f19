/** What the transactional clients have done and seen in one run. It checks nothing. */
import type { PartitionKey, PolledRecord } from '../history/operations.ts';

export interface TransactionOperation {
  /** Its position among all transactions, from 1. It is also the offset that the transaction commits. */
  readonly number: number;
  /** The records that the producer has sent. Each value is unique. */
  readonly writes: { readonly key: PartitionKey; readonly value: string }[];
  /** The group for which it has sent an offset. */
  group?: string;
  /** The moment of the first request to commit. Without one, the transaction must abort. */
  commitAskedAt?: number;
  /** The moment at which the commit was acknowledged. */
  committedAt?: number;
  /** The coordinator has responded to the commit with INVALID_TXN_STATE, which clients report as an abort. */
  isRefused?: boolean;
}

/** The records of one response to a `read_committed` reader. */
export interface CommittedRead {
  readonly reader: string;
  readonly key: PartitionKey;
  readonly records: readonly PolledRecord[];
  readonly endedAt: number;
}

/** A stable offset of the group of a transactional id; -1 if it has none. */
export interface OffsetRead {
  readonly group: string;
  readonly offset: number;
  readonly startedAt: number;
  readonly endedAt: number;
}

/** Everything that was committed when no transaction was open any more. */
export interface FinalState {
  readonly records: ReadonlyMap<PartitionKey, readonly PolledRecord[]>;
  /** The offsets of the copiers, by partition of the `ledger` topic. */
  readonly copied: readonly number[];
}

/** The times between which an open transaction was seen to block readers. */
export interface Blockage {
  readonly sinceMs: number;
  readonly untilMs: number;
}

export class TransactionHistory {
  readonly transactions: TransactionOperation[] = [];
  readonly reads: CommittedRead[] = [];
  /** Readers that read each partition once, from its beginning. */
  readonly sequentialReaders: Set<string> = new Set();
  readonly offsetReads: OffsetRead[] = [];
  readonly finalStates: FinalState[] = [];
  /** By location, for example a partition and its last stable offset. */
  readonly blockages: Map<string, Blockage> = new Map();
  /** The end of all faults. */
  healedMs: number = Number.POSITIVE_INFINITY;

  begin(): TransactionOperation {
    const transaction = { number: this.transactions.length + 1, writes: [] };
    this.transactions.push(transaction);
    return transaction;
  }

  blocked(location: string, nowMs: number): void {
    this.blockages.set(location, { sinceMs: this.blockages.get(location)?.sinceMs ?? nowMs, untilMs: nowMs });
  }
}
