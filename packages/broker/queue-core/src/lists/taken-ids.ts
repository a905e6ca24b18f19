import { PairHeap } from '../collections/pair-heap.ts';
import { estimatedBytes, recordsPerStepMax, takenIdsMax, takenIdsMin } from '../limits.ts';
import type { StoredPage } from '../types.ts';
import type { Moves } from './moves.ts';
import { ListKind, StoredList } from './stored-list.ts';

/** The order of the fields is stored. */
interface TakenId {
  readonly sequence: number;
  /** The record that has taken the id. */
  readonly offset: number;
  readonly customId: string;
  /** Later records with an earlier timestamp are duplicates. So the decision is the same however late the leader reads them. */
  readonly untilMs: number;
  /** The end of the period by the leader's clock. With `untilMs`, a producer whose clock is an hour behind would lose that hour. */
  readonly expiresMs: number;
}

/**
 * The ids that stay taken for a period, also after their record has ended. They are stored, from feature level 13 on, because
 * the next leader reads no finished records, and retention may have deleted them.
 *
 * The deadline of a burst of debounced records is an entry too. Its `untilMs` is 0, so it makes no record a duplicate.
 */
export class TakenIds {
  readonly list: StoredList<TakenId> = new StoredList<TakenId>(ListKind.takenIds, {
    sequence: 0,
    offset: -1,
    customId: '',
    untilMs: 0,
    expiresMs: 0,
  });
  /** Nothing expires while this is false, because an unread record may have been added within the period. */
  isLogRead = false;
  /** Has exactly the entries of `list`, each by its id and by its offset. */
  readonly #entryOf = new Map<string | number, TakenId>();
  /** The offsets by `expiresMs`, including some whose id was released. */
  readonly #expiries = new PairHeap();

  get bytes(): number {
    return this.list.bytes + this.list.size * estimatedBytes.takenId;
  }

  /** No id expires before this wall time. */
  get firstExpiryMs(): number {
    return this.#expiries.firstRank;
  }

  /** The earlier record whose period covers the record at `offset`. */
  ownerOf(customId: string, offset: number, addedMs: number): number | undefined {
    const entry = this.#entryOf.get(customId);
    return entry !== undefined && entry.offset < offset && addedMs < entry.untilMs ? entry.offset : undefined;
  }

  take(values: Omit<TakenId, 'sequence'>): void {
    this.#index(this.list.append(values));
  }

  /** The record at `offset` is the newest of its burst, and is due by `deadlineMs` at the latest. */
  noteDeadline(offset: number, customId: string, deadlineMs: number): void {
    this.take({ offset, customId, untilMs: 0, expiresMs: deadlineMs });
  }

  deadlineOf(offset: number): number | undefined {
    const entry = this.#entryOf.get(offset);
    return entry?.untilMs === 0 ? entry.expiresMs : undefined;
  }

  /** False if the id has no period. */
  endPeriod(customId: string): boolean {
    const hasPeriod = (this.#entryOf.get(customId)?.untilMs ?? 0) > 0;
    if (hasPeriod) this.release(customId);
    return hasPeriod;
  }

  move(fromOffset: number, offset: number): void {
    const entry = this.#entryOf.get(fromOffset);
    if (entry === undefined) return;
    this.#entryOf.delete(fromOffset);
    this.#entryOf.delete(entry.customId);
    // The entry stays in its page. With two pages, an interrupted write could store only its deletion.
    this.list.update(entry, { offset });
    this.#index(entry);
  }

  release(offsetOrId: number | string): void {
    const entry = this.#entryOf.get(offsetOrId);
    if (entry === undefined) return;
    this.#entryOf.delete(entry.offset);
    this.#entryOf.delete(entry.customId);
    this.list.delete(entry);
  }

  /** Drops expired ids, and above a limit those that expire next. Returns the number that were dropped before their time. */
  trim(expiryMs: number, bytesMax: number): number {
    const { list } = this;
    const expiries = this.#expiries;
    let early = 0;
    for (let left = recordsPerStepMax; left > 0 && expiries.size > 0; left -= 1) {
      const isExpired = expiries.firstRank <= expiryMs;
      const isOverLimit = list.size > takenIdsMax || (list.size > takenIdsMin && this.bytes > bytesMax);
      if (!isOverLimit && !(isExpired && this.isLogRead)) break;
      const offset = expiries.pop();
      if (!isExpired && this.#entryOf.has(offset)) early += 1;
      this.release(offset);
    }
    if (expiries.size > 2 * list.size + takenIdsMin) expiries.retain((offset) => this.#entryOf.has(offset));
    return early;
  }

  /** The records from `nextOffset` on are read again. After an unclean election or a restore, they are other records. */
  restore(page: StoredPage, nextOffset: number, moves: Moves): boolean {
    const entries = this.list.restore(page);
    for (const entry of entries ?? []) {
      // The id returns to the original until its copy is read again, so it also covers the records between them.
      const original = entry.offset < nextOffset ? undefined : moves.returnedFor(entry.offset);
      if (original !== undefined) this.list.update(entry, { offset: original });
      if (entry.offset < nextOffset) this.#index(entry);
      else this.list.delete(entry);
    }
    return entries !== undefined;
  }

  #index(entry: TakenId): void {
    this.release(entry.customId);
    this.release(entry.offset);
    this.#entryOf.set(entry.customId, entry).set(entry.offset, entry);
    this.#expiries.push(entry.expiresMs, entry.offset);
  }
}
