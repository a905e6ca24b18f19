import type { Clock } from '@ottla/base';
import { type Cancel, type Deadline, type Deadlines, nothingToCancel } from '@ottla/partitions';

interface Waiter extends Deadline {
  readonly partition: number;
}

/**
 * Requests that wait while the coordinator of their partition opens or reads its log. Some clients give up after a few errors, and the log of a
 * new topic may need seconds on a busy disk.
 */
export class LoadWaiters {
  readonly #clock: Clock;
  readonly #deadlines: Deadlines;
  readonly #waitMsMax: number;
  readonly #waiters = new Set<Waiter>();
  #isStopping = false;

  constructor({ clock, deadlines }: { readonly clock: Clock; readonly deadlines: Deadlines }, waitMsMax: number) {
    this.#clock = clock;
    this.#deadlines = deadlines;
    this.#waitMsMax = waitMsMax;
  }

  /** Calls `proceed` once: when the load has ended, after the time limit, or when nothing waits any longer. */
  add(partition: number, proceed: () => void): Cancel {
    if (this.#isStopping) {
      proceed();
      return nothingToCancel;
    }
    const waiter: Waiter = {
      partition,
      atMs: this.#clock.monotonicMs() + this.#waitMsMax,
      heapIndex: -1,
      expire: () => {
        this.#waiters.delete(waiter);
        proceed();
      },
    };
    this.#waiters.add(waiter);
    this.#deadlines.add(waiter);
    return () => {
      this.#waiters.delete(waiter);
      this.#deadlines.remove(waiter);
    };
  }

  get partitions(): ReadonlySet<number> {
    return new Set([...this.#waiters].map(({ partition }) => partition));
  }

  /** The coordinator of this partition has loaded its log, or this node no longer leads the partition. */
  loadEnded(partition: number): void {
    this.#end((waiter) => waiter.partition === partition);
  }

  /** The broker is stopping. From now on no request waits. */
  endAll(): void {
    this.#isStopping = true;
    this.#end(() => true);
  }

  #end(which: (waiter: Waiter) => boolean): void {
    for (const waiter of [...this.#waiters].filter(which)) {
      // An earlier request may have closed the connection of this one.
      if (!this.#waiters.has(waiter)) continue;
      this.#deadlines.remove(waiter);
      waiter.expire();
    }
  }
}
