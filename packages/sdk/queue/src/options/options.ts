/** The options of queues, jobs and workers. */

import { type StoredOptionName, storedOptionNames, queueOptionTable as table } from '@ottla/base';
import {
  type AbortOptions,
  type AnyHeaders,
  type Backoff,
  type ClientOptions,
  clientOptionNames,
  delayMsOf,
  durationOption,
  type InDatabase,
  InvalidOptionError,
  type KnownOptions,
  rejectUnknownOptions,
  shown,
  storedValue,
  type WriteLimits,
  writeLimitNames,
} from '@ottla/client-core';
import type { Transaction } from '@ottla/producer';
import type { Job, Priority } from '../job.ts';
import { delayMsMax } from '../limits.ts';
import type { Duration } from './duration.ts';
import type { KeepOptions } from './keep.ts';

/** Allows at most `max` attempts to start in each window, across all workers. */
export interface RateLimit {
  /** The maximum number of attempts per window, at least 1. */
  readonly max: number;
  /** The length of a window, at least 10 ms. */
  readonly per: Duration;
}

/**
 * The options of a queue. `attempts` and the options declared after it are stored as configs of the share group. When a
 * worker sets one of them, it applies to all workers.
 */
export interface QueueOptions<Time extends Duration = number> extends ClientOptions<Time>, WriteLimits {
  /** The share group. Each group gets every job. Default: the name of the topic. */
  readonly group?: string | undefined;
  /**
   * The number of partitions, if the queue creates the topic. Any number of workers can share one partition. Default:
   * the cluster's default.
   */
  readonly partitions?: number | undefined;
  /** How long `add` and `schedule` keep retrying if the cluster does not respond. Default: 30 s. */
  readonly addTimeout?: Duration | undefined;
  /**
   * Whether job ids always include the topic's incarnation, as in "0-42@1a2b3c4d5e6f". If the topic is recreated, its
   * jobs then get different ids. Default: false.
   */
  readonly uniqueIds?: boolean | undefined;
  /** The maximum number of attempts for a job, from 1 to 255. Default: 5. */
  readonly attempts?: number | undefined;
  /** The delay between attempts. Default: exponential, starting at 1 s. */
  readonly backoff?: Backoff | undefined;
  /**
   * How long a job stays locked after its worker stops responding. Locks are renewed while handlers run, and a handler
   * may block the event loop for up to this long. Default: 30 s.
   */
  readonly lockDuration?: Duration | undefined;
  /**
   * How often a job runs again after its worker has crashed or lost its lock, from 0 to 255. Such a stall uses no attempt,
   * and one more fails the job permanently. With `false`, a stall uses an attempt. Default: false.
   */
  readonly maxStalls?: number | false | undefined;
  /** Whether a job with a key waits until the previous job with that key is completed or dead. Default: true. */
  readonly orderByKey?: boolean | undefined;
  /**
   * The topic for jobs that have failed permanently. With false, these jobs are counted and dropped. Default: "dlq."
   * followed by the group name.
   */
  readonly deadLetterTopic?: string | false | undefined;
  /** A rate limit shared by all workers and partitions. `false` removes the limit. Default: none. */
  readonly rateLimit?: RateLimit | false | undefined;
  /**
   * A separate rate limit for each key. A key that has reached its limit does not hold up other keys. Also set
   * `orderByKey: false`, unless jobs with the same key must run in order.
   */
  readonly keyRateLimit?: RateLimit | false | undefined;
  /**
   * How many jobs with the same key can run at once. `false` removes the limit. A value above 1 turns `orderByKey`
   * off. Any other value turns it on, unless you also pass `orderByKey: false`.
   */
  readonly keyConcurrency?: number | false | undefined;
  /**
   * How many jobs can run at once, across all workers. Each partition gets a fixed share, so it must be at least the number of
   * partitions. `false` removes the limit. See also `Queue.setMaxActive`. Default: none.
   */
  readonly maxActive?: number | false | undefined;
  /**
   * Whether the keys with ready jobs take turns, so that one key's backlog does not delay the others. Also set `orderByKey: false`,
   * unless jobs with the same key must run in order. Default: false.
   */
  readonly fair?: boolean | undefined;
  /**
   * Whether jobs have steps, and can sleep and wait for signals and children. With true, `client.queue` returns a `StepQueue`.
   * Default: false.
   */
  readonly steps?: boolean | undefined;
  /**
   * How long to keep completed and dead jobs, and how many.
   *
   * @example
   * await client.queue('emails', { keep: { completed: '1h', dead: { age: '14d', count: 5000 } } });
   */
  readonly keep?: KeepOptions | undefined;
  /** Like `keep.completed`, but it leaves the topic's retention as it is. Default: false. */
  readonly keepResults?: Duration | false | undefined;
}

