/** The configs of a share group that follow from the options of its queue. */
import { deadLetterTopicOf } from '@ottla/base';
import {
  flagOption,
  InvalidOptionError,
  integerOption,
  objectArgument,
  rejectUnknownOptions,
  textArgument,
} from '@ottla/client-core';
import { type Duration, msOf } from './duration.ts';
import { keepConfigs, keepTopicConfigs, type TopicRetention } from './keep.ts';
import { activeJobsMax, delayMsMax } from './limits.ts';
import { checkAttempts, checkBackoff, given, type QueueOptions, type RateLimit } from './options.ts';

type Configs = Readonly<Record<string, string>>;

/**
 * The configs of a queue's share group, for tools that create it before its first worker. `chosen` follow from the options;
 * `defaults` apply where the group has no value. `topics` has the retention that `keep` gives to the topics that are named after the
 * group. Throws an `InvalidOptionError`.
 */
export function groupConfigsOf(
  group: string,
  options: QueueOptions<Duration> = {},
): Record<'chosen' | 'defaults', Configs> & { readonly topics: Readonly<Record<string, TopicRetention>> } {
  return {
    chosen: chosenConfigs(options),
    defaults: defaultConfigs(group),
    topics: keepTopicConfigs(group, options.keep),
  };
}

export const orderConfig = 'share.key.order.enable';
export const maxActiveConfig = 'share.max.record.locks';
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
    [deadLetterConfig]: deadLetterTopicOf(group),
  };
}

/** The configs that the options name. */
export function chosenConfigs(options: QueueOptions<Duration>): Record<string, string> {
  const { attempts, backoff = {}, lockDuration, deadLetterTopic, keyConcurrency, keepResults } = options;
  const { type, delayMs, maxDelayMs, jitterPercent } = checkBackoff(backoff);
  const runsKeysTogether = Number(keyConcurrency) > 1;
  const { orderByKey = keyConcurrency === undefined ? undefined : !runsKeysTogether } = options;
  if (runsKeysTogether && orderByKey === true)
    throw new InvalidOptionError('orderByKey runs one job of a key at a time; leave it out to use keyConcurrency');
  if (keepResults !== undefined && options.keep?.completed !== undefined)
    throw new InvalidOptionError('keep.completed replaces keepResults; leave out one of them');
  return Object.fromEntries([
    ...keepConfigs(options.keep),
    ...given('share.delivery.count.limit', attempts, checkAttempts),
    ...given('share.retry.backoff.type', type, String),
    ...given('share.retry.backoff.ms', delayMs, String),
    ...given('share.retry.backoff.max.ms', maxDelayMs, String),
    ...given('share.retry.jitter.percent', jitterPercent, String),
    ...rateConfigs('share.rate', 'rateLimit', options.rateLimit),
    ...rateConfigs('share.key.rate', 'keyRateLimit', options.keyRateLimit),
    ...given('share.key.max.record.locks', keyConcurrency, (count) =>
      count === false ? 0 : integerOption('keyConcurrency', count, 1, activeJobsMax),
    ),
    ...given(maxActiveConfig, options.maxActive, checkMaxActive),
    ...given('share.key.fair.enable', options.fair, (flag) => flagOption('fair', flag)),
    ...given('share.results.window.ms', keepResults, (ms) =>
      ms === false ? 0 : msOf('keepResults', ms, 1_000, delayMsMax),
    ),
    ...given('share.record.lock.duration.ms', lockDuration, (ms) => msOf('lockDuration', ms, 1_000, 3_600_000)),
    ...given('share.stall.count.limit', options.maxStalls, (count) =>
      count === false ? -1 : integerOption('maxStalls', count, 0, 255),
    ),
    ...given(orderConfig, orderByKey, (flag) => flagOption('orderByKey', flag)),
    ...given(deadLetterConfig, deadLetterTopic, (topic) =>
      topic === false ? '' : textArgument('deadLetterTopic', topic),
    ),
  ]);
}

/** The value of the config, where 0 means no limit. */
export function checkMaxActive(count: number | false): number {
  return count === false ? 0 : integerOption('maxActive', count, 1, activeJobsMax);
}

function rateConfigs(prefix: string, name: string, limit: RateLimit | false | undefined): [string, string][] {
  if (limit === undefined || limit === false) return given(`${prefix}.limit`, limit, () => 0);
  const { max, per } = objectArgument(name, limit, "an object, for example { max: 10, per: '1s' }");
  rejectUnknownOptions(limit, { of: name, names: { max: true, per: true } });
  return [
    [`${prefix}.limit`, String(integerOption(`${name}.max`, max, 1, 1_000_000_000))],
    [`${prefix}.window.ms`, String(msOf(`${name}.per`, per, 10, delayMsMax))],
  ];
}
