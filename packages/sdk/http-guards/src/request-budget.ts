/** Lets HTTP requests take turns, so that those in progress need a bounded amount of something, such as heap. */
import { Budget, type Timers } from '@ottla/base';
import { HttpError } from './http-error.ts';
import { httpTurnMsMax } from './limits.ts';

/** A `Budget` that a request waits for only up to `httpTurnMsMax`. Then it is rejected with status 503. */
export class RequestBudget {
  readonly #budget: Budget;
  readonly #timers: Timers;

  constructor(total: number, timers: Timers) {
    this.#budget = new Budget(total);
    this.#timers = timers;
  }

  /** Work that needs more than the total runs alone, and work that needs nothing never waits. */
  async with<Result>(amount: number, work: () => Promise<Result>): Promise<Result> {
    if (amount === 0) return work();
    const giveBack = await this.#take(amount);
    try {
      return await work();
    } finally {
      giveBack();
    }
  }

  /** Takes 1, and gives it back after `holdMs` if the work takes longer. So one slow request does not block the others. */
  async briefly<Result>(holdMs: number, work: () => Promise<Result>): Promise<Result> {
    const giveBack = await this.#take(1);
    let isHeld = true;
    const release = (): void => {
      if (isHeld) giveBack();
      isHeld = false;
    };
    const timer = this.#timers.after(holdMs, release);
    try {
      return await work();
    } finally {
      timer.cancel();
      release();
    }
  }

  async #take(amount: number): Promise<() => void> {
    const wait = new AbortController();
    const timer = this.#timers.after(httpTurnMsMax, () => wait.abort());
    try {
      return await this.#budget.take(amount, wait.signal);
    } catch {
      throw new HttpError(503, 'nothing was done, because earlier requests took too long; try again');
    } finally {
      timer.cancel();
    }
  }
}
