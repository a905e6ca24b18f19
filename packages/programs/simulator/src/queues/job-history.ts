/** What the clients of a queue with options have seen, and its rules. Times are monotonic, because the wall clock jumps. */
import type { JobEvent, JobStatus, NewJob } from '@ottla/queue';
import type { Violation } from '../checkers/violation.ts';

export const rateLimit = { max: 8, per: 200 } as const;
export const keyRateLimit = { max: 3, per: 500 } as const;

/** A job, from before its `add` on. Its data is its name. */
export interface TrackedJob {
  readonly options: NewJob<string> & { readonly at: number | undefined; readonly attempts: number };
  readonly sentMs: number;
  readonly attempts: JobAttempt[];
  /** Known once the job is acknowledged, and its transaction committed. */
  id?: string;
  isAborted?: boolean;
  /** The calls that were sent for it, whatever their result. */
  readonly requested: Set<'cancel' | 'promote' | 'redrive'>;
  /** When `cancel` has confirmed. */
  cancelledMs?: number;
  /** When `cancel` with `active` has confirmed. An attempt whose delivery was in flight may still begin, but no later one. */
  abortedMs?: number;
  /** What `result` has returned during the faults. */
  awaited?: unknown;
  /** The job's status in each final read. */
  readonly ends: (JobStatus | undefined)[];
}

export interface JobAttempt {
  readonly job: TrackedJob;
  readonly offset: number;
  readonly attempt: number;
  readonly beganMs: number;
  /** The highest wall time until then. */
  readonly wallMs: number;
  endedMs: number;
  /** The value that the handler returned, which is unique to this attempt. */
  result?: string;
}

type Violate = (invariant: string, job: TrackedJob, message: string) => void;

export class JobHistory {
  /** By name. */
  readonly jobs: Map<string, TrackedJob> = new Map();
  /** In the order of their beginning. */
  readonly attempts: JobAttempt[] = [];
  /** The ends that one listener has got, by the id of the job. */
  readonly events: Map<string, (JobEvent & { readonly seenMs: number })[]> = new Map();
  /** Found by the clients themselves. */
  readonly violations: Violation[] = [];
  highestWallMs = 0;

  /** Registers a job that is about to be added, and gives it its name. */
  track(options: Omit<TrackedJob['options'], 'data'>, sentMs: number): TrackedJob {
    const data = `job ${this.jobs.size}`;
    const job: TrackedJob = { options: { data, ...options }, sentMs, attempts: [], requested: new Set(), ends: [] };
    this.jobs.set(data, job);
    return job;
  }

  /** Returns all violations. A `keyConcurrency` of 1 means order by key. */
  check(keyConcurrency: number): Violation[] {
    const violations = [...this.violations];
    const violate: Violate = (invariant, { options, id }, message) =>
      void violations.push({ invariant, message: `job ${id} ${JSON.stringify(options)} ${message}` });
    for (const [index, attempt] of this.attempts.entries()) {
      checkAttempt(attempt, violate);
      checkRate(attempt, this.attempts.slice(0, index), violate);
      checkNeighbours(attempt, this.attempts.slice(0, index), keyConcurrency, violate);
    }
    for (const job of this.jobs.values()) for (const end of job.ends) this.#checkEnd(job, end, violate);
    return violations;
  }

