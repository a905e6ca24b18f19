import { assert } from '@ottla/base';
import { type QueueParts, restorePage } from './changes.ts';
import { pageOffsets, pagesPerWriteMax, writeBytesMax } from './limits.ts';
import { ListKind, listKindOf, type StoredList } from './lists/stored-list.ts';
import { encodePage } from './page-codec.ts';
import { Phase, phaseMask, Trait } from './record-table.ts';
import type { LockTerms } from './state/locks.ts';
import type { QueueWrite, StoredPage } from './types.ts';

type List = Pick<StoredList<never>, 'kind' | 'dirty' | 'encode'>;

/** Loads the pages of a queue's records and lists, and divides their changes into writes. */
export class StoredPages {
  readonly #parts: QueueParts;
  readonly #lists: readonly List[];
  /** The pages below this offset are stored, though maybe in an earlier form. */
  #storedOffset: number;

  constructor(parts: QueueParts) {
    const { history, limiter } = parts.records;
    this.#parts = parts;
    this.#lists = [
      parts.records.unseen.bound,
      parts.records.unseen.gaps,
      parts.records.unseen.excluded,
      parts.records.moves.list,
      history.events,
      history.notes,
      history.failures.list,
      limiter.rate.windows.list,
      limiter.keyWindows.list,
      parts.records.takenIds.list,
      parts.records.checkpoints,
    ];
    this.#storedOffset = parts.intake.nextOffset;
  }

  get isDirty(): boolean {
    const { records, intake } = this.#parts;
    return (
      records.table.isDirty || this.#storedOffset < intake.nextOffset || this.#lists.some(({ dirty }) => dirty.size > 0)
    );
  }

  /** Held records get locks with these terms. False if the page cannot be read. */
  restore(page: StoredPage, terms: LockTerms): boolean {
    const { history, limiter, moves, unseen, checkpoints, table, now } = this.#parts.records;
    switch (listKindOf(page.index)) {
      case 0:
        return restorePage(this.#parts, page, terms);
      case ListKind.events:
        return history.restoreEvents(page, this.#parts.intake.nextOffset);
      case ListKind.notes:
        return history.restoreNotes(page);
      case ListKind.failures:
        return this.#restoreFailures(page);
      case ListKind.queueWindows:
        return limiter.rate.windows.restore(page, now);
      case ListKind.keyWindows:
        return limiter.keyWindows.restore(page, now);
      case ListKind.takenIds:
        return this.#parts.records.takenIds.restore(page, this.#parts.intake.nextOffset, moves);
      case ListKind.unseen:
        return unseen.restoreBound(page, this.#parts.intake.nextOffset);
      case ListKind.gaps:
        return unseen.restoreGaps(page, this.#parts.intake.nextOffset);
      case ListKind.excluded:
        return unseen.restoreExcluded(page, this.#parts.intake.nextOffset);
      case ListKind.moves:
        return this.#restoreMoves(page);
      case ListKind.checkpoints:
        checkpoints.restore(page, (offset) => table.phase(offset) === Phase.finished);
        return true;
      default:
        return false;
    }
  }

  /**
   * Encodes the changed pages, as many as fit into one write. The lists come first. If a leader dies between two writes, a job may run
   * again, but no finished job lacks its result. Checkpoints come last, so such a job still has its checkpoint.
   */
  take(hasRoom: boolean): QueueWrite {
    const { records, intake } = this.#parts;
    assertCounts(this.#parts);
    records.unseen.storeBound();
    const pages: StoredPage[] = [];
    let size = 0;
    const isFull = (): boolean => pages.length === pagesPerWriteMax || size >= writeBytesMax;
    const add = (index: number, bytes: Uint8Array): void => {
      pages.push({ index, bytes });
      size += bytes.length;
    };
    const addAll = (list: List): boolean => {
      for (const index of list.dirty) {
        if (isFull()) return false;
        add(index, list.encode(index));
        list.dirty.delete(index);
      }
      return true;
    };
    for (const list of this.#lists)
      if (list !== records.checkpoints && !addAll(list))
        return { pages, nextOffset: this.#storedOffset, isComplete: false };
    for (const index of records.table.dirtyPages()) {
      const nextOffset = Math.max(this.#storedOffset, Math.min(index * pageOffsets, intake.nextOffset));
      if (isFull()) return { pages, nextOffset, isComplete: false };
      add(index, encodePage(records, this.#parts.locks, index, hasRoom));
      records.table.markClean(index);
    }
    const isComplete = addAll(records.checkpoints);
    return { pages, nextOffset: intake.nextOffset, isComplete };
  }

  written({ nextOffset }: QueueWrite): void {
    assert(nextOffset >= this.#storedOffset, 'writes are stored in their order');
    assert(nextOffset <= this.#parts.intake.nextOffset, 'a write covers only known records');
    this.#storedOffset = nextOffset;
  }

  failed({ pages }: QueueWrite): void {
    for (const { index } of pages) {
      const list = this.#lists.find(({ kind }) => kind === listKindOf(index));
      if (list === undefined) this.#parts.records.table.markDirty(index);
      else list.dirty.add(index);
    }
  }

  /** A page from below feature level 15 does not record when its records have died, but their last failed attempts do. */
  #restoreFailures(page: StoredPage): boolean {
    const { history, deaths, table } = this.#parts.records;
    const offsets = history.restoreFailures(page);
    for (const offset of offsets ?? [])
      if (deaths.of(offset) === 0)
        deaths.set(offset, history.failures.of(offset)?.attempts.at(-1)?.atMs ?? 0, table.time(offset));
    return offsets !== undefined;
  }

  /**
   * Makes the table agree with the stored moves. Replaced originals end at once, or one could be cancelled or delivered before its copy is
   * read. The original of an undone move stands for its job again.
   */
  #restoreMoves(page: StoredPage): boolean {
    const { records, intake } = this.#parts;
    const { table } = records;
    const jobs = records.moves.restore(page, intake.nextOffset);
    for (const { offset, replaced, dueMs, deadUntilMs, deliveries } of jobs ?? []) {
      for (const original of replaced) {
        const phase = table.phase(original);
        if (phase === Phase.available || phase === Phase.waiting) records.finish(original);
      }
      // An interrupted write can store a redrive in the list only.
      if (table.phase(offset) === Phase.dead)
        records.moves.setDeath(offset, table.time(offset), table.deliveries(offset));
      if (table.phase(offset) !== Phase.finished) continue;
      table.setState(offset, Phase.available);
      if (deadUntilMs > 0) {
        // With these traits, a redrive reads the options of the record, and ignores its delay.
        table.setTraits(offset, Trait.hasId | Trait.ownTime);
        table.setDeliveries(offset, deliveries);
        records.bury(offset, 0, deadUntilMs);
        continue;
      }
      intake.markUnread(offset);
      table.setTrait(offset, Trait.ownTime, dueMs > 0);
      if (dueMs > 0) records.wait(offset, dueMs);
    }
    return jobs !== undefined;
  }
}

/** A held record without a lock, or a dying one without a cause, would never end. Such a state must not be stored. */
function assertCounts({ records: { table, causes, cancellations }, locks }: QueueParts): void {
  const inPhase = (phase: number): number => table.count((state) => (state & phaseMask) === phase);
  assert(inPhase(Phase.held) === locks.size, 'exactly the held records have a lock');
  assert(inPhase(Phase.dying) === causes.size, 'exactly the dying records have a cause');
  assert(cancellations.size <= locks.size, 'only held records wait for their cancellation');
  assert(table.parked <= inPhase(Phase.available), 'only available records are parked');
}
