import { assert } from '@ottla/base';
import type { WorkVerdict } from '@ottla/rpc';
import { messageCharsMax, outcomesPerMessageMax, unconfirmedCharsMax } from '../limits.ts';
import type { HeldJob } from './held-job.ts';
import { charsOf, type Outcome, type OutcomeDetails } from './outcome.ts';

/** The outcomes of a worker that are not in flight on a stream. */
export class OutcomeQueue {
  #unsent: Outcome[] = [];
  /** These are sent again after a pause. */
  readonly #toRetry: Outcome[] = [];
  /** The size of these outcomes and of those in flight, or more: only `measure` subtracts the confirmed ones. */
  #unconfirmedChars = 0;
  #isCongested = false;

  get isEmpty(): boolean {
    return this.#unsent.length + this.#toRetry.length === 0;
  }

  get hasUnsent(): boolean {
    return this.#unsent.length > 0;
  }

  /**
   * Whether the worker must start no job. The lock of a finished job is not renewed, so it would expire behind a growing backlog if
   * handlers returned results faster than a slow link or a proxy carries them.
   */
  get isCongested(): boolean {
    return this.#isCongested;
  }

  /** Equal outcomes of successive jobs become one range. */
  add(job: HeldJob, verdict: WorkVerdict, details?: OutcomeDetails): void {
    const last = this.#unsent[this.#unsent.length - 1];
    if (last?.verdict === verdict && follows(last, job) && hasDetails(last, details)) {
      last.jobs.push(job);
      return;
    }
    this.#unsent.push({ ...details, jobs: [job], verdict });
    if (details !== undefined) this.#unconfirmedChars += charsOf(details);
    this.#isCongested ||= this.#unconfirmedChars > unconfirmedCharsMax;
  }

  split(outcome: Outcome): void {
    assert(outcome.jobs.length > 1, 'an outcome is split only once');
    for (const job of outcome.jobs) this.#unsent.push({ ...outcome, jobs: [job], isAlone: true });
  }

  retryLater(outcome: Outcome): void {
    this.#toRetry.push(outcome);
  }

  /** Returns whether there were any. They go first, so that a job's checkpoint stays ahead of its end. */
  releaseRetries(): boolean {
    if (this.#toRetry.length === 0) return false;
    this.#unsent = [...this.#toRetry.splice(0), ...this.#unsent];
    return true;
  }

  /** The unsent outcomes that fit into one message. */
  takeMessage(): Outcome[] {
    const countMax = Math.min(this.#unsent.length, outcomesPerMessageMax);
    let count = 0;
    for (let chars = 0; count < countMax && chars < messageCharsMax; count += 1)
      chars += charsOf(this.#unsent[count] as Outcome);
    return this.#unsent.splice(0, count);
  }

  takeAll(): Outcome[] {
    return [...this.#unsent.splice(0), ...this.#toRetry.splice(0)];
  }

  /** Congestion lasts until the backlog is nearly gone, because the responses to inquiries wait behind it and end with their stream. */
  measure(inFlight: () => readonly Outcome[]): void {
    if (this.#unconfirmedChars <= messageCharsMax) return;
    const all = [...inFlight(), ...this.#toRetry, ...this.#unsent];
    this.#unconfirmedChars = all.reduce((sum, one) => sum + charsOf(one), 0);
    this.#isCongested &&= this.#unconfirmedChars > messageCharsMax;
  }
}

/** A range is sent as its first job and a length, so offset 8 of another partition would settle the wrong job after offset 7. */
function follows({ jobs, isAlone, isRepeated }: Outcome, job: HeldJob): boolean {
  if (isAlone === true || isRepeated === true) return false;
  const { partition, offset, attempt } = jobs[jobs.length - 1] as HeldJob;
  return partition === job.partition && offset === job.offset - 1 && attempt === job.attempt;
}

/** A value belongs to one job. */
function hasDetails(outcome: Outcome, details: OutcomeDetails | undefined): boolean {
  if ((outcome.value ?? details?.value) !== undefined) return false;
  return outcome.reason === details?.reason && outcome.delayMs === details?.delayMs && outcome.stack === details?.stack;
}
