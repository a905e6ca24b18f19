/**
 * The stored state of a transactional id. Each change is one record of `__transaction_state`.
 *
 *   Empty ── add ──▶ Ongoing ── end ──▶ PrepareCommit ── markers written ──▶ CompleteCommit
 *                       └─ end, timeout, init ─▶ PrepareAbort ── markers written ──▶ CompleteAbort
 *
 * A complete transaction continues like Empty, and init leads from there to Empty.
 */

/** The states with Kafka's names. The index is the number in the record. */
export const transactionStates = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
] as const;

export type TransactionState = (typeof transactionStates)[number];

/** A producer in one epoch. */
export interface ProducerEpoch {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** Partition indexes by topic name. */
export type TransactionPartitions = ReadonlyMap<string, ReadonlySet<number>>;

export interface Transaction extends ProducerEpoch {
  readonly transactionalId: string;
  readonly state: TransactionState;
  /** The producer id before its epochs were used up; -1 if there was none. */
  readonly previousProducerId: number;
  /** The producer id that follows when the markers are written; -1 if the id stays. */
  readonly nextProducerId: number;
  /** The epoch of a producer that may not have learned its current one; -1 if there is none. Not stored. */
  readonly lastEpoch: number;
  /** Whether the end of the transaction raises the epoch (KIP-890). */
  readonly raisesEpoch: boolean;
  readonly timeoutMs: number;
  readonly partitions: TransactionPartitions;
  /** Wall time of the first write; -1 in the state Empty. */
  readonly startedMs: number;
  /** Wall time of the last change. */
  readonly updatedMs: number;
}

/** The last epoch that a producer gets. Epochs have 16 bits, and the markers of its transaction need the next one. */
export const lastProducerEpoch = 32_766;

export const noPartitions: TransactionPartitions = new Map();

/** Whether the outcome is decided and the markers are not all written. */
export function isEnding({ state }: Transaction): boolean {
  return state === 'PrepareCommit' || state === 'PrepareAbort';
}

/** Whether the last transaction was committed; undefined if it has no outcome. */
export function isCommitted({ state }: Transaction): boolean | undefined {
  if (state === 'Empty' || state === 'Ongoing') return undefined;
  return state === 'PrepareCommit' || state === 'CompleteCommit';
}

/** The identity that the producer uses for its next transaction. */
export function nextIdentity({ producerId, producerEpoch, nextProducerId }: Transaction): ProducerEpoch {
  return nextProducerId < 0 ? { producerId, producerEpoch } : { producerId: nextProducerId, producerEpoch: 0 };
}

/** The transaction after its markers were written. */
export function completed(transaction: Transaction, nowMs: number): Transaction {
  const { producerId, previousProducerId, nextProducerId } = transaction;
  return {
    ...transaction,
    ...nextIdentity(transaction),
    state: isCommitted(transaction) === true ? 'CompleteCommit' : 'CompleteAbort',
    previousProducerId: nextProducerId < 0 ? previousProducerId : producerId,
    nextProducerId: -1,
    partitions: noPartitions,
    updatedMs: nowMs,
  };
}
