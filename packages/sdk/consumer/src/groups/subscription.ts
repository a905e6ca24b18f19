/** The topics that a group reads, and the functions that follow its rebalances. */
import { ErrorCode, type Logger } from '@ottla/base';
import {
  type Connection,
  errorOfItem,
  InvalidOptionError,
  type KnownOptions,
  listArgument,
  objectArgument,
  shown,
  textArgument,
  warnOfUnknownOptions,
} from '@ottla/client-core';
import { clusterService } from '@ottla/rpc';
import { consumerOptionNames } from '../option-names.ts';
import type { TopicPartition } from '../record.ts';

/**
 * Called when partitions move between the members of the group. The consumer waits for the returned promise: another member gets a
 * partition only after `revoked` is done, and records are returned only after `assigned` is done.
 */
export interface RebalanceListener {
  /** Called with newly assigned partitions. Call `seek` here to start somewhere other than the committed offset. */
  readonly assigned?: (partitions: readonly TopicPartition[]) => void | Promise<void>;
  /** Called before partitions are taken away. All records returned from them are finished, and `commit` still works. */
  readonly revoked?: (partitions: readonly TopicPartition[]) => void | Promise<void>;
  /**
   * Called when partitions are lost. Other members may already be reading them, so `commit` fails. Default: `revoked`
   * is called.
   */
  readonly lost?: (partitions: readonly TopicPartition[]) => void | Promise<void>;
}

export interface Subscription {
  readonly topics: readonly string[];
  /** In the syntax of RE2; empty without a pattern. */
  readonly pattern: string;
  /** False if the coordinator certainly does not assign this topic. */
  readonly matches: (topic: string) => boolean;
  readonly listener: RebalanceListener;
}

const listenerNames: KnownOptions<RebalanceListener> = {
  event: 'consumer.option.unknown',
  of: 'the listener of subscribe',
  names: { assigned: true, revoked: true, lost: true },
  outer: consumerOptionNames,
};

/** Character classes and escapes that RE2 and JavaScript may read differently. */
const dialect = /\[:|\\(?![dw])[a-z]/i;

/** Checks the arguments of `subscribe`. Throws an `InvalidOptionError`. */
export function subscriptionOf(
  topics: readonly string[] | RegExp,
  listener: RebalanceListener,
  logger: Logger,
): Subscription {
  objectArgument('the listener', listener, 'an object with assigned, revoked or lost');
  // A listener may be any object of the application that has one of the functions.
  if ((listener.assigned ?? listener.revoked ?? listener.lost) === undefined)
    warnOfUnknownOptions(logger, listener, listenerNames);
  if (topics instanceof RegExp) {
    if (topics.flags.replace(/[gu]/g, '') !== '')
      throw new InvalidOptionError(`the pattern ${topics} has flags; remove them, for example /orders-.*/`);
    const whole = dialect.test(topics.source) ? /^/ : new RegExp(`^(?:${topics.source})$`);
    return { topics: [], pattern: topics.source, matches: (topic) => whole.test(topic), listener };
  }
  if (['topic', 'topics'].some((name) => Object.hasOwn(Object(topics) as object, name)))
    throw new InvalidOptionError(
      "topics is an object; it must be an array or a pattern, as in subscribe(['orders']). A new group starts at the first record, unless new Consumer gets autoOffsetReset: 'latest'",
    );
  const list = listArgument('topics', topics);
  const pattern = list.find((name: unknown) => name instanceof RegExp);
  if (pattern !== undefined)
    throw new InvalidOptionError(
      `topics is an array with a pattern; pass the pattern without an array: subscribe(${pattern})`,
    );
  const names = list.map((name) => textArgument('topic', name));
  if (names.length === 0)
    throw new InvalidOptionError(`topics is ${shown(topics)} without a name; to stop, unsubscribe`);
  const wanted = new Set(names);
  return { topics: [...wanted], pattern: '', matches: (topic) => wanted.has(topic), listener };
}

/** Topics that exist, by name. */
export type KnownTopics = ReadonlyMap<string, { readonly topicId: string; readonly partitions: number }>;

/** The topics that exist now, with the number of their partitions. */
export async function knownTopics(
  connection: Connection,
  { topics, pattern }: Pick<Subscription, 'topics' | 'pattern'>,
): Promise<KnownTopics> {
  const request = { topics, allTopics: pattern !== '', allowAutoCreate: false };
  const response = await connection.readAny(clusterService.getMetadata, request, 'the partitions of the topics');
  for (const { name, error } of response.topics)
    if (error?.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED) throw errorOfItem(error, `topic ${name}`);
  return new Map(
    response.topics.flatMap(({ name, topicId, partitions }) =>
      partitions.length === 0 ? [] : [[name, { topicId, partitions: partitions.length }]],
    ),
  );
}

/** The group waits for such topics, so a misspelled name would cause only silence. */
export function warnOfMissingTopics(
  logger: Logger,
  group: string,
  subscription: Subscription,
  known: KnownTopics,
): void {
  const { topics, pattern, matches } = subscription;
  const missing = topics.filter((topic) => !known.has(topic));
  if (missing.length > 0) {
    const advice = 'the group reads a topic once it exists; for a pattern, pass a RegExp';
    logger.warn('consumer.topics.missing', { group, topics: missing.join(', '), advice });
  }
  const names = [...known.keys()];
  if (pattern === '' || names.some(matches)) return;
  const partly = names.find((name) => new RegExp(pattern).test(name));
  const advice =
    partly === undefined
      ? 'no topic matches; the group reads such topics as soon as they exist'
      : `a pattern must match the whole name, and this one matches only a part of ${partly}; add .* for the rest`;
  logger.warn('consumer.pattern.unmatched', { group, pattern, advice });
}
