/**
 * Timers for periodic checks. To wake an idle process costs more than most checks. So they run at the multiples of their periods on the
 * monotonic clock: a check every 500 ms and ten checks every second then wake the process twice a second, and not twelve times.
 */
import { sharedTimerTasksPerTurnMax } from '../limits.ts';
import type { Clock } from '../ports/clock.ts';
import type { Timer, Timers } from '../ports/timers.ts';

/** The next multiple of the period. One within a millisecond is skipped, because the timer for it may have fired that much early. */
export function nextMultipleMs(nowMs: number, periodMs: number): number {
  return (Math.floor((nowMs + 1) / periodMs) + 1) * periodMs;
}

/**
 * Timers that fire at the next multiple of their delay. So the first pause can be much shorter than the delay.
 *
 * @example
 * const checks = repeat(alignedTimers(timers, clock), 1000, () => checkAll());
 */
export function alignedTimers(timers: Pick<Timers, 'after'>, clock: Pick<Clock, 'monotonicMs'>): Pick<Timers, 'after'> {
  return {
    after: (periodMs, fire) => {
      const nowMs = clock.monotonicMs();
      return timers.after(nextMultipleMs(nowMs, periodMs) - nowMs, fire);
    },
  };
}

/** The tasks that are due at one time. They are objects, because one function may be added twice. */
interface Slot {
  readonly tasks: Set<{ readonly fire: () => void }>;
  readonly timer: Timer;
}

/** For the checks that each queue or worker has. All tasks that are due at the same time share one timer. */
export class SharedTimers {
  readonly #timers: Pick<Timers, 'after' | 'soon'>;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** By their time. Each has a task, and its timer has not fired. */
  readonly #slots = new Map<number, Slot>();

  constructor(timers: Pick<Timers, 'after' | 'soon'>, clock: Pick<Clock, 'monotonicMs'>) {
    this.#timers = timers;
    this.#clock = clock;
  }

  /** Calls `fire` once, at the next multiple of the period. */
  aligned(periodMs: number, fire: () => void): Timer {
    return this.at(nextMultipleMs(this.#clock.monotonicMs(), periodMs), fire);
  }

  /** Calls `fire` once, at this time of the monotonic clock. */
  at(dueMs: number, fire: () => void): Timer {
    const slot = this.#slots.get(dueMs) ?? this.#open(dueMs);
    const task = { fire };
    slot.tasks.add(task);
    return {
      cancel: () => {
        slot.tasks.delete(task);
        if (slot.tasks.size > 0 || this.#slots.get(dueMs) !== slot) return;
        slot.timer.cancel();
        this.#slots.delete(dueMs);
      },
    };
  }

  #open(dueMs: number): Slot {
    const tasks: Slot['tasks'] = new Set();
    const timer = this.#timers.after(dueMs - this.#clock.monotonicMs(), () => {
      this.#slots.delete(dueMs);
      this.#run(tasks);
    });
    const slot = { tasks, timer };
    this.#slots.set(dueMs, slot);
    return slot;
  }

  #run(tasks: Slot['tasks']): void {
    let left = sharedTimerTasksPerTurnMax;
    try {
      for (const task of tasks) {
        tasks.delete(task);
        task.fire();
        left -= 1;
        if (left === 0) break;
      }
    } finally {
      // A program that embeds a node may survive an uncaught exception. The other tasks must not be lost with it.
      if (tasks.size > 0) this.#timers.soon(() => this.#run(tasks));
    }
  }
}
