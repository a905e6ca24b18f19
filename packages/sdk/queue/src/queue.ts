import type {
  CancelJobOptions,
  DrainOptions,
  JobPage,
  ListableJobState,
  ListJobsOptions,
  QueueDeletion,
  QueueDescription,
  ScheduleDescription,
} from '@ottla/admin';
import {
  type AbortOptions,
  abortable,
  checkCallOptions,
  copyFields,
  flagOption,
  type InDatabase,
  InvalidOptionError,
  objectArgument,
  rejectUnknownOptions,
  textArgument,
} from '@ottla/client-core';
import type { Receipt, RecordMetadata } from '@ottla/producer';
import { type AddedJob, addedJob } from './adding/added-job.ts';
import { withCommonOptions } from './adding/common-options.ts';
import { deleteSchedule, putSchedule } from './adding/put-schedule.ts';
import type { QueueListener } from './events/event-feed.ts';
import type { BatchHandler, JobHandler } from './job.ts';
import { closeMs } from './limits.ts';
import { checkJobWithSteps, checkNewJobs, warnIfNameComesFirst } from './options/call-checks.ts';
import { type Duration, timeLimitMsOf } from './options/duration.ts';
import {
  type AddManyOptions,
  type AddOptions,
  addManyNames,
  type CommonJobOptions,
  type NewJob,
  newJobNames,
  type QueueOptions,
  type ScheduleTimes,
  type WorkOptions,
} from './options/options.ts';
import { hasStepsKey, QueueParts, queueParts } from './queue-parts.ts';
import {
  decodeJob,
  decodeListed,
  type JobInfo,
  type JobRecord,
  type QueueTopic,
  withReceipt,
} from './records/job-codec.ts';
import { type RequeuedJob, requeue } from './requeue.ts';
import { deleteQueue } from './setup/delete-queue.ts';
import { checkMaxActive } from './setup/group-configs.ts';
import { resolveQueueSettings } from './setup/queue-settings.ts';
import { type BatchOptions, batchSettingsOf, workSettingsOf } from './worker/work-settings.ts';
import type { Worker } from './worker/worker.ts';

/**
 * A job queue for any number of workers. The topic and its share group are created on first use.
 *
 * @example
 * const emails = await client.queue<{ to: string }>('emails');
 * await emails.add({ to: 'ada@example.com' }, { delay: '5m' });
 * emails.work((job) => console.log(job.data.to), { concurrency: 10 });
 */
export class Queue<Data = unknown, Key = string | null, Received = Data, ReceivedKey = Key, Result = unknown> {
  /** The name of the topic. */
  readonly name: string;
  /** The name of the share group. */
  readonly group: string;
  readonly #hasSteps: boolean;
  readonly #parts: QueueParts;

