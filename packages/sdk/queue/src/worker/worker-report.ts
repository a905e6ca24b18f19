import type { Logger, Timers } from '@ottla/base';
import { detach, originOf, reasonOf, stackOf, warnOnce } from '@ottla/client-core';
import type { HeldJob } from '../delivery/held-job.ts';
import type { WorkOptions } from '../options/options.ts';

export interface ReportParts {
  readonly logger: Logger;
  readonly timers: Timers;
  readonly queue: string;
  readonly workerName: string;
  readonly onError: WorkOptions<unknown, unknown>['onError'];
  readonly onCompleted: WorkOptions<unknown, unknown>['onCompleted'];
  readonly onStalled: WorkOptions<unknown, unknown>['onStalled'];
}

/** Passes a failed attempt, or a problem without a job, to `onError` or to the log. */
export function report(parts: ReportParts, error: unknown, job: HeldJob | undefined): void {
  const { onError } = parts;
  if (onError === undefined) log(parts, job === undefined ? 'queue.worker.failed' : 'queue.job.failed', error, job);
  else
    detach(
      parts.timers,
      callLogged(parts, 'queue.on_error.failed', () => onError(error, job), job),
    );
}

/** Passes a job whose last handler has stalled to `onStalled` or to the log. */
export function reportStall(parts: ReportParts, job: HeldJob): void {
  const { onStalled, logger, queue } = parts;
  if (onStalled === undefined) logger.warn('queue.job.stalled', { queue, job: job.id, stalls: job.stalls });
  else
    detach(
      parts.timers,
      callLogged(parts, 'queue.on_stalled.failed', () => onStalled(job), job),
    );
}

/** Resolves when `onCompleted` has ended. */
export function reportCompletion(parts: ReportParts, job: HeldJob): Promise<void> {
  return callLogged(parts, 'queue.on_completed.failed', () => parts.onCompleted?.(job, job.lock.result), job);
}

/** For a worker with `onStalled`. */
export function checkStallsAreCounted({ logger, queue }: ReportParts, [job]: readonly HeldJob[]): void {
  if (job === undefined || job.lock.group.stallsMax !== undefined) return;
  warnOnce(logger, 'queue.stalls.not_counted', queue, () => ({
    queue,
    advice: 'onStalled is never called, because the queue does not count stalls; give it the maxStalls option',
  }));
}

/** An async function that rejects would otherwise end the process. */
async function callLogged(
  parts: ReportParts,
  event: string,
  call: () => unknown,
  job: HeldJob | undefined,
): Promise<void> {
  try {
    await call();
  } catch (thrown) {
    log(parts, event, thrown, job);
  }
}

function log(
  { logger, queue, workerName }: ReportParts,
  event: string,
  error: unknown,
  job: HeldJob | undefined,
): void {
  logger.warn(event, { queue, reason: reasonOf(error), ...(job && detailsOf(job, workerName, error)) });
}

function detailsOf({ id, attempt, lock }: HeldJob, worker: string, thrown: unknown): object {
  const stack = stackOf(thrown);
  const earlier = lock.failures?.map(
    (one) =>
      `attempt ${one.attempt} at ${new Date(one.atMs).toISOString()} on ${one.worker || 'an unknown worker'}: ${one.error}`,
  );
  return {
    job: id,
    attempt,
    worker,
    ...(earlier && { earlier }),
    ...(stack !== undefined && { thrownAt: originOf(stack), stack }),
  };
}
