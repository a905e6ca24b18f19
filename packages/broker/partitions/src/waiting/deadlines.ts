import { assert, type Clock, type Timer, type Timers } from '@ottla/base';

/** An entry with a time limit. Its fields belong to the `Deadlines` that contains it. */
export interface Deadline {
  /** On the monotonic clock, milliseconds. */
  readonly atMs: number;
  /** The index in the heap; -1 while it is in none. */
  place: number;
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
    assert(deadline.place < 0, 'a deadline is in at most one heap, and only once');
    this.#heap.push(deadline);
    deadline.place = this.#heap.length - 1;
    this.#rise(deadline.place);
    this.#arm();
  }

  /** Removes a deadline. Has no effect if it is not in the heap. */
  remove(deadline: Deadline): void {
    const place = deadline.place;
    if (place < 0) return;
    assert(this.#heap[place] === deadline, 'the index of a deadline points to itself');
    deadline.place = -1;
    const last = this.#heap.pop();
    if (last === undefined || last === deadline) return;
    this.#put(last, place);
    this.#rise(place);
    this.#sink(last.place);
  }

  /** Repeats all waiting reads. */
  wakeAll(): void {
    for (const deadline of [...this.#heap]) if (deadline.place >= 0) deadline.wakeNow?.();
  }

  /** Expires the deadlines that `which` selects; the others continue. */
  expireThose(which: (deadline: Deadline) => boolean): void {
    for (const deadline of this.#heap.filter(which)) {
      // An earlier callback may have removed this one.
      if (deadline.place < 0) continue;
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

  #put(deadline: Deadline, place: number): void {
    this.#heap[place] = deadline;
    deadline.place = place;
  }

  #rise(from: number): void {
    let place = from;
    const moving = this.#heap[place];
    if (moving === undefined) return;
    while (place > 0) {
      const above = (place - 1) >> 1;
      const parent = this.#heap[above];
      if (parent === undefined || parent.atMs <= moving.atMs) break;
      this.#put(parent, place);
      place = above;
    }
    this.#put(moving, place);
  }

  #sink(from: number): void {
    let place = from;
    const moving = this.#heap[place];
    if (moving === undefined) return;
    for (;;) {
      const below = this.#smallerChild(place);
      if (below === undefined || below.atMs >= moving.atMs) break;
      const next = below.place;
      this.#put(below, place);
      place = next;
    }
    this.#put(moving, place);
  }

  #smallerChild(place: number): Deadline | undefined {
    const left = this.#heap[2 * place + 1];
    const right = this.#heap[2 * place + 2];
    return right === undefined || (left !== undefined && left.atMs <= right.atMs) ? left : right;
  }
}