  /** With a topic name, jobs are JSON and keys are text. Connects on first use. Throws an `InvalidOptionError`. */
  constructor(topic: string | QueueTopic<Data, Key, Received, ReceivedKey>, options: QueueOptions<Duration> = {}) {
    const settings = resolveQueueSettings(topic, options);
    this.#hasSteps = options.steps === true;
    if (this.#hasSteps && !(hasStepsKey in new.target))
      throw new InvalidOptionError(
        'a Queue has no steps; use new StepQueue(name), or client.queue(name, { steps: true })',
      );
    this.name = settings.topic.name;
    this.group = settings.group;
    this.#parts = new QueueParts(this, settings, options);
    if (this.#hasSteps) queueParts.set(this, this.#parts);
  }

  /** Adds the job if the PostgreSQL transaction commits. The job has no id until then, so this resolves with its `customId`, if any. */
  add(
    data: Data,
    options: Omit<AddOptions<Key>, 'transaction'> & InDatabase & AbortOptions,
  ): Promise<string | undefined>;
  /**
   * Adds a job. Resolves with its id when it is replicated and on disk.
   *
   * @example
   * const id = await queue.add({ to: 'ada@example.com' }, { name: 'welcome', delay: '5m' });
   */
  add(data: Data, options?: AddOptions<Key> & AbortOptions): Promise<string>;
  /** For options that may have either `db` or `transaction`. */
  add(data: Data, options: AddOptions<Key> & AddManyOptions): Promise<string | undefined>;
  async add(data: Data, options: AddOptions<Key> & AddManyOptions = {}): Promise<unknown> {
    // biome-ignore lint/complexity/noArguments: a rest parameter would be part of the published signature
    if (arguments.length > 2)
      throw new InvalidOptionError('add has no third argument; the call is add(data, { name, delay, … })');
    objectArgument('options', options, "an object, for example { delay: '5m' }");
    warnIfNameComesFirst(this.#parts.platform.logger, this.name, data, options);
    if (this.#hasSteps) checkJobWithSteps(this.name, options);
    if (this.#parts.outbox.takes(options)) return this.#parts.outbox.add(data, options);
    return await this.#add(data, options);
  }

  /** Reads its arguments at once. If `check` rejects, nothing is stored. */
  async #add(data: Data, options: AddOptions<Key> & AbortOptions, check?: () => Promise<unknown>): Promise<string> {
    const { signal, transaction } = options;
    const receipt: Receipt = {};
    const job = signal === undefined ? { ...options, data } : { ...options, data, signal: undefined };
    await this.#parts.sender.send([job], options, ([record]) => {
      const write = (): Promise<RecordMetadata> =>
        (transaction ?? this.#parts.sender.producer).send(
          withReceipt(record as JobRecord, receipt),
          signal && { signal },
        );
      return check === undefined ? write() : check().then(write);
    });
    return this.#parts.idOf(receipt);
  }

  /** Like `add` with a `customId`, but also reports whether the job was dropped as a duplicate. Requires `keep.completed`. */
  async addUnique(
    data: Data,
    options: Omit<AddOptions<Key>, 'transaction'> & AbortOptions & { readonly customId: string },
  ): Promise<AddedJob> {
    textArgument('customId', objectArgument('options', options, 'an object with a customId').customId);
    if (((options as AddManyOptions).transaction ?? (options as AddManyOptions).db) !== undefined)
      throw new InvalidOptionError(
        'duplicates are found after the commit; use add, which drops a duplicate without reporting it',
      );
    if (this.#hasSteps) checkJobWithSteps(this.name, options);
    // This rejects an empty `db`.
    this.#parts.outbox.takes(options);
    const { signal } = options;
    const own = copyFields(options, [...Object.keys(newJobNames.names), 'signal']);
    return this.#parts.guard.track(options, async () => {
      // Without keepResults, there are no events.
      const id = await this.#add(data, own, () => this.#parts.whenPrepared((jobs) => jobs.events(0)));
      return abortable(signal, () => addedJob(this.#parts.jobs, id, this.#parts.platform, this.#parts.addTimeoutMs));
    });
  }

  /** With `ids: true`, it resolves with the ids in the order of the jobs. */
  addMany(
    jobs: readonly NewJob<Data, Key>[],
    options: AddManyOptions & CommonJobOptions<Key> & { readonly ids: true },
  ): Promise<string[]>;
  /** Adds many jobs, much more cheaply than `add`. If it rejects, some jobs may have been stored, unless they are in a transaction. */
  addMany(jobs: readonly NewJob<Data, Key>[], options?: AddManyOptions & CommonJobOptions<Key>): Promise<void>;
  async addMany(
    given: readonly NewJob<Data, Key>[],
    options: AddManyOptions & CommonJobOptions<Key> & { readonly ids?: true } = {},
  ): Promise<unknown> {
    checkNewJobs(given);
    checkCallOptions(this.#parts.platform.logger, options, addManyNames);
    const jobs = withCommonOptions(given, options);
    if (this.#hasSteps) for (const job of jobs) checkJobWithSteps(this.name, job);
    if (this.#parts.outbox.takes(options)) return this.#parts.outbox.addMany(jobs, options);
    const receipts = options.ids === true ? jobs.map((): Receipt => ({})) : undefined;
    const { transaction, signal } = options;
    await this.#parts.sender.send(jobs, options, (records) =>
      (transaction ?? this.#parts.sender.producer).sendMany(
        receipts?.map((receipt, index) => withReceipt(records[index] as JobRecord, receipt)) ?? records,
        { signal },
      ),
    );
    return receipts?.map((receipt) => this.#parts.idOf(receipt));
  }

  /** Returns this queue, typed with the given result type. Results are JSON, and are not checked at run time. */
  withResult<Declared>(): Queue<Data, Key, Received, ReceivedKey, Declared> {
    return this as unknown as Queue<Data, Key, Received, ReceivedKey, Declared>;
  }

  /** Runs the handler for each job that this worker gets, until `close`. It reconnects by itself, and reports problems to `onError`. */
  work(
    handler: JobHandler<Received, ReceivedKey, Result>,
    options: WorkOptions<Received, ReceivedKey, Result> = {},
  ): Worker {
    return this.#parts.startWorker(workSettingsOf(this.#parts.platform.logger, handler, options));
  }

  /**
   * Like `work`, but the handler gets up to `size` jobs at once.
   *
   * @example
   * queue.workInBatches((jobs) => console.log(jobs.map((job) => job.data)), { size: 100, maxWait: '1s' });
   */
  workInBatches(
    handler: BatchHandler<Received, ReceivedKey, Result>,
    options: BatchOptions<Received, ReceivedKey, Result | undefined>,
  ): Worker {
    if (this.#hasSteps) throw new InvalidOptionError('jobs with steps cannot run in batches; use work');
    return this.#parts.startWorker(batchSettingsOf(this.#parts.platform.logger, handler, options));
  }

  /** Returns the job with this id or `customId`, with its state, failed attempts, stack trace and wait reason. Undefined if not found. */
  getJob(id: string, options?: AbortOptions): Promise<JobInfo<Received, ReceivedKey, Result> | undefined> {
    return this.#parts.guard.read('getJob', options, async () => {
      const job = await this.#parts.withJob(id, options, (jobs) => jobs.get(id));
      return job && ((await decodeJob(this.#parts.topic, job)) as JobInfo<Received, ReceivedKey, Result>);
    });
  }

  /**
   * A page of the jobs in one or more states.
   *
   * @example
   * const { jobs, cursor } = await queue.listJobs(['dead', 'completed'], { lastFinishedFirst: true, limit: 20 });
   */
  listJobs(
    state: ListableJobState | readonly ListableJobState[],
    options: ListJobsOptions & AbortOptions = {},
  ): Promise<JobPage<JobInfo<Received, ReceivedKey, Result>>> {
    const names = { cursor: true, limit: true, newestFirst: true, lastFinishedFirst: true } as const;
    return this.#parts.guard.read({ method: 'listJobs', names }, options, async (options) => {
      const page = await this.#parts.withJobs((admin) => admin.list(state, options));
      const jobs = await decodeListed(this.#parts.topic, page.jobs, this.#parts.jobs);
      return { jobs: jobs as JobInfo<Received, ReceivedKey, Result>[], cursor: page.cursor };
    });
  }

  /** Cancels a ready, delayed, blocked or dead job, or a running one with `active: true`. Otherwise resolves with false. */
  cancel(id: string, options?: CancelJobOptions & AbortOptions): Promise<boolean> {
    return this.#parts.guard.run({ method: 'cancel', names: { active: true } }, options, (options) =>
      this.#parts.withJob(id, options, (jobs) => jobs.cancel(id, options)),
    );
  }

  /** Skips a job's remaining delay or backoff. The job still waits for its key. Resolves with false if it is not delayed. */
  promote(id: string, options?: AbortOptions): Promise<boolean>;
  /** Promotes all delayed jobs, and resolves with their number. */
  promote(options: { readonly state: 'delayed' } & AbortOptions): Promise<number>;
  promote(target: string | ({ readonly state: 'delayed' } & AbortOptions), options?: AbortOptions): Promise<unknown> {
    if (typeof target === 'object')
      return this.#parts.guard.run(
        { method: 'promote', names: { state: true }, restricting: ['count', 'limit'] },
        target,
        () => this.#parts.withJobs((jobs) => jobs.promote(target)),
      );
    return this.#parts.guard.run('promote', options, () =>
      this.#parts.withJob(target, options, (jobs) => jobs.promote(target, options)),
    );
  }

  /**
   * Ends the `deduplicateFor` period of a `customId`, so that it can be added again. An unfinished job keeps the id until it
   * finishes. Resolves with false if the id has no period.
   */
  freeId(customId: string, options?: AbortOptions): Promise<boolean> {
    return this.#parts.guard.run('freeId', options, () =>
      this.#parts.withJob(customId, options, (jobs) => jobs.freeId(customId, options)),
    );
  }

  /**
   * Cancels all ready and blocked jobs, and also delayed ones if `delayed` is set. With `state`, it removes the jobs in exactly those
   * states. Resolves with the number of jobs.
   */
  drain(options: DrainOptions & AbortOptions = {}): Promise<number> {
    return this.#parts.guard.run(
      { method: 'drain', names: { delayed: true, state: true }, restricting: ['state', 'grace', 'limit'] },
      options,
      (options) => this.#parts.withJobs((jobs) => jobs.drain(options)),
    );
  }

  /**
   * Waits for a job to finish in any process, and resolves with its handler's return value. For a duplicate, it waits for the job that runs instead.
   * Rejects with a `JobFailedError`, or after `timeout`. Requires `keep.completed`.
   *
   * @example
   * const receipt = await queue.result(await queue.add({ order: 7 }), { timeout: '30s' });
   */
  async result(id: string, options: { readonly timeout?: Duration | undefined } & AbortOptions = {}): Promise<Result> {
    const { timeout, signal } = objectArgument('options', options, "an object, for example { timeout: '30s' }");
    rejectUnknownOptions(options, { of: 'result', names: { timeout: true, signal: true } });
    return this.#parts.results.wait(id, timeLimitMsOf(timeout), signal) as Promise<Result>;
  }

  /** Calls the listener when a job finishes or reports progress on any worker. Resolves, once listening, with a stop function. Requires `keep.completed`. */
  listen(listener: QueueListener<Result>, options?: AbortOptions): Promise<() => void> {
    return this.#parts.guard.read('listen', options, async () => {
      if (typeof listener !== 'function') throw new InvalidOptionError('listen needs a function that takes an event');
      const untyped = listener as QueueListener;
      await this.#parts.withJobs(() => this.#parts.feed.add(untyped));
      if (options?.signal?.aborted === true) this.#parts.feed.delete(untyped);
      return () => this.#parts.feed.delete(untyped);
    });
  }

