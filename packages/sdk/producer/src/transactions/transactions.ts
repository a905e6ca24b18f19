/** The transactions of one producer, one at a time. It makes the calls that transaction-state.ts decides. */

import { isPooledId, type ProducerId, type Timer } from '@ottla/base';
import {
  type AbortOptions,
  abortable,
  asClientError,
  awaitUnlessAborted,
  type ChosenOffset,
  ClosedError,
  CommitUnknownError,
  type Connection,
  detach,
  InvalidStateError,
  type MetadataView,
  type OttlaClientError,
  ProducerFencedError,
  partitionsArgument,
  TransactionFailedError,
  withTransactionalWriter,
} from '@ottla/client-core';
import type { Accumulator } from '../batching/accumulator.ts';
import { idRenewalMsMax, pooledIdTrustMs } from '../limits.ts';
import type { ProducerSettings } from '../options.ts';
import { type SendChecks } from '../send-checks.ts';
import type { HeldIdentity } from '../sending/identity.ts';
import { ConditionalWrites } from './conditional-writes.ts';
import { ConsumerOffsets, commitRequestOf } from './consumer-offsets.ts';
import { CoordinatorLink } from './coordinator-link.ts';
import { DueCall } from './due-call.ts';
import type { Transaction } from './transaction.ts';
import { initialState, stepTransaction, type TransactionEvent, type TransactionState } from './transaction-state.ts';

export interface TransactionParts<Key, Value> {
  readonly transactionalId: string;
  readonly settings: ProducerSettings;
  readonly connection: Connection;
  readonly metadata: MetadataView;
  readonly accumulator: Accumulator;
  readonly checks: SendChecks;
  readonly producer: Pick<Transaction<Key, Value>, 'send' | 'sendMany'> & { flush(): Promise<void> };
  /** Records get this identity from now on. */
  readonly opened: (identity: HeldIdentity) => void;
  /** Rejects all records that wait or are in flight. */
  readonly discard: (error: OttlaClientError) => void;
}

/** One transaction. */
interface Begun {
  readonly identity: HeldIdentity;
  /** Sends and offsets without a result. None of these promises rejects. */
  readonly pending: Set<Promise<unknown>>;
  /** The last `sendOffsets`. They run one after another, so that a retry never puts an older offset over a newer one. */
  offsets: Promise<unknown>;
  /** Whether records or jobs were sent. Appends and offsets do not count. */
  hasRecords: boolean;
  appends?: ConditionalWrites;
  failure?: TransactionFailedError;
  ending?: Promise<void>;
  outcome?: TransactionState['outcome'];
}

export class Transactions<Key, Value> {
  readonly #parts: TransactionParts<Key, Value>;
  readonly #coordinator: CoordinatorLink;
  readonly #groups = new Map<string, CoordinatorLink>();
  readonly #consumers = new ConsumerOffsets();
  #state = initialState;
  #identity: HeldIdentity = { producerId: -1 as ProducerId, producerEpoch: -1 };
  #latestTransaction: Begun | undefined;
  #calling: Promise<OttlaClientError | undefined> | undefined;
  #isClosing = false;
  #renewal: Timer | undefined;
  #renewalMs = idRenewalMsMax;
  /** Wall time of the last response of the coordinator. The monotonic clock may stand still while the machine sleeps. */
  #renewedAtMs = 0;

  constructor(parts: TransactionParts<Key, Value>) {
    this.#parts = parts;
    this.#coordinator = this.#newLink();
  }

