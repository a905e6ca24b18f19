import { type Pair, SortedPairs } from '../collections/sorted-pairs.ts';
import { estimatedBytes, pageOffsets } from '../limits.ts';
import { pageOf } from '../record-table.ts';

/** Above any wall time until the year 3084, so a position in a page and a time fit into one safe integer. */
const positionScale = 2 ** 45;

/** The dead records of one page. A column in the table would cost 2 KB for a record that is alone in its page, as most dead ones are. */
interface DeadPage {
  /** For each record, its position in the page times `positionScale`, plus its time. Never empty. */
  readonly entries: number[];
  /** None of its records expires earlier. Infinity exactly if the page is not in `#expiries`. */
  expiryMs: number;
}

/**
 * The wall time at which each dead record has failed for good, and the pages in the order of their next expiry. The time is 0 if a
 * load has not found it, in a page from below feature level 15 or for a move that was undone. Such records count as the oldest.
 */
export class Deaths {
  /** Pairs of time and offset. */
  readonly byTime: SortedPairs = new SortedPairs();
  readonly #pages = new Map<number, DeadPage>();
  /** Pairs of `expiryMs` and the index of a page. */
  readonly #expiries = new SortedPairs();
  #size = 0;

  get bytes(): number {
    return this.#size * estimatedBytes.death + this.#pages.size * estimatedBytes.deadPage;
  }

  get firstExpiryMs(): number {
    return this.#expiries.first?.[0] ?? Infinity;
  }

  /** Undefined unless the record is dead. */
  of(offset: number): number | undefined {
    const base = baseOf(offset);
    const entry = this.#pages.get(pageOf(offset))?.entries.find((one) => one >= base && one < base + positionScale);
    return entry === undefined ? undefined : entry - base;
  }

  set(offset: number, wallMs: number, untilMs: number): void {
    this.delete(offset);
    const diedMs = Math.max(0, Math.min(wallMs, positionScale - 1));
    const page = this.#pages.get(pageOf(offset)) ?? { entries: [], expiryMs: Infinity };
    this.#pages.set(pageOf(offset), page);
    page.entries.push(baseOf(offset) + diedMs);
    this.byTime.add(diedMs, offset);
    this.#size += 1;
    this.expireAt(offset, untilMs);
  }

  delete(offset: number): void {
    const diedMs = this.of(offset);
    if (diedMs === undefined) return;
    const { entries } = this.#page(pageOf(offset));
    entries.splice(entries.indexOf(baseOf(offset) + diedMs), 1);
    this.byTime.delete(diedMs, offset);
    this.#size -= 1;
    if (entries.length > 0) return;
    this.#setExpiry(pageOf(offset), Infinity);
    this.#pages.delete(pageOf(offset));
  }

  expireAt(offset: number, untilMs: number): void {
    if (untilMs < this.#page(pageOf(offset)).expiryMs) this.#setExpiry(pageOf(offset), untilMs);
  }

  /** The records of the page with the first expiry. The caller passes each to `delete` or `expireAt`. */
  takeExpiring(): { readonly offset: number; readonly diedMs: number }[] {
    const [, index] = this.#expiries.first as Pair;
    this.#setExpiry(index, Infinity);
    return this.#page(index).entries.map((entry) => ({
      offset: index * pageOffsets + Math.floor(entry / positionScale),
      diedMs: entry % positionScale,
    }));
  }

  #setExpiry(index: number, expiryMs: number): void {
    const page = this.#page(index);
    if (page.expiryMs < Infinity) this.#expiries.delete(page.expiryMs, index);
    if (expiryMs < Infinity) this.#expiries.add(expiryMs, index);
    page.expiryMs = expiryMs;
  }

  #page(index: number): DeadPage {
    return this.#pages.get(index) as DeadPage;
  }
}

function baseOf(offset: number): number {
  return (offset % pageOffsets) * positionScale;
}
