/** Calls all writers that got appends in this turn of the event loop, one directly after the other. */
import type { Timers } from '@ottla/base';

interface Waiter {
  turnEnded(): void;
}

export class TurnEnd {
  readonly #timers: Timers;
  #waiters: Waiter[] = [];

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  add(waiter: Waiter): void {
    if (this.#waiters.push(waiter) === 1) this.#timers.soon(this.#callAll);
  }

  readonly #callAll = (): void => {
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const waiter of waiters) waiter.turnEnded();
  };
}
