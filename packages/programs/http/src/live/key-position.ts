/**
 * Decides which records one reader gets from the index, and which from the feed of its topic. It does no I/O.
 *
 *     catching up ── a page reaches the end, and the feed has offered nothing beyond it ──▶ live
 *                 ◀── the reader has no room for an offered record ────────────────────────
 *
 * There is no gap, because the feed offers every record from the moment at which the reader is added, and a page that is not full ends at
 * or above the offset that the feed had then. There is no repetition, because the offset only grows.
 */
import { HttpError } from '@ottla/http-guards';
import type { KeyPage } from '@ottla/keys';
import { type Cursor, outOfRange } from './events.ts';

export interface KeyStart extends Cursor {
  /** The request names the partition, so records of the key in others do not matter. */
  readonly isPinned: boolean;
  readonly skipsDeleted: boolean;
}

/** Methods throw an `HttpError` if the stream cannot continue. */
export class KeyPosition implements Cursor {
  readonly lifeId: string;
  readonly isPinned: boolean;
  readonly #skipsDeleted: boolean;
  /** Never changes once it is known. */
  #partition: number | undefined;
  #offset: number | undefined;
  #isLive = false;
  /** The last offset that the feed has offered and the reader has not taken. While it is live: `#missed < #offset`. */
  #missed = -1;

  constructor(start: KeyStart) {
    this.lifeId = start.lifeId;
    this.isPinned = start.isPinned;
    this.#skipsDeleted = start.skipsDeleted;
    this.#partition = start.partition;
    this.#offset = start.offset;
  }

  get partition(): number | undefined {
    return this.#partition;
  }

  get offset(): number | undefined {
    return this.#offset;
  }

  get isLive(): boolean {
    return this.#isLive;
  }

  /** This partition has a committed record of the key. */
  foundIn(partition: number): void {
    this.#partition ??= partition;
    if (this.#partition === partition || this.isPinned) return;
    throw new HttpError(
      409,
      `the key has records in the partitions ${this.#partition} and ${partition}, which have no common order; give all writers the partitioner that has placed the other keys, and use the parameter partition to follow each part`,
      { code: 'SPLIT_KEY' },
    );
  }

  /** No partition has the key. The feed will tell which one a producer chooses. */
  foundNowhere(): void {
    if (this.#offset !== undefined && !this.#skipsDeleted)
      throw outOfRange(
        `the key has no record, also none at position ${this.#offset - 1}, so its records may be deleted; begin without a position, or pass skipDeleted=true`,
      );
    this.#offset = undefined;
    this.#isLive = true;
  }

  /** Whether the reader gets this record of the feed now. */
  offered(partition: number, offset: number, hasRoom: boolean): boolean {
    this.foundIn(partition);
    if (partition !== this.#partition || offset < (this.#offset ?? 0)) return false;
    if (this.#isLive) this.#offset = hasRoom ? offset + 1 : offset;
    this.#isLive &&= hasRoom;
    if (!this.#isLive) this.#missed = offset;
    return this.#isLive;
  }

  /** Call it before `paged`. Returns whether offsets were skipped, which the reader must be told. */
  skipDeleted(logStartOffset: number): boolean {
    if ((this.#offset ?? 0) >= logStartOffset) return false;
    if (this.#offset !== undefined && !this.#skipsDeleted)
      throw outOfRange(
        `the key may have had records at the offsets ${this.#offset} to ${logStartOffset - 1}, which are deleted; begin without a position, or pass skipDeleted=true`,
      );
    this.#offset = logStartOffset;
    return true;
  }

  /** The reader gets all records of this page, which was read from `offset`. */
  paged({ records, isFull, endOffset }: KeyPage): void {
    const last = isFull ? records.at(-1) : undefined;
    this.#offset = Math.max(this.#offset ?? 0, last === undefined ? endOffset : last.position + 1);
    this.#isLive = !isFull && this.#missed < this.#offset;
  }

  /**
   * The feed has offered all records below these offsets, by partition. If the cursor of a quiet key stayed at its last record, retention
   * would pass it, and the next reconnect would report a gap that does not exist.
   */
  fedUpTo(offsets: readonly number[]): void {
    if (this.#isLive && this.#partition !== undefined)
      this.#offset = Math.max(this.#offset ?? 0, offsets[this.#partition] ?? 0);
  }
}
