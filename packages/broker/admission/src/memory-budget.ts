/**
 * A number of bytes that requests share. If too little is free, the request waits in a queue, in order of arrival. This
 * class only counts bytes and allocates nothing.
 *
 * Part of the budget can be a reserve that only `takeReserved` uses. So requests that already hold much memory cannot
 * block the others.
 *
 * INV-BUDGET-1: 0 <= used; used <= total, with two exceptions: a single request larger than the total is served alone,
 * and `tryExceed` may pass the total once.
 */
export class MemoryBudget {
  readonly totalBytes: number;
  #usedBytes = 0;
  readonly #waiters: { readonly bytes: number; readonly granted: () => void }[] = [];
  readonly #reserveWaiters: { readonly bytes: number; readonly shareMax: number; readonly free: () => void }[] = [];
  readonly #reserveBytes: number;

  constructor(totalBytes: number, reserveBytes = 0) {
    this.totalBytes = totalBytes;
    this.#reserveBytes = reserveBytes;
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  get freeBytes(): number {
    return Math.max(0, this.totalBytes - this.#usedBytes);
  }

  get waiting(): number {
    return this.#waiters.length + this.#reserveWaiters.length;
  }

  /** Takes all of `bytes` or nothing. Requests in the queue have priority. */
  tryTake(bytes: number): boolean {
    if (this.#waiters.length > 0 || !this.#fits(bytes)) return false;
    this.#usedBytes += bytes;
    return true;
  }

  /** Takes at most `bytes` of the free memory outside the reserve. Returns the number of bytes taken. */
  takeUpTo(bytes: number): number {
    return this.#takeSome(Math.min(bytes, this.freeBytes - this.#reserveBytes));
  }

  /**
   * Takes at most `bytes`, and at most the share `shareMax` of all free memory, reserve included. Returns the number of
   * bytes taken. Only for clients that hold no memory yet.
   */
  takeReserved(bytes: number, shareMax: number): number {
    return this.#takeSome(Math.min(bytes, Math.floor(this.freeBytes * shareMax)));
  }

  #takeSome(bytes: number): number {
    const taken = Math.max(0, bytes);
    this.#usedBytes += taken;
    return taken;
  }

  /** Counts `bytes` that are already in use, even if too little is free. */
  charge(bytes: number): void {
    this.#usedBytes += bytes;
  }

  /**
   * Counts `bytes` that a request needs in addition to what it has, however many. Returns false if everything outside
   * the reserve is already exceeded. So only one of several such requests can exceed the budget.
   */
  tryExceed(bytes: number): boolean {
    if (this.#usedBytes > this.totalBytes - this.#reserveBytes) return false;
    this.#usedBytes += bytes;
    return true;
  }

  /** Calls `granted` when the bytes are taken, possibly immediately. Returns a function that cancels the wait. */
  take(bytes: number, granted: () => void): () => void {
    if (!this.tryTake(bytes)) return this.wait(bytes, granted);
    granted();
    return () => undefined;
  }

  /**
   * Waits in the queue after `tryTake` returned false, and calls `granted` when the bytes are taken. Returns a function
   * that cancels the wait.
   */
  wait(bytes: number, granted: () => void): () => void {
    const waiter = { bytes, granted };
    this.#waiters.push(waiter);
    return () => {
      const index = this.#waiters.indexOf(waiter);
      if (index >= 0) this.#waiters.splice(index, 1);
      this.#serve();
    };
  }

  /** Whether `takeReserved` or `takeUpTo` would return `bytes`. */
  hasReserved(bytes: number, shareMax: number): boolean {
    return this.freeBytes * shareMax >= bytes || this.#fits(bytes);
  }

  /**
   * Waits after `hasReserved` returned false, and calls `free` when it would return true. Takes no memory. Returns a
   * function that cancels the wait.
   */
  waitReserved(bytes: number, shareMax: number, free: () => void): () => void {
    const waiter = { bytes, shareMax, free };
    this.#reserveWaiters.push(waiter);
    return () => {
      const index = this.#reserveWaiters.indexOf(waiter);
      if (index >= 0) this.#reserveWaiters.splice(index, 1);
    };
  }

  give(bytes: number): void {
    this.#usedBytes = Math.max(0, this.#usedBytes - bytes);
    this.#serve();
  }

  #fits(bytes: number): boolean {
    return this.#usedBytes === 0 || this.#usedBytes + bytes <= this.totalBytes - this.#reserveBytes;
  }

  #serve(): void {
    for (let first = this.#reserveWaiters[0]; first !== undefined; first = this.#reserveWaiters[0]) {
      if (!this.hasReserved(first.bytes, first.shareMax)) break;
      this.#reserveWaiters.shift();
      first.free();
    }
    for (let first = this.#waiters[0]; first !== undefined && this.#fits(first.bytes); first = this.#waiters[0]) {
      this.#waiters.shift();
      this.#usedBytes += first.bytes;
      first.granted();
    }
  }
}
