import type { Timer } from '@ottla/base';
import { blockedLoopAdvice, type ClientPlatform, InvalidStateError } from '@ottla/client-core';
import { WorkVerdict } from '@ottla/rpc';
import { lockCheckMs } from '../limits.ts';
import type { HeldJob } from './held-job.ts';
import { endLock, hasStarted, isLocked } from './job-phase.ts';
import type { LeaderStreams } from './leader-streams.ts';

interface LockWatchParts {
  readonly platform: ClientPlatform;
  readonly queue: string;
  /** Undefined until the queue is set up. */
  streams(): LeaderStreams | undefined;
  /** The worker must call `check` with its jobs. */
  checkIsDue(): void;
  report(error: Error, job: HeldJob): void;
}

/** Renews the locks of a worker in time, and reports those that are lost. */
export class LockWatch {
  readonly #parts: LockWatchParts;
  #timer: Timer | undefined;
  /** When `#timer` fires; Infinity if no check is scheduled. */
  #checkDueMs = Infinity;
  /** The longest delay of a recent check, and when that check has run. */
  #block = { lateMs: 0, endMs: -Infinity };

  constructor(parts: LockWatchParts) {
    this.#parts = parts;
  }

  /** Schedules the next check, unless there is one. */
  schedule(): void {
    if (this.#checkDueMs < Infinity) return;
    const { clock, timers } = this.#parts.platform;
    this.#checkDueMs = clock.monotonicMs() + lockCheckMs;
    this.#timer = timers.after(lockCheckMs, () => this.#parts.checkIsDue());
  }

  cancel(): void {
    this.#timer?.cancel();
    this.#checkDueMs = Infinity;
  }

  check(jobs: readonly HeldJob[], nowMs: number): void {
    this.#noteBlock(nowMs);
    for (const job of jobs) {
      const { untilMs, renewAtMs } = job.lock;
      if (!isLocked(job)) continue;
      if (nowMs >= untilMs) this.reportLost(job, WorkVerdict.renew);
      else if (nowMs >= renewAtMs) this.renew(job);
    }
  }

  /** Does nothing if the lock is over, or if a renewal is in flight or disabled. */
  renew(job: HeldJob): void {
    if (!isLocked(job) || job.lock.renewal !== 'none') return;
    job.lock.renewal = 'sent';
    this.#parts.streams()?.send(job, WorkVerdict.renew);
  }

  reportLost(job: HeldJob, verdict: WorkVerdict): void {
    const isRenewal = verdict === WorkVerdict.renew;
    if (verdict === WorkVerdict.putBack || verdict === WorkVerdict.gap || (isRenewal && !isLocked(job))) return;
    endLock(job);
    this.#parts.streams()?.giveUp(job);
    if (isRenewal && !hasStarted(job)) return;
    const what = isRenewal ? 'its lock is lost' : 'its outcome was not confirmed while it was locked';
    this.#noteBlock(this.#parts.platform.clock.monotonicMs());
    const { lateMs, endMs } = this.#block;
    const advice = endMs >= job.lock.renewAtMs ? blockedLoopAdvice(lateMs, job.lock.lockMs, 'lockDuration') : '';
    const error = new InvalidStateError(`job ${job.id} of ${this.#parts.queue} may run again: ${what}${advice}`);
    // `onError` must not count a second death for a failure that was not confirmed.
    job.isDead = false;
    job.lock.outcomeSpan?.fail(error);
    job.abort(error);
    if (job.lock.isCancelled !== true) this.#parts.report(error, job);
  }

  /** A block is replaced by a longer one, or by any other once as much time has passed as it took. */
  #noteBlock(nowMs: number): void {
    const lateMs = nowMs - this.#checkDueMs;
    if (lateMs > lockCheckMs && lateMs >= this.#block.lateMs - (nowMs - this.#block.endMs))
      this.#block = { lateMs, endMs: nowMs };
  }
}
