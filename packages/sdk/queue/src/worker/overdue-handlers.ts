import type { Timer, Timers } from '@ottla/base';
import { detach } from '@ottla/client-core';
import type { HeldJob } from '../delivery/held-job.ts';
import { enter, isLocked } from '../delivery/job-phase.ts';

/**
 * Handlers that still run after their timeout. They take up no concurrency, but their outcome waits, because it would start the next
 * job of their key. It waits for one `lockDuration` at most, or a timeout could not end a hung attempt. That of a cancelled job waits
 * until the handler stops, as it does without a timeout.
 */
export class OverdueHandlers {
  readonly #timers: Timers;
  /** Each job with the function that sends its outcome. */
  readonly #entries = new Map<HeldJob, { send?: () => void; readonly timer: Timer }>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  get jobs(): HeldJob[] {
    return [...this.#entries.keys()];
  }

  add(job: HeldJob, handling: Promise<unknown>): void {
    const { lock } = job;
    if (!isLocked(job) || (lock.record?.key === null && lock.isCancelled !== true)) return;
    const timer = this.#timers.after(lock.lockMs, () => {
      if (lock.isCancelled !== true) this.release(job);
    });
    enter(job, 'overdue');
    this.#entries.set(job, { timer });
    detach(
      this.#timers,
      Promise.allSettled([handling]).then(() => this.release(job)),
    );
  }

  /** Keeps the outcome of one of the jobs until its release. */
  defer(job: HeldJob, send: () => void): void {
    const entry = this.#entries.get(job);
    if (entry !== undefined) entry.send = send;
  }

  release(job: HeldJob): void {
    const entry = this.#entries.get(job);
    this.#entries.delete(job);
    if (job.lock.phase === 'overdue') enter(job, 'running');
    entry?.timer.cancel();
    entry?.send?.();
  }
}