  /** Checks that the job's final status agrees with its events, its cancellation, its failures and the result that clients saw. */
  #checkEnd(job: TrackedJob, end: JobStatus | undefined, violate: Violate): void {
    const events = this.events.get(job.id ?? '') ?? [];
    const type = end?.state === 'dead' ? 'failed' : end?.state;
    const endsMax = 1 + Number(job.requested.has('redrive')) + Number(job.requested.has('cancel'));
    if (events.at(-1)?.type !== type || events.length > endsMax)
      violate('job-events', job, `is ${end?.state}, and had the events ${events.map((event) => event.type).join()}`);
    if ((job.cancelledMs ?? job.abortedMs) !== undefined && type !== 'cancelled')
      violate('cancelled-job', job, `is ${type}`);
    if (job.attempts.filter(({ beganMs }) => beganMs > (job.abortedMs ?? Infinity)).length > 1)
      violate('cancelled-job', job, 'has run again');
    const lastFailure = end?.failures?.at(-1);
    if (end?.state === 'dead' && (lastFailure?.attempt !== end.attempts || lastFailure.error !== end.error))
      violate('job-failures', job, `is dead with "${end.error}", and has the failures ${JSON.stringify(end.failures)}`);
    if (end?.state === 'completed') {
      const seen = [job.attempts.at(-1)?.result, job.awaited ?? end.result, events.at(-1)?.result];
      if (end.result === undefined || seen.some((result) => result !== end.result))
        violate(
          'job-result',
          job,
          `has the result ${JSON.stringify(end.result)}, and clients saw ${JSON.stringify(seen)}`,
        );
    } else if (end?.state === 'duplicate') {
      const [original] = this.events.get(end.duplicateOf ?? '') ?? [];
      if (original === undefined || original.customId !== job.options.customId || original.seenMs < job.sentMs)
        violate('wrong-duplicate', job, `was dropped for ${JSON.stringify(original)}`);
    } else if (type === 'cancelled' ? !job.requested.has('cancel') : end?.state !== 'dead')
      violate('lost-job', job, `is ${end?.state}`);
  }
}

function checkAttempt({ job, attempt, beganMs, wallMs }: JobAttempt, violate: Violate): void {
  if (job.isAborted === true) violate('aborted-job', job, 'has run');
  if (beganMs > (job.cancelledMs ?? Infinity)) violate('cancelled-job', job, `has run at ${beganMs}`);
  if (attempt > job.options.attempts) violate('too-many-attempts', job, `had attempt ${attempt}`);
  if (wallMs < (job.options.at ?? 0) && !job.requested.has('promote'))
    violate('early-job', job, `has run at ${wallMs}`);
}

/**
 * Checks the queue's rate limit on the jobs that were added since this one: all were acquired since then, however late they arrived.
 * Two more windows are allowed: the one that was open at that moment, and the one before, whose permits may have been in flight.
 */
function checkRate({ job, beganMs }: JobAttempt, earlier: readonly JobAttempt[], violate: Violate): void {
  const count = 1 + earlier.filter((other) => other.job.sentMs >= job.sentMs).length;
  const spanMs = beganMs - job.sentMs;
  if (count > rateLimit.max * (2 + Math.ceil(spanMs / rateLimit.per)))
    violate('queue-rate', job, `was attempt ${count} within ${spanMs} ms`);
}

/** Checks an attempt against earlier ones: one holder for each job or custom id, and the concurrency, order and rate of its key. */
function checkNeighbours(
  one: JobAttempt,
  earlier: readonly JobAttempt[],
  keyConcurrency: number,
  violate: Violate,
): void {
  const { job, beganMs } = one;
  const { key, customId } = job.options;
  const isRunning = ({ endedMs }: JobAttempt): boolean => endedMs > beganMs;
  const isTwin = (other: JobAttempt): boolean =>
    other.job === job || (customId !== undefined && other.job.options.customId === customId);
  if (earlier.some((other) => isRunning(other) && isTwin(other)))
    violate('two-holders', job, `began at ${beganMs} beside its twin`);
  if (key === undefined) return;
  const ofKey = earlier.filter((other) => other.job.options.key === key);
  if (ofKey.filter(isRunning).length >= keyConcurrency) violate('key-concurrency', job, `began at ${beganMs}`);
  if (keyConcurrency === 1 && !job.requested.has('redrive') && ofKey.some(({ offset }) => offset > one.offset))
    violate('key-order', job, `began at ${beganMs} after a later job`);
  // The attempts that were on their way at the beginning of a span were counted in earlier windows.
  const countMax = (spanMs: number): number =>
    keyRateLimit.max * (1 + Math.ceil(spanMs / keyRateLimit.per)) + keyConcurrency;
  if (ofKey.some((other, index) => ofKey.length - index + 1 > countMax(beganMs - other.beganMs)))
    violate('key-rate', job, `began at ${beganMs}`);
}
