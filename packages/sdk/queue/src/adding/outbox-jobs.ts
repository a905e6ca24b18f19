/** Jobs with the option `db`. `add` only writes them to the outbox, and the relay later does the steps that need the cluster. */
import { mayBeCustomId } from '@ottla/base';
import {
  type AbortOptions,
  type ClientPlatform,
  clientOptionNames,
  type Duration,
  hasDatabase,
  InvalidOptionError,
  isDatabaseHandle,
  type OutboxJob,
  offerJobPlacement,
  outboxQueueKey,
  resolveClientOptions,
  type SharedResources,
  textArgument,
  writeLimitNames,
} from '@ottla/client-core';
import { delayMsMax } from '../limits.ts';
import {
  type AddManyOptions,
  type AddOptions,
  dueMsOf,
  type NewJob,
  type QueueOptions,
  queueOptionNames,
} from '../options/options.ts';
import { type AnyTopic, encodeJob, keepJob, loadSerializers, mapJobs, needsLoad } from '../records/job-codec.ts';
import { headersOf, jobHeaders } from '../records/job-headers.ts';
import type { SetUp } from '../setup/set-up.ts';
import type { JobSender } from './job-sender.ts';

interface OutboxJobsParts {
  readonly topic: AnyTopic;
  readonly sender: JobSender;
  readonly setUp: SetUp;
  readonly platform: ClientPlatform;
  /** The options of the queue. */
  readonly options: QueueOptions<Duration>;
}

/** The options that the first `add` stores in the cluster. */
const setUpOptions: readonly string[] = Object.keys(queueOptionNames.names).filter(
  (name) =>
    !(name in clientOptionNames.names || name in writeLimitNames || name === 'addTimeout' || name === 'uniqueIds'),
);

export class OutboxJobs {
  readonly #parts: OutboxJobsParts;
  readonly #setUpOptions: object;
  readonly #shared: SharedResources | undefined;
  /** False until serializers have loaded their schemas. */
  #canSerialize: boolean;

  constructor(queue: object, parts: OutboxJobsParts) {
    this.#parts = parts;
    this.#shared = parts.options.client && resolveClientOptions(parts.options).shared;
    this.#setUpOptions = Object.fromEntries(
      Object.entries(parts.options).filter(([name]) => setUpOptions.includes(name)),
    );
    this.#canSerialize = !needsLoad(parts.topic);
    offerJobPlacement(queue, (job) => this.#partitionOf(job));
  }

  /** Whether the jobs of a call go to the outbox. Throws an `InvalidOptionError` for a misplaced or empty `db`. */
  takes(options: AddManyOptions): boolean {
    if (isDatabaseHandle(options))
      throw new InvalidOptionError(
        'the options are the transaction of a database, so nothing was added; pass it as { db }',
      );
    return hasDatabase(options, this.#shared);
  }

  async add(
    data: unknown,
    { db, signal, transaction, ...job }: AddOptions<unknown> & AddManyOptions,
  ): Promise<string | undefined> {
    await this.addMany([{ ...job, data }], { db: db as object, signal, transaction });
    return job.customId;
  }

  /** Unless a schema must be loaded, nothing is awaited before the insert. So it also precedes the commit of a caller that does not wait. */
  async addMany(
    jobs: readonly NewJob<unknown, unknown>[],
    options: AddManyOptions & { readonly ids?: true },
  ): Promise<void> {
    const { topic, sender, setUp, platform } = this.#parts;
    setUp.checkOpen();
    if (options.transaction !== undefined)
      throw new InvalidOptionError('a job belongs either to db or to transaction; leave one of them out');
    if (options.ids === true)
      throw new InvalidOptionError('a job with db gets its id after the commit; leave out ids, and give it a customId');
    const nowMs = platform.clock.wallMs();
    const checked = mapJobs(jobs, (job) => ({
      content: this.#canSerialize ? job : keepJob(topic, job),
      headers: headersOf(job, dueMsOf(job, nowMs)),
    }));
    const sending = { db: options.db as object, signal: options.signal, [outboxQueueKey]: this.#setUpOptions };
    if (!this.#canSerialize) await loadSerializers(topic);
    this.#canSerialize = true;
    const records = mapJobs(checked, ({ content, headers }) => encodeJob(topic, content, headers, nowMs));
    await sender.producer.sendMany(records, sending);
  }

  /**
   * Waits for a job with this `customId` that this process has committed. Until it is published, the id means an earlier job or none.
   * Other lookups skip the table, because their callers may hold the last connection of the pool.
   */
  async whenOwnPublished(id: string, options?: AbortOptions): Promise<void> {
    const { name } = this.#parts.topic;
    const outbox = this.#shared?.outbox;
    if (outbox?.isOpen() === true && outbox.hasAdded(name, id))
      await outbox.published(name, id, { signal: options?.signal });
  }

  /** The same for the job of any process. */
  async whenPublished(id: string, timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    const outbox = this.#shared?.outbox;
    if (outbox?.isOpen() === true && mayBeCustomId(textArgument('id', id)))
      await outbox.published(this.#parts.topic.name, id, { timeoutMs, signal });
  }

  /** Takes a job without data through the steps of `add`, up to the write. The queue of a relay has bytes as keys. */
  #partitionOf({ key, headers }: OutboxJob): Promise<number | undefined> {
    const textOf = (header: string): string | undefined => {
      const bytes = headers.findLast(([name]) => name === header)?.[1] ?? undefined;
      return bytes && Buffer.from(bytes).toString();
    };
    const delayMs = Math.ceil(Number(textOf(jobHeaders.dueMs)) - this.#parts.platform.clock.wallMs());
    const hasOptions = [jobHeaders.priority, jobHeaders.attempts, jobHeaders.backoff].some(
      (header) => textOf(header) !== undefined,
    );
    const job: NewJob<unknown, unknown> = {
      data: null,
      key,
      customId: textOf(jobHeaders.customId),
      [textOf(jobHeaders.debounce) === undefined ? 'delay' : 'debounce']: delayMs > 0 ? delayMs : 0,
      // Any of these options makes the sender check that the cluster supports them.
      priority: hasOptions ? 'normal' : undefined,
      deduplicateFor: textOf(jobHeaders.periodMs) === undefined ? undefined : 1,
      maxWait: textOf(jobHeaders.maxWaitMs) === undefined ? undefined : delayMsMax,
    };
    return this.#parts.sender.send([job], {}, ([record]) => Promise.resolve(record?.partition));
  }
}
