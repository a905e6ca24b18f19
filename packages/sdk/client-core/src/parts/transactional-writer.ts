/** What a conditional append or a job needs from a transaction. It is here because neither package depends on the other. */
import { shown } from '../arguments/arguments.ts';
import { InvalidOptionError } from '../errors/errors.ts';

/** The symbol is in the global registry, because a program can contain two copies of this module. */
const key = Symbol.for('ottla.producer.transactionalWriter');

/** Lets `transactionalWriterOf` find the writer of this transaction, also in a copy of it. Its public API does not show it. */
export function withTransactionalWriter<Transaction extends object>(
  transaction: Transaction,
  writer: TransactionalWriter,
): Transaction {
  return Object.assign(transaction, { [key]: writer });
}

/** The writer of a transaction; undefined if the value is not a transaction. */
export function optionalWriterOf(transaction: unknown): TransactionalWriter | undefined {
  return (transaction as Partial<Record<symbol, TransactionalWriter>> | null | undefined)?.[key];
}

/** Throws an `InvalidOptionError` if the value is no transaction. */
export function transactionalWriterOf(transaction: unknown): TransactionalWriter {
  const writer = optionalWriterOf(transaction);
  if (writer !== undefined) return writer;
  throw new InvalidOptionError(
    `transaction is ${shown(transaction)}; it must be the argument in transaction(async (transaction) => …) of a client or producer from 0.10.0 on`,
  );
}

export interface TransactionalWriter {
  readonly identity: { readonly transactionalId: string; readonly producerId: number; readonly producerEpoch: number };
  /** The commit waits for `work`, and fails if that fails. So nobody has to handle the returned promise. */
  track<Result>(work: () => Promise<Result>): Promise<Result>;
  /** The commit waits for `work`, which prepares jobs. It sends them inside `admit`, which works also after the call of `commit`. */
  trackJobs<Result>(
    work: (admit: (send: () => Promise<Result>) => Promise<Result>) => Promise<Result>,
  ): Promise<Result>;
  /** Throws if the transaction has failed or was aborted. */
  ensureUsable(): void;
  /** Calls the listener after the commit or abort, whatever its result is. */
  atEnd(listener: () => void): void;
  /** Reports the result of an append. `id` is that of its command, if the application gave one. */
  appended(id: string | undefined, isRepeated: boolean): void;
  /** The application has read `isRepeated` of a repeated append with this id. */
  repetitionChecked(id: string): void;
  /** For tracked work: runs one write after the earlier ones, while the producer sends nothing to its partition. */
  write<Result>(topic: string, partition: number, send: (sequence: LentSequence) => Promise<Result>): Promise<Result>;
}

export interface LentSequence {
  /** The producer's next sequence number in the partition. */
  readonly baseSequence: number;
  /** Reports how many records the write has stored, which advances the sequence number. */
  advance(recordCount: number): void;
}
