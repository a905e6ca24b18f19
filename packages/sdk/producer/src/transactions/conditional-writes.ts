/**
 * The conditional appends of one transaction. Their leader builds the batch, and stores it only if the condition holds. So each append
 * borrows the next sequence number of its partition, and the producer's own batches wait for the result.
 */
import { type Timers } from '@ottla/base';
import {
  asClientError,
  detach,
  InvalidStateError,
  type LentSequence,
  OttlaClientError,
  RepeatedCommandError,
  type TransactionalWriter,
} from '@ottla/client-core';
import type { Accumulator } from '../batching/accumulator.ts';

interface WritesContext {
  readonly identity: TransactionalWriter['identity'];
  readonly accumulator: Accumulator;
  readonly flush: () => Promise<void>;
  readonly transaction: { readonly failure?: OttlaClientError; readonly ending?: Promise<void> };
  readonly timers: Timers;
  /** Makes the commit wait for a write. The result rejects with the failure of the transaction. */
  readonly track: <Result>(write: Promise<Result>) => Promise<Result>;
  /** A request may reach a broker. */
  readonly writing: () => void;
}

/** Error codes that are reported as the transaction's failure. Their own outcome may be unknown, but the abort settles it. */
const requestFailures: ReadonlySet<string> = new Set(['requestFailed', 'connectionFailed', 'timedOut']);

export class ConditionalWrites implements TransactionalWriter {
  readonly identity: TransactionalWriter['identity'];
  readonly #context: WritesContext;
  /** The last write, if there was one. It never rejects. */
  #last: Promise<unknown> | undefined;
  /** The conflict, or the error of the application, that has failed the transaction. */
  #cause: unknown;
  /** The ids of the appends that were stored before. */
  readonly #repeatedIds = new Set<string>();
  /** The repeated ids whose `isRepeated` the application has read. */
  readonly #checkedIds = new Set<string>();
  #hasStoredWithId = false;
  #hasStoredWithoutId = false;
  #jobFailure: OttlaClientError | undefined;
  #isAdmitting = false;
  /** Undefined after the end of the transaction. */
  #endListeners: (() => void)[] | undefined = [];

  constructor(context: WritesContext) {
    this.#context = context;
    this.identity = context.identity;
  }

  get hasWritten(): boolean {
    return this.#last !== undefined;
  }

  /** True during the call that sends jobs for which the commit waits. */
  get isAdmitting(): boolean {
    return this.#isAdmitting;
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

  trackJobs<Result>(
    work: (admit: (send: () => Promise<Result>) => Promise<Result>) => Promise<Result>,
  ): Promise<Result> {
    const { transaction, track } = this.#context;
    if (transaction.ending !== undefined)
      return Promise.reject(new InvalidStateError('the transaction has ended; begin a new one'));
    const adding = work((send) => this.#admit(send));
    const noteFailure = (thrown: unknown): void => {
      // The application cannot react any more.
      if (transaction.ending !== undefined) throw thrown;
      this.#jobFailure ??= asClientError(thrown, 'a job');
    };
    // The commit reports the failure.
    track(adding.catch(noteFailure)).catch(() => undefined);
    return adding;
  }

  #admit<Result>(send: () => Promise<Result>): Promise<Result> {
    // After an abort, the producer may be in its next transaction.
    this.ensureUsable();
    this.#isAdmitting = true;
    try {
      return send();
    } finally {
      this.#isAdmitting = false;
      if (this.#context.transaction.ending !== undefined) detach(this.#context.timers, this.#context.flush());
    }
  }

  atEnd(listener: () => void): void {
    if (this.#endListeners === undefined) listener();
    else this.#endListeners.push(listener);
  }

  ended(): void {
    for (const listener of this.#endListeners ?? []) listener();
    this.#endListeners = undefined;
  }

  appended(id: string | undefined, isRepeated: boolean): void {
    if (id === undefined) this.#hasStoredWithoutId ||= !isRepeated;
    else if (isRepeated) this.#repeatedIds.add(id);
    else this.#hasStoredWithId = true;
  }

  repetitionChecked(id: string): void {
    this.#checkedIds.add(id);
  }

  /** The error that prevents the commit, although each write has succeeded. */
  refuseCommit(hasRecords: boolean): OttlaClientError | undefined {
    // An event must not commit without its job. A program without events may catch a job that was never sent, and write a dead letter.
    const refusal = (this.hasWritten ? this.#jobFailure : undefined) ?? this.#repeatedCommandError(hasRecords);
    this.#cause ??= refusal;
    return refusal;
  }

  /**
   * Refuses a commit that has both a deduplicated append and writes without an id. In a repeated transfer, the debit would be skipped
   * and the credit stored twice. Those writes are not dropped quietly, because they may be new. They are allowed only if another append
   * with an id was new, and the application has read `isRepeated` of every repeated one.
   */
  #repeatedCommandError(hasRecords: boolean): RepeatedCommandError | undefined {
    if (!hasRecords && !this.#hasStoredWithoutId) return undefined;
    const refusedId = [...this.#repeatedIds].find((id) => !this.#hasStoredWithId || !this.#checkedIds.has(id));
    return refusedId === undefined ? undefined : new RepeatedCommandError(refusedId);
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
        if (hasRecords()) detach(this.#context.timers, flush());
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
