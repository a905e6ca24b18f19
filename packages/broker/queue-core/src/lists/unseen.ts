import { gapsMax } from '../limits.ts';
import type { StoredPage } from '../types.ts';
import { ListKind, StoredList } from './stored-list.ts';

interface Bound {
  readonly sequence: number;
  readonly offset: number;
}

/** The order of the fields is stored. */
interface Gap {
  readonly sequence: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

/**
 * The records that appear finished although the group has skipped or lost them. The copy of such a record is all that is left of its job,
 * and runs. The copy of any other finished record is dropped, so a gap must not include its neighbours, which may be cancelled.
 */
export class Unseen {
  /** The offset at which the group began, for example after a reset. */
  below = 0;
  /** Its only entry is the stored `below`. A reset deletes it with all other pages. */
  readonly bound: StoredList<Bound> = new StoredList<Bound>(ListKind.unseen, { sequence: 0, offset: 0 });
  readonly gaps: StoredList<Gap> = new StoredList<Gap>(ListKind.gaps, { sequence: 0, startOffset: 0, endOffset: 0 });
  /**
   * Recent exceptions to `has`: records whose jobs have already ended as copies. Splitting their gaps instead would push other gaps out.
   */
  readonly excluded: StoredList<Bound> = new StoredList<Bound>(ListKind.excluded, { sequence: 0, offset: 0 });
  readonly #isStored: () => boolean;
  /** The newest entry of `gaps`, if it was added since the load. */
  #last: Gap | undefined;

  constructor(isStored: () => boolean) {
    this.#isStored = isStored;
  }

  has(offset: number): boolean {
    const isInRange =
      offset < this.below || [...this.gaps.from(0)].some((gap) => gap.startOffset <= offset && offset < gap.endOffset);
    return isInRange && ![...this.excluded.from(0)].some((one) => one.offset === offset);
  }

  exclude(offset: number): void {
    const { excluded } = this;
    if (this.#isStored() && this.has(offset)) excluded.append({ offset });
    while (excluded.size > gapsMax) excluded.delete(excluded.first as Bound);
  }

  add(startOffset: number, endOffset: number): void {
    if (endOffset <= Math.max(startOffset, this.below) || !this.#isStored()) return;
    const { gaps } = this;
    if (this.#last?.endOffset === startOffset) gaps.update(this.#last, { endOffset });
    else this.#last = gaps.append({ startOffset, endOffset });
    while (gaps.size > gapsMax) gaps.delete(gaps.first as Gap);
  }

  /** Updates `bound` before a write. */
  storeBound(): void {
    const { bound, below: offset } = this;
    if (bound.first === undefined) {
      if (this.#isStored()) bound.append({ offset });
    } else if (bound.first.offset !== offset) bound.update(bound.first, { offset });
  }

  restoreBound(page: StoredPage, nextOffset: number): boolean {
    const bound = this.bound.restore(page)?.[0];
    if (bound !== undefined) this.below = Math.min(bound.offset, nextOffset);
    return bound !== undefined;
  }

  /** After a restore, other records have the offsets from `nextOffset` on. */
  restoreGaps(page: StoredPage, nextOffset: number): boolean {
    const gaps = this.gaps.restore(page);
    for (const gap of gaps ?? []) {
      if (gap.startOffset >= nextOffset) this.gaps.delete(gap);
      else if (gap.endOffset > nextOffset) this.gaps.update(gap, { endOffset: nextOffset });
    }
    return gaps !== undefined;
  }

  restoreExcluded(page: StoredPage, nextOffset: number): boolean {
    const entries = this.excluded.restore(page);
    for (const entry of entries ?? []) if (entry.offset >= nextOffset) this.excluded.delete(entry);
    return entries !== undefined;
  }
}
