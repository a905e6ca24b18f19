/** The options of `run`. */
import type { Logger } from '@ottla/base';
import {
  checkCallOptions,
  checkSignal,
  InvalidOptionError,
  integerOption,
  type KnownOptions,
  objectArgument,
  wordArgument,
} from '@ottla/client-core';
import { consumerOptionNames } from '../option-names.ts';
import type { ConsumerRecord, TopicPartition } from '../record.ts';

/** Consecutive records from one partition. */
export interface RecordBatch<Key, Value> extends TopicPartition {
  readonly records: readonly ConsumerRecord<Key, Value>[];
}

/** How `run` processes records. Either `eachRecord` or `eachBatch` is required. */
export interface RunOptions<Key, Value> {
  /**
   * Processes one record. The record counts as finished when the function completes. Pass either this or `eachBatch`.
   */
  readonly eachRecord?: (record: ConsumerRecord<Key, Value>) => void | Promise<void>;
  /** Processes several records from one partition. They all count as finished when the function completes. */
  readonly eachBatch?: (batch: RecordBatch<Key, Value>) => void | Promise<void>;
  /** The maximum number of handlers that run at once. Default: 1. */
  readonly concurrency?: number;
  /**
   * Which records are processed in order: those of a partition, or only those with the same key in a partition. `key`
   * requires `eachRecord`. Default: `partition`.
   */
  readonly orderBy?: 'partition' | 'key';
  /**
   * Stops the run. No new handlers start, and `run` rejects with the signal's reason once the running handlers have
   * finished.
   */
  readonly signal?: AbortSignal | undefined;
}

/** The options with their effective values. */
export interface RunSettings<Key, Value> {
  readonly eachRecord: RunOptions<Key, Value>['eachRecord'];
  readonly eachBatch: RunOptions<Key, Value>['eachBatch'];
  readonly concurrency: number;
  readonly byKey: boolean;
  readonly signal?: AbortSignal | undefined;
}

const known: KnownOptions<RunOptions<never, never>> = {
  event: 'consumer.option.unknown',
  of: 'run',
  names: { eachRecord: true, eachBatch: true, concurrency: true, orderBy: true, signal: true },
  advice: {
    eachBatchAutoResolve: 'a batch is finished when its handler is done; seek to a record to get it again',
  },
  outer: consumerOptionNames,
};

/** Sets the defaults and checks the options. Throws an `InvalidOptionError`. */
export function resolveRunOptions<Key, Value>(
  options: RunOptions<Key, Value>,
  logger: Logger,
): RunSettings<Key, Value> {
  objectArgument('the argument of run', options, 'an object with eachRecord or eachBatch');
  checkCallOptions(logger, options, known);
  const { eachRecord, eachBatch, concurrency = 1, orderBy = 'partition', signal } = options;
  if (signal) checkSignal(signal);
  if (typeof (eachRecord ?? eachBatch) !== 'function' || (eachRecord !== undefined && eachBatch !== undefined))
    throw new InvalidOptionError('run needs exactly one function: eachRecord or eachBatch');
  const byKey = wordArgument('orderBy', orderBy, ['partition', 'key']) === 'key';
  if (byKey && eachBatch !== undefined)
    throw new InvalidOptionError('orderBy is key, and eachBatch gets records with different keys; use eachRecord');
  return { eachRecord, eachBatch, concurrency: integerOption('concurrency', concurrency, 1), byKey, signal };
}
