import { assert, countWhile } from '@ottla/base';
import { pageOffsets } from '../limits.ts';

/** 1 goes to higher offsets, and -1 to lower ones. */
export type Direction = 1 | -1;

interface CountedPage {
  readonly startOffset: number;
  count: number;
}

/**
 * Finds a queue's records in one state, such as ten dead ones among a million ready ones, without visiting the others. It counts them
 * per page (a fixed range of offsets), so a search tests at most two pages. Its owner reports each record that enters or leaves the state.
 */
export class OffsetIndex {
  readonly #has: (offset: number) => boolean;
  /** Ascending. No count is 0. */
  readonly #pages: CountedPage[] = [];
  /** The page of the last change, if it is in `#pages`. */
  #last: CountedPage | undefined;
  #size = 0;

  constructor(has: (offset: number) => boolean) {
    this.#has = has;
  }

  get size(): number {
    return this.#size;
  }

  add(offset: number): void {
    (this.#find(offset) ?? this.#create(offset)).count += 1;
    this.#size += 1;
  }

  delete(offset: number): void {
    const page = this.#find(offset);
    assert(page !== undefined, 'a record leaves a state that it has entered');
    page.count -= 1;
    this.#size -= 1;
    if (page.count > 0) return;
    this.#pages.splice(this.#positionOf(offset), 1);
    this.#last = undefined;
  }

  /** The first record from this offset on in that direction. If there is none, Infinity or -Infinity. */
  next(fromOffset: number, direction: Direction): number {
    let position = this.#positionOf(fromOffset);
    if (direction < 0 && (this.#pages[position]?.startOffset ?? Infinity) > fromOffset) position -= 1;
    for (; position >= 0 && position < this.#pages.length; position += direction) {
      const { startOffset } = this.#pages[position] as CountedPage;
      const lastOffset = startOffset + pageOffsets - 1;
      let offset = Math.max(startOffset, Math.min(fromOffset, lastOffset));
      for (; offset >= startOffset && offset <= lastOffset; offset += direction) if (this.#has(offset)) return offset;
    }
    return direction * Infinity;
  }

  #find(offset: number): CountedPage | undefined {
    if (!contains(this.#last, offset)) {
      const page = this.#pages[this.#positionOf(offset)];
      this.#last = contains(page, offset) ? page : undefined;
    }
    return this.#last;
  }

  #create(offset: number): CountedPage {
    this.#last = { startOffset: offset - (offset % pageOffsets), count: 0 };
    this.#pages.splice(this.#positionOf(offset), 0, this.#last);
    return this.#last;
  }

  /** The position of the first page that ends above the offset. */
  #positionOf(offset: number): number {
    const pages = this.#pages;
    return countWhile(pages.length, (index) => (pages[index] as CountedPage).startOffset + pageOffsets <= offset);
  }
}

function contains(page: CountedPage | undefined, offset: number): boolean {
  return page !== undefined && offset >= page.startOffset && offset < page.startOffset + pageOffsets;
}

/** The first records of several indexes from an offset on. `nextOffset` is the one after them, if there is one. */
export function mergeOffsets(
  indexes: readonly OffsetIndex[],
  { fromOffset, direction, countMax }: OffsetSearch,
): { readonly offsets: number[]; readonly nextOffset: number | undefined } {
  const heads = indexes.map((index) => index.next(fromOffset, direction));
  const offsets: number[] = [];
  for (;;) {
    const offset = direction > 0 ? Math.min(...heads) : Math.max(...heads);
    if (!Number.isFinite(offset)) return { offsets, nextOffset: undefined };
    if (offsets.length >= countMax) return { offsets, nextOffset: offset };
    offsets.push(offset);
    for (const [at, index] of indexes.entries())
      if (heads[at] === offset) heads[at] = index.next(offset + direction, direction);
  }
}

export interface OffsetSearch {
  /** Inclusive, in both directions. */
  readonly fromOffset: number;
  readonly direction: Direction;
  readonly countMax: number;
}
