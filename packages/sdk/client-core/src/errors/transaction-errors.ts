/** The ways in which a transaction fails. Each needs another reaction. */
import { type FailureOutcome, OttlaClientError } from './client-error.ts';

/** Errors that end one transaction, and say nothing about the next. */
const ofOneTransaction: ReadonlySet<string | undefined> = new Set([
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_TXN_STATE',
  'PRODUCER_FENCED',
  'TRANSACTION_ABORTABLE',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
  'UNKNOWN_MEMBER_ID',
  'STALE_MEMBER_EPOCH',
  'ILLEGAL_GENERATION',
  'GROUP_ID_NOT_FOUND',
]);

/**
 * Nothing in the transaction was committed. Abort it, unless the error came from `transaction` or `commit`, which have
 * already done so. If the error is `retriable`, run the transaction again. If you use `sendOffsets`, the consumer is
 * rewound, so drop the records that you hold and poll again.
 */
export class TransactionFailedError extends OttlaClientError<'transactionFailed'> {
  static override readonly ottlaName: string = 'TransactionFailedError';

  constructor(reason: string, cause?: OttlaClientError) {
    const retriable = cause === undefined || cause.retriable || ofOneTransaction.has(cause.kafkaError);
    const advice = retriable
      ? 'run it again; with a consumer, poll again first'
      : 'remove the cause before you run it again';
    const message = `the transaction has failed (${reason}); abort it if it is open, and ${advice}`;
    super('transactionFailed', message, { cause, retriable, kafkaError: cause?.kafkaError });
  }
}

/**
 * Another producer has taken over the `transactionalId`, or the id has expired or was lost in a forced promotion or a restore.
 * Close this producer. `outcome` is `unknown` if its last commit may have succeeded.
 */
export class ProducerFencedError extends OttlaClientError<'producerFenced'> {
  static override readonly ottlaName: string = 'ProducerFencedError';
  /** The id that the producer has lost. */
  readonly transactionalId: string;

  constructor(transactionalId: string, outcome: FailureOutcome) {
    const message = `another producer has taken the transactionalId ${transactionalId}, the id has expired (transactional.id.expiration.ms), or the cluster has lost it in a forced promotion of a standby or a restore; close this one, and give producers that run at the same time different ids`;
    super('producerFenced', message, { kafkaError: 'PRODUCER_FENCED', outcome });
    this.transactionalId = transactionalId;
  }
}

/**
 * The commit got no response. The transaction is committed completely or not at all, so running it again may write its records twice. Call
 * `commit` again to learn the outcome. With `sendOffsets`, just poll again: the consumer continues according to the outcome.
 */
export class CommitUnknownError extends OttlaClientError<'commitUnknown'> {
  static override readonly ottlaName: string = 'CommitUnknownError';

  constructor(cause: OttlaClientError | undefined) {
    const message = `it is unknown whether the transaction is committed (${cause?.message ?? 'no response'}); do not send its records again, but repeat the commit, or poll again if it contains the offsets of a consumer`;
    super('commitUnknown', message, { cause, kafkaError: cause?.kafkaError, outcome: 'unknown' });
  }
}

/**
 * The transaction repeats a command that was already stored. It was aborted, because it would have stored its other
 * writes a second time.
 */
export class RepeatedCommandError extends OttlaClientError<'repeatedCommand'> {
  static override readonly ottlaName: string = 'RepeatedCommandError';

  constructor(id: string) {
    super(
      'repeatedCommand',
      `the command with the id ${JSON.stringify(id)} was stored before, so the other writes of this transaction were discarded; make its append first, and leave out its other writes if the result has isRepeated`,
    );
  }
}
