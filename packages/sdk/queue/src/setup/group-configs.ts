/** The configs of a share group that follow from the options of its queue. */
import {
  deadLetterTopicOf,
  type QueueOption,
  queueOptions,
  type StoredOptionName,
  queueOptionTable as table,
} from '@ottla/base';
import {
  checkBackoff,
  InvalidOptionError,
  objectArgument,
  rejectUnknownOptions,
  storedOption,
  storedValue,
} from '@ottla/client-core';
import { stepStallsDefault } from '../limits.ts';
import type { Duration } from '../options/duration.ts';
import { keepConfigs, keepTopicConfigs, type TopicRetention } from '../options/keep.ts';
import { given, type QueueOptions, type RateLimit } from '../options/options.ts';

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
    defaults: defaultConfigs(group, chosenConfigs(options)),
    topics: keepTopicConfigs(group, options.keep),
  };
}

export const orderConfig: string = table.ordersByKey.config;
export const maxActiveConfig: string = table.activeMax.config;
export const stepsConfig: string = table.hasSteps.config;
export const deadLetterConfig: string = table.deadLetterTopic.config;

/** The configs that every queue needs. */
export const baseConfigs: Readonly<Record<string, string>> = {
  'share.auto.offset.reset': 'earliest',
  'share.isolation.level': 'read_committed',
  'share.delay.enable': 'true',
  // A worker that is cut off trusts its lock.
  'share.record.lock.keep.enable': 'true',
};

/** The configs that a worker sets if the group has no value for them. */
export function defaultConfigs(group: string, chosen: Configs = {}): Record<string, string> {
  return {
    ...baseConfigs,
    ...(chosen[stepsConfig] === 'true' && { [table.stallsMax.config]: String(stepStallsDefault) }),
    [orderConfig]: 'true',
    [table.backoffType.config]: 'exponential',
    [table.backoffMs.config]: '1000',
    [deadLetterConfig]: deadLetterTopicOf(group),
  };
}

/** The configs that the options name. */
export function chosenConfigs(options: QueueOptions<Duration>): Record<string, string> {
  const { backoff = {}, keyConcurrency, keepResults } = options;
  const { type, delayMs, maxDelayMs, jitterPercent } = checkBackoff(backoff);
  const runsKeysTogether = Number(keyConcurrency) > 1;
  const { orderByKey = keyConcurrency === undefined ? undefined : !runsKeysTogether } = options;
  if (runsKeysTogether && orderByKey === true)
    throw new InvalidOptionError('orderByKey runs one job of a key at a time; leave it out to use keyConcurrency');
  if (keepResults !== undefined && options.keep?.completed !== undefined)
    throw new InvalidOptionError('keep.completed replaces keepResults; leave out one of them');
  const valueOf = (name: StoredOptionName): unknown => (name === 'orderByKey' ? orderByKey : options[name]);
  const plain = [...queueOptions.values()].filter(({ name }) => !name.includes('.'));
  return Object.fromEntries([
    ...keepConfigs(options.keep),
    ...plain.flatMap((option) => storedOption(option, valueOf(option.name as StoredOptionName))),
    ...given(table.backoffType.config, type, String),
    ...given(table.backoffMs.config, delayMs, String),
    ...given(table.backoffMsMax.config, maxDelayMs, String),
    ...given(table.jitterPercent.config, jitterPercent, String),
    ...rateConfigs('rateLimit', options.rateLimit, table.rateMax, table.rateWindowMs),
    ...rateConfigs('keyRateLimit', options.keyRateLimit, table.keyRateMax, table.keyRateWindowMs),
    ...storedOption({ ...table.resultsMs, name: 'keepResults' }, keepResults),
  ]);
}

/** The value of the config, where 0 means no limit. */
export function checkMaxActive(count: number | false): number {
  return Number(storedValue(table.activeMax, count));
}

function rateConfigs(
  name: string,
  limit: RateLimit | false | undefined,
  ofMax: QueueOption,
  ofWindow: QueueOption,
): [string, string][] {
  if (limit === undefined || limit === false) return storedOption(ofMax, limit);
  const { max, per } = objectArgument(name, limit, "an object, for example { max: 10, per: '1s' }");
  rejectUnknownOptions(limit, { of: name, names: { max: true, per: true } });
  return [
    [ofMax.config, storedValue(ofMax, max)],
    [ofWindow.config, storedValue(ofWindow, per)],
  ];
}
