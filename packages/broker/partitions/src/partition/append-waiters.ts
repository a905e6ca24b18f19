/**
 * The requests that wait for appends to one partition, by the ids that the replication rules know. A `Map` that gains and loses a
 * key for each batch would build its table again every few batches. So a small ring has the latest waiters.
 */
import type { WaitId } from '@ottla/replication';
import type { AppendWaiter } from './partition-types.ts';

interface Waiting {
  readonly wait: WaitId;
  readonly waiter: AppendWaiter;
  readonly slot: number;
}

const ringLength = 8;

export class AppendWaiters {
  /** A waiter is at the index `id % ringLength`, until a later one with that index moves it to `#displaced`. */
  readonly #ring: (Waiting | undefined)[] = [];
  #displaced: Map<WaitId, Waiting> | undefined;
  #lastWait = 0;
  #count = 0;

  get count(): number {
    return this.#count;
  }

  add(waiter: AppendWaiter, slot: number): WaitId {
    this.#lastWait += 1;
    this.#count += 1;
    const wait = this.#lastWait as WaitId;
    const earlier = this.#ring[wait % ringLength];
    this.#ring[wait % ringLength] = { wait, waiter, slot };
    if (earlier !== undefined) {
      this.#displaced ??= new Map();
      this.#displaced.set(earlier.wait, earlier);
    }
    return wait;
  }

  /** Removes and returns a waiter; undefined if it was removed before. */
  take(wait: WaitId): Waiting | undefined {
    let found = this.#ring[wait % ringLength];
    if (found?.wait === wait) this.#ring[wait % ringLength] = undefined;
    else {
      found = this.#displaced?.get(wait);
      this.#displaced?.delete(wait);
    }
    if (found !== undefined) this.#count -= 1;
    return found;
  }
}
