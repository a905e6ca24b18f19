/** Lets the shell wait for a state of the pure core. */

export class Conditions {
  readonly #waiting = new Map<() => void, () => boolean>();

  /** Resolves when the condition holds, now or at a call of `check`. */
  until(holds: () => boolean): Promise<void> {
    if (holds()) return Promise.resolve();
    return new Promise((resolve) => {
      this.#waiting.set(resolve, holds);
    });
  }

  /** The state has changed. */
  check(): void {
    if (this.#waiting.size === 0) return;
    for (const [resolve, holds] of this.#waiting) {
      if (!holds()) continue;
      this.#waiting.delete(resolve);
      resolve();
    }
  }
}
