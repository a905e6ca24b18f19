/** Runs many transactions at once. A producer has one at a time, so the pool keeps several, and gives each a random transactional id. */
import { Budget, backoffMs, chanceOf, isPooledId, pooledId, randomHex } from '@ottla/base';
import {
  type AbortOptions,
  abortable,
  BufferFullError,
  type ByteSize,
  type ClientPlatform,
  ClosedError,
  CommitUnknownError,
  checkCallOptions,
  checkSignal,
  closeWithClient,
  type Duration,
  durationOption,
  InvalidOptionError,
  InvalidStateError,
  integerOption,
  type KnownOptions,
  OttlaClientError,
  objectArgument,
  ProducerFencedError,
  platformOf,
  TimedOutError,
  TransactionFailedError,
  textArgument,
  timeoutArgument,
  wait,
  warnOfUnknownOptions,
  whenAborted,
  within,
} from '@ottla/client-core';
import { closeTimeoutMsDefault, pooledTransactionsMax } from './limits.ts';
import { producerOptionNames } from './option-names.ts';
import { type ProducerOptions, resolveProducerOptions } from './options.ts';
import { Producer } from './producer.ts';
import type { Transaction } from './transactions/transaction.ts';

/** The options of `new TransactionPool`. Any other `Producer` options are passed to each producer in the pool. */
export interface TransactionPoolOptions<
  Key = string | Uint8Array,
  Value = string | Uint8Array,
  Size extends ByteSize = number,
> extends Omit<ProducerOptions<Key, Value, Duration, Size>, 'transactionalId' | 'transactionTimeoutMs'> {
  /**
   * The prefix of the pool's transactional ids. The user needs the `write` permission on ids with this prefix. Default:
   * `ottla-tx-`.
   */
  readonly transactionalIdPrefix?: string;
  /**
   * The maximum number of transactions that are open at once. Additional ones wait for up to `maxBlockMs`. Default: 16.
   */
  readonly concurrency?: number;
  /**
   * A transaction is aborted this long after its first write. If a process is killed, its transactions hold their keys
   * until then. Default: 10 000.
   */
  readonly transactionTimeoutMs?: Duration;
}

type Work<Key, Value, Result> = (transaction: Transaction<Key, Value>) => Result | Promise<Result>;

const optionNames: KnownOptions = {
  ...producerOptionNames,
  of: 'new TransactionPool',
  names: { ...producerOptionNames.names, transactionalIdPrefix: true, concurrency: true },
};
const callNames: KnownOptions<AbortOptions> = { event: optionNames.event, of: 'transaction', names: { signal: true } };
const rerunPauses = { firstMs: 20, maxMs: 1000 };

/**
 * Runs transactions for a server that handles many requests at once. `client.transaction` uses such a pool.
 *
 * @example
 * ```ts
 * await using client = await connect();
 * await client.transaction(async (transaction) => {
 *   await transaction.send({ topic: 'orders', key: 'a', value: 'paid' });
 *   await transaction.send({ topic: 'invoices', key: 'a', value: 'due' });
 * });
 * ```
 */
export class TransactionPool<Key = string | Uint8Array, Value = string | Uint8Array> {
  readonly #options: ProducerOptions<Key, Value, Duration, ByteSize>;
  readonly #platform: ClientPlatform;
  readonly #prefix: string;
  readonly #maxBlockMs: number;
  readonly #slots: Budget;
  readonly #producers = new Set<Producer<Key, Value>>();
  /** The producers without a transaction. */
  readonly #idle: Producer<Key, Value>[] = [];
  readonly #running = new Set<Promise<unknown>>();
  /** Aborted when `close` has stopped waiting. */
  readonly #stop = new AbortController();
  readonly #leaveClient: () => void;
  #closing: Promise<void> | undefined;

  /** Throws an `InvalidOptionError` if an option is invalid. */
  constructor(options: TransactionPoolOptions<Key, Value, ByteSize> = {}) {
    const {
      transactionalIdPrefix = 'ottla-tx-',
      concurrency = 16,
      transactionTimeoutMs = 10_000,
    } = objectArgument('options', options, 'an object');
    if ((options as ProducerOptions<Key, Value, Duration, ByteSize>).transactionalId !== undefined)
      throw new InvalidOptionError(
        'a pool chooses its transactional ids; pass transactionalIdPrefix, or give transactionalId to a Producer',
      );
    const ofProducers = Object.entries(options).filter(([name]) => name in producerOptionNames.names);
    this.#options = {
      ...Object.fromEntries(ofProducers),
      transactionTimeoutMs: durationOption('transactionTimeoutMs', transactionTimeoutMs, 1),
    };
    this.#prefix = textArgument('transactionalIdPrefix', transactionalIdPrefix);
    this.#maxBlockMs = resolveProducerOptions({ ...this.#options, transactionalId: this.#prefix }).maxBlockMs;
    this.#platform = platformOf(options);
    warnOfUnknownOptions(this.#platform.logger, options, optionNames);
    this.#slots = new Budget(integerOption('concurrency', concurrency, 1));
    this.#leaveClient = closeWithClient(options, 'transactions', this);
  }

