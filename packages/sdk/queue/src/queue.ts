import { Admin, type QueueDescription, type ScheduleDescription } from '@ottla/admin';
import { isError } from '@ottla/base';
import {
  type ClientOptions,
  type ClientPlatform,
  ClosedError,
  clientOptionNames,
  type Deserializer,
  InvalidOptionError,
  integerOption,
  listArgument,
  objectArgument,
  platformOf,
  SerializationError,
  type Serializer,
  serdes,
  textArgument,
  warnOfUnknownOptions,
} from '@ottla/client-core';
import { Producer, type ProducerRecord } from '@ottla/producer';
import type { JobHandler } from './job.ts';
import {
  type AddOptions,
  checkNames,
  chosenConfigs,
  dueMsOf,
  msOf,
  type NewJob,
  type QueueOptions,
  queueOptionNames,
  type ScheduleTimes,
  type WorkOptions,
  workOptionNames,
} from './options.ts';
import { SetUp } from './set-up.ts';
import { Worker } from './worker.ts';

/** A topic with its serializers, as `defineTopic` returns it. */
export interface QueueTopic<Data, Key, Received, ReceivedKey> {
  readonly name: string;
  readonly key: Serializer<Key> & Deserializer<ReceivedKey>;
  readonly value: Serializer<Data> & Deserializer<Received>;
}

type Header = { readonly key: string; readonly value: Uint8Array | null };
type JobRecord = ProducerRecord<Uint8Array, Uint8Array>;

const encoder = new TextEncoder();

/**
 * Jobs for any number of workers. The topic and its share group are created at the first use.
 *
 * ```ts
 * const emails = new Queue<{ to: string }>('emails');
 * await emails.add({ to: 'ada@example.com' }, { delay: '5m' });
 * emails.work(async (job) => send(job.data), { concurrency: 10 });
 * ```
 */
export class Queue<Data = unknown, Key = string | null, Received = Data, ReceivedKey = Key> {
  /** The name of the topic. */
  readonly name: string;
  /** The name of the share group. */
  readonly group: string;
  readonly #topic: QueueTopic<Data, Key, Received, ReceivedKey>;
  readonly #client: ClientOptions;
  readonly #platform: ClientPlatform;
  readonly #admin: Admin;
  readonly #setUp: SetUp;
  readonly #workers = new Set<Worker>();
  readonly #adding = new Set<Promise<unknown>>();
  #producer: Producer | undefined;
  /** Resolves with the time for which the topic keeps a job. */
  #prepared: Promise<number> | undefined;
  #closing: Promise<void> | undefined;
  #isClosed = false;
  /** False until serializers have loaded their schemas. */
  #canSerialize: boolean;

  /** With a name, jobs are JSON and keys are text. Throws an `InvalidOptionError`. Connects at the first use. */
  constructor(topic: string | QueueTopic<Data, Key, Received, ReceivedKey>, options: QueueOptions = {}) {
    const plain = { name: topic, key: serdes.string, value: serdes.json };
    // JavaScript can pass anything.
    const isTyped = typeof topic === 'object' && (topic as unknown) !== null;
    this.#topic = isTyped ? topic : (plain as QueueTopic<Data, Key, Received, ReceivedKey>);
    this.name = textArgument('the name of the queue', this.#topic.name);
    const { group = this.name, partitions } = objectArgument(
      'options',
      options,
      'an object, for example { attempts: 3 }',
    );
    this.group = textArgument('group', group);
    const { key, value } = this.#topic;
    this.#canSerialize = key.loadToSerialize === undefined && value.loadToSerialize === undefined;
    if (partitions !== undefined) integerOption('partitions', partitions, 1);
    const chosen = chosenConfigs(options);
    this.#client = Object.fromEntries(Object.entries(options).filter(([name]) => name in clientOptionNames.names));
    this.#platform = platformOf(options);
    warnOfUnknownOptions(this.#platform.logger, options, queueOptionNames);
    this.#admin = new Admin(this.#client);
    const isClosed = (): boolean => this.#isClosed;
    this.#setUp = new SetUp({
      admin: this.#admin,
      platform: this.#platform,
      topic: this.name,
      group,
      partitions,
      chosen,
      isClosed,
    });
  }

