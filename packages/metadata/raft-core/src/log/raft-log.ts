/**
 * The log in memory: all entries after `base`, durable or not. `Durability` has the durable index, and `RaftState` the
 * commit index.
 *
 * INV-RAFT-LOG-1: base.index <= last index; indexes have no gap; terms never decrease.
 */
import { assert } from '@ottla/base';
import { type LogIndex, lower, noIndex, noTerm, plus, type Term } from '../ids.ts';
import { bytesOf, type Entry, type EntryId, withOwnBytes } from './entry.ts';

export class RaftLog {
  #base: EntryId;
  #entries: Entry[] = [];
  #bytes = 0;

  /** Creates an empty log. `base` has index and term of the last compacted entry, or 0 and 0. */
  constructor(base: EntryId = { index: noIndex, term: noTerm }) {
    this.#base = base;
  }

  /** Index and term of the last entry that was compacted or is replaced by a snapshot. */
  get base(): EntryId {
    return this.#base;
  }

  get lastIndex(): LogIndex {
    return plus(this.#base.index, this.#entries.length);
  }

  get lastTerm(): Term {
    return this.#entries.at(-1)?.term ?? this.#base.term;
  }

  get last(): EntryId {
    return { index: this.lastIndex, term: this.lastTerm };
  }

  /** Bytes of all entries. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The term of the entry at `index`; undefined if the entry was compacted or does not exist. */
  termAt(index: LogIndex): Term | undefined {
    if (index === this.#base.index) return this.#base.term;
    return this.entryAt(index)?.term;
  }

  entryAt(index: LogIndex): Entry | undefined {
    return index > this.#base.index ? this.#entries[index - this.#base.index - 1] : undefined;
  }

  /** Whether the log has an entry with this index and term. Then both logs are equal up to it. */
  holds(entryId: EntryId): boolean {
    return this.termAt(entryId.index) === entryId.term;
  }

  /** Entries from `from` to before `end`, as many as fit into `bytesMax`, at least one if there is one. */
  slice(from: LogIndex, end: LogIndex, bytesMax: number): readonly Entry[] {
    assert(from > this.#base.index, 'compacted entries are not read');
    const first = from - this.#base.index - 1;
    const stop = Math.min(end - this.#base.index - 1, this.#entries.length);
    let bytes = 0;
    let next = first;
    while (next < stop) {
      bytes += bytesOf(this.#entries[next] as Entry);
      if (bytes > bytesMax && next > first) break;
      next += 1;
    }
    return this.#entries.slice(first, Math.max(next, first));
  }

  /**
   * The last entry that must go so that the entries from there up to `end` have at most `bytesMax`. Returns `after` if
   * all entries after it fit.
   */
  lastBefore(end: LogIndex, after: LogIndex, bytesMax: number): LogIndex {
    let at = end;
    let bytes = 0;
    while (at > after) {
      bytes += bytesOf(this.entryAt(at) as Entry);
      if (bytes > bytesMax) break;
      at = plus(at, -1);
    }
    return at;
  }

  append(entry: Entry): void {
    assert(entry.index === this.lastIndex + 1, 'entries follow one another without a gap');
    assert(entry.term >= this.lastTerm, 'terms in a log never decrease');
    this.#entries.push(withOwnBytes(entry));
    this.#bytes += bytesOf(entry);
  }

  /** Removes the entries from `index` on. */
  truncateFrom(index: LogIndex): void {
    assert(index > this.#base.index, 'compacted entries are not truncated');
    for (const entry of this.#entries.splice(index - this.#base.index - 1)) this.#bytes -= bytesOf(entry);
  }

  /** Removes the entries up to and including `index` from memory. */
  dropUpTo(index: LogIndex): void {
    const term = this.termAt(index);
    if (term === undefined || index <= this.#base.index) return;
    for (const entry of this.#entries.splice(0, index - this.#base.index)) this.#bytes -= bytesOf(entry);
    this.#base = { index, term };
  }

  /** Replaces the log by an empty one after a snapshot. */
  reset(base: EntryId): void {
    this.#base = base;
    this.#entries = [];
    this.#bytes = 0;
  }

  /**
   * The last entry up to `index` that may match a log whose entry at `index` has `term`. Entries with a higher term
   * cannot match. Both sides skip them, so the search needs at most one message per term. `reject` in `follow.ts` has
   * an example.
   */
  lastPossibleMatch(index: LogIndex, term: Term): EntryId {
    let at = lower(index, this.lastIndex);
    let own = this.termAt(at);
    while (own !== undefined && own > term && at > this.#base.index) {
      at = plus(at, -1);
      own = this.termAt(at);
    }
    return { index: at, term: own ?? noTerm };
  }
}