  /**
   * Like `Producer.transaction`. If another transaction holds a key that `work` appends to, this one is aborted, and
   * `work` runs again, for up to `maxBlockMs`. So `work` should have no side effects outside its transaction. The
   * signal aborts the transaction. Once the commit has started, the call waits for it, so if the call rejects with the
   * signal's reason, nothing was stored.
   */
  async transaction<Result>(work: Work<Key, Value, Result>, options: AbortOptions = {}): Promise<Result> {
    if (typeof work !== 'function') throw new InvalidOptionError('transaction needs a function');
    checkCallOptions(this.#platform.logger, objectArgument('options', options, 'an object with a signal'), callNames);
    if (this.#closing !== undefined) throw closedError();
    if (this.#running.size >= pooledTransactionsMax)
      throw new BufferFullError(`${pooledTransactionsMax} transactions run or wait; begin fewer at once`);
    const { signal } = options;
    if (signal) checkSignal(signal);
    const running = this.#repeat((transaction) => work({ ...transaction, sendOffsets }), signal);
    this.#running.add(running);
    return running.finally(() => this.#running.delete(running));
  }

  /**
   * Rejects new transactions, and waits up to `timeout` for running and queued ones. The coordinator aborts any that
   * remain when they time out.
   */
  async close(timeout: Duration = closeTimeoutMsDefault): Promise<void> {
    this.#closing ??= this.#close(timeoutArgument('timeout', timeout));
    return this.#closing;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #close(timeoutMs: number): Promise<void> {
    await within(this.#platform.timers, timeoutMs, Promise.allSettled(this.#running), () => []);
    this.#stop.abort(closedError());
    await Promise.all([...this.#producers].map((producer) => producer.close(0)));
    this.#leaveClient();
  }

  async #repeat<Result>(work: Work<Key, Value, Result>, signal: AbortSignal | undefined): Promise<Result> {
    const { clock, timers, randomness } = this.#platform;
    const untilMs = clock.monotonicMs() + this.#maxBlockMs;
    for (let attempts = 1; ; attempts += 1) {
      const endTurn = await this.#takeSlot(untilMs - clock.monotonicMs(), signal);
      try {
        return await this.#runOnce(work, signal).finally(endTurn);
      } catch (error) {
        if (error instanceof OttlaClientError && error.kafkaError === 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED')
          error.message += ` (a pool has random ids, so grant the right with --transactional-id ${this.#prefix} --prefix)`;
        const wasHeld = error instanceof OttlaClientError && error.code === 'conflict' && error.retriable;
        const pauseMs = backoffMs(rerunPauses, attempts, chanceOf(randomness));
        if (!wasHeld || clock.monotonicMs() + pauseMs >= untilMs) throw error;
        await abortable(signal, () => wait(timers, pauseMs, this.#stop.signal));
      }
    }
  }

  async #takeSlot(timeoutMs: number, signal: AbortSignal | undefined): Promise<() => void> {
    const late = new AbortController();
    const timer = this.#platform.timers.after(Math.max(0, timeoutMs), () => late.abort());
    const forget = signal && whenAborted(this.#platform.timers, signal, () => late.abort());
    try {
      return await this.#slots.take(1, late.signal);
    } catch {
      signal?.throwIfAborted();
      throw new TimedOutError(
        `the transaction has not begun within maxBlockMs (${this.#maxBlockMs} ms), because ${this.#producers.size} others are open; those of one key run one after another, so begin fewer of them at once. For different keys, raise concurrency, as in connect({ transactions: { concurrency } }). Do not begin a transaction inside another one`,
      );
    } finally {
      timer.cancel();
      forget?.();
    }
  }

  async #runOnce<Result>(work: Work<Key, Value, Result>, signal: AbortSignal | undefined): Promise<Result> {
    this.#stop.signal.throwIfAborted();
    const idle = this.#idle.pop();
    const producer = idle ?? this.#newProducer();
    let hasBegun = false as boolean;
    try {
      const result = await producer.transaction(
        (transaction) => {
          hasBegun = true;
          return abortable(this.#stop.signal, async () => work(transaction));
        },
        { signal },
      );
      this.#idle.push(producer);
      return result;
    } catch (error) {
      // Reuse the producer, unless it is fenced or its commit is unresolved. The next transaction would have to wait for that commit.
      if (!(error instanceof ProducerFencedError || error instanceof CommitUnknownError)) {
        this.#idle.push(producer);
        throw error;
      }
      this.#producers.delete(producer);
      await producer.close(0);
      if (hasBegun || idle === undefined) throw withoutFencing(error);
      // An idle producer has lost its id, by expiry, eviction or a restore of the cluster.
      return this.#runOnce(work, signal);
    }
  }

  #newProducer(): Producer<Key, Value> {
    const producer = new Producer({
      ...this.#options,
      transactionalId: pooledId(this.#prefix, randomHex(this.#platform.randomness)),
    });
    this.#producers.add(producer);
    return producer;
  }
}

/** Reports fencing as the transaction's outcome. No other producer shares a pool's ids, and the pool stays usable when it loses one. */
function withoutFencing(error: OttlaClientError): OttlaClientError {
  // The callback may have used a producer of its own.
  if (!(error instanceof ProducerFencedError) || !isPooledId(error.transactionalId)) return error;
  if (error.outcome === 'unknown') return new CommitUnknownError(undefined);
  return new TransactionFailedError(
    'the cluster has dropped its transactional id, for example after a long pause or a restore',
  );
}

/** Refuses offsets, because any later abort of the shared producer would rewind the consumer. It throws even without `await`. */
function sendOffsets(): never {
  throw new InvalidStateError(
    'the transactions of a pool take no offsets; use a Producer with a transactionalId for this consumer',
  );
}

function closedError(): ClosedError {
  return new ClosedError('the pool of transactions is closed; make a new one');
}