  /** Adds a job. Resolves with its id when it is replicated and on disk. */
  async add(data: Data, options: AddOptions<Key> = {}): Promise<string> {
    objectArgument('options', options, "an object, for example { delay: '5m' }");
    const { partition, offset } = await this.#send([{ ...options, data }], ([record]) =>
      (options.transaction ?? this.#sender).send(record as JobRecord),
    );
    return `${partition}-${offset}`;
  }

  /** Adds many jobs with one promise, which is much cheaper. After a rejection some may be stored, unless they are in a transaction. */
  async addMany(jobs: readonly NewJob<Data, Key>[], options: Pick<AddOptions, 'transaction'> = {}): Promise<void> {
    for (const job of listArgument('jobs', jobs))
      if (!('data' in objectArgument('a job', job, 'an object with data')) || 'transaction' in job)
        throw new InvalidOptionError(
          'each job must be an object such as { data, key, delay }; transaction is an option of addMany',
        );
    await this.#send(jobs, (records) => (options.transaction ?? this.#sender).sendMany(records));
  }

  /** Runs the handler for each job that this worker gets, until `close`. It reconnects by itself, and reports problems to `onError`. */
  work(handler: JobHandler<Received, ReceivedKey>, options: WorkOptions<Received, ReceivedKey> = {}): Worker {
    this.#checkOpen();
    if (typeof handler !== 'function') throw new InvalidOptionError('work needs a function that takes a job');
    const { concurrency = 1, onError } = objectArgument(
      'options',
      options,
      'an object, for example { concurrency: 10 }',
    );
    warnOfUnknownOptions(this.#platform.logger, options, workOptionNames);
    const worker: Worker = new Worker({
      client: this.#client,
      topic: this.#topic,
      group: this.group,
      concurrency: integerOption('concurrency', concurrency, 1),
      handler: handler as JobHandler<unknown, unknown>,
      onError: onError as WorkOptions<unknown, unknown>['onError'],
      setUp: () => this.#setUp.forWorking(),
      closed: () => this.#workers.delete(worker),
    });
    this.#workers.add(worker);
    return worker;
  }

  /**
   * Makes the cluster add this job at the planned times, also while no program runs. It replaces the schedule with this
   * name, so a program can call it at each start. Resolves with the time of the next run.
   */
  async schedule(name: string, times: ScheduleTimes<Key>, data: Data): Promise<Date> {
    const { cron, timeZone, every, key } = objectArgument(
      'times',
      times,
      "an object, for example { cron: '0 3 * * *' }",
    );
    checkNames(times, ['cron', 'timeZone', 'every', 'key'], 'a schedule');
    const everyMs = every === undefined ? undefined : msOf('every', every, 1_000, 2 ** 40);
    return this.#send([{ data, key }], ([record]) => {
      if ((record?.headers as readonly unknown[]).length > 0)
        throw new InvalidOptionError('a schedule cannot store the headers that the serializer adds');
      const content = { key: record?.key ?? undefined, value: record?.value ?? undefined };
      return this.#admin.schedules.put({ topic: this.name, name, cron, timeZone, everyMs, ...content });
    });
  }

  /** Deletes a schedule. Resolves with whether it existed. */
  unschedule(name: string): Promise<boolean> {
    return this.#admin.schedules.delete(this.name, name);
  }

  /** The schedules of this queue, with their next runs. */
  schedules(): Promise<ScheduleDescription[]> {
    return this.#admin.schedules.list(this.name);
  }

  /** The numbers of jobs in each state. Rejects before the queue exists. */
  describe(): Promise<QueueDescription> {
    return this.#admin.queues.describeTopic(this.group, this.name);
  }

  /** No worker of the group gets further jobs until `resume`. Those that workers hold continue. Rejects before the queue exists. */
  async pause(): Promise<void> {
    // A misspelled name must not look like a success.
    await this.describe();
    return this.#admin.queues.pause(this.group);
  }

  /** Ends a pause. */
  async resume(): Promise<void> {
    await this.describe();
    return this.#admin.queues.resume(this.group);
  }

  /** Gives all dead jobs, or the one with this id, to the group again with all attempts. Resolves with their number. */
  redrive(jobId?: string): Promise<number> {
    return this.#admin.queues.redrive(this.group, this.name, jobId);
  }

  /** Closes the workers like `Worker.close`, waits for jobs that are being added, and disconnects. */
  close(timeoutMs?: number): Promise<void> {
    this.#closing ??= this.#close(timeoutMs);
    return this.#closing;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** Handlers that are still running may add jobs. */
  async #close(timeoutMs: number | undefined): Promise<void> {
    await Promise.all([...this.#workers].map((worker) => worker.close(timeoutMs)));
    this.#isClosed = true;
    await Promise.allSettled(this.#adding);
    await Promise.all([this.#producer?.close(), this.#admin.close()]);
  }

  get #sender(): Producer {
    this.#producer ??= new Producer({ ...this.#client, allowAutoTopicCreation: false });
    return this.#producer;
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new ClosedError(`queue ${this.name} is closed`);
  }

  /** Calls reach `send` in their order. */
  #send<Result>(
    jobs: readonly NewJob<Data, Key>[],
    send: (records: readonly JobRecord[]) => Promise<Result>,
  ): Promise<Result> {
    this.#checkOpen();
    const nowMs = this.#platform.clock.wallMs();
    const dueTimes = jobs.map((job) => dueMsOf(job, nowMs));
    const delayMs = dueTimes.reduce<number>((most, dueMs = nowMs) => Math.max(most, dueMs - nowMs), 0);
    const given = [...jobs];
    const serialize = (): JobRecord[] => given.map((job, index) => this.#recordOf(job, dueTimes[index], nowMs));
    // The caller may change its objects as soon as this call returns.
    const records = this.#canSerialize ? serialize() : undefined;
    this.#prepared ??= this.#prepare();
    const prepared = this.#prepared;
    const sending = prepared.then((retentionMs) => {
      if (delayMs > 0) this.#checkDelay(delayMs, retentionMs);
      return send(records ?? serialize());
    });
    const forget = (): void => void this.#adding.delete(sending);
    this.#adding.add(sending);
    sending.then(forget, () => {
      forget();
      // The topic may be deleted or changed, so the next call looks at it again.
      if (this.#prepared === prepared) this.#prepared = undefined;
    });
    return sending;
  }

  async #prepare(): Promise<number> {
    const { name, key, value } = this.#topic;
    const retentionMs = await this.#setUp.forAdding();
    await Promise.all([key.loadToSerialize?.(name, 'key'), value.loadToSerialize?.(name, 'value')]);
    this.#canSerialize = true;
    return retentionMs;
  }

  #checkDelay(delayMs: number, retentionMs: number): void {
    if (delayMs < retentionMs) return;
    throw new InvalidOptionError(
      Number.isNaN(retentionMs)
        ? `a delay needs the right describeConfigs on topic ${this.name}, to check that the topic keeps the job so long`
        : `the delay is ${delayMs} ms, and topic ${this.name} deletes records after ${retentionMs} ms; set retention.keep.unfinished=true on the topic`,
    );
  }

  #recordOf({ data, key, headers: given }: NewJob<Data, Key>, dueMs: number | undefined, timestamp: number): JobRecord {
    if (typeof (data as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function')
      throw new InvalidOptionError('the data of a job is a promise; await it first');
    const headers: Header[] =
      given === undefined
        ? []
        : Object.entries(given).map(([name, text]) => ({ key: name, value: encoder.encode(textOf(name, text)) }));
    if (dueMs !== undefined) headers.push({ key: 'ottla-deliver-at', value: encoder.encode(String(Math.ceil(dueMs))) });
    const topic = this.name;
    const bytesOf = <Value>(serializer: Serializer<Value>, value: Value, part: 'key' | 'value'): Uint8Array | null =>
      serializer.serializeWith === undefined
        ? serializer.serialize(value, topic)
        : serializer.serializeWith(value, topic, { part, headers });
    try {
      const keyBytes = key === undefined || key === null ? null : bytesOf(this.#topic.key, key, 'key');
      const value = bytesOf(this.#topic.value, data, 'value');
      return {
        topic,
        key: keyBytes,
        value,
        headers: headers.map((one) => [one.key, one.value] as const),
        timestamp: Math.floor(timestamp),
      };
    } catch (cause) {
      throw new SerializationError(
        `a job for ${topic} cannot be serialized: ${isError(cause) ? cause.message : String(cause)}`,
        { cause },
      );
    }
  }
}

function textOf(name: string, value: unknown): string {
  if (typeof value === 'string') return value;
  throw new InvalidOptionError(`the header ${name} must be text`);
}
