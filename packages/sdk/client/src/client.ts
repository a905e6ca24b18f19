/** The client, which creates producers, consumers, queues and other objects. These are its parts, and share its connections. */
import type { Admin } from '@ottla/admin';
import { socketUrlProtocol } from '@ottla/base';
import {
  type AbortOptions,
  abortable,
  type ByteSize,
  type ClientOptions,
  checkCallOptions,
  clientOptionNames,
  type Duration,
  InvalidOptionError,
  InvalidStateError,
  type OutboxWriter,
  objectArgument,
  registerClient,
  resolveWriteLimits,
  type SharingClient,
  timeoutArgument,
  warnOfUnknownOptions,
} from '@ottla/client-core';
import type { Consumer, ConsumerOptions } from '@ottla/consumer';
import type { Coordination } from '@ottla/coordination';
import type { KeyedTopic, KeyedTopicOptions } from '@ottla/keys';
import type { Producer, ProducerOptions, Transaction, TransactionPool } from '@ottla/producer';
import type { Queue, QueueOptions, QueueTopic, StepQueue, StepQueueOptions } from '@ottla/queue';
import { type KeyToken, type KeyTokenOptions, KeyTokens } from './key-tokens.ts';
import { closeMsDefault } from './limits.ts';
import { load } from './modules.ts';
import { type NewClientOptions, newClientOptionNames, type PartOptions } from './options.ts';
import type { OutboxOptions } from './outbox/options.ts';
import type { Outbox } from './outbox/outbox.ts';
import { Resources } from './resources.ts';

/**
 * The client that `connect` returns. The producers, consumers, queues and other objects that it creates share its
 * connections, metadata and login. Each call creates a new object, so create it once and reuse it.
 *
 * States: open → closing → closed.
 */
export class Client implements SharingClient {
  readonly [Symbol.toStringTag] = 'OttlaClient' as const;
  readonly #resources: Resources;
  readonly #tokens: KeyTokens;
  readonly #transactionOptions: NonNullable<NewClientOptions<ByteSize>['transactions']>;
  #transactions: Promise<TransactionPool> | undefined;
  /** From the call of `outbox` until it fails, or its result has closed. */
  #hasOutbox = false;
  #closing: Promise<void> | undefined;
  readonly #closeEnded = Promise.withResolvers<void>();
  /**
   * Resolves when `close` has ended, also with an error. The node that has created the client then forgets it.
   *
   * @internal
   */
  readonly whenClosed: Promise<void> = this.#closeEnded.promise;

