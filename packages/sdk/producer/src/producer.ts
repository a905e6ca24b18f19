/** The producer sends records in batches and reports the result of each one. */

import { ErrorCode, errorByCode, messageOf } from '@ottla/base';
import {
  type AbortOptions,
  abortable,
  asClientError,
  type ByteSize,
  ClosedError,
  Connection,
  callSafely,
  type Duration,
  errorOfItem,
  InvalidStateError,
  listArgument,
  MetadataView,
  platformOf,
  type Serializer,
  serdeFor,
  Tracing,
  timeoutArgument,
  type UnreachablePartition,
  warnOfIgnoredOptions,
  warnOfUnknownOptions,
  within,
} from '@ottla/client-core';
import { Admission, type Obstacle } from './admission.ts';
import { blockedTooLong, noSuchPartition } from './admission-errors.ts';
import { Accumulator } from './batching/accumulator.ts';
import { allStored, GroupOwner, type RecordOwner, SingleOwner } from './batching/waiters.ts';
import { closeTimeoutMsDefault, topicProblemAgeMsMax } from './limits.ts';
import { producerOptionNames } from './option-names.ts';
import { type ProducerOptions, type ProducerSettings, resolveProducerOptions } from './options.ts';
import { OutboxSends, type SendOptions } from './outbox-sends.ts';
import { DefaultPartitioner, type Partitioner } from './partitioner.ts';
import {
  isCustomSerializer,
  keySerializerBeside,
  type PreparedRecord,
  type Preparing,
  prepare,
  prepareAll,
} from './prepare.ts';
import type { ProducerRecord, RecordMetadata, SentMany, SentRange } from './record.ts';
import { SendChecks } from './send-checks.ts';
import { Sender } from './sending/sender.ts';
import { unreachableOf } from './sending/unreachable.ts';
import { SerializerLoads } from './serializer-loads.ts';
import { borrowedBytesOf, plainSerializer, TextPacker } from './text.ts';
import { sendManyTraced, sendTraced } from './traced-sends.ts';
import type { Transaction } from './transactions/transaction.ts';
import { Transactions } from './transactions/transactions.ts';

/**
 * Sends records to topics. It connects on the first send. States: open → closing → closed.
 *
 * @example
 * await using client = await connect();
 * const producer = await client.producer();
 * const { partition, offset } = await producer.send({ topic: 'orders', key: 'a', value: 'one' });
 */
export class Producer<Key = string | Uint8Array, Value = string | Uint8Array> {
  readonly #settings: ProducerSettings;
  readonly #connection: Connection;
  readonly #metadata: MetadataView;
  readonly #accumulator: Accumulator;
  readonly #sender: Sender;
  readonly #admission: Admission;
  readonly #checks: SendChecks;
  readonly #partitioner: Partitioner;
  readonly #outbox: OutboxSends;
  readonly #preparing: Preparing<Key, Value>;
  /** Undefined unless a serializer loads something. */
  readonly #loads: SerializerLoads | undefined;
  readonly #transactions: Transactions<Key, Value> | undefined;
  readonly #tracing: Tracing | undefined;
  /** For each record whose partition was missing: the view of the cluster that lacked it. */
  readonly #viewWithoutPartition = new WeakMap<PreparedRecord, MetadataView['view']>();
  #flushWaiters: (() => void)[] = [];
  #closing: Promise<void> | undefined;

