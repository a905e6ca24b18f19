import type { TopicId } from '@ottla/base';
import type { Deadline } from '../waiting/deadlines.ts';
import type { Purgatory } from '../waiting/purgatory.ts';

/** Waits until all partitions of a topic on this broker are open, so that the next produce request succeeds. */
export class Readiness {
  readonly #waiting: Purgatory;
  readonly #waiters = new Map<TopicId, Set<ReadyWaiter>>();
  readonly #isReady: (topicId: TopicId) => boolean;

  constructor(waiting: Purgatory, isReady: (topicId: TopicId) => boolean) {
    this.#waiting = waiting;
    this.#isReady = isReady;
  }

  /** True when the topic is ready; false if the wait times out. */
  whenReady(topicId: TopicId, waitMs: number): Promise<boolean> {
    if (this.#isReady(topicId)) return Promise.resolve(true);
    return new Promise((resolve) => {
      const waiter: ReadyWaiter = {
        atMs: this.#waiting.after(waitMs),
        heapIndex: -1,
        resolve,
        expire: () => {
          this.#remove(topicId, waiter);
          resolve(false);
        },
      };
      this.#waiters.getOrInsertComputed(topicId, () => new Set()).add(waiter);
      this.#waiting.enter(waiter);
    });
  }

  /** Partitions of the topic were opened, closed or removed: checks again. */
  check(topicId: TopicId): void {
    const waiters = this.#waiters.get(topicId);
    if (waiters === undefined || !this.#isReady(topicId)) return;
    this.#waiters.delete(topicId);
    for (const waiter of waiters) {
      this.#waiting.leave(waiter);
      waiter.resolve(true);
    }
  }

  #remove(topicId: TopicId, waiter: ReadyWaiter): void {
    const waiters = this.#waiters.get(topicId);
    waiters?.delete(waiter);
    if (waiters?.size === 0) this.#waiters.delete(topicId);
  }
}

interface ReadyWaiter extends Deadline {
  readonly resolve: (ready: boolean) => void;
}
