/**
 * The position of one live reader, such as a browser that follows the key `order-7`. It does no I/O.
 *
 * A reader has two sources. The key index has the stored records, and is read in pages. The feed is one consumer of the whole topic, which
 * offers each new record to the readers of its key. This class decides which source the next record comes from:
 *
 *     catching up ── a page reaches the end, and the feed has offered nothing beyond it ──▶ live
 *      (index)    ◀── the reader's buffer has no room for an offered record ─────────────  (feed)
 *
 * Suppose the feed offers offset 120 while a page that ends at 100 is in flight. The reader skips the offer, because an earlier record may
 * still be missing. The page then ends below 120, so the reader reads another page, which has 120, and only then goes live.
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
  /** The reader continues if retention has deleted records that it has not seen. */
  readonly skipsDeleted: boolean;
}

/** Methods throw an `HttpError` if the stream cannot continue. */
export class KeyPosition implements Cursor {
  readonly lifeId: string;
  readonly isPinned: boolean;
  readonly #skipsDeleted: boolean;
  /** Never changes once it is known. */
  #partition: number | undefined;
  /** The next offset that the reader needs. Undefined: from the first record that the key still has. */
  #offset: number | undefined;
  #isLive = false;
  /** The last offset that the feed has offered and the reader has not taken. While it is live: `#lastSkipped < #offset`. */
  #lastSkipped = -1;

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
  acceptFromFeed(partition: number, offset: number, hasRoom: boolean): boolean {
    this.foundIn(partition);
    if (partition !== this.#partition || offset < (this.#offset ?? 0)) return false;
    if (this.#isLive && hasRoom) {
      this.#offset = offset + 1;
      return true;
    }
    // A live reader without room falls back to the index, starting with this record.
    if (this.#isLive) this.#offset = offset;
    this.#isLive = false;
    this.#lastSkipped = offset;
    return false;
  }

  /** Call it before `acceptPage`. Returns whether offsets were skipped, which the reader must be told. */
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
  acceptPage({ records, isFull, endOffset }: KeyPage): void {
    const last = isFull ? records.at(-1) : undefined;
    this.#offset = Math.max(this.#offset ?? 0, last === undefined ? endOffset : last.position + 1);
    this.#isLive = !isFull && this.#lastSkipped < this.#offset;
  }

  /**
   * The feed has offered all records below these offsets, by partition. If the cursor of a quiet key stayed at its last record, retention
   * would pass it, and the next reconnect would report a gap that does not exist.
   */
  advanceWithFeed(offsets: readonly number[]): void {
    if (this.#isLive && this.#partition !== undefined)
      this.#offset = Math.max(this.#offset ?? 0, offsets[this.#partition] ?? 0);
  }
}
