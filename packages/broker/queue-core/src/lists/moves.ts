import { movesPerJobMax } from '../limits.ts';
import type { StoredPage } from '../types.ts';
import { ListKind, parseJson, StoredList } from './stored-list.ts';

/** The order of the fields is stored. */
interface MovedJob {
  readonly sequence: number;
  /** A JSON array with the offsets of the job's records, ascending. The last one stands for the job. */
  readonly offsets: string;
  /** The latest time that the job was postponed to before a move; otherwise 0. The headers of earlier records lack it. */
  readonly dueMs: number;
  /** The time until which a dead job can be redriven, and its deliveries. Both are 0 for any other job. */
  readonly deadUntilMs: number;
  readonly deliveries: number;
}

/** A moved job after a load. */
export interface RestoredJob extends MovedJob {
  readonly offset: number;
  readonly replaced: readonly number[];
}

/**
 * A job is moved when a copy of its record, later in the log, replaces the original.
 * This list has the records of each moved job, for as long as it can run or be redriven.
 * A restore or an unclean election can remove the copy 9,000
 * of record 5, and 5 must then stand for the job again. So no move is forgotten; one that cannot be remembered is refused.
 *
 * A job has one entry, which an interrupted write cannot divide. The list is stored before the pages of records, and overrules them in
 * a load: the job's last record below `nextOffset` is unfinished or dead, and its earlier ones are finished.
 */
export class Moves {
  readonly list: StoredList<MovedJob> = new StoredList<MovedJob>(ListKind.moves, {
    sequence: 0,
    offsets: '',
    dueMs: 0,
    deadUntilMs: 0,
    deliveries: 0,
  });
  /** Set by the queue before it admits a read. */
  bytesMax: number = Infinity;
  /** The entries of `list` by their last offsets, and their first offsets. */
  readonly #byLast = new Map<number, MovedJob>();
  readonly #firsts = new Set<number>();
  /** For each copy whose move the last load has undone, the earlier record that stands for the job again. */
  readonly #returned = new Map<number, number>();

  mayAdd(original: number): boolean {
    return this.list.bytes < this.bytesMax && !this.isAtLimit(original);
  }

  isAtLimit(offset: number): boolean {
    return this.#offsetsOf(offset).length > movesPerJobMax;
  }

  add(original: number, copy: number, dueMs: number): void {
    const offsets = [...this.#offsetsOf(original), copy];
    const job = this.#byLast.get(original) ?? this.list.append({ offsets: '', dueMs, deadUntilMs: 0, deliveries: 0 });
    this.list.update(job, { offsets: JSON.stringify(offsets), dueMs: dueMs || job.dueMs });
    this.#byLast.delete(original);
    this.#index(job, offsets);
  }

  setDeath(offset: number, deadUntilMs: number, deliveries: number): void {
    const job = this.#byLast.get(offset);
    if (job !== undefined && job.deadUntilMs !== deadUntilMs) this.list.update(job, { deadUntilMs, deliveries });
  }

  /** Forgets the moves of the job whose last record this is, and returns its first offset. Undefined for any other record. */
  ended(offset: number): number | undefined {
    const job = this.list.size === 0 ? undefined : this.#byLast.get(offset);
    if (job === undefined) return undefined;
    const first = this.#offsetsOf(offset)[0] as number;
    this.#firsts.delete(first);
    this.#byLast.delete(offset);
    this.list.delete(job);
    return first;
  }

  /** Whether an unfinished job began as this record. */
  beganAt(offset: number): boolean {
    return this.#firsts.has(offset);
  }

  /** The record that this unfinished copy has replaced. */
  originalOf(copy: number): number | undefined {
    return this.#offsetsOf(copy).at(-2);
  }

  returnedFor(copy: number): number | undefined {
    return this.#returned.get(copy);
  }

  /**
   * Undoes the moves to `nextOffset` and beyond. If the log still has such a copy, it replaces its original again when it is read.
   * Undefined if the page cannot be read.
   */
  restore(page: StoredPage, nextOffset: number): RestoredJob[] | undefined {
    const jobs = this.list.restore(page);
    if (jobs === undefined) return undefined;
    const restored: RestoredJob[] = [];
    for (const job of jobs) {
      const stored = parseJson(job.offsets);
      if (!isOffsetList(stored)) return undefined;
      const offsets = stored.filter((one) => one < nextOffset);
      const offset = offsets.at(-1);
      if (offset === undefined) {
        this.list.delete(job);
        continue;
      }
      for (const copy of stored.slice(offsets.length)) this.#returned.set(copy, offset);
      if (offsets.length < stored.length) this.list.update(job, { offsets: JSON.stringify(offsets) });
      this.#index(job, offsets);
      restored.push({ ...job, offset, replaced: offsets.slice(0, -1) });
    }
    return restored;
  }

  #offsetsOf(last: number): number[] {
    const job = this.#byLast.get(last);
    return job === undefined ? [last] : (JSON.parse(job.offsets) as number[]);
  }

  #index(job: MovedJob, offsets: readonly number[]): void {
    const last = offsets.at(-1) as number;
    // An interrupted write can store the new entry of a lost job without the deletion of its old one.
    this.ended(last);
    this.#byLast.set(last, job);
    this.#firsts.add(offsets[0] as number);
  }
}

function isOffsetList(value: unknown): value is number[] {
  return Array.isArray(value) && value.every((one) => Number.isSafeInteger(one) && one >= 0);
}