/** Job options that also apply to schedules. */
export interface JobOptions {
  /** A name that tells the handler what kind of job this is. */
  readonly name?: string | undefined;
  /**
   * A job runs before all ready jobs with a lower priority, but never before an earlier job with the same key. From the
   * highest: 'urgent', 'high', 'normal', 'low' or 'background'. Default: 'normal'.
   */
  readonly priority?: Priority | undefined;
  /** Overrides the queue's `attempts`. */
  readonly attempts?: number | undefined;
  /** Replaces the queue's entire `backoff` option. */
  readonly backoff?: Backoff | undefined;
  /** Overrides the worker's `timeout`. */
  readonly timeout?: Duration | undefined;
}

export interface AddOptions<Key = string> extends JobOptions {
  /**
   * Your own id for the job. If another job with this id is still unfinished, the new job is dropped as a duplicate.
   * Give both jobs the same key, or no key.
   */
  readonly customId?: string | undefined;
  /**
   * If a job with this `customId` has started, run the new job afterwards instead of dropping it. If you add several
   * such jobs, only the last is kept.
   */
  readonly keepOneMore?: boolean | undefined;
  /**
   * Keeps the `customId` taken for this long after the job was added, up to a year, even if the job finishes sooner.
   * Cancelling the job frees the id, and so does `freeId`.
   *
   * @example
   * await queue.add('invoice paid', { customId: 'event-42', deduplicateFor: '3d' });
   */
  readonly deduplicateFor?: Duration | undefined;
  /**
   * Delays the job by this long, and replaces any waiting job with the same `customId`. So only the last job of a burst
   * runs. If a job with that id is already running, the new job runs after it, and in place of its retries.
   *
   * @example
   * await queue.add('reindex', { customId: 'draft-7', debounce: '5s' });
   */
  readonly debounce?: Duration | undefined;
  /**
   * With `debounce`: the job is due at most this long after the first job of its burst was added, even if jobs keep
   * arriving. Default: no limit.
   */
  readonly maxWait?: Duration | undefined;
  /** Jobs with the same key run one at a time, in the order in which they were added. */
  readonly key?: Key | undefined;
  /** How long to wait before the first attempt, up to a year. A negative number counts as 0. Later jobs with the same key wait too. */
  readonly delay?: Duration | undefined;
  /** Like `delay`, but as a point in time. */
  readonly at?: Date | number | undefined;
  /** Headers of the job's record. A call of `add` also takes those of a record that was read, or of another job; its `customId` is left out. */
  readonly headers?: AnyHeaders | undefined;
  /**
   * Adds the job only if this transaction commits. The transaction's producer must use the default serializers, and you
   * must await `add`.
   */
  readonly transaction?: Transaction | undefined;
}

/** A job for `addMany`. */
export interface NewJob<Data = unknown, Key = string> extends Omit<AddOptions<Key>, 'transaction'> {
  readonly data: Data;
}

export interface WorkOptions<Data = unknown, Key = string | null, Result = unknown> {
  /** How many handlers run at once. Default: 1. */
  readonly concurrency?: number | undefined;
  /** If an attempt takes longer than this, it fails and its signal is aborted. Default: no limit. */
  readonly timeout?: Duration | undefined;
  /**
   * Returns the delay after a failed attempt, whose number starts at 1. With undefined, the queue's `backoff` applies. With -1, the
   * job fails permanently. It is not called for a job that has its own `backoff`, or that will not be retried.
   *
   * @example
   * queue.work((job) => console.log(job.data), { backoffStrategy: (attempt) => attempt ** 2 * 60_000 });
   */
  readonly backoffStrategy?:
    | ((attempt: number, error: unknown, job: Job<Data, Key>) => Duration | undefined)
    | undefined;
  /**
   * Called with the error and the job for each failed attempt, and without a job for errors of the worker itself.
   * `job.isDead` tells whether the job has failed permanently. Default: logs a warning.
   */
  readonly onError?: ((error: unknown, job: Job<Data, Key> | undefined) => unknown) | undefined;
  /**
   * Called with the job and its handler's result once the cluster has stored the completion. `close` waits for it, so do not
   * await `close` in it. It is not repeated after an error or a crash, so work that must happen belongs in the handler.
   */
  readonly onCompleted?: ((job: Job<Data, Key>, result: Result) => unknown) | undefined;
  /**
   * Called when this worker gets a job that has just stalled, in a queue with `maxStalls`. If that was one stall too
   * many, `onError` is called next, and the handler is not. Default: logs a warning.
   */
  readonly onStalled?: ((job: Job<Data, Key>) => unknown) | undefined;
}

/** When a schedule runs. Set either `cron` or `every`. */
export interface ScheduleTimes<Key = string> extends JobOptions {
  /** A cron expression with five fields, or six if the first is for seconds. */
  readonly cron?: string | undefined;
  /** The time zone for `cron`, such as 'Europe/Berlin'. Default: UTC. */
  readonly timeZone?: string | undefined;
  /** The interval between runs, at least 1 s. */
  readonly every?: Duration | undefined;
  /** The key of the scheduled jobs. With a key, each run waits for the previous one. */
  readonly key?: Key | undefined;
  /** Whether to skip a run while an earlier one is unfinished. Default: false. */
  readonly skipIfUnfinished?: boolean | undefined;
}