  /**
   * Creates a client. Unlike `connect`, this does not read environment variables or a profile, and does not contact a
   * node. Throws an `InvalidOptionError` if an option is invalid.
   */
  constructor(options: NewClientOptions<ByteSize> = {}) {
    this.#resources = new Resources(options);
    if (this.#resources.settings.shared !== undefined)
      throw new InvalidOptionError('a client cannot be a part of another one; leave out the option client');
    warnOfUnknownOptions(this.#resources.platform.logger, options, newClientOptionNames);
    this.#tokens = new KeyTokens(this.#resources, options.tls);
    this.#transactionOptions = objectArgument('transactions', options.transactions ?? {}, 'an object');
    const defaults = Object.entries(options).filter(([name]) => Object.hasOwn(clientOptionNames.names, name));
    registerClient(this, { ...Object.fromEntries(defaults), ...resolveWriteLimits(options) }, this.#resources);
  }

  /**
   * Creates a producer.
   *
   * @example
   * const producer = await client.producer({ compressionType: 'lz4' });
   * await producer.send({ topic: 'orders', key: 'ada', value: '2 apples' });
   */
  async producer<Key = string | Uint8Array, Value = string | Uint8Array>(
    options: PartOptions<ProducerOptions<Key, Value, Duration, ByteSize>> = {},
  ): Promise<Producer<Key, Value>> {
    const own = this.#forPart(options);
    const { Producer } = await load.producer();
    return new Producer(own);
  }

  /**
   * Creates a consumer.
   *
   * @example
   * const consumer = await client.consumer({ groupId: 'shipping' });
   * consumer.subscribe(['orders']);
   * await consumer.run({ eachRecord: (record) => console.log(record.offset) });
   */
  async consumer<Key = Uint8Array | null, Value = Uint8Array | null>(
    options: PartOptions<ConsumerOptions<Key, Value, Duration, ByteSize>> = {},
  ): Promise<Consumer<Key, Value>> {
    const own = this.#forPart(options);
    const { Consumer } = await load.consumer();
    return new Consumer(own);
  }

  /**
   * Creates a queue whose jobs have steps: they can sleep, and wait for signals and other jobs.
   *
   * @example
   * const trials = await client.queue<string>('trials', { steps: true });
   * trials.work(async (job) => {
   *   await job.sleep('trial', '14d');
   *   await job.step('remind', () => console.log(job.data));
   * });
   */
  queue<Data = unknown, Key = string | null, Received = Data, ReceivedKey = Key>(
    topic: string | QueueTopic<Data, Key, Received, ReceivedKey>,
    options: PartOptions<StepQueueOptions> & { readonly steps: true },
  ): Promise<StepQueue<Data, Key, Received, ReceivedKey>>;
  /**
   * Creates a job queue from a topic name or a typed topic.
   *
   * @example
   * const emails = await client.queue<{ to: string }>('emails', { attempts: 3 });
   * await emails.add({ to: 'ada@example.com' });
   */
  queue<Data = unknown, Key = string | null, Received = Data, ReceivedKey = Key>(
    topic: string | QueueTopic<Data, Key, Received, ReceivedKey>,
    options?: PartOptions<QueueOptions<Duration>>,
  ): Promise<Queue<Data, Key, Received, ReceivedKey>>;
  async queue(
    topic: string | QueueTopic<unknown, unknown, unknown, unknown>,
    options: PartOptions<QueueOptions<Duration>> = {},
  ): Promise<unknown> {
    const own = this.#forPart(options);
    const { Queue, StepQueue } = await load.queue();
    return own.steps === true ? new StepQueue(topic, { ...own, steps: true }) : new Queue(topic, own);
  }

  /**
   * Creates a `KeyedTopic`, which reads and appends the records of individual keys.
   *
   * @example
   * const ledger = await client.keyedTopic<number>('ledger');
   * await ledger.append('ada', [{ value: 100 }], { expected: null });
   */
  async keyedTopic<Value = unknown>(
    topic: string,
    options: PartOptions<KeyedTopicOptions<Value, Duration>> = {},
  ): Promise<KeyedTopic<Value>> {
    const own = this.#forPart(options);
    const { KeyedTopic } = await load.keys();
    return new KeyedTopic(topic, own);
  }

  /** Creates an admin client, which manages topics, groups, users and nodes. */
  async admin(options: PartOptions<ClientOptions<Duration>> = {}): Promise<Admin> {
    const own = this.#forPart(options);
    const { Admin } = await load.admin();
    return new Admin(own);
  }

  /** Creates a client for coordination keys, locks and elections. */
  async coordination(options: PartOptions<ClientOptions<Duration>> = {}): Promise<Coordination> {
    const own = this.#forPart(options);
    const { Coordination } = await load.coordination();
    return new Coordination(own);
  }

  /**
   * Sets up a transactional outbox, so that this client's queues and producers can join a PostgreSQL transaction
   * through the `db` option. It creates the outbox table, and starts the relay that publishes its rows. A client can
   * have only one outbox.
   *
   * @example
   * await client.outbox({ pool });
   * const emails = await client.queue<string>('emails');
   * await tx.query('begin');
   * await emails.add('ada@example.com', { db: tx });
   * await tx.query('commit');
   */
  async outbox(options: OutboxOptions): Promise<Outbox> {
    this.#resources.parts.checkOpen();
    if (this.#hasOutbox)
      throw new InvalidStateError(
        'this client has an outbox already; call outbox once, and make a second client for a second database',
      );
    this.#hasOutbox = true;
    const closed = (): void => void (this.#hasOutbox = false);
    const opened = (writer: OutboxWriter): void => void (this.#resources.outbox = writer);
    try {
      return await (await load.outbox()).Outbox.open(options, { client: this, opened, closed });
    } catch (error) {
      closed();
      throw error;
    }
  }

  /**
   * Commits the records, events and jobs that `work` writes in one transaction. If `work` throws, nothing is committed.
   * Many calls can run at once. `work` runs again if another transaction held one of its keys, so it must have no other
   * side effects.
   *
   * @example
   * const receipts = await client.queue<string>('receipts');
   * await client.transaction(async (transaction) => {
   *   await transaction.send({ topic: 'payments', value: 'order 7' });
   *   await receipts.add('order 7', { transaction });
   * });
   */
  async transaction<Result>(
    work: (transaction: Transaction) => Result | Promise<Result>,
    options: AbortOptions = {},
  ): Promise<Result> {
    this.#resources.parts.checkOpen();
    this.#transactions ??= this.#openTransactions();
    return (await this.#transactions).transaction(work, options);
  }

  /**
   * Gets a token that lets a web page follow one key, or all keys with a given prefix. The client needs the `read`
   * permission on the topic.
   *
   * @example
   * const { token } = await client.keyToken('ledger', { key: 'ada', expiresIn: '10m' });
   */
  async keyToken(topic: string, options: KeyTokenOptions): Promise<KeyToken> {
    const { signal } = objectArgument('options', options, "an object, for example { key: 'ada' }");
    return abortable(signal, () => this.#tokens.issue(topic, options));
  }

  /**
   * Returns the cluster's HTTP addresses, in the form that `followKey` expects. Throws an `InvalidOptionError` if they
   * are not known.
   */
  httpUrls(): readonly string[] {
    const urls = this.#resources.httpUrls();
    if (urls.some((url) => url.startsWith(socketUrlProtocol)))
      throw new InvalidOptionError('the http port of this node is closed; pass ports: { http: 9095 } to startNode');
    return urls;
  }

  /**
   * Resolves when a node has responded and accepted the login. It needs no permissions, so you can use it in a
   * readiness probe.
   */
  async ping(options: AbortOptions = {}): Promise<void> {
    checkCallOptions(this.#resources.platform.logger, options, {
      event: newClientOptionNames.event,
      of: 'ping',
      names: { signal: true },
    });
    this.#resources.parts.checkOpen();
    await abortable(options.signal, () => this.#resources.metadata.read([]));
  }

  /**
   * Closes everything that this client created: first streams, consumers and workers, then transactions, then queues
   * and producers, and finally admin and coordination clients. This order lets running handlers finish their writes. Do
   * not await this call inside a handler. Default timeout: 30 seconds.
   */
  async close(timeout: Duration = closeMsDefault): Promise<void> {
    const timeoutMs = timeoutArgument('timeout', timeout);
    this.#closing ??= this.#resources.close(timeoutMs).finally(this.#closeEnded.resolve);
    return this.#closing;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  #forPart<Options extends object>(options: Options): Options & ClientOptions<Duration> {
    return { ...objectArgument('options', options, 'an object'), client: this };
  }

  /** The pool is a part before its code is loaded, so that `close` waits for a transaction that has just been called. */
  #openTransactions(): Promise<TransactionPool> {
    const opening = load
      .producer()
      .then(({ TransactionPool }) => new TransactionPool(this.#forPart(this.#transactionOptions)));
    this.#resources.adopt('transactions', {
      // `transaction` has reported invalid options.
      close: (timeoutMs) =>
        opening.then(
          (pool) => pool.close(timeoutMs),
          () => undefined,
        ),
    });
    return opening;
  }
}
