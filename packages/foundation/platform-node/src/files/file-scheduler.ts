/**
 * Decides when a file call enters Node's thread pool. The pool has one queue, so the write that a client awaits would stand behind
 * the thousands of calls that delete a topic. Those calls wait here instead, and leave a thread free.
 *
 * ```
 *   writes (foreground) ------------------------------+
 *   syncs | reads | names | bucket --- in rotation ---+--> thread pool
 * ```
 *
 * The kind of a call decides its queue, so a user of the file port has nothing to declare.
 */
import type { Clock, Timers } from '@ottla/base';
import { nodeClock } from '../clock.ts';
import { fileCallHungMs, fileCallsPerThreadMax, shortTurnMs, threadReservedMs } from '../limits.ts';
import { nodeTimers } from '../timers.ts';

/** `names`: calls that create, remove or look up files. `bucket`: requests to a directory that serves as an object store. */
export type CallKind = 'syncs' | 'reads' | 'names' | 'bucket';

interface CallQueue {
  readonly waiting: (() => void)[];
  /** The share of the threads that its calls may have while one is reserved. */
  readonly share: number;
  /** Its calls in `#running`. */
  running: number;
}

interface RunningCall {
  readonly queue: CallQueue;
  readonly startMs: number;
}

export class FileScheduler {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #threads: number;
  readonly #queues: Readonly<Record<CallKind, CallQueue>> = {
    syncs: { waiting: [], share: 1, running: 0 },
    reads: { waiting: [], share: 1, running: 0 },
    names: { waiting: [], share: 0.5, running: 0 },
    bucket: { waiting: [], share: 0.5, running: 0 },
  };
  /** The queues with waiting calls. The one that was served last is at the end. */
  readonly #rotation = new Set<CallQueue>();
  /** The running calls, except those that count as hung. */
  readonly #running = new Set<RunningCall>();
  #reservedUntilMs = Number.NEGATIVE_INFINITY;
  /** How long the recent turns of the event loop took while calls were waiting. */
  #turnMs = 0;
  #isMeasuringTurn = false;
  #isWatching = false;

  constructor({ clock, timers }: { readonly clock: Clock; readonly timers: Timers }, threads: number) {
    this.#clock = clock;
    this.#timers = timers;
    this.#threads = threads;
  }

  /** A client awaits a synced write, and more will follow. Without such writes, as during a recovery, the queues use all threads. */
  reserveThread(): void {
    this.#reservedUntilMs = this.#clock.monotonicMs() + threadReservedMs;
  }

  /** `work` has one call in the pool at a time, and does not wait for this scheduler. */
  run<Result>(kind: CallKind, work: () => Promise<Result>): Promise<Result> {
    const queue = this.#queues[kind];
    if (this.#rotation.size === 0 && this.#hasRoom(queue)) return this.#start(queue, work);
    return new Promise((resolve) => {
      queue.waiting.push(() => resolve(this.#start(queue, work)));
      this.#rotation.add(queue);
      this.#advance();
    });
  }

  async #start<Result>(queue: CallQueue, work: () => Promise<Result>): Promise<Result> {
    const call = { queue, startMs: this.#clock.monotonicMs() };
    this.#running.add(call);
    queue.running += 1;
    try {
      return await work();
    } finally {
      this.#release(call);
      this.#advance();
    }
  }

  #release(call: RunningCall): void {
    if (this.#running.delete(call)) call.queue.running -= 1;
  }

  #advance(): void {
    for (const queue of this.#rotation) {
      if (!this.#hasRoom(queue)) continue;
      const start = queue.waiting.shift();
      this.#rotation.delete(queue);
      if (queue.waiting.length > 0) this.#rotation.add(queue);
      start?.();
    }
    if (this.#rotation.size > 0) {
      this.#measureTurn();
      this.#watchForHungCalls();
    } else if (this.#running.size === 0) this.#turnMs = 0;
  }

  /**
   * The end of a call is noticed once in a turn. With turns of 10 ms, two calls at a time would be 200 in a second, and the threads
   * would be idle. So long turns admit more calls.
   */
  #hasRoom({ running, share }: CallQueue): boolean {
    if (this.#running.size >= this.#threads * fileCallsPerThreadMax) return false;
    if (this.#clock.monotonicMs() >= this.#reservedUntilMs) return true;
    const extra = Math.floor(Math.max(0, this.#turnMs - shortTurnMs));
    return this.#running.size - extra < Math.max(1, this.#threads - 1) && running - extra < this.#threads * share;
  }

  /** The estimate rises by at most 1 ms in a turn, so that one pause of the garbage collector does not fill the pool. */
  #measureTurn(): void {
    if (this.#isMeasuringTurn) return;
    this.#isMeasuringTurn = true;
    this.#timers.soon(() => {
      const startMs = this.#clock.monotonicMs();
      this.#timers.soon(() => {
        this.#isMeasuringTurn = false;
        this.#turnMs = Math.min(this.#turnMs + 1, (this.#turnMs + this.#clock.monotonicMs() - startMs) / 2);
      });
    });
  }

  /** Two calls to a network volume that does not respond must not stop the calls to all other volumes. */
  #watchForHungCalls(): void {
    if (this.#isWatching) return;
    this.#isWatching = true;
    this.#timers.after(fileCallHungMs, () => {
      this.#isWatching = false;
      const nowMs = this.#clock.monotonicMs();
      for (const call of this.#running) if (nowMs - call.startMs >= fileCallHungMs) this.#release(call);
      this.#advance();
    });
  }
}

/** All nodes of a process share it, as they share the pool. */
export const fileScheduler: FileScheduler = new FileScheduler({ clock: nodeClock, timers: nodeTimers }, poolThreads());

/** libuv has four threads by default, and one if the variable is no number. */
function poolThreads(): number {
  const { UV_THREADPOOL_SIZE: size = '4' } = process.env;
  return Math.max(1, Number.parseInt(size, 10) || 1);
}
