/**
 * The states of a job from its delivery until its worker has decided its outcome.
 *
 * ```
 *   renewing <--> waiting --> starting --> running <--> overdue
 *       |            |            |           |            |
 *       +------------+------------+           +------------+
 *                    v                              v
 *                 returned                        ended
 * ```
 */
import { assert } from '@ottla/base';

export type JobPhase =
  /** Delivered, and waiting for a free handler. */
  | 'waiting'
  /** The lock may be short or lost, so no handler may start until the node has renewed it. */
  | 'renewing'
  /** The job has one of the worker's slots. A reserved job stays here until the node has confirmed its start. */
  | 'starting'
  | 'running'
  /** The handler still runs after its timeout, and the outcome waits for it. */
  | 'overdue'
  /** Given back or lost before any handler has seen it. */
  | 'returned'
  /** The attempt has its outcome, or has lost its lock. A handler that ignores its signal may still run. */
  | 'ended';

/** Only the functions of this file assign `phase`. */
export interface PhasedJob {
  readonly lock: { phase: JobPhase };
}

type LockedPhase = Exclude<JobPhase, 'returned' | 'ended'>;

const predecessors: Readonly<Record<LockedPhase, readonly JobPhase[]>> = {
  waiting: ['renewing'],
  renewing: ['waiting'],
  starting: ['waiting'],
  running: ['starting', 'overdue'],
  overdue: ['running'],
};

export function enter({ lock }: PhasedJob, phase: LockedPhase): void {
  assert(predecessors[phase].includes(lock.phase), 'a job changes its phase along the arrows of the diagram');
  lock.phase = phase;
}

/** A lock can end in any phase, and twice: an outcome is sent, and the node then refuses it. */
export function endLock(job: PhasedJob): void {
  job.lock.phase = hasStarted(job) ? 'ended' : 'returned';
}

/** Whether the worker may still give the job an outcome. */
export function isLocked({ lock: { phase } }: PhasedJob): boolean {
  return phase !== 'returned' && phase !== 'ended';
}

export function hasStarted({ lock: { phase } }: PhasedJob): boolean {
  return phase === 'running' || phase === 'ended' || phase === 'overdue';
}
