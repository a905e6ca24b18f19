/** The part of `AbortSignal` that this package needs, which has no types of Node. */
export interface CancelSignal {
  readonly aborted: boolean;
  addEventListener(event: 'abort', listener: () => void): void;
  removeEventListener(event: 'abort', listener: () => void): void;
}

/** An amount, such as bytes or requests, that asynchronous tasks share. They wait for their parts in the order of their calls. */
export class Budget {
  readonly #amount: number;
  readonly #waiting: { readonly amount: number; readonly begin: () => void }[] = [];
  #used = 0;

  constructor(amount: number) {
    this.#amount = amount;
  }

  /**
   * Waits until `amount` is free, and resolves with a function that gives it back. An amount above the whole budget is granted when nothing
   * else is taken. Rejects if the signal is aborted first.
   */
  take(amount: number, signal?: CancelSignal): Promise<() => void> {
    const giveBack = (): void => {
      this.#used -= amount;
      this.#grant();
    };
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        this.#waiting.splice(this.#waiting.indexOf(waiter), 1);
        reject(new Error('the wait was cancelled'));
        this.#grant();
      };
      const begin = (): void => {
        signal?.removeEventListener('abort', leave);
        resolve(giveBack);
      };
      const waiter = { amount, begin };
      signal?.addEventListener('abort', leave);
      this.#waiting.push(waiter);
      if (signal?.aborted === true) leave();
      else this.#grant();
    });
  }

  /** Runs `work` with its part. */
  use<Result>(amount: number, work: () => Promise<Result>, signal?: CancelSignal): Promise<Result> {
    return this.take(amount, signal).then((giveBack) =>
      new Promise<Result>((resolve) => resolve(work())).finally(giveBack),
    );
  }

  #grant(): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      if (this.#used > 0 && this.#used + next.amount > this.#amount) return;
      this.#waiting.shift();
      this.#used += next.amount;
      next.begin();
    }
  }
}
