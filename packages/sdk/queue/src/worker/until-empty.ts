/** Decides when a worker stops that runs only until its queue is empty, or until its time is up. */
import type { QueueDescription } from '@ottla/admin';
import type { Timer } from '@ottla/base';
import {
  type ClientPlatform,
  detach,
  objectArgument,
  RequestFailedError,
  rejectUnknownOptions,
  TimedOutError,
} from '@ottla/client-core';
import { emptyCheckMs, timeLimitMarginMs, timeoutMsMax } from '../limits.ts';
import { type Duration, msOf } from '../options/duration.ts';

/** The options of `Worker.untilEmpty`. */
export interface UntilEmptyOptions {
  /** The worker is closed within this time, even if jobs remain. At least 2 s. Default: no limit. */
  readonly timeLimit?: Duration | undefined;
}

/** Why `Worker.untilEmpty` has stopped: the queue is empty or paused, the time limit was near, or you closed the worker. */
export type StopReason = 'empty' | 'paused' | 'timeLimit' | 'closed';

interface WatchedWorker {
  readonly platform: ClientPlatform;
  describe(): Promise<QueueDescription>;
  /** `runs` is the number of handlers that have ended, and `longestMs` the time of the slowest. */
  status(): {
    readonly isIdle: boolean;
    readonly isClosing: boolean;
    readonly runs: number;
    readonly longestMs: number;
  };
}

/** The time for which handlers may run. */
export function workingMsOf(options: UntilEmptyOptions): number {
  const { timeLimit } = objectArgument('options', options, "an object, for example { timeLimit: '50s' }");
  rejectUnknownOptions(options, { of: 'untilEmpty', names: { timeLimit: true } });
  return timeLimit === undefined
    ? Infinity
    : msOf('timeLimit', timeLimit, 2 * timeLimitMarginMs, timeoutMsMax) - timeLimitMarginMs;
}

/**
 * The error for a handler that the time limit interrupts; undefined if its attempt does not count. A job that is longer than the limit
 * must use up its attempts, or it would fill every invocation and keep later jobs from running. A job that has had less than half of the
 * worker's time may only have started too late.
 */
export function overrunOf(times: {
  readonly workingSinceMs: number;
  readonly startMs: number;
  readonly nowMs: number;
}): TimedOutError | undefined {
  const ranMs = times.nowMs - times.startMs;
  if (2 * ranMs < times.nowMs - times.workingSinceMs) return undefined;
  return new TimedOutError(
    `the timeLimit of untilEmpty has ended the attempt after ${Math.round(ranMs)} ms; raise the limit, split the job, or save checkpoints`,
  );
}

/** Rejects if the queue cannot be described for a long time, or if the time ends without any sign of the cluster. */
export function whenToStop(worker: WatchedWorker, endMs: number): Promise<StopReason> {
  const { clock, timers } = worker.platform;
  let timer: Timer | undefined;
  let isAsking = false;
  let reachedMs: number | undefined;
  let failure: Error | undefined;
  const beganMs = clock.monotonicMs();
  return new Promise<StopReason>((resolve, reject) => {
    const ask = async (runsBefore: number): Promise<void> => {
      isAsking = true;
      try {
        const reason = reasonOf(await worker.describe());
        reachedMs = clock.monotonicMs();
        // A handler that ran meanwhile may have added a job to a partition that was already counted.
        const { isIdle, isClosing, runs } = worker.status();
        if (reason !== undefined && isIdle && !isClosing && runs === runsBefore) resolve(reason);
      } catch (error) {
        failure = error as Error;
        if (clock.monotonicMs() - (reachedMs ?? beganMs) >= emptyCheckMs.failing) reject(failure);
      }
      isAsking = false;
    };
    const check = (): void => {
      const { isIdle, isClosing, runs, longestMs } = worker.status();
      timer = timers.after(emptyCheckMs.every, check);
      if (!isIdle) reachedMs = clock.monotonicMs();
      if (isClosing) resolve('closed');
      else if (clock.monotonicMs() + emptyCheckMs.every + longestMs < endMs) {
        if (isIdle && !isAsking) detach(timers, ask(runs));
      } else if (reachedMs !== undefined || runs > 0) resolve('timeLimit');
      else
        reject(
          failure ??
            new TimedOutError(
              'the worker has not reached its queue within timeLimit; check that the cluster is running',
            ),
        );
    };
    check();
  }).finally(() => timer?.cancel());
}

/** An active job may be on its way to this worker, a dying one blocks its key, and an open transaction hides the jobs behind it. */
function reasonOf({
  topic,
  partitions,
  paused,
  ready,
  active,
  dying,
  uncommitted,
}: QueueDescription): StopReason | undefined {
  const failed = partitions.find(({ error }) => error !== undefined);
  if (failed !== undefined)
    throw new RequestFailedError(`partition ${failed.partition} of queue ${topic} cannot be counted: ${failed.error}`);
  if (ready + active + dying + uncommitted === 0) return 'empty';
  return paused ? 'paused' : undefined;
}
