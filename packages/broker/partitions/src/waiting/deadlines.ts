import { assert, type Clock, type Timer, type Timers } from '@ottla/base';

/** An entry with a time limit. Its fields belong to the `Deadlines` that contains it. */
export interface Deadline {
  /** On the monotonic clock, milliseconds. */
  readonly atMs: number;
  /** The index in the heap; -1 while it is in none. */
  heapIndex: number;
  /** Called at that moment, after the entry was removed from the heap. */
  expire(): void;
  /** Only a read has it. The read is repeated, and continues to wait if it still finds too little. */
  wakeNow?(): void;
}

/**
 * Many deadlines with a single timer. It is a binary heap whose entries know their index, so an entry can be removed
 * immediately when its event happens in time, which is the usual case. Nothing repeats.
 */
export class Deadlines {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #heap: Deadline[] = [];
  #timer: Timer | undefined;
  #timerAtMs = Number.POSITIVE_INFINITY;

  constructor(platform: { readonly clock: Clock; readonly timers: Timers }) {
    this.#clock = platform.clock;
    this.#timers = platform.timers;
  }

  get size(): number {
    return this.#heap.length;
  }

  add(deadline: Deadline): void {
    assert(deadline.heapIndex < 0, 'a deadline is in at most one heap, and only once');
    this.#heap.push(deadline);
    deadline.heapIndex = this.#heap.length - 1;
    this.#rise(deadline.heapIndex);
    this.#arm();
  }

  /** Removes a deadline. Has no effect if it is not in the heap. */
  remove(deadline: Deadline): void {
    const index = deadline.heapIndex;
    if (index < 0) return;
    assert(this.#heap[index] === deadline, 'the index of a deadline points to itself');
    deadline.heapIndex = -1;
    const last = this.#heap.pop();
    if (last === undefined || last === deadline) return;
    this.#put(last, index);
    this.#rise(index);
    this.#sink(last.heapIndex);
  }

  /** Repeats all waiting reads. */
  wakeAll(): void {
    for (const deadline of [...this.#heap]) if (deadline.heapIndex >= 0) deadline.wakeNow?.();
  }

  /** Expires the deadlines that `which` selects; the others continue. */
  expireThose(which: (deadline: Deadline) => boolean): void {
    for (const deadline of this.#heap.filter(which)) {
      // An earlier callback may have removed this one.
      if (deadline.heapIndex < 0) continue;
      this.remove(deadline);
      deadline.expire();
    }
  }

  /** Expires all deadlines, the earliest first. */
  expireAll(): void {
    for (let first = this.#heap[0]; first !== undefined; first = this.#heap[0]) {
      this.remove(first);
      first.expire();
    }
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#timerAtMs = Number.POSITIVE_INFINITY;
  }

  /**
   * Sets the timer if the earliest deadline is before the current setting. If the timer fires too early, it is set
   * again.
   */
  #arm(): void {
    const first = this.#heap[0];
    if (first === undefined || first.atMs >= this.#timerAtMs) return;
    this.#timer?.cancel();
    this.#timerAtMs = first.atMs;
    this.#timer = this.#timers.after(Math.max(0, first.atMs - this.#clock.monotonicMs()), () => this.#fire());
  }

  #fire(): void {
    this.#timer = undefined;
    this.#timerAtMs = Number.POSITIVE_INFINITY;
    const nowMs = this.#clock.monotonicMs();
    for (let first = this.#heap[0]; first !== undefined && first.atMs <= nowMs; first = this.#heap[0]) {
      this.remove(first);
      first.expire();
    }
    this.#arm();
  }

  #put(deadline: Deadline, index: number): void {
    this.#heap[index] = deadline;
    deadline.heapIndex = index;
  }

  #rise(from: number): void {
    let index = from;
    const moving = this.#heap[index];
    if (moving === undefined) return;
    while (index > 0) {
      const above = (index - 1) >> 1;
      const parent = this.#heap[above];
      if (parent === undefined || parent.atMs <= moving.atMs) break;
      this.#put(parent, index);
      index = above;
    }
    this.#put(moving, index);
  }

  #sink(from: number): void {
    let index = from;
    const moving = this.#heap[index];
    if (moving === undefined) return;
    for (;;) {
      const below = this.#smallerChild(index);
      if (below === undefined || below.atMs >= moving.atMs) break;
      const next = below.heapIndex;
      this.#put(below, index);
      index = next;
    }
    this.#put(moving, index);
  }

  #smallerChild(index: number): Deadline | undefined {
    const left = this.#heap[2 * index + 1];
    const right = this.#heap[2 * index + 2];
    return right === undefined || (left !== undefined && left.atMs <= right.atMs) ? left : right;
  }
}
