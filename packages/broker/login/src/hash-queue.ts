/**
 * Runs one password hash at a time, because file I/O needs the same thread pool. Client addresses are served round robin, so a hash waits
 * for at most one from each other address.
 */
export class HashQueue {
  /** The waiting hashes by client address, in the order in which the addresses are served. */
  readonly #waiting = new Map<string, (() => Promise<void>)[]>();
  #isRunning = false;

  run<Result>(host: string, hash: () => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#waiting.getOrInsert(host, []).push(() => Promise.resolve().then(hash).then(resolve, reject));
      if (!this.#isRunning) void this.#work();
    });
  }

  async #work(): Promise<void> {
    this.#isRunning = true;
    // The iteration also visits the entries that are added during it.
    for (const [host, ofHost] of this.#waiting) {
      await ofHost.shift()?.();
      this.#waiting.delete(host);
      if (ofHost.length > 0) this.#waiting.set(host, ofHost);
    }
    this.#isRunning = false;
  }
}
