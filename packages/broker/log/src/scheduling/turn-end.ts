/**
 * Calls all writers that got appends in this turn of the event loop, one directly after the other. In a turn with many bytes it
 * does so several times.
 */
import type { Timers } from '@ottla/base';
import { TURN_BYTES_MAX, TURN_LOG_BYTES_MAX } from '../limits.ts';

interface Waiter {
  turnEnded(): void;
}

export class TurnEnd {
  readonly #timers: Timers;
  #waiters: Waiter[] = [];
  #bytes = 0;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  add(waiter: Waiter): void {
    if (this.#waiters.push(waiter) === 1) this.#timers.soon(this.#callAll);
  }

  /** A writer that was added has these bytes more. */
  noteBytes(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes < Math.min(TURN_BYTES_MAX, this.#waiters.length * TURN_LOG_BYTES_MAX)) return;
    this.#bytes = 0;
    this.#timers.next(this.#callAll);
  }

  readonly #callAll = (): void => {
    const waiters = this.#waiters;
    this.#waiters = [];
    this.#bytes = 0;
    for (const waiter of waiters) waiter.turnEnded();
  };
}
