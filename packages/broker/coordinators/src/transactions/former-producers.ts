import type { CoordinatorRecord } from '../machine.ts';
import { readTransactionRecord, transactionRecord } from './records.ts';
import { isEnding, lastProducerEpoch, type Transaction } from './transaction.ts';

/**
 * Decides the transactions that cross a consistent point, from the `__transaction_state` of that point. A transaction whose commit was decided
 * has all its records in the point, because they were acknowledged before the decision. All others are aborted.
 */
export class FormerProducers {
  readonly #known = new Map<string, Transaction>();
  /** Those of them whose commit is decided. */
  readonly #committing = new Map<string, Transaction>();

  replay(stored: CoordinatorRecord): boolean {
    const record = readTransactionRecord(stored);
    if (record === undefined) return false;
    const { transactionalId, transaction } = record;
    if (transaction === undefined) this.#known.delete(transactionalId);
    else this.#known.set(transactionalId, transaction);
    if (transaction !== undefined && commits(transaction)) this.#committing.set(transactionalId, transaction);
    else this.#committing.delete(transactionalId);
    return true;
  }

  /** For a restore, which writes the markers itself: the producers whose open transactions in this partition are committed. */
  committingIn(topic: string, partition: number): number[] {
    return [...this.#committing.values()]
      .filter(({ partitions }) => partitions.get(topic)?.has(partition))
      .map(({ producerId }) => producerId);
  }

  /** For a promotion: a coordinator that loads these records writes the markers, as after any failover. */
  endingRecords(): CoordinatorRecord[] {
    return [...this.#known.values()].map(fencingRecord);
  }
}

function commits({ state }: Transaction): boolean {
  return state === 'PrepareCommit';
}

/**
 * The record that takes a transactional id from its producer on another cluster, which may have written more than this one has. A decided
 * transaction keeps its outcome, an open one is aborted, and an idle id is forgotten. The next epoch would not fence the producer, because
 * it may have got that one after the copy. So the markers get the last one.
 */
function fencingRecord(known: Transaction): CoordinatorRecord {
  const { transactionalId, state } = known;
  if (state !== 'Ongoing' && !isEnding(known)) return transactionRecord({ transactionalId, transaction: undefined });
  const transaction: Transaction = {
    ...known,
    state: commits(known) ? 'PrepareCommit' : 'PrepareAbort',
    producerEpoch: lastProducerEpoch + 1,
    nextProducerId: -1,
    raisesEpoch: false,
  };
  return transactionRecord({ transactionalId, transaction });
}
