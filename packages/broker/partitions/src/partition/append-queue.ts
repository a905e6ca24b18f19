/** Keeps the appends of a partition in order while the worker pool prepares some of their batches. */
export class AppendQueue {
  #last: Promise<void> = Promise.resolve();
  #waiting = 0;

  /** Whether an append can happen immediately, because no earlier one waits. */
  get isFree(): boolean {
    return this.#waiting === 0;
  }

  /** Resolves after all earlier appends. Later ones wait until the returned function is called. */
  hold(): Promise<() => void> {
    return new Promise((resolve) => {
      const released = new Promise<void>((release) => this.add(undefined, () => resolve(release)));
      this.add(released, () => undefined);
    });
  }

  /** Calls `append` with the prepared batch after all earlier appends. `prepared` never rejects. */
  add<Prepared>(prepared: Promise<Prepared> | Prepared, append: (prepared: Prepared) => void): void {
    this.#waiting += 1;
    const before = this.#last;
    const appended = async (): Promise<void> => {
      const batch = await prepared;
      await before;
      this.#waiting -= 1;
      append(batch);
    };
    this.#last = appended();
  }
}
