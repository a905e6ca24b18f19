/** The options of queues, jobs and workers, and the configs of the group that follow from them. */
import { parseTypedSetting } from '@ottla/base';
import {
  type ClientOptions,
  clientOptionNames,
  flagOption,
  InvalidOptionError,
  integerOption,
  type KnownOptions,
  objectArgument,
  shown,
  textArgument,
  wordArgument,
} from '@ottla/client-core';
import type { Transaction } from '@ottla/producer';
import type { Job } from './job.ts';
import { delayMsMax } from './limits.ts';

/** Milliseconds, or text with a unit such as '30s', '15m' or '7d'. */
export type Duration = number | string;

/** The wait between the attempts of a job. */
export interface Backoff {
  /** 'exponential' doubles the wait after each attempt. Default: 'exponential'. */
  readonly type?: 'fixed' | 'exponential';
  /** The wait after the first attempt. Default: 1 s. */
  readonly delay?: Duration;
  /** The wait at which it stops growing. Default: 1 h. */
  readonly maxDelay?: Duration;
  /** Up to this share of each wait is left out at random, from 0 to 1. Default: 0.2. */
  readonly jitter?: number;
}

/** The options from `attempts` on are configs of the group. A worker stores those that it names, for all workers. */
export interface QueueOptions extends ClientOptions {
  /** The share group. Each group gets every job. Default: the name of the topic. */
  readonly group?: string;
  /** For a topic that the queue creates. Any number of workers can share one partition. Default: that of the cluster. */
  readonly partitions?: number;
  /** How long `add` and `schedule` try while the cluster does not answer. Default: 30 s. */
  readonly addTimeout?: Duration;
  /** How often a job is tried, from 1 to 255. Default: 5. */
  readonly attempts?: number;
  /** Default: exponential, from 1 s. */
  readonly backoff?: Backoff;
  /** How long the job of a silent worker stays locked. Locks of running handlers are renewed. Default: 30 s. */
  readonly lockDuration?: Duration;
  /** Whether a job with a key waits until the previous one with that key is accepted or dead. Default: true. */
  readonly orderByKey?: boolean;
  /** The topic for jobs that have failed for good; false drops and counts them. Default: "dlq." and the group. */
  readonly deadLetterTopic?: string | false;
}

export interface AddOptions<Key = string> {
  /** Jobs with the same key run one at a time, in the order in which they were added. */
  readonly key?: Key | undefined;
  /** No attempt begins before this time has passed; up to a year. Later jobs with the same key wait too. */
  readonly delay?: Duration | undefined;
  /** The same as a point in time. */
  readonly at?: Date | number | undefined;
  /** Headers of the job's record, as text. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** The job exists only if this transaction commits. Its producer must have the default serializers. Await `add`. */
  readonly transaction?: Transaction | undefined;
}

/** A job for `addMany`. */
export interface NewJob<Data = unknown, Key = string> extends Omit<AddOptions<Key>, 'transaction'> {
  readonly data: Data;
}

export interface WorkOptions<Data = unknown, Key = string | null> {
  /** How many handlers run at once. Default: 1. */
  readonly concurrency?: number;
  /** Receives the error of each failed attempt with its job, and problems of the worker without one. Default: a warning in the log. */
  readonly onError?: (error: unknown, job: Job<Data, Key> | undefined) => unknown;
}

/** Either `cron` or `every`. */
export interface ScheduleTimes<Key = string> {
  /** Five fields, or six that begin with the seconds. */
  readonly cron?: string;
  /** For `cron`, such as 'Europe/Berlin'. Default: UTC. */
  readonly timeZone?: string;
  /** At least 1 s. */
  readonly every?: Duration;
  /** With a key, a run waits for the previous one. */
  readonly key?: Key;
}

const event = 'queue.option.unknown';

export const queueOptionNames: KnownOptions<QueueOptions> = {
  ...clientOptionNames,
  event,
  of: 'new Queue',
  names: {
    ...clientOptionNames.names,
    group: true,
    partitions: true,
    addTimeout: true,
    attempts: true,
    backoff: true,
    lockDuration: true,
    orderByKey: true,
    deadLetterTopic: true,
  },
  renamed: { ...clientOptionNames.renamed, connection: 'bootstrapServers', groupId: 'group' },
};

export const workOptionNames: KnownOptions<WorkOptions> = {
  event,
  of: 'work',
  names: { concurrency: true, onError: true },
};

const jobOptionNames = ['data', 'key', 'delay', 'at', 'headers', 'transaction'];

const jobAdvice: Readonly<Record<string, string>> = {
  attempts: 'set it in new Queue, for all jobs',
  backoff: 'set it in new Queue, for all jobs',
  repeat: 'use the method schedule',
};

/** An option that would be ignored is refused. */
export function checkNames(
  options: object,
  known: readonly string[],
  of: string,
  adviceOf?: (name: string) => string,
): void {
  for (const name in options) {
    if (known.includes(name) || (options as Record<string, unknown>)[name] === undefined) continue;
    throw new InvalidOptionError(`${of} has no option "${name}"; ${adviceOf?.(name) ?? `it has ${known.join(', ')}`}`);
  }
}

const adviceForJob = (name: string): string =>
  jobAdvice[name] ?? 'the call is add(data, { key, delay, at, headers, transaction }), and jobs have no name';