  /** Throws an `InvalidOptionError` if an option is invalid. */
  constructor(options: ProducerOptions<Key, Value, Duration, ByteSize> = {}) {
    const settings = resolveProducerOptions(options);
    const platform = platformOf(options);
    warnOfUnknownOptions(platform.logger, options, producerOptionNames);
    if (options.transactionalId === undefined)
      warnOfIgnoredOptions(platform.logger, options, {
        event: producerOptionNames.event,
        names: ['transactionTimeoutMs', 'awaitVisibility'],
        advice: 'a producer without transactions ignores this option; set transactionalId',
      });
    const keySerializer = serdeFor(options.keySerializer, options);
    const valueSerializer = serdeFor(options.valueSerializer, options);
    this.#settings = settings;
    this.#checks = new SendChecks(platform.logger);
    this.#tracing = Tracing.of(options);
    this.#connection = new Connection(settings, platform);
    this.#metadata = new MetadataView(this.#connection, {
      allowAutoCreate: settings.allowAutoTopicCreation,
      maxAgeMs: settings.metadataMaxAgeMs,
      inUse: () => [...this.#accumulator.topics(), ...this.#admission.topics()],
      // Log an automatic creation, because the topic's name may be misspelled.
      created: (topic, partitions) => platform.logger.info('producer.topic.created', { topic, partitions }),
    });
    this.#accumulator = new Accumulator(settings, platform);
    const parts = { connection: this.#connection, metadata: this.#metadata, accumulator: this.#accumulator };
    this.#sender = new Sender(parts, settings, {
      progressed: () => this.#progressed(),
      cannotAdmit: (error) => {
        if (this.#accumulator.hasRoom) this.#admission.close(error);
      },
    });
    this.#admission = new Admission({
      timers: platform.timers,
      maxBlockMs: settings.maxBlockMs,
      admit: (prepared, owner) => this.#admit(prepared, owner),
      expired: (topic) => blockedTooLong(topic, settings, parts),
    });
    this.#partitioner = options.partitioner ?? new DefaultPartitioner(platform.randomness);
    this.#outbox = new OutboxSends(settings, options.partitioner !== undefined);
    const mayLoad = keySerializer?.loadToSerialize !== undefined || valueSerializer?.loadToSerialize !== undefined;
    // A partitioner of the user sees the bytes, and may expect that they fill their `buffer`.
    const packer = options.partitioner === undefined ? new TextPacker() : undefined;
    // While a key waits for its schema, `serdes.json` encodes the value at the call. Its replacement would need a snapshot instead.
    const fastest = <Data>(given: Serializer<Data> | undefined): Serializer<Data> =>
      given !== undefined && mayLoad ? given : (packer?.replace(given ?? plainSerializer) ?? given ?? plainSerializer);
    this.#preparing = {
      keySerializer: fastest(keySerializerBeside(keySerializer, valueSerializer)),
      valueSerializer: fastest(valueSerializer),
      recordBytesMax: settings.maxRequestSize,
      hasCustomSerializer: [keySerializer, valueSerializer].some(isCustomSerializer),
    };
    if (mayLoad)
      this.#loads = new SerializerLoads(
        { ...this.#preparing, keySerializer: fastest(keySerializer) },
        settings,
        platform,
      );
    this.#connection.closeWithClient('writer', this);
    const { transactionalId } = settings;
    if (transactionalId === undefined) return;
    this.#transactions = new Transactions<Key, Value>({
      ...parts,
      transactionalId,
      settings,
      checks: this.#checks,
      producer: this,
      opened: (identity) => this.#sender.beginEpoch(identity),
      discard: (error) => {
        this.#loads?.close(error);
        this.#admission.close(error);
        this.#sender.discard(error);
      },
    });
  }

  /**
   * Sends one record. Resolves when the record is acknowledged as `acks` requires, or rejects with an
   * `OttlaClientError`. With `db`, it resolves when the record is in the outbox, and its offset is -1.
   *
   * @example
   * await producer.send({ topic: 'orders', key: 'ada', value: '2 apples' }, { signal: AbortSignal.timeout(5_000) });
   */
  send(record: ProducerRecord<Key, Value>, options?: SendOptions): Promise<RecordMetadata> {
    const sent =
      options?.signal === undefined
        ? this.#send(record, options)
        : abortable(options.signal, () => this.#send(record, options));
    return this.#transactions?.track(sent) ?? sent;
  }

  #send(record: ProducerRecord<Key, Value>, options?: AbortOptions): Promise<RecordMetadata> {
    if (this.#tracing === undefined) return this.#offer(record, options);
    return sendTraced(this.#tracing, record, (traced) => this.#offer(traced, options));
  }

  #offer(record: ProducerRecord<Key, Value>, options?: SendOptions): Promise<RecordMetadata> {
    return new Promise((resolve, reject) => {
      const nowMs = this.#beginWrite(options);
      this.#checks.record(record);
      const offer = (one: ProducerRecord<Key, Value>, options?: SendOptions): void => {
        const prepared = prepare(one, nowMs, this.#preparing, options?.signal);
        if (this.#outbox.takes(options)) resolve(this.#outbox.send(prepared, options));
        else this.#admission.offer(prepared, new SingleOwner(prepared.record.timestampMs, resolve, reject));
      };
      if (this.#loads?.mustWait([record]) === true)
        this.#loads.hold([record], options, (held, own) => offer(held[0] as typeof record, own), reject);
      else offer(record, options);
    });
  }

  /**
   * Sends many records with a single promise, which is much cheaper than one promise for each. Resolves when all are
   * stored. If a record fails, the call waits for the other records and then rejects with the first error. Some records
   * may have been stored; use `settleMany` to find out which. If a record cannot be serialized, the call fails before
   * anything is sent. With `db`, the records have no offsets yet, and the result is empty.
   */
  sendMany(records: readonly ProducerRecord<Key, Value>[], options?: SendOptions): Promise<SentRange[]> {
    const sent = this.#sendMany(records, options).then(allStored);
    return this.#transactions?.track(sent) ?? sent;
  }

  /**
   * Like `sendMany`, but resolves even if records failed. The result contains the stored records and the first error.
   */
  settleMany(records: readonly ProducerRecord<Key, Value>[], options?: AbortOptions): Promise<SentMany> {
    const settled = this.#sendMany(records, options);
    // Outside of a transaction, `settled` reports the refusal.
    this.#transactions?.track(settled.then(allStored)).catch(() => undefined);
    return settled;
  }

  /**
   * Runs `work` in a transaction. It commits when `work` returns, and aborts when `work` throws or the signal is
   * aborted. Rejects with that error, a `TransactionFailedError`, a `ProducerFencedError` or a `CommitUnknownError`.
   * Requires `transactionalId`.
   *
   * @example
   * await producer.transaction((transaction) => transaction.send({ topic: 'payments', value: 'order 7' }));
   */
  async transaction<Result>(
    work: (transaction: Transaction<Key, Value>) => Result | Promise<Result>,
    options?: AbortOptions,
  ): Promise<Result> {
    if (typeof work !== 'function')
      throw new InvalidStateError('transaction needs a function; beginTransaction returns an open transaction');
    const run = (): Promise<Result> => this.#transactional().run(work, this.#checks.signalOf('transaction', options));
    return this.#tracing?.startInternal('transaction', this.#tracing.active).run(run) ?? run();
  }

  /**
   * Starts a transaction, which you finish with `commit` or `abort`. Until then, every `send` on this producer is part
   * of it.
   */
  async beginTransaction(options?: AbortOptions): Promise<Transaction<Key, Value>> {
    return this.#transactional().begin(this.#checks.signalOf('beginTransaction', options));
  }

  /**
   * Fences the previous producer with this `transactionalId` and aborts its open transaction, as the first transaction
   * would. Call it before a consumer starts reading, because the consumer waits for that open transaction to finish.
   */
  async initTransactions(options?: AbortOptions): Promise<void> {
    await abortable(this.#checks.signalOf('initTransactions', options), () => this.#transactional().init());
  }

  #transactional(): Transactions<Key, Value> {
    if (this.#transactions !== undefined) return this.#transactions;
    throw new InvalidStateError('the producer has no transactionalId; create it with one to use transactions');
  }

  #sendMany(records: readonly ProducerRecord<Key, Value>[], options?: AbortOptions): Promise<SentMany> {
    const offer = (all: typeof records): Promise<SentMany> => this.#offerMany(all, options);
    const tracing = this.#tracing;
    return abortable(options?.signal, () =>
      tracing === undefined ? offer(records) : sendManyTraced(tracing, records, offer),
    );
  }

  #offerMany(records: readonly ProducerRecord<Key, Value>[], options?: SendOptions): Promise<SentMany> {
    return new Promise((resolve, reject) => {
      if (listArgument('records', records).length === 0) {
        resolve({ stored: [], error: undefined });
        return;
      }
      const nowMs = this.#beginWrite(options);
      for (const record of records) this.#checks.record(record);
      const offer = (all: typeof records, options?: SendOptions): void => {
        const prepared = prepareAll(all, nowMs, this.#preparing, options?.signal);
        const owner = new GroupOwner(prepared.length, resolve);
        if (this.#outbox.takes(options)) resolve(this.#outbox.sendMany(prepared, options));
        else for (const record of prepared) this.#admission.offer(record, owner);
      };
      if (this.#loads?.mustWait(records) === true) this.#loads.hold(records, options, offer, reject);
      else offer(records, options);
    });
  }

  /** Resolves when the buffer has room for more records. If you don't await each `send`, await this between sends. */
  ready(options?: AbortOptions): Promise<void> {
    const admitted = (): Promise<void> => this.#admission.whenEmpty();
    return abortable(options?.signal, () => this.#loads?.whenEmpty().then(admitted) ?? admitted());
  }

  /**
   * Resolves when every record sent so far has succeeded or failed. Until then, batches are sent without waiting for
   * `lingerMs`.
   */
  async flush(options?: AbortOptions): Promise<void> {
    this.#sender.flushing(1);
    try {
      await this.ready(options);
      while (!this.#accumulator.isEmpty || !this.#admission.isEmpty)
        await abortable(options?.signal, () => new Promise<void>((resolve) => void this.#flushWaiters.push(resolve)));
    } finally {
      this.#sender.flushing(-1);
    }
  }

  /**
   * Returns the partitions that have records waiting but cannot be written to right now, each with the reason. These
   * records are retried until `deliveryTimeoutMs` expires. Records for other partitions are not affected.
   */
  unreachable(): UnreachablePartition[] {
    const nowMs = this.#connection.platform.clock.monotonicMs();
    return unreachableOf(this.#accumulator.active, this.#metadata.view, nowMs);
  }

  /**
   * Sends the buffered records for up to `timeoutMs`, rejects any that remain, and disconnects. Later calls to `send`
   * fail. An open transaction is aborted.
   */
  async close(timeoutMs: Duration = closeTimeoutMsDefault): Promise<void> {
    this.#closing ??= this.#close(timeoutArgument('timeoutMs', timeoutMs));
    return this.#closing;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #close(timeoutMs: number): Promise<void> {
    const { timers } = this.#connection.platform;
    await within(timers, timeoutMs, this.#transactions?.finish() ?? this.flush(), () => undefined);
    const error = new ClosedError('the producer was closed before the record was acknowledged', { outcome: 'unknown' });
    const unsent = new ClosedError('the producer was closed before the record was sent');
    this.#loads?.close(unsent);
    this.#admission.close(unsent);
    this.#sender.close(error);
    this.#transactions?.close();
    this.#connection.close();
  }

  /** Throws unless records can be sent. Returns their default timestamp. */
  #beginWrite(options?: AbortOptions): number {
    this.#checks.options(options);
    if (this.#closing !== undefined) throw new ClosedError('the producer is closed; make a new one');
    this.#transactions?.writing();
    this.#sender.callBegins();
    return this.#connection.platform.clock.wallMs();
  }

  /** Adds a record to a batch, or returns what it must wait for. */
  #admit(prepared: PreparedRecord, owner: RecordOwner): Obstacle {
    const { topic, partition, record } = prepared;
    const view = this.#metadata.view.topics.get(topic);
    if (view === undefined || view.partitions.length === 0) return this.#withoutMetadata(topic, owner);
    if (!this.#accumulator.hasRoom) {
      this.#sender.wake();
      return 'room';
    }
    const partitionCount = view.partitions.length;
    const { led } = view;
    // Only the default partitioner meets binary strings. It keeps no key, and needs only the length of a value.
    const key = partition === undefined ? borrowedBytesOf(record.key) : null;
    const value = record.value as Uint8Array | null;
    const { hasOpenBatch } = this.#accumulator;
    const chosen = partition ?? this.#choose({ topic, key, value, partitionCount, led, hasOpenBatch }, owner);
    if (chosen === undefined) return undefined;
    if (chosen >= partitionCount && this.#mayBeNew(prepared)) return 'metadata';
    if (!Number.isInteger(chosen) || chosen < 0 || chosen >= partitionCount) {
      owner.failed(noSuchPartition(topic, chosen, partitionCount));
      return undefined;
    }
    const { batch, index, startedBatch } = this.#accumulator.append(topic, chosen, record);
    batch.topicId ??= view.topicId;
    owner.appended(batch.waiters, index);
    if (prepared.receipt !== undefined) (batch.receipts ??= [])[index] = prepared.receipt;
    this.#sender.wake();
    if (startedBatch) this.#reportFull(topic, chosen);
    return undefined;
  }

  /** Partitions may have been added to the topic. So the metadata is requested once before a record for a missing one fails. */
  #mayBeNew(prepared: PreparedRecord): boolean {
    const { view } = this.#metadata;
    const seen = this.#viewWithoutPartition.get(prepared);
    if (seen !== undefined && seen !== view) return false;
    this.#viewWithoutPartition.set(prepared, view);
    this.#sender.refresh();
    return true;
  }

  #choose(input: Parameters<Partitioner['partition']>[0], owner: RecordOwner): number | undefined {
    try {
      return this.#partitioner.partition(input);
    } catch (thrown) {
      owner.failed(asClientError(thrown, `the partitioner, for ${input.topic}`));
      return undefined;
    }
  }

  /**
   * The record is already in its batch. An error of the partitioner must not reach the code that retries waiting
   * records.
   */
  #reportFull(topic: string, partition: number): void {
    callSafely(
      () => this.#partitioner.batchFull?.(topic, partition),
      (thrown) =>
        this.#connection.platform.logger.warn('producer.partitioner.failed', { topic, error: messageOf(thrown) }),
    );
  }

  /** Rejects the records of a topic that cannot be used. The metadata of an unknown topic is requested. */
  #withoutMetadata(topic: string, owner: RecordOwner): Obstacle {
    const problem = this.#metadata.view.problems.get(topic);
    const retriable = problem === undefined || (errorByCode(problem.code)?.retriable ?? false);
    const isRecent = problem !== undefined && this.#metadata.ageMsOf(topic) <= topicProblemAgeMsMax;
    if (isRecent && (!retriable || this.#isMissingForGood(problem.code))) {
      owner.failed(errorOfItem(problem, `topic ${topic}`));
      return undefined;
    }
    this.#sender.refresh();
    return 'metadata';
  }

  /** Without automatic creation, a missing topic is a permanent error. */
  #isMissingForGood(code: number): boolean {
    return code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && !this.#settings.allowAutoTopicCreation;
  }

  #progressed(): void {
    this.#admission.retry();
    const settled = this.#flushWaiters;
    this.#flushWaiters = [];
    for (const resolve of settled) resolve();
  }
}
