/**
 * The waiting records of one partition of a sorted topic. They stay in memory: the task commits the offset of the oldest one, and
 * `processed` tells its successor which of the later ones to skip.
 *
 * Records enter a heap in the order of their offsets. One that sorts before the last record taken from the heap is *late*. It cannot enter,
 * because `processed` would then cover it, so it is taken next.
 */
import { type Processed, type SortKey, type Stamp, sortsBefore } from './marks.ts';

export interface Held<Item> extends Stamp, SortKey {
  readonly item: Item;
  /** As in `heldRecordsMax`. */
  readonly weight: number;
  /** The neighbours by offset. */
  older: Held<Item> | undefined;
  newer: Held<Item> | undefined;
  isTaken: boolean;
}

/** The stamp of a record that has none. Such a record is always late. */
export const unstamped: Stamp = { timeMs: -1, writer: 0, sequence: -1 };

export class SortBuffer<Item> {
  size = 0;
  weight = 0;
  oldest: Held<Item> | undefined;
  #newest: Held<Item> | undefined;
  /** The oldest record that has not entered the heap. It is late. */
  #late: Held<Item> | undefined;
  #heap: Held<Item>[] = [];
  /** Of the taken records that are still in the heap. Those from a fast clock may not reach its top for a long time. */
  #takenWeight = 0;
  #last: SortKey | undefined;
  /** Below this offset, a predecessor has sorted the records. Until all of them have come again, nothing may be taken. */
  #resumedOffset = 0;
  #receivedOffset = 0;

  resume({ endOffset, last }: Processed): void {
    this.#resumedOffset = endOffset;
    this.#last = last;
  }

  /** The next record in the sorted order. */
  get first(): Held<Item> | undefined {
    return this.#receivedOffset < this.#resumedOffset ? undefined : (this.#late ?? this.#heap[0]);
  }

  get isFirstLate(): boolean {
    return this.#late !== undefined;
  }

  /** No waiting record below this offset sorts before `first`. */
  get sortedOffset(): number {
    return this.#late?.offset ?? this.#receivedOffset;
  }

  get processed(): Processed | undefined {
    return this.#last && { endOffset: Math.max(this.sortedOffset, this.#resumedOffset), last: this.#last };
  }

  /** Call `received` after the last record of a poll. */
  add(item: Item, offset: number, { timeMs, writer, sequence }: Stamp, weight: number): void {
    const older = this.#newest;
    const held: Held<Item> = {
      item,
      offset,
      timeMs,
      writer,
      sequence,
      weight,
      older,
      newer: undefined,
      isTaken: false,
    };
    if (older === undefined) this.oldest = held;
    else older.newer = held;
    this.#newest = held;
    this.#late ??= held;
    this.size += 1;
    this.weight += weight;
  }

  /** All records below this offset were added, or skipped as processed. */
  received(offset: number): void {
    this.#receivedOffset = offset;
    this.#fillHeap();
  }

  /** Takes `first` or `oldest`. The committed offset passes the oldest record, so `processed` need not cover it. */
  take(held: Held<Item>): void {
    const { older, newer } = held;
    if (held === this.#late) this.#late = newer;
    else this.#takenWeight += held.weight;
    if (held === this.#heap[0]) this.#last = { timeMs: held.timeMs, writer: held.writer, offset: held.offset };
    if (older === undefined) this.oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.#newest = older;
    else newer.older = older;
    held.isTaken = true;
    held.older = undefined;
    held.newer = undefined;
    this.size -= 1;
    this.weight -= held.weight;
    while (this.#heap[0]?.isTaken === true) this.#pop();
    if (this.#takenWeight > this.weight / 4) this.#dropTaken();
    this.#fillHeap();
  }

  #dropTaken(): void {
    const waiting = this.#heap.filter(({ isTaken }) => !isTaken);
    this.#heap = [];
    this.#takenWeight = 0;
    for (const held of waiting) this.#push(held);
  }

  #fillHeap(): void {
    if (this.#heap.length === 0 && this.sortedOffset >= this.#resumedOffset) this.#last = undefined;
    const last = this.#last;
    for (let held = this.#late; held !== undefined; held = this.#late) {
      if (held.timeMs < 0 || (last !== undefined && sortsBefore(held, last))) return;
      this.#push(held);
      this.#late = held.newer;
    }
  }

  #push(held: Held<Item>): void {
    const heap = this.#heap;
    let at = heap.length;
    while (at > 0) {
      const parent = heap[(at - 1) >> 1] as Held<Item>;
      if (!sortsBefore(held, parent)) break;
      heap[at] = parent;
      at = (at - 1) >> 1;
    }
    heap[at] = held;
  }

  #pop(): void {
    const heap = this.#heap;
    const held = heap.pop() as Held<Item>;
    this.#takenWeight -= (heap[0] ?? held).weight;
    if (heap.length === 0) return;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      const right = heap[child + 1];
      if (right !== undefined && sortsBefore(right, heap[child] as Held<Item>)) child += 1;
      if (!sortsBefore(heap[child] as Held<Item>, held)) break;
      heap[at] = heap[child] as Held<Item>;
      at = child;
    }
    heap[at] = held;
  }
}
