/** Lets requests take turns, so that those in work need a bounded amount of something, such as heap. */
import type { Timers } from '@ottla/base';
import { HttpError } from './http-error.ts';
import { httpTurnMsMax } from './limits.ts';

interface Waiting {
  readonly amount: number;
  start(): void;
}

export class Budget {
  readonly #total: number;
  readonly #timers: Timers;
  /** In the order of their arrival. */
  readonly #waiting = new Set<Waiting>();
  #used = 0;

  constructor(total: number, timers: Timers) {
    this.#total = total;
    this.#timers = timers;
  }

  /** Work that needs more than the total runs alone, and work that needs nothing never waits. Rejects with 503 after `httpTurnMsMax`. */
  async with<Result>(amount: number, work: () => Promise<Result>): Promise<Result> {
    if (amount > 0 && (this.#waiting.size > 0 || !this.#fits(amount))) await this.#turn(amount);
    else this.#used += amount;
    try {
      return await work();
    } finally {
      this.#used -= amount;
      this.#startWaiting();
    }
  }

  /** Takes 1, and gives it back after `holdMs` if the work takes longer. */
  briefly<Result>(holdMs: number, work: () => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const hold = (release: () => void): void => {
        const timer = this.#timers.after(holdMs, release);
        void (async () => work())()
          .then(resolve, reject)
          .finally(() => {
            timer.cancel();
            release();
          });
      };
      this.with(1, () => new Promise<void>(hold)).catch(reject);
    });
  }

  #fits(amount: number): boolean {
    return this.#used === 0 || this.#used + amount <= this.#total;
  }

  #turn(amount: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = this.#timers.after(httpTurnMsMax, () => {
        this.#waiting.delete(waiting);
        reject(new HttpError(503, 'nothing was done, because earlier requests took too long; try again'));
        this.#startWaiting();
      });
      const start = (): void => {
        timer.cancel();
        resolve();
      };
      const waiting = { amount, start };
      this.#waiting.add(waiting);
    });
  }

  #startWaiting(): void {
    for (const waiting of this.#waiting) {
      if (!this.#fits(waiting.amount)) return;
      this.#waiting.delete(waiting);
      this.#used += waiting.amount;
      waiting.start();
    }
  }
}
