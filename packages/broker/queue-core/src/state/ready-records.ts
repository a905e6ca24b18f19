import { OffsetHeap } from '../collections/offset-heap.ts';
import { comparedReadyMax } from '../limits.ts';
import { Flag, Phase, phaseMask, type RecordTable, Trait } from '../record-table.ts';
import type { OldestReady } from '../types.ts';
import { KeyRotation } from './key-rotation.ts';

/** Ready records in the order of their deliveries: by offset, or in a fair queue by the turns of their keys. */
type ReadyHeap = OffsetHeap | KeyRotation;

const isFree = (state: number): boolean => (state & (phaseMask | Flag.unread | Flag.blocked)) === Phase.available;

/** The ready records of one priority. */
export interface Level {
  readonly priority: number;
  /** Records that may have their first delivery. */
  readonly fresh: ReadyHeap;
  /** The same for further deliveries. */
  readonly retries: ReadyHeap;
  /** The same for records that may crash their worker, and have few chances left. They are delivered apart from the others. */
  readonly suspects: OffsetHeap;
}

/** The records that wait only for a worker. An entry is outdated if its record has ended meanwhile, so it is checked when it is taken. */
export class ReadyRecords {
  /** The priorities that have occurred, the highest first. */
  readonly levels: Level[] = [];
  readonly #table: RecordTable;
  readonly #isFair: () => boolean;
  #turns = 0;

  constructor(table: RecordTable, isFair: () => boolean) {
    this.#table = table;
    this.#isFair = isFair;
  }

  /** With outdated entries, and without suspects. */
  get size(): number {
    return this.levels.reduce((sum, { fresh, retries }) => sum + fresh.size + retries.size, 0);
  }

  /** In a fair queue, the number of keys that take turns at the highest priority with first deliveries; otherwise 0. */
  get keyCount(): number {
    const heap = this.levels.find(({ fresh }) => fresh.size > 0)?.fresh;
    return heap instanceof KeyRotation ? heap.keyCount : 0;
  }

  get bytes(): number {
    return this.levels.reduce(
      (sum, { fresh, retries, suspects }) => sum + fresh.bytes + retries.bytes + suspects.bytes,
      0,
    );
  }

  isReady(offset: number): boolean {
    return isFree(this.#table.state(offset)) && !this.#table.has(offset, Trait.parked);
  }

  /**
   * Finds the candidates for the ready record that has waited longest. The lowest offset alone would not do: a retry that has just become
   * due would hide the backlog behind it.
   */
  findOldest(): OldestReady {
    const table = this.#table;
    let dueMs = Infinity;
    for (let left = comparedReadyMax, offset = -1; left > 0; left -= 1) {
      offset = table.listed.ready.next(offset + 1, 1);
      if (offset === Infinity) break;
      if (!this.isReady(offset)) continue;
      if (table.time(offset) === 0) return { offset, dueMs };
      dueMs = Math.min(dueMs, table.time(offset));
    }
    return { offset: Infinity, dueMs };
  }

  /** With `keepsTurn`, the record does not wait for another turn of its key. */
  add(offset: number, isApart: boolean, keepsTurn: boolean): void {
    const table = this.#table;
    const level = this.#levelOf(table.priority(offset));
    const deliveries = table.deliveries(offset);
    (isApart ? level.suspects : deliveries > 0 ? level.retries : level.fresh).push(offset, keepsTurn);
  }

  /** Drops the outdated entries at the top of a heap, and returns its first offset. */
  first(heap: ReadyHeap): number {
    while (heap.size > 0 && !this.isReady(heap.first)) heap.drop();
    return heap.first;
  }

  /** The heap with the next record that is no suspect. Without `mayBegin`, records get no first delivery. */
  lowest({ fresh, retries }: Level, mayBegin: boolean): ReadyHeap {
    if (!mayBegin || this.first(fresh) === Infinity) return retries;
    return this.first(retries) === Infinity || fresh.rank < retries.rank ? fresh : retries;
  }

  /** Infinity if the level has no record. */
  firstOffset(level: Level, mayBegin: boolean, withSuspects = true): number {
    return Math.min(this.first(this.lowest(level, mayBegin)), withSuspects ? this.first(level.suspects) : Infinity);
  }

  #levelOf(priority: number): Level {
    for (const level of this.levels) if (level.priority === priority) return level;
    const level = { priority, fresh: this.#newHeap(), retries: this.#newHeap(), suspects: new OffsetHeap() };
    this.levels.push(level);
    this.levels.sort((one, other) => other.priority - one.priority);
    return level;
  }

  #newHeap(): ReadyHeap {
    return this.#isFair() ? new KeyRotation(this.#table, () => this.#turns++) : new OffsetHeap();
  }
}
