import type { Clock } from '@ottla/base';
import type { Holder } from '@ottla/queue-core';

type Waiter = () => void;

/**
 * The sessions and requests that wait for a change of one queue. Workers take turns: the one that holds the fewest records
 * is woken first, and among equals the one whose last delivery is the oldest. In a fixed order, the first worker would get
 * every job up to its concurrency, also while its handler blocks.
 */
export class QueueWaiters {
  readonly #clock: Clock;
  /** In the order of their last deliveries. A request that acquires no records has no holder. */
  readonly #holders = new Map<Waiter, Holder | undefined>();
  /** The waiters whose last request for records got none. A subset of `#holders`. */
  readonly #idle = new Set<Waiter>();
  #lastUsedMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#lastUsedMs = clock.monotonicMs();
  }

  /** The time since the last waiter has left. */
  get unusedMs(): number {
    return this.#holders.size > 0 ? 0 : this.#clock.monotonicMs() - this.#lastUsedMs;
  }

  add(waiter: Waiter, holder?: Holder): void {
    this.#holders.set(waiter, holder);
  }

  delete(waiter: Waiter): void {
    this.#holders.delete(waiter);
    this.#idle.delete(waiter);
    this.#lastUsedMs = this.#clock.monotonicMs();
  }

  /** The number of ready records that this waiter may take, so that each idle one gets as many. */
  shareOf(waiter: Waiter, readyCount: number): number {
    const others = this.#idle.size - Number(this.#idle.has(waiter));
    return others === 0 ? Infinity : Math.max(1, Math.ceil(readyCount / (1 + others)));
  }

  /** Notes the result of a request for records. */
  served(waiter: Waiter, hasRecords: boolean): void {
    if (!hasRecords) {
      this.#idle.add(waiter);
      return;
    }
    const holder = this.#holders.get(waiter);
    this.delete(waiter);
    this.add(waiter, holder);
  }

  wake(heldCount: (holder: Holder) => number): void {
    const all = [...this.#holders].map(([waiter, holder]) => ({
      waiter,
      held: holder === undefined ? 0 : heldCount(holder),
    }));
    for (const { waiter } of all.sort((one, other) => one.held - other.held)) {
      // A worker that still has credit asks again in this call.
      this.#idle.delete(waiter);
      waiter();
    }
  }
}