const event = 'queue.option.unknown';

const keepAdvice = {
  removeOnComplete: "use the option keep of the queue, such as { completed: { count: 100 } } or { completed: '1h' }",
  removeOnFail: "use the option keep of the queue, such as { dead: { count: 100 } } or { dead: '7d' }",
};

export const queueOptionNames: KnownOptions<QueueOptions> = {
  event,
  of: 'the queue',
  names: {
    ...clientOptionNames.names,
    ...writeLimitNames,
    group: true,
    partitions: true,
    addTimeout: true,
    uniqueIds: true,
    ...(Object.fromEntries(storedOptionNames.map((name) => [name, true])) as Record<StoredOptionName, true>),
  },
  advice: {
    concurrency: 'the call is work(handler, { concurrency })',
    defaultJobOptions:
      'give attempts and backoff to the queue itself, with keep for removeOnComplete and removeOnFail, and the other options to add',
    ...keepAdvice,
  },
};

const failureAdvice = 'use onError, where job.isDead tells whether the job has failed permanently';

export const workOptionNames: KnownOptions<WorkOptions> = {
  event,
  of: 'work',
  names: { concurrency: true, timeout: true, backoffStrategy: true, onError: true, onCompleted: true, onStalled: true },
  advice: { onFailed: failureAdvice, onDead: failureAdvice },
  outer: queueOptionNames,
};

/** The options of `addMany`. */
export type AddManyOptions = Pick<AddOptions, 'transaction'> & Partial<InDatabase> & AbortOptions;

/** The job options that `addMany` takes for all its jobs. A job's own options take precedence. */
export type CommonJobOptions<Key = string> = Omit<AddOptions<Key>, 'transaction' | 'customId'>;

/** The options that jobs and schedules share. */
export const jobOptionNames: Readonly<Record<keyof JobOptions, true>> = {
  name: true,
  priority: true,
  attempts: true,
  backoff: true,
  timeout: true,
};

export const commonJobNames: Readonly<Record<keyof CommonJobOptions, true>> = {
  key: true,
  delay: true,
  at: true,
  headers: true,
  keepOneMore: true,
  deduplicateFor: true,
  debounce: true,
  maxWait: true,
  ...jobOptionNames,
};

export const addManyNames: KnownOptions<AddManyOptions & CommonJobOptions & { ids: true }> = {
  event,
  of: 'addMany',
  names: { transaction: true, db: true, ids: true, signal: true, ...commonJobNames },
  advice: { customId: 'jobs with one id are duplicates, so give each job its own' },
};

/** The fields of a job in `addMany`. `add` merges its data and its options into such an object. */
export const newJobNames: Omit<KnownOptions<NewJob & AddOptions>, 'event'> = {
  of: 'a job',
  names: { data: true, transaction: true, customId: true, ...commonJobNames },
  advice: {
    db: 'give it to addMany, beside the list, or give add an open transaction',
    tx: 'the transaction of a database is the option db',
    trx: 'the transaction of a database is the option db',
    deduplication: 'use customId, with deduplicateFor, debounce or keepOneMore',
    ...keepAdvice,
    repeat: 'use the method schedule',
  },
  usage: `the call is add(data, { ${Object.keys(commonJobNames).join(', ')}, customId, transaction, db, signal })`,
};

/** Below it, a time in milliseconds is in early 1970, and most likely one in seconds. */
const atMsMin = 1e11;

/** The time of the job's first attempt; undefined if it need not wait. */
export function dueMsOf(options: AddOptions<unknown>, nowMs: number): number | undefined {
  rejectUnknownOptions(options, newJobNames);
  const { delay, at, debounce } = options;
  if (debounce !== undefined) {
    if ((delay ?? at) !== undefined)
      throw new InvalidOptionError('debounce is the delay of the job; leave out delay and at');
    return nowMs + durationOption('debounce', debounce, 0, delayMsMax);
  }
  if (at === undefined) return delay === undefined ? undefined : nowMs + delayMsOf('delay', delay);
  if (delay !== undefined) throw new InvalidOptionError('a job has either delay or at');
  const atMs = typeof at === 'string' ? Number.NaN : Math.ceil(Number(at));
  if (Number.isNaN(atMs))
    throw new InvalidOptionError(`at is ${shown(at)}; it must be a valid Date, or milliseconds since 1970`);
  if (atMs > 0 && atMs < atMsMin && nowMs > 10 * atMsMin)
    throw new InvalidOptionError(`at is ${atMs} ms after 1970, which looks like seconds; multiply it by 1000`);
  if (atMs > nowMs + delayMsMax) throw new InvalidOptionError('at is more than 366 days ahead');
  return Math.max(0, atMs);
}

/** The config or header for an option, if that has a value. */
export function given<Value>(
  name: string,
  value: Value | undefined,
  check: (value: Value) => string | number | boolean,
): [string, string][] {
  return value === undefined ? [] : [[name, String(check(value))]];
}

export function checkAttempts(count: number): string {
  return storedValue(table.deliveriesMax, count);
}
