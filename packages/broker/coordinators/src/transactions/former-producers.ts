import type { CoordinatorRecord } from '../machine.ts';
import { readTransactionRecord, transactionRecord } from './records.ts';
import { isEnding, lastProducerEpoch, type Transaction } from './transaction.ts';

/** The transactional producers in a log that was copied from another cluster. */
export class FormerProducers {
  readonly #known = new Map<string, Transaction>();

  replay(stored: CoordinatorRecord): boolean {
    const record = readTransactionRecord(stored);
    if (record === undefined) return false;
    if (record.transaction === undefined) this.#known.delete(record.transactionalId);
    else this.#known.set(record.transactionalId, record.transaction);
    return true;
  }

  /** A coordinator that loads these records writes the markers, as after any failover. */
  endingRecords(): CoordinatorRecord[] {
    return [...this.#known.values()].map(fencingRecord);
  }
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
    state: state === 'Ongoing' ? 'PrepareAbort' : state,
    producerEpoch: lastProducerEpoch + 1,
    nextProducerId: -1,
    raisesEpoch: false,
  };
  return transactionRecord({ transactionalId, transaction });
}
