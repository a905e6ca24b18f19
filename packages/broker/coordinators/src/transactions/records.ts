/** The records of `__transaction_state` in Kafka's format. Key and value begin with a version of 16 bits. */
import {
  decodeTransactionLogKey,
  decodeTransactionLogValue,
  encodeTransactionLogKey,
  encodeTransactionLogValue,
  ProtocolError,
  Reader,
  type TransactionLogValue,
} from '@ottla/kafka-protocol';
import { written } from '../groups/written.ts';
import type { CoordinatorRecord } from '../machine.ts';
import { lastProducerEpoch, type Transaction, transactionStates } from './transaction.ts';

const keyVersion = 0;
const valueVersion = 1;
/** Kafka's `transaction.version` with an epoch for each transaction. */
const epochPerTransaction = 2;

/** A record that was read. Without a transaction, the id has expired. */
export interface TransactionRecord {
  readonly transactionalId: string;
  readonly transaction: Transaction | undefined;
}

/** The state of a transactional id; undefined deletes it. */
export function transactionRecord({ transactionalId, transaction }: TransactionRecord): CoordinatorRecord {
  const key = written(keyVersion, (writer) => encodeTransactionLogKey(writer, { transactionalId }, 0));
  if (transaction === undefined) return { key, value: undefined };
  const topics = [...transaction.partitions].map(([topic, indexes]) => ({ topic, partitionIds: [...indexes] }));
  const value = {
    producerId: transaction.producerId,
    previousProducerId: transaction.previousProducerId,
    nextProducerId: transaction.nextProducerId,
    producerEpoch: transaction.producerEpoch,
    transactionTimeoutMs: transaction.timeoutMs,
    transactionStatus: transactionStates.indexOf(transaction.state),
    transactionPartitions: transaction.state === 'Empty' ? null : topics,
    transactionLastUpdateTimestampMs: transaction.updatedMs,
    transactionStartTimestampMs: transaction.startedMs,
    clientTransactionVersion: transaction.raisesEpoch ? epochPerTransaction : 0,
  };
  return { key, value: written(valueVersion, (writer) => encodeTransactionLogValue(writer, value, valueVersion)) };
}

/** Reads a record; undefined if it has another type, or if it cannot be read. */
export function readTransactionRecord({ key, value }: CoordinatorRecord): TransactionRecord | undefined {
  try {
    const keyReader = new Reader(key);
    if (keyReader.int16() !== keyVersion) return undefined;
    const { transactionalId } = decodeTransactionLogKey(keyReader, 0);
    if (value === undefined) return { transactionalId, transaction: undefined };
    const reader = new Reader(value);
    const transaction = restored(transactionalId, decodeTransactionLogValue(reader, reader.int16()));
    return transaction && { transactionalId, transaction };
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

function restored(transactionalId: string, value: TransactionLogValue): Transaction | undefined {
  const state = transactionStates[value.transactionStatus];
  if (state === undefined) return undefined;
  const { producerId, producerEpoch, previousProducerId, nextProducerId } = value;
  const hasOutcome = state !== 'Empty' && state !== 'Ongoing';
  const raisesEpoch = hasOutcome && value.clientTransactionVersion >= epochPerTransaction;
  // The format has no last epoch. After an end that raised the epoch, it is the one before.
  const epochBefore = producerEpoch === 0 ? lastProducerEpoch : producerEpoch - 1;
  const topics = value.transactionPartitions ?? [];
  return {
    ...{ transactionalId, state, producerId, producerEpoch, previousProducerId, nextProducerId, raisesEpoch },
    lastEpoch: raisesEpoch ? epochBefore : -1,
    timeoutMs: value.transactionTimeoutMs,
    partitions: new Map(topics.map(({ topic, partitionIds }) => [topic, new Set(partitionIds)])),
    startedMs: value.transactionStartTimestampMs,
    updatedMs: value.transactionLastUpdateTimestampMs,
  };
}