  /**
   * Makes the cluster add this job on a schedule, even while your program isn't running. It replaces any schedule with this name, so you can call it on
   * every startup. Resolves with the time of the next run.
   */
  async schedule(name: string, times: ScheduleTimes<Key> & AbortOptions, data: Data): Promise<Date> {
    // biome-ignore lint/complexity/noArguments: a rest parameter would be part of the published signature
    if (arguments.length > 3)
      throw new InvalidOptionError(
        'schedule has no fourth argument; give the options of its jobs beside cron or every',
      );
    return this.#parts.guard.track(times, () => putSchedule(this.#parts, name, times, data));
  }

  /** Deletes a schedule. Resolves with true if it existed. */
  unschedule(name: string, options?: AbortOptions): Promise<boolean> {
    return this.#parts.guard.run('unschedule', options, () => deleteSchedule(this.#parts, name));
  }

  /** The schedules of this queue, with their next runs. */
  schedules(options?: AbortOptions): Promise<ScheduleDescription[]> {
    return this.#parts.guard.read('schedules', options, () =>
      this.#parts.setUp.retry(() => this.#parts.admin.schedules.list(this.name)),
    );
  }

  /** The number of jobs in each state. Rejects if the queue does not exist yet. */
  describe(options?: AbortOptions): Promise<QueueDescription> {
    return this.#parts.guard.read('describe', options, () =>
      this.#parts.admin.queues.describeTopic(this.group, this.name),
    );
  }

  /** Like `describe`, but it creates a missing queue, as `getJob` does. */
  counts(options?: AbortOptions): Promise<QueueDescription> {
    return this.#parts.guard.read('counts', options, () => this.#parts.withJobs(() => this.describe()));
  }

  /** Removes all dead jobs, so they cannot be redriven, and resolves with the count. Their dead-letter records are kept. */
  removeDead(options?: AbortOptions): Promise<number> {
    return this.#parts.guard.run('removeDead', options, () => this.#parts.withJobs((jobs) => jobs.removeDead(options)));
  }

  /** Stops delivering jobs to the group until `resume`. Jobs that workers already hold still run. */
  pause(options?: AbortOptions): Promise<void> {
    return this.#parts.guard.run('pause', options, () =>
      this.#parts.withJobs(() => this.#parts.admin.queues.pause(this.group)),
    );
  }

  /** Resumes a paused queue. */
  resume(options?: AbortOptions): Promise<void> {
    return this.#parts.guard.run('resume', options, () =>
      this.#parts.withJobs(() => this.#parts.admin.queues.resume(this.group)),
    );
  }

  /**
   * Changes the `maxActive` option for all workers; `false` removes the limit. Running jobs finish if you lower it. A worker that
   * starts later in another process stores its own `maxActive`, if it has that option.
   */
  setMaxActive(maxActive: number | false, options?: AbortOptions): Promise<void> {
    return this.#parts.guard.run('setMaxActive', options, async () => {
      const count = checkMaxActive(maxActive);
      await this.#parts.withJobs(() => this.#parts.setUp.setMaxActive(count));
    });
  }

  /** Retries all dead jobs, or the one with this id or `customId`, with a full set of attempts. Resolves with the number of jobs. */
  redrive(jobId?: string, options?: AbortOptions): Promise<number> {
    return this.#parts.guard.run({ method: 'redrive', restricting: ['count', 'limit'] }, options, () =>
      this.#parts.withJobs(() => this.#parts.admin.queues.redrive(this.group, this.name, jobId)),
    );
  }

  /**
   * Moves the delayed jobs that keep expired records on disk to the end of the topic, so that retention can delete those
   * records. The jobs keep their data, options and due time, and get new ids. `validateOnly` only lists them.
   */
  requeue(options: { readonly validateOnly?: boolean | undefined } & AbortOptions = {}): Promise<RequeuedJob[]> {
    return this.#parts.guard.run(
      { method: 'requeue', names: { validateOnly: true }, readsSignal: true },
      options,
      (options) => {
        const { validateOnly = false, signal } = objectArgument(
          'options',
          options,
          'an object; redrive(id) retries one job',
        );
        this.#parts.setUp.checkOpen();
        flagOption('validateOnly', validateOnly);
        const { admin, jobs, platform, name, group, hasUniqueIds, sender } = this.#parts;
        const parts = { admin, jobs, platform, name, group, hasUniqueIds, producer: sender.producer };
        return this.#parts.withJobs(() => requeue(parts, validateOnly, signal));
      },
    );
  }

  /**
   * Deletes the queue with its jobs, schedules, dead letters and options, like `admin.queues.delete`, and then closes this
   * object. Rejects while the queue has workers.
   */
  async delete(options: AbortOptions = {}): Promise<QueueDeletion> {
    const deletion = await this.#parts.guard.run('delete', options, () => {
      // `delete(id)` or `delete(job)` is meant for one job.
      objectArgument('options', options, 'an object; delete removes the whole queue, and cancel(id) one job');
      rejectUnknownOptions(options, {
        of: 'delete',
        names: { signal: true },
        usage: 'it removes the whole queue, and cancel(id) one job',
      });
      return deleteQueue(this.#parts, options);
    });
    // `close` waits for the guarded calls, so it must not run inside one.
    await this.close();
    return deletion;
  }

  /** Closes the workers like `Worker.close`, waits for the calls in flight within the same timeout, and disconnects. */
  async close(timeoutMs: Duration = closeMs.handlers): Promise<void> {
    return this.#parts.close(timeoutMs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}
