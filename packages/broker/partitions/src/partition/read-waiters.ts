import type { ReadWaiter } from './partition-types.ts';

/** What the last stable offset does when the high watermark advances. */
export type StableOffsetMove = 'stays' | 'follows' | 'catchesUp';

/** The requests that wait for new records of one partition. */
export class ReadWaiters {
  /** Created by the first waiter, because most partitions never have one. */
  #waiters: Set<ReadWaiter> | undefined;
  /** Appended since the high watermark advanced last. */
  #unannouncedBytes = 0;

  get count(): number {
    return this.#waiters?.size ?? 0;
  }

  add(waiter: ReadWaiter): void {
    this.#waiters ??= new Set();
    this.#waiters.add(waiter);
  }

  delete(waiter: ReadWaiter): void {
    this.#waiters?.delete(waiter);
  }

  appended(bytes: number): void {
    this.#unannouncedBytes += bytes;
  }

  /**
   * The high watermark has advanced. Appended bytes are counted even if they are not visible yet. A reader that wakes too
   * early finds too little and waits again.
   */
  advanced(stable: StableOffsetMove): void {
    const bytes = Math.max(1, this.#unannouncedBytes);
    this.#unannouncedBytes = 0;
    if (this.#waiters === undefined || this.#waiters.size === 0) return;
    const movedBytes = stable === 'follows' ? bytes : Number.POSITIVE_INFINITY;
    for (const waiter of [...this.#waiters]) waiter.moreBytes(bytes, stable === 'stays' ? 0 : movedBytes);
  }

  changed(): void {
    for (const waiter of [...(this.#waiters ?? [])]) waiter.changed();
  }
}
