/** Runs one handler for several jobs. Each job has an ordinary attempt, which waits for its share of that call. */
import { detach, InvalidStateError } from '@ottla/client-core';
import { type AttemptHost, runAttempt } from './attempt.ts';
import type { HandlerOutcome, HeldJob } from './held-job.ts';
import type { BatchHandler, Job } from './job.ts';

interface Share {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

export class BatchRunner {
  readonly #handler: BatchHandler<unknown, unknown>;
  readonly #joiners = new Map<Job<unknown, unknown>, (share: Share) => void>();

  constructor(handler: BatchHandler<unknown, unknown>) {
    this.#handler = handler;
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
      .filter((job) => shares.has(job) && !job.lock.isOver)
      .map((job) =>
        Object.assign(job, {
          fail: (error: unknown) => decide(job, 'fail', { error }),
          complete: (result: unknown) => decide(job, 'complete', { result }),
        }),
      );
    try {
      const returned = batch.length > 0 ? await this.#handler(batch) : undefined;
      const rejection = rejectionIn(returned);
      if (rejection !== undefined) throw rejection.reason;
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

/**
 * A handler that returns `Promise.allSettled(…)` has not handled its failures. Their order need not be that of the jobs. Some libraries
 * reject with a string or a plain object.
 */
function rejectionIn(returned: unknown): PromiseRejectedResult | undefined {
  const items = (Array.isArray(returned) ? returned : []) as (PromiseRejectedResult | { status: undefined } | null)[];
  return items.find((item): item is PromiseRejectedResult => item?.status === 'rejected' && 'reason' in item);
}
