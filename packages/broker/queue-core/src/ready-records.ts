import { OffsetHeap } from './offset-heap.ts';
import { Flag, Phase, phaseMask, type RecordTable, Trait } from './record-table.ts';

/** The ready records of one priority, each heap by offset. */
export interface Level {
  readonly priority: number;
  /** Records that may have their first delivery. */
  readonly fresh: OffsetHeap;
  /** The same for further deliveries. */
  readonly retries: OffsetHeap;
  /** The same for records that may crash their worker, and have few chances left. They are delivered apart from the others. */
  readonly suspects: OffsetHeap;
}

/** The records that wait only for a worker. An entry is outdated if its record has ended meanwhile, so it is checked when it is taken. */
export class ReadyRecords {
  /** The priorities that have occurred, the highest first. */
  readonly levels: Level[] = [];
  readonly #table: RecordTable;

  constructor(table: RecordTable) {
    this.#table = table;
  }

  /** With outdated entries, and without suspects. */
  get size(): number {
    return this.levels.reduce((sum, { fresh, retries }) => sum + fresh.size + retries.size, 0);
  }

  get bytes(): number {
    return this.levels.reduce(
      (sum, { fresh, retries, suspects }) => sum + fresh.bytes + retries.bytes + suspects.bytes,
      0,
    );
  }

  isReady(offset: number): boolean {
    const isFree = (this.#table.state(offset) & (phaseMask | Flag.unread | Flag.blocked)) === Phase.available;
    return isFree && !this.#table.has(offset, Trait.parked);
  }

  add(offset: number, isApart: boolean): void {
    const table = this.#table;
    const level = this.#levelOf(table.priority(offset));
    const deliveries = table.deliveries(offset);
    (isApart ? level.suspects : deliveries > 0 ? level.retries : level.fresh).push(offset);
  }

  /** Drops the outdated entries at the top of a heap, and returns its first offset. */
  first(heap: OffsetHeap): number {
    while (heap.size > 0 && !this.isReady(heap.first)) heap.pop();
    return heap.first;
  }

  /** The heap with the lowest record that is no suspect. Without `mayBegin`, records get no first delivery. */
  lowest({ fresh, retries }: Level, mayBegin: boolean): OffsetHeap {
    return mayBegin && this.first(fresh) < this.first(retries) ? fresh : retries;
  }

  /** Infinity if the level has no record. */
  firstOffset(level: Level, mayBegin: boolean, withSuspects = true): number {
    return Math.min(this.first(this.lowest(level, mayBegin)), withSuspects ? this.first(level.suspects) : Infinity);
  }

  #levelOf(priority: number): Level {
    for (const level of this.levels) if (level.priority === priority) return level;
    const level = { priority, fresh: new OffsetHeap(), retries: new OffsetHeap(), suspects: new OffsetHeap() };
    this.levels.push(level);
    this.levels.sort((one, other) => other.priority - one.priority);
    return level;
  }
}
