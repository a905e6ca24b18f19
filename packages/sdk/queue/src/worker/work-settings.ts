/** Checks the arguments of `work` and `workInBatches`. */
import type { Logger } from '@ottla/base';
import {
  durationOption,
  flagOption,
  InvalidOptionError,
  integerOption,
  type KnownOptions,
  objectArgument,
  shown,
  warnOfUnknownOptions,
} from '@ottla/client-core';
import type { HeldJob } from '../delivery/held-job.ts';
import type { BatchHandler, JobHandler } from '../job.ts';
import { activeJobsMax, batchWaitMs, timeoutMsMax } from '../limits.ts';
import { type Duration, timeLimitMsOf } from '../options/duration.ts';
import { type WorkOptions, workOptionNames } from '../options/options.ts';
import { BatchRunner } from './batch.ts';

/** The options of `workInBatches`. `concurrency` counts batches. */
export interface BatchOptions<Data = unknown, Key = string | null, Result = unknown>
  extends WorkOptions<Data, Key, Result> {
  /** The maximum number of jobs in a batch. */
  readonly size: number;
  /** How long the first job waits for its batch to fill, unless the batch holds up other jobs. Default: 100 ms. */
  readonly maxWait?: Duration | undefined;
  /**
   * Whether the handler returns `Promise.allSettled` with one promise for each job, in their order. Only the rejected jobs
   * then fail, and the others complete with their values. Default: false, so one rejection fails the whole batch.
   *
   * @example
   * queue.workInBatches((jobs) => Promise.allSettled(jobs.map((job) => fetch(String(job.data)))), { size: 10, allSettled: true });
   */
  readonly allSettled?: boolean | undefined;
}

export interface WorkSettings {
  readonly concurrency: number;
  /** Of an attempt. Infinity: none. */
  readonly timeoutMs: number;
  readonly handler: (job: HeldJob) => unknown;
  readonly onError: WorkOptions<unknown, unknown>['onError'];
  readonly onCompleted: WorkOptions<unknown, unknown>['onCompleted'];
  readonly onStalled: WorkOptions<unknown, unknown>['onStalled'];
  readonly backoffStrategy: WorkOptions<unknown, unknown>['backoffStrategy'];
  /** The jobs of one handler, and how long they wait for each other: 1 and 0 without `batches`. */
  readonly size: number;
  readonly waitMs: number;
  readonly batches?: BatchRunner;
  /** Called when the worker has closed. */
  readonly onClosed?: () => void;
}

const batchOptionNames: KnownOptions<BatchOptions> = {
  ...workOptionNames,
  of: 'workInBatches',
  names: { ...workOptionNames.names, size: true, maxWait: true, allSettled: true },
};

export function workSettingsOf<Data, Key>(
  logger: Logger,
  handler: JobHandler<Data, Key>,
  options: WorkOptions<Data, Key, never>,
): WorkSettings {
  if (typeof handler !== 'function') throw new InvalidOptionError('work needs a function that takes a job');
  objectArgument('options', options, 'an object, for example { concurrency: 10 }');
  warnOfUnknownOptions(logger, options, workOptionNames);
  return { ...commonSettingsOf(options), handler: handler as WorkSettings['handler'], size: 1, waitMs: 0 };
}

export function batchSettingsOf<Data, Key>(
  logger: Logger,
  handler: BatchHandler<Data, Key>,
  options: BatchOptions<Data, Key, never>,
): WorkSettings {
  if (typeof handler !== 'function')
    throw new InvalidOptionError('workInBatches needs a function that takes an array of jobs');
  const {
    size,
    maxWait = batchWaitMs,
    allSettled = false,
  } = objectArgument('options', options, 'an object, for example { size: 100 }');
  warnOfUnknownOptions(logger, options, batchOptionNames);
  const batches = new BatchRunner(handler as BatchHandler<unknown, unknown>, flagOption('allSettled', allSettled));
  return {
    ...commonSettingsOf(options),
    handler: (job) => batches.join(job),
    size: integerOption('size', size, 1, activeJobsMax),
    waitMs: durationOption('maxWait', maxWait, 0, timeoutMsMax),
    batches,
  };
}

function commonSettingsOf<Data, Key>({
  concurrency = 1,
  timeout,
  onError,
  backoffStrategy,
  onCompleted,
  onStalled,
}: WorkOptions<Data, Key, never>): Omit<WorkSettings, 'handler' | 'size' | 'waitMs'> {
  for (const [name, hook] of Object.entries({ onError: onError ?? undefined, onCompleted, onStalled, backoffStrategy }))
    if (hook !== undefined && typeof hook !== 'function')
      throw new InvalidOptionError(`${name} is ${shown(hook)}; it must be a function`);
  return {
    backoffStrategy: backoffStrategy as WorkSettings['backoffStrategy'],
    concurrency: integerOption('concurrency', concurrency, 1),
    timeoutMs: timeLimitMsOf(timeout),
    onError: (onError ?? undefined) as WorkSettings['onError'],
    onCompleted: onCompleted as WorkSettings['onCompleted'],
    onStalled: onStalled as WorkSettings['onStalled'],
  };
}
