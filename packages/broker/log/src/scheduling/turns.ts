/**
 * Yields to other work after a fixed number of steps, so that a loop over thousands of logs does not block the event
 * loop.
 */
import type { Timers } from '@ottla/base';

export class Turns {
  readonly #timers: Timers;
  readonly #piecesMax: number;
  #pieces = 0;

  constructor(timers: Timers, piecesMax: number) {
    this.#timers = timers;
    this.#piecesMax = piecesMax;
  }

  /**
   * Await this before each step. It is undefined while the current turn continues; otherwise it resolves in a later
   * turn.
   */
  next(): Promise<void> | undefined {
    this.#pieces += 1;
    if (this.#pieces <= this.#piecesMax) return undefined;
    return new Promise((resolve) => {
      this.#timers.soon(() => {
        this.#pieces = 0;
        resolve();
      });
    });
  }
}
