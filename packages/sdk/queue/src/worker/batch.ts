/** Runs one handler for several jobs. Each job has an ordinary attempt, which waits for its share of that call. */
import { detach, InvalidStateError } from '@ottla/client-core';
import type { HandlerOutcome, HeldJob } from '../delivery/held-job.ts';
import { isLocked } from '../delivery/job-phase.ts';
import type { BatchHandler, Job } from '../job.ts';
import { type AttemptHost, runAttempt } from './attempt.ts';

interface Share {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

export class BatchRunner {
  readonly #handler: BatchHandler<unknown, unknown>;
  /** Whether the handler returns the outcome of each job. */
  readonly #isAllSettled: boolean;
  readonly #joiners = new Map<Job<unknown, unknown>, (share: Share) => void>();

  constructor(handler: BatchHandler<unknown, unknown>, isAllSettled: boolean) {
    this.#handler = handler;
    this.#isAllSettled = isAllSettled;
  }

  /** The handler of the single attempts. */
  join(job: Job<unknown, unknown>): Promise<unknown> {
    return new Promise((resolve, reject) => this.#joiners.get(job)?.({ resolve, reject }));
  }

  /** Never rejects. A job whose data cannot be read fails without joining, and the others run without it. */
  async run(host: AttemptHost, jobs: readonly HeldJob[]): Promise<void> {
    const shares = new Map<HeldJob, Share>();
    let missing = jobs.length;
    const arrived = (job: HeldJob): void => {
      if (!this.#joiners.delete(job)) return;
      missing -= 1;
      if (missing === 0) detach(host.platform.timers, this.#call(host, jobs, shares));
    };
    await Promise.all(
      jobs.map((job) => {
        this.#joiners.set(job, (share) => {
          shares.set(job, share);
          arrived(job);
        });
        return runAttempt(host, job).then(() => arrived(job));
      }),
    );
  }

  /** No attempt ends before the handler, or the next job of its key could run beside it. */
  async #call(host: AttemptHost, jobs: readonly HeldJob[], shares: ReadonlyMap<HeldJob, Share>): Promise<void> {
    let common: HandlerOutcome | undefined;
    const decide = (job: HeldJob, method: string, outcome: HandlerOutcome): void => {
      if (common === undefined) {
        // "Fail the bad rows, insert the rest, complete all" must not lose the bad ones.
        if (!('error' in (job.lock.ownOutcome ?? {}))) job.lock.ownOutcome = outcome;
      } else {
        const message = `${method} has no effect on job ${job.id}, because the handler of its batch has ended; await all work in the handler`;
        host.report(new InvalidStateError(message), job);
      }
    };
    const batch = jobs
      .filter((job) => shares.has(job) && isLocked(job))
      .map((job) =>
        Object.assign(job, {
          fail: (error: unknown) => decide(job, 'fail', { error }),
          complete: (result: unknown) => decide(job, 'complete', { result }),
        }),
      );
    try {
      const count = batch.length;
      const returned = count > 0 ? await this.#handler(batch) : [];
      if (this.#isAllSettled) settleEach(batch, count, returned);
      else throwFirstRejection(returned);
      common = { result: undefined };
    } catch (error) {
      common = { error };
    }
    for (const [job, share] of shares) {
      const outcome = job.lock.ownOutcome ?? common;
      if ('error' in outcome) share.reject(outcome.error);
      else share.resolve(outcome.result);
    }
  }
}

/** `batch` is the handler's array, which it may have sorted. Throws unless all `count` jobs have an entry. */
function settleEach(batch: readonly HeldJob[], count: number, returned: unknown): void {
  const entries = (Array.isArray(returned) ? returned : []) as (PromiseSettledResult<unknown> | undefined)[];
  const settled = entries.filter((entry) => entry?.status === 'fulfilled' || entry?.status === 'rejected');
  if (settled.length !== count || entries.length !== count || batch.length !== count)
    throw new InvalidStateError(
      `with allSettled, the handler must return one outcome for each of its ${count} jobs, and leave them in their array; return Promise.allSettled(jobs.map(…))`,
    );
  for (const [index, { lock }] of batch.entries()) {
    const entry = entries[index] as PromiseSettledResult<unknown>;
    lock.ownOutcome ??= entry.status === 'rejected' ? { error: entry.reason } : { result: entry.value };
  }
}

/**
 * Without the `allSettled` option, a handler that returns `Promise.allSettled(…)` has not handled its failures. Their order need
 * not be that of the jobs. Some libraries reject with a string or a plain object.
 */
function throwFirstRejection(returned: unknown): void {
  const items = (Array.isArray(returned) ? returned : []) as (PromiseRejectedResult | { status: undefined } | null)[];
  for (const item of items) if (item?.status === 'rejected' && 'reason' in item) throw item.reason;
}
