/** An amount, such as bytes or requests, that asynchronous tasks share. They wait for their parts in the order of their calls. */
export class Budget {
  readonly #amount: number;
  readonly #waiting: { readonly amount: number; readonly begin: () => void }[] = [];
  #used = 0;

  constructor(amount: number) {
    this.#amount = amount;
  }

  /** Resolves with the function that returns the part. A part that exceeds the whole is granted when nothing else is. */
  take(amount: number): Promise<() => void> {
    const giveBack = (): void => {
      this.#used -= amount;
      this.#grant();
    };
    return new Promise((resolve) => {
      this.#waiting.push({ amount, begin: () => resolve(giveBack) });
      this.#grant();
    });
  }

  /** Runs `work` with its part. */
  async use<Result>(amount: number, work: () => Promise<Result>): Promise<Result> {
    const giveBack = await this.take(amount);
    try {
      return await work();
    } finally {
      giveBack();
    }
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
