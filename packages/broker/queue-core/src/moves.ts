import { movesPerJobMax } from './limits.ts';
import { ListKind, StoredList } from './stored-list.ts';
import type { StoredPage } from './types.ts';

/** The order of the fields is stored. */
export interface Move {
  readonly sequence: number;
  readonly original: number;
  readonly copy: number;
  /** The own time of the original, if it was postponed; otherwise 0. */
  readonly dueMs: number;
  /** 1 if the original has returned, and its page may not say so yet. */
  readonly isUndone: number;
}

interface Bound {
  readonly sequence: number;
  readonly offset: number;
}

/**
 * The copies that have replaced their originals, for as long as their jobs are unfinished. A restore or an unclean election can remove
 * the copy 9,000 of record 5, and 5 must then stand for the job again. This list is stored first, because an interrupted write can store
 * the end of 5 without 9,000. The next leader would take 5 for cancelled and drop the copy.
 */
export class Moves {
  readonly list: StoredList<Move> = new StoredList<Move>(ListKind.moves, {
    sequence: 0,
    original: -1,
    copy: -1,
    dueMs: 0,
    isUndone: 0,
  });
  /**
   * A record below this offset may look finished although the group has skipped or lost it, for example after a reset. Its
   * copy is then all that is left of the job.
   */
  unseenBelow = 0;
  /** Its only entry is the stored `unseenBelow`. A reset deletes it with all other pages. */
  readonly unseen: StoredList<Bound> = new StoredList<Bound>(ListKind.unseen, { sequence: 0, offset: 0 });
  /** The entries whose records may not be stored in their new state yet. They stay in `list` until `stored` is called. */
  readonly pending: Set<Move> = new Set();
  /** The pending entries that are deleted then. */
  readonly #obsolete = new Set<Move>();
  /** These two have the entries of `list` that are not undone. */
  readonly #byCopy = new Map<number, Move>();
  readonly #originals = new Set<number>();
  /** The undone entries of `list`, by their originals. */
  readonly #undone = new Map<number, Move>();
  /** The record that has returned for each copy that the last load did not know. */
  readonly #returned = new Map<number, number>();

  add(original: number, copy: number, dueMs: number): void {
    this.#index(this.list.append({ original, copy, dueMs, isUndone: 0 }));
    for (const move of this.#chainOf(copy).slice(movesPerJobMax)) this.#delete(move);
  }

  /** Unless the record was moved itself, its job has ended, and none of its records may return. */
  ended(offset: number): void {
    if (this.list.size === 0 || this.#originals.has(offset)) return;
    const undone = this.#undone.get(offset);
    if (undone !== undefined) this.#forget(undone);
    for (const move of this.#chainOf(offset)) this.#delete(move);
  }

  /** A complete write has stored the records of this entry. */
  stored(move: Move): void {
    if (this.pending.delete(move) && this.#obsolete.has(move)) this.#forget(move);
  }

  /** Frees memory. A restore to a point before such a move then needs `--groups`. */
  forgetOldest(countMax: number): void {
    for (let left = countMax; left > 0; left -= 1) {
      const { first } = this.list;
      if (first === undefined || this.pending.has(first)) return;
      this.#forget(first);
    }
  }

  wasMoved(offset: number): boolean {
    return this.#originals.has(offset);
  }

  markUnseenBelow(offset: number): void {
    this.unseenBelow = Math.max(this.unseenBelow, offset);
  }

  /** Updates `unseen` before a write. */
  storeUnseen(mayCreate: boolean): void {
    const { unseen, unseenBelow: offset } = this;
    if (unseen.first === undefined) {
      if (mayCreate) unseen.append({ offset });
    } else if (unseen.first.offset !== offset) unseen.update(unseen.first, { offset });
  }

  restoreUnseen(page: StoredPage, nextOffset: number): boolean {
    const bound = this.unseen.restore(page)?.[0];
    if (bound !== undefined) this.unseenBelow = Math.min(bound.offset, nextOffset);
    return bound !== undefined;
  }

  /** The record that this copy has replaced. */
  originalOf(copy: number): number | undefined {
    return this.#byCopy.get(copy)?.original;
  }

  returnedFor(copy: number): number | undefined {
    return this.#returned.get(copy);
  }

  /**
   * Undoes the moves to `nextOffset` and beyond. If the log still has such a copy, it replaces its original again when it is read.
   * Undefined if the page cannot be read.
   */
  restore(page: StoredPage, nextOffset: number): readonly Move[] | undefined {
    const moves = this.list.restore(page);
    for (const move of moves ?? []) {
      if (move.copy >= nextOffset && move.isUndone === 0) this.list.update(move, { isUndone: 1 });
      this.#index(move);
      if (move.isUndone === 0) continue;
      this.#obsolete.add(move);
      const earlier = move.original < nextOffset ? undefined : this.#returned.get(move.original);
      this.#returned.set(move.copy, earlier ?? move.original);
    }
    return moves;
  }

  /** The moves of the job that this record stands for, the last one first. */
  #chainOf(offset: number): Move[] {
    const chain: Move[] = [];
    for (let move = this.#byCopy.get(offset); move !== undefined; move = this.#byCopy.get(move.original))
      chain.push(move);
    return chain;
  }

  #index(move: Move): void {
    this.pending.add(move);
    if (move.isUndone === 1) {
      // Two interrupted writes can each have stored a move of this record.
      const earlier = this.#undone.get(move.original);
      if (earlier !== undefined) this.#forget(earlier);
      this.#undone.set(move.original, move);
      return;
    }
    this.#byCopy.set(move.copy, move);
    this.#originals.add(move.original);
  }

  #delete(move: Move): void {
    if (this.pending.has(move)) this.#obsolete.add(move);
    else this.#forget(move);
  }

  #forget(move: Move): void {
    this.pending.delete(move);
    this.#obsolete.delete(move);
    this.list.delete(move);
    if (move.isUndone === 0) {
      this.#byCopy.delete(move.copy);
      this.#originals.delete(move.original);
    } else this.#undone.delete(move.original);
  }
}
