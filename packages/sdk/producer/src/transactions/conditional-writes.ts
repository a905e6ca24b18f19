/**
 * The conditional appends of one transaction. Their leader builds the batch, and stores it only if the condition holds. So each append
 * borrows the next sequence number of its partition, and the producer's own batches wait for the result.
 */
import { InvalidStateError, type LentSequence, OttlaClientError, type TransactionalWriter } from '@ottla/client-core';
import type { Accumulator } from '../batching/accumulator.ts';

interface WritesContext {
  readonly identity: TransactionalWriter['identity'];
  readonly accumulator: Accumulator;
  readonly flush: () => Promise<void>;
  readonly transaction: { readonly failure?: OttlaClientError; readonly ending?: Promise<void> };
  /** Makes the commit wait for a write. The result rejects with the failure of the transaction. */
  readonly track: <Result>(write: Promise<Result>) => Promise<Result>;
  /** A request may reach a broker. */
  readonly writing: () => void;
}

/** The abort decides the outcome of these, so the failure of the transaction says more. */
const requestFailures: ReadonlySet<string> = new Set(['requestFailed', 'connectionFailed', 'timedOut']);

export class ConditionalWrites implements TransactionalWriter {
  readonly identity: TransactionalWriter['identity'];
  readonly #context: WritesContext;
  /** The last write, if there was one. It never rejects. */
  #last: Promise<unknown> | undefined;
  /** The conflict, or the error of the application, that has failed the transaction. */
  #cause: unknown;

  constructor(context: WritesContext) {
    this.#context = context;
    this.identity = context.identity;
  }

  get hasWritten(): boolean {
    return this.#last !== undefined;
  }

  /** In `Promise.all([append, add])`, a conflict also rejects `add`. The application gets the conflict, whichever rejects first. */
  explained(thrown: unknown): unknown {
    return thrown === this.#context.transaction.failure ? (this.#cause ?? thrown) : thrown;
  }

  track<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.#context.transaction.ending !== undefined)
      return Promise.reject(new InvalidStateError('the transaction has ended; begin a new one'));
    const tracked = this.#context.track(this.#noteCause(work)).catch((failure: unknown) => {
      throw this.explained(failure);
    });
    // The commit reports the failure of a call that nobody awaits.
    tracked.catch(() => undefined);
    return tracked;
  }

  ensureUsable(): void {
    const { failure } = this.#context.transaction;
    if (failure !== undefined) throw failure;
  }

  write<Result>(topic: string, partition: number, send: (sequence: LentSequence) => Promise<Result>): Promise<Result> {
    const written = Promise.resolve(this.#last).then(async () => {
      const { accumulator, flush, writing } = this.#context;
      const queue = accumulator.queueOf(topic, partition);
      const hasRecords = (): boolean => !queue.isIdle;
      this.ensureUsable();
      while (hasRecords()) {
        await flush();
        this.ensureUsable();
      }
      writing();
      const loan = queue.lendSequence();
      try {
        return await send(loan);
      } finally {
        loan.giveBack();
        if (hasRecords()) void flush();
      }
    });
    this.#last = written.catch(() => undefined);
    return written;
  }

  async #noteCause<Result>(work: () => Promise<Result>): Promise<Result> {
    this.ensureUsable();
    try {
      return await work();
    } catch (thrown) {
      const isOfRequest = thrown instanceof OttlaClientError && requestFailures.has(thrown.code as string);
      if (!isOfRequest && this.#context.transaction.failure === undefined) this.#cause ??= thrown;
      throw thrown;
    }
  }
}
