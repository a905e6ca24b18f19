import { coordinatorsLoadedAtOnceMax } from '../limits.ts';

/**
 * Loads a few coordinators at a time, in the order in which they ask. If a node becomes the leader of many partitions at
 * once, the first ones respond early, and the event loop stays free for other work.
 */
export class LoadQueue {
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  async run<Result>(load: () => Promise<Result>): Promise<Result> {
    if (this.#running < coordinatorsLoadedAtOnceMax) this.#running += 1;
    // The load that ends gives its slot to the next one.
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await load();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#running -= 1;
      else next();
    }
  }
}
