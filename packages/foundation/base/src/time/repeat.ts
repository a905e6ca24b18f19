import type { Timer, Timers } from '../ports/timers.ts';

/** A pause without an end. The repeater then has no timer until `wake` or `reschedule` is called. */
export const untilWoken: number = Number.POSITIVE_INFINITY;

/** One run. If it returns a number, that is the pause before the next run. It must not reject. */
export type RepeatedWork = (() => number | Promise<number>) | (() => void | Promise<void>);

/**
 * Runs `work` after `pauseMs`, and again after each further pause, until `stop`. Runs never overlap: if `work` returns a promise, the next
 * pause begins when that resolves. For a steady rate, let `work` start its calls without returning their promise.
 *
 * @example
 * const checks = repeat(timers, 1000, () => checkAll());
 *
 * // Has a timer only while there are reports to send.
 * const sender = repeat(timers, untilWoken, async () => ((await sendReports()) ? untilWoken : retryMs));
 * sender.wake(0);
 */
export function repeat(timers: Pick<Timers, 'after'>, pauseMs: number, work: RepeatedWork): Repeater {
  return new Repeater(timers, pauseMs, work);
}

export type { Repeater };

class Repeater {
  readonly #timers: Pick<Timers, 'after'>;
  readonly #pauseMs: number;
  readonly #work: RepeatedWork;
  /** Set only between two runs, and only if the next one is planned. */
  #timer: Timer | undefined;
  /** Set only during a run. It keeps the calls of `wake` and `reschedule` until the end of the run. */
  #run: { wakeMs?: number; rescheduledMs?: number } | undefined;
  #isStopped = false;

  constructor(timers: Pick<Timers, 'after'>, pauseMs: number, work: RepeatedWork) {
    this.#timers = timers;
    this.#pauseMs = pauseMs;
    this.#work = work;
    this.reschedule(pauseMs);
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Plans a run after `delayMs`, unless one is planned. During a run, it takes effect if that run ends with `untilWoken`. */
  wake(delayMs: number): void {
    if (this.#run !== undefined) this.#run.wakeMs ??= delayMs;
    else if (this.#timer === undefined) this.reschedule(delayMs);
  }

  /** Replaces the planned run by one after `delayMs`. During a run, it replaces the pause after that run. */
  reschedule(delayMs: number): void {
    if (this.#run !== undefined) {
      this.#run.rescheduledMs = delayMs;
      return;
    }
    this.#timer?.cancel();
    this.#timer = undefined;
    if (!this.#isStopped && delayMs !== untilWoken) this.#timer = this.#timers.after(delayMs, () => this.#beginRun());
  }

  /** No run starts after this call, whatever else is called. A run in progress is not interrupted. */
  stop(): void {
    this.#isStopped = true;
    this.reschedule(untilWoken);
  }

  #beginRun(): void {
    this.#timer = undefined;
    this.#run = {};
    let result: unknown;
    try {
      result = this.#work();
    } finally {
      // A program that embeds a node may survive an uncaught exception. The node's heartbeats must not end with it.
      if (typeof result === 'object') void Promise.resolve(result).then((settled) => this.#endRun(settled));
      else this.#endRun(result);
    }
  }

  #endRun(result: unknown): void {
    const { wakeMs = untilWoken, rescheduledMs } = this.#run ?? {};
    const pauseMs = rescheduledMs ?? (typeof result === 'number' ? result : this.#pauseMs);
    this.#run = undefined;
    this.reschedule(pauseMs === untilWoken ? wakeMs : pauseMs);
  }
}
