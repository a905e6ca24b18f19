/** What a worker tells a node about its jobs, and what follows from the node's response. */
import { ErrorCode } from '@ottla/base';
import { type WorkOutcome, WorkVerdict } from '@ottla/rpc';
import { type CheckpointSave, checkpointRefusals } from './checkpoint-saves.ts';
import type { HeldJob } from './held-job.ts';
import { isLocked } from './job-phase.ts';

/** What accompanies a verdict; see `WorkOutcome`. */
export type OutcomeDetails = Partial<Pick<WorkOutcome, 'reason' | 'stack' | 'delayMs' | 'value'>> & {
  /** The call that waits for a checkpoint. */
  readonly save?: CheckpointSave;
};

/** The verdict of the worker on successive jobs. */
export interface Outcome extends OutcomeDetails {
  readonly jobs: HeldJob[];
  readonly verdict: WorkVerdict;
  /** It is sent apart from the outcomes of other jobs. */
  readonly isAlone?: boolean;
  /** It was sent before, and may have been applied. */
  readonly isRepeated?: boolean;
}

/** The size of the texts of an outcome. */
export function charsOf({ value, reason, stack }: OutcomeDetails): number {
  return (value?.length ?? 0) + (reason?.length ?? 0) + (stack?.length ?? 0);
}

/** Whether the job stays locked after this verdict. */
export function keepsLock(verdict: WorkVerdict): boolean {
  return verdict === WorkVerdict.renew || verdict === WorkVerdict.begin || verdict === WorkVerdict.checkpoint;
}

/** The last progress of a job is also sent if its handler has returned in the same turn. */
export function isNeeded({ verdict, jobs, value, save }: Outcome): boolean {
  if (save !== undefined) return jobs[0]?.lock.saves?.isLatest(save) === true;
  return !keepsLock(verdict) || jobs.some((job) => (value === undefined ? isLocked(job) : value === job.lock.progress));
}

export type Settlement =
  | 'confirmed'
  /** The node has stored or refused a checkpoint, and the lock is not affected. */
  | 'saveEnded'
  /** The node refuses a whole range if one of its locks has expired, so each job is sent again alone. */
  | 'split'
  | 'lost'
  /** A postponement is not repeated, because the next delivery has the same attempt. If it was not stored, the node asks about the job. */
  | 'notPostponed'
  | 'renewalDisabled'
  | 'progressDropped'
  | 'repeat';

/** A code of undefined: the stream has ended, and the outcome may be stored or not. `lockMs` is from the response. */
export function settlementOf(outcome: Outcome, code: number | undefined, nowMs: number, lockMs: number): Settlement {
  const { jobs, verdict, save, value, isRepeated } = outcome;
  if (save !== undefined && (code === ErrorCode.NONE || checkpointRefusals.has(code))) return 'saveEnded';
  if (code === ErrorCode.NONE) return 'confirmed';
  if (code === ErrorCode.INVALID_RECORD_STATE) {
    if (jobs.length > 1) return 'split';
    if (verdict === WorkVerdict.postpone) return 'notPostponed';
    // The first copy was applied, and only its confirmation was lost.
    const wasApplied = isRepeated === true && !keepsLock(verdict) && isWithinLock(jobs[0] as HeldJob, nowMs, lockMs);
    return wasApplied ? 'confirmed' : 'lost';
  }
  if (code === ErrorCode.INVALID_REQUEST) {
    if (verdict !== WorkVerdict.renew) return 'lost';
    return value === undefined ? 'renewalDisabled' : 'progressDropped';
  }
  return verdict === WorkVerdict.postpone && code !== ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
    ? 'notPostponed'
    : 'repeat';
}

/** Whether only an outcome of this worker can have ended the lock. A new leader would apply a `lockMs` that was lowered. */
export function isWithinLock({ lock }: HeldJob, nowMs: number, lockMs: number = lock.lockMs): boolean {
  return lock.group.knowsWorkers === true && nowMs < lock.untilMs && lockMs >= lock.lockMs;
}
