/**
 * Holds the entries of a transaction back until its end. The log also has rows that `ROLLBACK` or `ROLLBACK TO` undid, if their
 * transaction had touched a temporary or a MyISAM table. A transaction that is too large to hold is read twice.
 */
import { heldTransactionBytesMax } from '../limits.ts';
import { type BinlogEntry, skipped } from './log-events.ts';

/** Ranges of entries that were rolled back, counted from the start of their transaction. The end is exclusive. */
export type Undone = readonly (readonly [start: number, end: number])[];

/** `again`: read the log again from the last boundary, and give `undone` to a new `Commits`. */
export type Committed = BinlogEntry | { readonly kind: 'again'; readonly undone: Undone };

export class Commits {
  readonly #savepoints = new Map<string, number>();
  #held: BinlogEntry[] = [];
  #undone: [number, number][] = [];
  #count = 0;
  #bytes = 0;
  /** Set during the second reading of a transaction. */
  #undoneAtFirstRead: Undone | undefined;
  #mustReadAgain = false;

  constructor(undoneAtFirstRead?: Undone) {
    this.#undoneAtFirstRead = undoneAtFirstRead;
  }

  /** Takes the next entry of the log, and returns those that may be published now. */
  add(entry: BinlogEntry): Committed[] {
    if (this.#mustReadAgain) return [];
    if (entry.kind === 'boundary' || entry.kind === 'file') return this.#end(entry);
    // A statement outside a transaction has no event behind it that would release it.
    if (this.#count === 0 && canStandAlone(entry)) return [entry];
    const index = this.#count++;
    if (this.#undoneAtFirstRead !== undefined) return [unlessUndone(entry, index, this.#undoneAtFirstRead)];
    if (entry.kind === 'statement') {
      const [, verb, name = ''] = /^(SAVEPOINT |ROLLBACK TO |ROLLBACK$)[`"]?(.*?)[`"]?$/s.exec(entry.text) ?? [];
      if (verb === 'SAVEPOINT ') this.#savepoints.set(name.toLowerCase(), index);
      else if (verb !== undefined) this.#undone.push([this.#savepoints.get(name.toLowerCase()) ?? 0, index]);
    }
    this.#bytes += 100 + (entry.kind === 'rows' ? entry.images.length : 0);
    if (this.#bytes > heldTransactionBytesMax) this.#held.length = 0;
    else this.#held.push(entry);
    return [];
  }

  /** Releases the held transaction without its rolled-back rows, or asks for a second reading if it was too large to hold. */
  #end(boundary: BinlogEntry): Committed[] {
    // A crash of the server can leave the rows of a transaction in the log without its end.
    const isEnded = boundary.kind === 'boundary' && boundary.isEnd === true;
    const undone: Undone = isEnded ? this.#undone : [[0, this.#count]];
    this.#mustReadAgain = this.#bytes > heldTransactionBytesMax;
    if (this.#mustReadAgain) return [{ kind: 'again', undone }];
    const entries = this.#held.map((entry, index) => unlessUndone(entry, index, undone));
    if (this.#count > 0) this.#undoneAtFirstRead = undefined;
    [this.#held, this.#undone, this.#count, this.#bytes] = [[], [], 0, 0];
    this.#savepoints.clear();
    return [...entries, boundary];
  }
}

function unlessUndone(entry: BinlogEntry, index: number, undone: Undone): BinlogEntry {
  return entry.kind === 'rows' && undone.some(([start, end]) => index >= start && index < end) ? skipped(entry) : entry;
}

function canStandAlone(entry: BinlogEntry): boolean {
  return entry.kind === 'incident' || (entry.kind === 'statement' && !/^(BEGIN$|SAVEPOINT |ROLLBACK)/.test(entry.text));
}
