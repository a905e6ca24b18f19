import type { Logger, Timers } from '@ottla/base';
import { detach } from '@ottla/client-core';
import type { HeldJob } from './held-job.ts';
import type { WorkOptions } from './options.ts';
import { originOf, reasonOf, stackOf } from './thrown.ts';

interface ReportParts {
  readonly logger: Logger;
  readonly timers: Timers;
  readonly queue: string;
  readonly workerName: string;
  readonly onError: WorkOptions<unknown, unknown>['onError'];
}

/** Passes a failed attempt, or a problem without a job, to `onError` or to the log. */
export function report(parts: ReportParts, error: unknown, job: HeldJob | undefined): void {
  const { onError, logger, timers, queue, workerName } = parts;
  const log = (event: string, logged: unknown): void =>
    logger.warn(event, { queue, reason: reasonOf(logged), ...(job && detailsOf(job, workerName, logged)) });
  if (onError === undefined) log(job === undefined ? 'queue.worker.failed' : 'queue.job.failed', error);
  // An async function that rejects would otherwise end the process.
  else
    detach(
      timers,
      new Promise((resolve) => resolve(onError(error, job))).catch((thrown: unknown) =>
        log('queue.on_error.failed', thrown),
      ),
    );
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
