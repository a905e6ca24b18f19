import { ListKind, StoredList } from './stored-list.ts';
import type { StoredPage } from './types.ts';

/** The order of the fields is stored. */
export interface Move {
  readonly sequence: number;
  readonly original: number;
  readonly copy: number;
}

interface Bound {
  readonly sequence: number;
  readonly offset: number;
}

/**
 * The copies that have replaced their originals. An interrupted write can store the end of record 5 without its copy 9,000. The next
 * leader would take 5 for cancelled and drop the copy, so this list is stored first. A restore or an unclean election can remove the
 * copy, and 5 must then stand for the job again. So an entry stays until the job has ended, or the log no longer has the original.
 */
export class Moves {
  readonly list: StoredList<Move> = new StoredList<Move>(ListKind.moves, { sequence: 0, original: -1, copy: -1 });
  /**
   * A record below this offset may look finished although the group has skipped or lost it, for example after a reset. Its
   * copy is then all that is left of the job.
   */
  unseenBelow = 0;
  /** Its only entry is the stored `unseenBelow`. A reset deletes it with all other pages. */
  readonly unseen: StoredList<Bound> = new StoredList<Bound>(ListKind.unseen, { sequence: 0, offset: 0 });
  /** The entries of `list` that are needed only until the pages of their original and their copy are stored. */
  readonly obsolete: Set<Move> = new Set();
  /** The originals of the restored entries of `list`, by their copies. */
  readonly #restored = new Map<number, number>();
  /** These two have exactly the entries of `list`. */
  readonly #byCopy = new Map<number, Move>();
  readonly #originals = new Set<number>();
  #logStartOffset = -1;

  add(original: number, copy: number): void {
    this.#index(this.list.append({ original, copy }));
  }

  /** Unless the record was moved itself, its job has ended, and none of its earlier records may return. */
  ended(offset: number): void {
    if (this.#byCopy.size === 0 || this.#originals.has(offset)) return;
    for (let move = this.#byCopy.get(offset); move !== undefined; move = this.#byCopy.get(move.original))
      this.obsolete.add(move);
  }

  /** The first call after a load also finds the jobs whose end the last leader has stored without deleting their entries. */
  logStartsAt(startOffset: number, hasEnded: (offset: number) => boolean): void {
    if (startOffset === this.#logStartOffset) return;
    this.#logStartOffset = startOffset;
    for (const move of this.#byCopy.values()) {
      if (move.original < startOffset) this.obsolete.add(move);
      if (hasEnded(move.copy)) this.ended(move.copy);
    }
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

  /** The record that an earlier leader has replaced with this copy. */
  originalOf(copy: number): number | undefined {
    return this.#restored.get(copy);
  }

  forget(move: Move): void {
    this.obsolete.delete(move);
    this.#restored.delete(move.copy);
    this.#byCopy.delete(move.copy);
    this.#originals.delete(move.original);
    this.list.delete(move);
  }

  /** Deletes the entries whose copy was at `cutOffset` or later, but returns them too. Undefined if the page cannot be read. */
  restore(page: StoredPage, cutOffset: number): readonly Move[] | undefined {
    const moves = this.list.restore(page);
    for (const move of moves ?? []) {
      const earlier = move.original < cutOffset ? undefined : this.#restored.get(move.original);
      this.#restored.set(move.copy, earlier ?? move.original);
      if (move.copy < cutOffset) this.#index(move);
      else this.list.delete(move);
    }
    return moves;
  }

  #index(move: Move): void {
    this.#byCopy.set(move.copy, move);
    this.#originals.add(move.original);
  }
}
