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
 * The copies that have replaced their originals, until the pages of both are stored. An interrupted write can store the end of
 * record 5 without its copy 9,000. The next leader would take 5 for cancelled and drop the copy, so this list is stored first.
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
  /** The originals of the restored entries of `list`, by their copies. */
  readonly #restored = new Map<number, number>();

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
    this.#restored.delete(move.copy);
    this.list.delete(move);
  }

  /** Undefined if the page cannot be read. */
  restore(page: StoredPage): readonly Move[] | undefined {
    const moves = this.list.restore(page);
    for (const { original, copy } of moves ?? []) this.#restored.set(copy, original);
    return moves;
  }
}