  /** Resolves when a transaction can open without a call to the coordinator. */
  async init(): Promise<void> {
    this.#assertUsable();
    const error = await this.#callCoordinator();
    this.#learnOutcome(error);
    this.#assertUsable();
    if (error !== undefined && this.#state.due !== undefined) throw error;
  }

  async begin(signal?: AbortSignal): Promise<Transaction<Key, Value>> {
    return this.#handleOf(await this.#begin(signal));
  }

  async run<Result>(
    work: (transaction: Transaction<Key, Value>) => Result | Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    const begun = await this.#begin(signal);
    let result: Result;
    try {
      result = await abortable(signal, () => Promise.resolve(work(this.#handleOf(begun))));
    } catch (thrown) {
      await this.#abort(begun).catch((error: unknown) => {
        // An abort without a response stays due, and the application's error says more.
        if (error instanceof ProducerFencedError) throw error;
      });
      throw begun.appends?.explained(thrown) ?? thrown;
    }
    await (begun.ending ?? this.#commit(begun)).catch((thrown: unknown) => {
      throw begun.appends?.explained(thrown) ?? thrown;
    });
    return result;
  }

  /** Called before each send. Throws unless a transaction is open and can still commit. */
  writing(): void {
    this.#beginWrite();
    if (this.#latestTransaction !== undefined) this.#latestTransaction.hasRecords = true;
  }

  #beginWrite(): void {
    if (this.#state.phase === 'fenced') this.#assertUsable();
    if (this.#state.phase !== 'open' && this.#latestTransaction?.appends?.isAdmitting !== true)
      throw new InvalidStateError(
        'a producer with a transactionalId sends only in a transaction; use producer.transaction(async (tx) => …)',
      );
    if (this.#latestTransaction?.failure !== undefined) throw this.#latestTransaction.failure;
    if (!this.#state.hasWrites) this.#step({ kind: 'wrote' });
  }

  /** The commit waits for this write, and reports its failure. So nobody else has to handle the returned promise. */
  track<Result>(write: Promise<Result>): Promise<Result> {
    const begun = this.#latestTransaction;
    if (begun === undefined || this.#state.phase !== 'open') return write;
    const tracked = write.catch((thrown: unknown) => {
      throw this.#fail(begun, asClientError(thrown, 'a write'));
    });
    const forget = (): boolean => begun.pending.delete(settled);
    const settled: Promise<unknown> = tracked.then(forget, forget);
    begun.pending.add(settled);
    return tracked;
  }

  /** Aborts an open transaction, or waits for its end. Never rejects. */
  async finish(): Promise<void> {
    this.#isClosing = true;
    // After a failure, the coordinator aborts at the timeout of the transaction.
    if (this.#latestTransaction !== undefined) await this.#abort(this.#latestTransaction).catch(() => undefined);
  }

  close(): void {
    this.#renewal?.cancel();
    for (const link of [this.#coordinator, ...this.#groups.values()]) link.close();
  }

  async #begin(signal: AbortSignal | undefined): Promise<Begun> {
    this.#assertUsable();
    if (this.#state.phase !== 'idle')
      throw new InvalidStateError(
        'a transaction is in progress; await its end, or use a second producer with another transactionalId',
      );
    if (this.#mayHaveLostPooledId()) this.#step({ kind: 'renewing' });
    this.#step({ kind: 'beginning' });
    try {
      await abortable(signal, () => this.init());
    } catch (thrown) {
      this.#step({ kind: 'ended' });
      // The application may have polled records for this transaction.
      this.#consumers.rewind();
      throw thrown;
    }
    this.#step({ kind: 'opened' });
    this.#parts.opened(this.#identity);
    this.#latestTransaction = {
      identity: this.#identity,
      pending: new Set(),
      offsets: Promise.resolve(),
      hasRecords: false,
    };
    return this.#latestTransaction;
  }

  /** Whether an idle pooled id should be checked first. A pool can replace a lost id silently only before the callback has run. */
  #mayHaveLostPooledId(): boolean {
    const { connection, transactionalId } = this.#parts;
    const idleMs = Math.abs(connection.platform.clock.wallMs() - this.#renewedAtMs);
    return idleMs >= Math.min(pooledIdTrustMs, this.#renewalMs) && isPooledId(transactionalId);
  }

  #handleOf(begun: Begun): Transaction<Key, Value> {
    const { producer, transactionalId, accumulator } = this.#parts;
    begun.appends = new ConditionalWrites({
      timers: this.#parts.connection.platform.timers,
      identity: { transactionalId, ...begun.identity },
      accumulator,
      transaction: begun,
      flush: () => producer.flush(),
      track: (write) => this.track(write),
      writing: () => this.#step({ kind: 'wrote' }),
    });
    const ifOpen = <Result>(write: () => Promise<Result>): Promise<Result> =>
      begun.ending === undefined || begun.appends?.isAdmitting === true
        ? write()
        : Promise.reject(new InvalidStateError('the transaction has ended; begin a new one'));
    const handle: Transaction<Key, Value> = {
      send: (record, options) => ifOpen(() => producer.send(record, options)),
      sendMany: (records, options) => ifOpen(() => producer.sendMany(records, options)),
      sendOffsets: (consumer, offsets, options) =>
        ifOpen(() =>
          this.track(this.#abortable('sendOffsets', options, () => this.#sendOffsets(begun, consumer, offsets))),
        ),
      commit: (options?: AbortOptions) => this.#abortable('commit', options, () => this.#commit(begun)),
      abort: (options?: AbortOptions) => awaitUnlessAborted(this.#abort(begun), options),
    };
    return withTransactionalWriter(handle, begun.appends);
  }

  /** Checks the options only if they have a signal, because `send(record).then(transaction.commit)` passes the send's result. */
  async #abortable(name: string, options: AbortOptions | undefined, work: () => Promise<void>): Promise<void> {
    return abortable(options?.signal ? this.#parts.checks.signalOf(name, options) : undefined, work);
  }

  async #sendOffsets(begun: Begun, consumer: object, offsets?: readonly ChosenOffset[]): Promise<void> {
    const positions = this.#consumers.add(consumer, offsets && partitionsArgument('offsets', offsets));
    if (positions.offsets.length === 0) return;
    this.#beginWrite();
    const { transactionalId } = this.#parts;
    const { groupId } = positions.member();
    const link = this.#groups.getOrInsertComputed(groupId, () => this.#newLink());
    const request = () => {
      if (begun.failure !== undefined) throw begun.failure;
      const call = { kind: 'commitOffsets', value: commitRequestOf(positions) } as const;
      return { transactionalId, ...begun.identity, call };
    };
    begun.offsets = begun.offsets.then(() => link.call({ about: `the offsets of group ${groupId}`, request }));
    await begun.offsets;
  }

  #fail(begun: Begun, error: OttlaClientError): TransactionFailedError {
    if (begun.failure !== undefined) return begun.failure;
    const isEnded = error.kafkaError === 'INVALID_PRODUCER_EPOCH' || error.kafkaError === 'INVALID_TXN_STATE';
    const { transactionTimeoutMs } = this.#parts.settings;
    const reason = isEnded
      ? `it took longer than transactionTimeoutMs, ${transactionTimeoutMs} ms, or an operator or another producer aborted it`
      : error.message;
    begun.failure = error instanceof TransactionFailedError ? error : new TransactionFailedError(reason, error);
    this.#parts.discard(begun.failure);
    return begun.failure;
  }

  async #commit(begun: Begun): Promise<void> {
    if (begun === this.#latestTransaction && this.#state.phase === 'idle' && this.#state.due === 'commit') {
      this.#step({ kind: 'ending' });
      begun.ending = this.#conclude(begun, true);
    }
    await (begun.ending ??= this.#end(begun, true));
    if (begun.outcome !== 'committed') throw new InvalidStateError('the transaction was aborted; begin a new one');
  }

  async #abort(begun: Begun): Promise<void> {
    try {
      await (begun.ending ??= this.#end(begun, false));
    } catch (thrown) {
      // A failed commit has aborted.
      if (!(thrown instanceof TransactionFailedError)) throw thrown;
    }
    if (begun.outcome === 'committed')
      throw new InvalidStateError('the transaction is committed and cannot be aborted');
  }

  async #end(begun: Begun, commit: boolean): Promise<void> {
    this.#step({ kind: 'ending' });
    if (commit) await Promise.all([this.#parts.producer.flush(), ...begun.pending]);
    else this.#fail(begun, new TransactionFailedError('it was aborted'));
    const refusal = begun.failure ?? begun.appends?.refuseCommit(begun.hasRecords);
    if (refusal !== undefined) this.#fail(begun, refusal);
    this.#step({ kind: 'decided', commit: begun.failure === undefined });
    await this.#conclude(begun, commit);
  }

  async #conclude(begun: Begun, commit: boolean): Promise<void> {
    const error = await this.#callCoordinator();
    this.#step({ kind: 'ended' });
    const { phase, outcome, due } = this.#state;
    begun.outcome = outcome;
    begun.appends?.ended();
    if (outcome === 'committed') {
      this.#consumers.committed();
      return;
    }
    this.#consumers.rewind();
    if (phase === 'fenced')
      throw new ProducerFencedError(this.#parts.transactionalId, outcome === 'unknown' ? outcome : 'definitelyFailed');
    if (outcome === 'unknown') throw new CommitUnknownError(error);
    if (commit) throw this.#fail(begun, error ?? new TransactionFailedError('it was aborted'));
    if (error !== undefined && due !== undefined) throw error;
  }

  /** `init` has repeated a commit whose outcome was unknown. The next `commit` of that transaction reports the result. */
  #learnOutcome(error: OttlaClientError | undefined): void {
    const [begun, { outcome }] = [this.#latestTransaction, this.#state];
    if (begun?.outcome !== 'unknown' || outcome === 'unknown') return;
    begun.outcome = outcome;
    const isCommitted = outcome === 'committed';
    begun.ending = isCommitted
      ? Promise.resolve()
      : Promise.reject(new TransactionFailedError('it was aborted', error));
    // The application may never call `commit` again, so avoid an unhandled rejection.
    begun.ending.catch(() => undefined);
  }

  /** Makes the due calls, until none is left or one stays due. Resolves with the last error. */
  #callCoordinator(): Promise<OttlaClientError | undefined> {
    if (this.#state.due === undefined) return Promise.resolve(undefined);
    this.#calling ??= this.#makeDueCalls().finally(() => {
      this.#calling = undefined;
      this.#renewLater();
    });
    return this.#calling;
  }

  /** An idle producer keeps its id from expiring, and learns in time that it is fenced. Only the application repeats a commit. */
  #renewLater(): void {
    this.#renewal?.cancel();
    if (this.#isClosing || this.#state.phase === 'fenced' || this.#state.due === 'init') return;
    this.#renewal = this.#parts.connection.platform.timers.after(this.#renewalMs, () => {
      if (this.#isClosing) return;
      this.#step({ kind: 'renewing' });
      if (this.#state.due === 'abort') detach(this.#parts.connection.platform.timers, this.#callCoordinator());
      else this.#renewLater();
    });
  }

  async #makeDueCalls(): Promise<OttlaClientError | undefined> {
    const { transactionalId } = this.#parts;
    let error: OttlaClientError | undefined;
    for (let { due } = this.#state; due !== undefined; due = this.#state.due) {
      const about = `${due} of transactionalId ${transactionalId}`;
      const call = new DueCall(this.#parts, due, this.#latestTransaction?.appends?.hasWritten === true);
      const request = () => ({ transactionalId, ...this.#identity, call: call.content });
      try {
        const noResponse = (): void => this.#step({ kind: 'noResponse' });
        const response = await this.#coordinator.call({ about, request, noResponse, fallsBack: call.fallsBack });
        call.succeeded();
        this.#identity = { producerId: response.producerId as ProducerId, producerEpoch: response.producerEpoch };
        this.#renewalMs = Math.min(idRenewalMsMax, response.idExpirationMs / 4 || Infinity);
        this.#renewedAtMs = this.#parts.connection.platform.clock.wallMs();
        this.#step({ kind: 'responded' });
      } catch (thrown) {
        error = asClientError(thrown, about);
        this.#step({ kind: 'refused', kafkaError: error.kafkaError });
        if (this.#state.due === due) break;
      }
    }
    return error;
  }

  #assertUsable(): void {
    if (this.#isClosing) throw new ClosedError('the producer is closed; make a new one');
    if (this.#state.phase === 'fenced') throw new ProducerFencedError(this.#parts.transactionalId, 'definitelyFailed');
  }

  #step(event: TransactionEvent): void {
    this.#state = stepTransaction(this.#state, event);
  }

  #newLink(): CoordinatorLink {
    const { connection, metadata, settings } = this.#parts;
    return new CoordinatorLink(connection, metadata, settings.maxBlockMs);
  }
}
