import { ListKind, StoredList } from './stored-list.ts';
import type { StoredPage } from './types.ts';

/** The order of the fields is stored. */
export interface Move {
  readonly sequence: number;
  readonly original: number;
  readonly copy: number;
}

/**
 * The copies that have replaced their originals, until the pages of both are stored. An interrupted write can store the end of
 * record 5 without its copy 9,000. The next leader would take 5 for cancelled and drop the copy, so this list is stored first.
 */
export class Moves {
  readonly list: StoredList<Move> = new StoredList<Move>(ListKind.moves, { sequence: 0, original: -1, copy: -1 });
  /**
   * A record below this offset may have left the log before the group saw it, for example if the group is new or was reset. Its
   * copy is then all that is left of the job. Undefined until the start of the log is known.
   */
  unseenBelow: number | undefined;
  /** The originals of the restored entries of `list`, by their copies. */
  readonly #restored = new Map<number, number>();

  /** Whether an earlier leader has made this move. */
  wasMade(original: number, copy: number): boolean {
    return this.#restored.get(copy) === original;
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
