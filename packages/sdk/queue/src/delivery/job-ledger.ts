import { OffsetMap } from '@ottla/base';
import { type WorkInquiry, type WorkOutcome, WorkVerdict } from '@ottla/rpc';
import { outcomesPerMessageMax, unsettledJobsMax } from '../limits.ts';
import type { HeldJob } from './held-job.ts';
import { endLock, hasStarted } from './job-phase.ts';

/** An attempt that has started, and whose outcome the worker has stopped sending. */
interface Unsettled {
  readonly attempt: number;
  /** Set if the handler has postponed the job. */
  readonly delayMs: number | undefined;
}

/**
 * The jobs of one partition that a worker must not deny when a node asks. A denied job is delivered again with the same attempt,
 * so the denial of a started one would run `attempts: 1` twice.
 */
export class JobLedger {
  /** By offset, from the delivery until the worker has nothing more to send about the job. */
  readonly #held = new OffsetMap<HeldJob>();
  /** No time ends these entries: after an outage of any length, the next leader locks the jobs again. */
  readonly #unsettled = new Map<number, Unsettled>();
  /** Entries up to this offset were dropped from `#unsettled`. */
  #forgottenOffset = -1;

  /** False if the worker has started this very attempt. A reservation that has expired can come again while its first copy is here. */
  admit(job: HeldJob): boolean {
    const earlier = this.#held.get(job.offset);
    if (earlier !== undefined && !hasStarted(earlier)) endLock(earlier);
    else if (job.lock.isReserved && earlier?.attempt === job.attempt && earlier.lock.postponedMs === undefined)
      return false;
    this.#held.set(job.offset, job);
    if (this.#unsettled.size > 0) this.#unsettled.delete(job.offset);
    return true;
  }

  has(job: HeldJob): boolean {
    return this.#held.get(job.offset) === job;
  }

  /** The outcome of the job is replicated. */
  settle(job: HeldJob): void {
    job.lock.saves?.end();
    if (this.has(job)) this.#held.delete(job.offset);
  }

  /** The worker sends nothing more about the job, which may still be locked. */
  giveUp(job: HeldJob): void {
    job.lock.saves?.end();
    if (!this.has(job)) return;
    const { offset, attempt, lock } = job;
    this.#held.delete(offset);
    if (hasStarted(job)) this.#unsettled.set(offset, { attempt, delayMs: lock.postponedMs });
    if (this.#unsettled.size <= unsettledJobsMax) return;
    const oldest = this.#unsettled.keys().next().value as number;
    this.#unsettled.delete(oldest);
    this.#forgottenOffset = Math.max(this.#forgottenOffset, oldest);
  }

  /** Returns the jobs whose attempt must not count. The node asks again about those that do not fit into one message. */
  outcomesFor({ partition, ranges, lockedBeforeMs }: WorkInquiry): WorkOutcome[] {
    const outcomes: WorkOutcome[] = [];
    for (const { startOffset, endOffset, attempt } of ranges)
      for (let offset = startOffset; offset < endOffset && outcomes.length < outcomesPerMessageMax; offset += 1) {
        if (offset <= this.#forgottenOffset || this.#held.get(offset) !== undefined) continue;
        const unsettled = this.#unsettled.get(offset);
        const range = { partition, startOffset: offset, endOffset: offset + 1, attempt, lockedBeforeMs, reason: '' };
        if (unsettled?.attempt !== attempt) outcomes.push({ ...range, verdict: WorkVerdict.putBack });
        else if (unsettled.delayMs !== undefined)
          outcomes.push({ ...range, verdict: WorkVerdict.postpone, delayMs: unsettled.delayMs });
      }
    return outcomes;
  }
}
