/** The metrics of a consumer, and their text for Prometheus. */
import { type MetricFamily, metricFamiliesText } from '@ottla/client-core';
import type { ConsumerParts } from './consumer-parts.ts';
import { identity } from './ownership/assignment.ts';
import type { TopicPartition } from './record.ts';
import type { RunCounts, RunningHandler } from './run-state.ts';

/** An assigned partition. */
export interface PartitionMetrics extends TopicPartition {
  /**
   * The records that are not finished: those in a handler, those that wait for one, and the offsets that are not read yet. Undefined
   * before the first fetch.
   */
  readonly unfinished: number | undefined;
}

/** The state of a consumer. The totals count the handlers of `run` and `runInBatches`, since the consumer was created. */
export interface ConsumerMetrics {
  /**
   * `member`: the group has accepted this consumer, which may have no partition. `joining`: it is subscribed, but has not joined yet,
   * or has lost its membership or its coordinator. `none`: it is not subscribed, or closed.
   */
  readonly membership: 'member' | 'joining' | 'none';
  /** Whether `run` or `runInBatches` is under way. */
  readonly isRunning: boolean;
  readonly partitions: readonly PartitionMetrics[];
  /** Undefined if no handler is running. */
  readonly oldestHandler: RunningHandler | undefined;
  /** The partitions or keys that wait for a retry at the moment, also after a `RetryLaterError`. */
  readonly retrying: number;
  /** Records whose handler has completed. */
  readonly processed: number;
  /** Calls of a handler that have thrown, except a `RetryLaterError`. */
  readonly failed: number;
  /** Failed attempts of a record that left it another one. */
  readonly retries: number;
  /** Calls of a handler that have thrown a `RetryLaterError`. */
  readonly postponed: number;
  /** Records that were stored in the `deadLetterTopic`. */
  readonly deadLetters: number;
}

export function metricsOf<Key, Value>({ assignment, group, runs }: ConsumerParts<Key, Value>): ConsumerMetrics {
  const isSubscribed = group?.isSubscribed === true;
  return {
    membership: isSubscribed ? (group.isActive ? 'member' : 'joining') : 'none',
    isRunning: runs.current !== undefined,
    partitions: assignment.assigned.map((owner) => ({ ...identity(owner), unfinished: owner.unfinishedRecords })),
    oldestHandler: runs.current?.oldestHandler,
    retrying: runs.current?.retrying ?? 0,
    ...runs.counts,
  };
}

const counters: Readonly<Record<keyof RunCounts, readonly [name: string, help: string]>> = {
  processed: ['records_processed', 'Records whose handler has completed.'],
  failed: ['handlers_failed', 'Calls of a handler that have thrown, except a RetryLaterError.'],
  retries: ['retries', 'Failed attempts of a record that left it another one.'],
  postponed: ['postponements', 'Calls of a handler that have thrown a RetryLaterError.'],
  deadLetters: ['dead_letters', 'Records stored in the dead-letter topic.'],
};

export function prometheusText(groupId: string, metrics: ConsumerMetrics): string {
  const single = (name: string, help: string, value: number | boolean): MetricFamily => ({
    name,
    help,
    samples: [{ value: Number(value) }],
  });
  const { membership, isRunning, partitions, oldestHandler, retrying } = metrics;
  return metricFamiliesText('ottla_consumer_', { group: groupId }, [
    single('member', '1 while the consumer is a member of its group.', membership === 'member'),
    single('running', '1 while run or runInBatches is under way.', isRunning),
    {
      name: 'unfinished_records',
      help: 'Records of an assigned partition that are in a handler, wait for one, or are not read yet.',
      samples: partitions.flatMap(({ topic, partition, unfinished }) =>
        unfinished === undefined ? [] : [{ labels: { topic, partition }, value: unfinished }],
      ),
    },
    single(
      'oldest_handler_seconds',
      'How long the oldest running handler has run.',
      (oldestHandler?.forMs ?? 0) / 1000,
    ),
    single('retrying', 'Partitions or keys that wait for a retry.', retrying),
    ...Object.entries(counters).map(([field, [name, help]]) =>
      single(`${name}_total`, help, metrics[field as keyof RunCounts]),
    ),
  ]);
}
