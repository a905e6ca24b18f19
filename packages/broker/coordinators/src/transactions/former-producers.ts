import type { CoordinatorRecord } from '../machine.ts';
import { readTransactionRecord, transactionRecord } from './records.ts';
import { isEnding, lastProducerEpoch, type Transaction } from './transaction.ts';

/** The highest possible epoch, for the markers. The stored epoch plus 1 would not fence a producer that got a new one after the point. */
const fencingEpoch = lastProducerEpoch + 1;

interface NamedPartition {
  readonly topic: string;
  readonly partition: number;
}

/** The state of a producer in a log. */
interface LoggedProducer {
  readonly producerId: number;
  readonly coordinatorEpoch: number;
  /** -1 if no transaction is open. */
  readonly transactionStartOffset: number;
}

export interface EndingMarker {
  readonly kind: 'commit' | 'abort';
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
}

/**
 * Decides the transactions that cross a consistent point, from the `__transaction_state` of that point. A transaction whose commit was decided
 * has all its records in the point, because they were acknowledged before the decision. All others are aborted.
 * Promotions and both kinds of restore end transactions only through this class, so their logs get the same markers.
 */
export class FormerProducers {
  readonly #transactions = new Map<string, Transaction>();
  /** Those of them whose commit is decided. */
  readonly #committing = new Map<string, Transaction>();

  replay(stored: CoordinatorRecord): boolean {
    const record = readTransactionRecord(stored);
    if (record === undefined) return false;
    const { transactionalId, transaction } = record;
    if (transaction === undefined) this.#transactions.delete(transactionalId);
    else this.#transactions.set(transactionalId, transaction);
    if (transaction !== undefined && commits(transaction)) this.#committing.set(transactionalId, transaction);
    else this.#committing.delete(transactionalId);
    return true;
  }

  /** The producers whose open transactions in this partition are committed. */
  committingIn({ topic, partition }: NamedPartition): number[] {
    return [...this.#committing.values()]
      .filter(({ partitions }) => partitions.get(topic)?.has(partition))
      .map(({ producerId }) => producerId);
  }

  /**
   * For a restore, whose logs no coordinator knows: the markers for the open transactions of one partition. `idInLog` gives the id under
   * which the log has the batches of a producer.
   */
  endingMarkers(
    topicPartition: NamedPartition,
    producers: readonly LoggedProducer[],
    idInLog: (producerId: number) => number = (producerId) => producerId,
  ): EndingMarker[] {
    const committing = this.committingIn(topicPartition).map(idInLog);
    return producers
      .filter(({ transactionStartOffset }) => transactionStartOffset >= 0)
      .map(({ producerId, coordinatorEpoch }) => ({
        kind: committing.includes(producerId) ? 'commit' : 'abort',
        producerId,
        producerEpoch: fencingEpoch,
        coordinatorEpoch: Math.max(0, coordinatorEpoch),
      }));
  }

  /** For a promotion: a coordinator that loads these records writes the markers, as after any failover. */
  endingRecords(): CoordinatorRecord[] {
    return [...this.#transactions.values()].map(fencingRecord);
  }
}

function commits({ state }: Transaction): boolean {
  return state === 'PrepareCommit';
}

/**
 * The record that takes a transactional id from its producer on another cluster, which may have written more than this one has. A decided
 * transaction keeps its outcome, an open one is aborted, and an idle id is forgotten.
 */
function fencingRecord(known: Transaction): CoordinatorRecord {
  const { transactionalId, state } = known;
  if (state !== 'Ongoing' && !isEnding(known)) return transactionRecord({ transactionalId, transaction: undefined });
  const transaction: Transaction = {
    ...known,
    state: commits(known) ? 'PrepareCommit' : 'PrepareAbort',
    producerEpoch: fencingEpoch,
    nextProducerId: -1,
    raisesEpoch: false,
  };
  return transactionRecord({ transactionalId, transaction });
}
