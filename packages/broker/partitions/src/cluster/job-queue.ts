import { logsOpenedAtOnceMax, logsOpenedPerTurnMax } from '../limits.ts';

/**
 * A queue that runs a bounded number of jobs at the same time. Jobs must not reject. After some jobs, other work gets
 * its turn. Without that, thousands of jobs could run in one turn if the disk responds immediately, as in memory.
 */
export class JobQueue {
  readonly #waiting: (() => Promise<void>)[] = [];
  /** The numbers of the running jobs. Jobs start in the order of their numbers. */
  readonly #runningNumbers = new Set<number>();
  readonly #soon: (task: () => void) => void;
  #addedCount = 0;
  #begunCount = 0;
  #begunThisTurn = 0;
  #idleWaiters: (() => void)[] = [];
  /** The callers of `whenThrough`. Each waits for the jobs whose numbers are less than `below`. */
  #throughWaiters: { readonly below: number; readonly resolve: () => void }[] = [];

  /** `soon` runs a task in a later turn of the event loop. */
  constructor(soon: (task: () => void) => void) {
    this.#soon = soon;
  }

  get isIdle(): boolean {
    return this.#runningNumbers.size === 0 && this.#waiting.length === 0;
  }

  add(job: () => Promise<void>): void {
    this.#addedCount += 1;
    this.#waiting.push(job);
    this.#next();
  }

  /** Resolves when no job is running or waiting. */
  whenIdle(): Promise<void> {
    if (this.isIdle) return Promise.resolve();
    return new Promise((resolve) => {
      this.#idleWaiters.push(resolve);
    });
  }

  /** Resolves when all current jobs have ended. Later jobs are not awaited. */
  whenThrough(): Promise<void> {
    if (this.isIdle) return Promise.resolve();
    return new Promise((resolve) => {
      this.#throughWaiters.push({ below: this.#addedCount, resolve });
    });
  }

  #next(): void {
    while (this.#runningNumbers.size < logsOpenedAtOnceMax && this.#begunThisTurn < logsOpenedPerTurnMax) {
      const job = this.#waiting.shift();
      if (job === undefined) break;
      this.#begin(job);
    }
    if (!this.isIdle) return;
    const idle = this.#idleWaiters;
    this.#idleWaiters = [];
    for (const resolve of idle) resolve();
  }

  #begin(job: () => Promise<void>): void {
    const number = this.#begunCount;
    this.#begunCount += 1;
    this.#runningNumbers.add(number);
    this.#begunThisTurn += 1;
    if (this.#begunThisTurn === 1) {
      this.#soon(() => {
        this.#begunThisTurn = 0;
        this.#next();
      });
    }
    void job().finally(() => {
      this.#runningNumbers.delete(number);
      this.#notifyThrough();
      this.#next();
    });
  }

  #notifyThrough(): void {
    if (this.#throughWaiters.length === 0) return;
    const first = Math.min(this.#begunCount, ...this.#runningNumbers);
    const due = this.#throughWaiters.filter(({ below }) => below <= first);
    this.#throughWaiters = this.#throughWaiters.filter(({ below }) => below > first);
    for (const { resolve } of due) resolve();
  }
}