/** Below it, a time in milliseconds is in early 1970, and most likely one in seconds. */
const atMsMin = 1e11;

/** The time of the job's first attempt; undefined if it need not wait. */
export function dueMsOf(options: AddOptions<unknown>, nowMs: number): number | undefined {
  checkNames(options, jobOptionNames, 'a job', adviceForJob);
  const { delay, at } = options;
  if (at === undefined) return delay === undefined ? undefined : nowMs + msOf('delay', delay, 0, delayMsMax);
  if (delay !== undefined) throw new InvalidOptionError('a job has either delay or at');
  const atMs = typeof at === 'string' ? Number.NaN : Math.ceil(Number(at));
  if (Number.isNaN(atMs))
    throw new InvalidOptionError(`at is ${shown(at)}; it must be a valid Date, or milliseconds since 1970`);
  if (atMs > 0 && atMs < atMsMin && nowMs > 10 * atMsMin)
    throw new InvalidOptionError(`at is ${atMs} ms after 1970, which looks like seconds; multiply it by 1000`);
  if (atMs > nowMs + delayMsMax) throw new InvalidOptionError('at is more than 366 days ahead');
  return Math.max(0, atMs);
}

/** The headers of a job's record. */
export function headersOf({ headers }: AddOptions<unknown>, dueMs: number | undefined): [string, string][] {
  const texts = headers === undefined ? [] : Object.entries(headers);
  for (const [name, text] of texts)
    if (typeof text !== 'string') throw new InvalidOptionError(`the header ${name} must be text`);
  if (dueMs !== undefined) texts.push(['ottla-deliver-at', String(Math.ceil(dueMs))]);
  return texts;
}

export function msOf(name: string, duration: Duration, least: number, most: number): number {
  const declaration = { kind: 'duration', name, documentation: '', default: 0, applies: 'dynamic' } as const;
  const parsed = typeof duration === 'string' ? parseTypedSetting(declaration, duration) : undefined;
  const ms = parsed?.ok === true ? parsed.value : duration;
  if (typeof ms === 'number' && ms >= least && ms <= most) return Math.ceil(ms);
  throw new InvalidOptionError(
    `${name} is ${shown(duration)}; it must be from ${least} to ${most} milliseconds${most === delayMsMax ? ' (366 days)' : ''}, as a number or as text such as '15m'`,
  );
}

export const orderConfig = 'share.key.order.enable';
export const deadLetterConfig = 'errors.deadletterqueue.topic.name';

/** The configs that every queue needs. */
export const baseConfigs: Readonly<Record<string, string>> = {
  'share.auto.offset.reset': 'earliest',
  'share.isolation.level': 'read_committed',
  'share.delay.enable': 'true',
  // A worker that is cut off trusts its lock.
  'share.record.lock.keep.enable': 'true',
};

/** The configs that a worker sets if the group has no value for them. */
export function defaultConfigs(group: string): Record<string, string> {
  return {
    ...baseConfigs,
    [orderConfig]: 'true',
    'share.retry.backoff.type': 'exponential',
    'share.retry.backoff.ms': '1000',
    [deadLetterConfig]: `dlq.${group.replace(/[^\w.-]/g, '-')}`.slice(0, 249),
  };
}

/** The configs that the options name. */
export function chosenConfigs({
  attempts,
  backoff = {},
  lockDuration,
  orderByKey,
  deadLetterTopic,
}: QueueOptions): Record<string, string> {
  const { type, delay, maxDelay, jitter } = objectArgument(
    'backoff',
    backoff,
    "an object, for example { type: 'fixed', delay: '5s' }",
  );
  checkNames(backoff, ['type', 'delay', 'maxDelay', 'jitter'], 'backoff');
  const given = <Value>(
    name: string,
    value: Value | undefined,
    check: (value: Value) => string | number | boolean,
  ): [string, string][] => (value === undefined ? [] : [[name, String(check(value))]]);
  return Object.fromEntries([
    ...given('share.delivery.count.limit', attempts, (count) => integerOption('attempts', count, 1, 255)),
    ...given('share.retry.backoff.type', type, (word) => wordArgument('backoff.type', word, ['fixed', 'exponential'])),
    ...given('share.retry.backoff.ms', delay, (ms) => msOf('backoff.delay', ms, 0, delayMsMax)),
    ...given('share.retry.backoff.max.ms', maxDelay, (ms) => msOf('backoff.maxDelay', ms, 0, delayMsMax)),
    ...given('share.retry.jitter.percent', jitter, percentOf),
    ...given('share.record.lock.duration.ms', lockDuration, (ms) => msOf('lockDuration', ms, 1_000, 3_600_000)),
    ...given(orderConfig, orderByKey, (flag) => flagOption('orderByKey', flag)),
    ...given(deadLetterConfig, deadLetterTopic, (topic) =>
      topic === false ? '' : textArgument('deadLetterTopic', topic),
    ),
  ]);
}

function percentOf(jitter: number): number {
  if (typeof jitter === 'number' && jitter >= 0 && jitter <= 1) return Math.round(100 * jitter);
  throw new InvalidOptionError(`backoff.jitter is ${shown(jitter)}; it must be a number from 0 to 1`);
}
