/**
 * The records of one partition as one share group sees them. It has no I/O. Its shell has these duties:
 *
 * 1. Perform the reads of `nextRead`, and pass their results to `admit`.
 * 2. Call `advance` at `wakeInMs`.
 * 3. Store the writes of `takeWrite`, one at a time. After a failure, call `writeFailed`.
 * 4. Let no result out before a complete write that was taken after it is stored: no acquired record, no confirmation
 *    and no dead letter (INV-QUEUE-1). So a deposed leader delivers nothing, and no delivery has the number of an earlier one.
 */
import { apply, holds, type QueueParts, restorePage } from './changes.ts';
import { Intake } from './intake.ts';
import {
  deadMemoryShare,
  deadRecordsMin,
  dyingRecordsMax,
  forgottenPerWriteMax,
  keysMax,
  pageOffsets,
  pagesPerWriteMax,
  reclaimMs,
  recordsPerStepMax,
  unfinishedRecordsMin,
  writeBytesMax,
} from './limits.ts';
import { Locks, newLock, nobody } from './locks.ts';
import { encodePage } from './page-codec.ts';
import type { PairHeap } from './pair-heap.ts';
import { Flag, Phase, phaseMask } from './record-table.ts';
import { causeOf, Records } from './records.ts';
import type {
  Acknowledgement,
  AcquiredRange,
  DeadLetterIntent,
  FinishedRead,
  Holder,
  Moment,
  QueueCounts,
  QueueMemory,
  QueueRules,
  QueueTotals,
  QueueWrite,
  StoredPage,
  StoredQueue,
  WantedRead,
} from './types.ts';

export interface QueueOptions {
  readonly rules: QueueRules;
  readonly memory: QueueMemory;
  /** From 0 to below 1, for the jitter. */
  readonly random: () => number;
}

const unanswered = causeOf('unanswered');
const lost = { cause: unanswered, isSuspect: true, backsOff: true };
const isUnfinished = (state: number): boolean => (state & phaseMask) > 0 && (state & phaseMask) < Phase.dead;
const isDead = (state: number): boolean => (state & phaseMask) === Phase.dead;
const isKept = (state: number): boolean => (state & phaseMask) > 0;
const isDroppable = (state: number): boolean => isKept(state) && ((state & phaseMask) < Phase.held || isDead(state));

const keepsLocks = (rules: QueueRules): boolean => rules.keepsLocks || rules.ordersByKey;

export class Queue {
  /** Set by the shell while the store has no memory for more pages. */
  isStoreFull = false;
  readonly #records: Records;
  readonly #intake: Intake;
  readonly #locks = new Locks();
  readonly #parts: QueueParts;
  readonly #memory: QueueMemory;
  #counted = { bytes: 0, deadBytes: 0 };
  /** Only a write shows whether the store has gained enough memory from forgotten records. */
  #mayForget = true;
  /** No unfinished record is below this offset. */
  #startOffset = 0;
  /** The pages below this offset are stored, though maybe in an earlier form. */
  #storedOffset: number;

  /** A queue without unfinished records. `restore` adds the stored ones. */
  constructor(nextOffset: number, { rules, memory, random }: QueueOptions) {
    this.#records = new Records(rules, random);
    this.#intake = new Intake(this.#records, nextOffset);
    this.#parts = { records: this.#records, intake: this.#intake, locks: this.#locks };
    this.#memory = memory;
    this.#storedOffset = nextOffset;
  }

  /** Adds stored pages, before any other input. False if one of them cannot be read. */
  restore(pages: StoredQueue['pages'], now: Moment): boolean {
    const { rules } = this;
    // Workers of the last leader may still work on their records.
    const lock = newLock(nobody, now.monotonicMs + Math.min(rules.lockMs, keepsLocks(rules) ? Infinity : reclaimMs));
    const isRead = pages.every((page) => restorePage(this.#parts, page, lock));
    this.#measure();
    return isRead;
  }

  get rules(): QueueRules {
    return this.#records.rules;
  }

  configure(rules: QueueRules): void {
    const { ordersByKey, readsDelays } = this.rules;
    this.#records.rules = { ...rules, ordersByKey, readsDelays };
  }

  get totals(): Readonly<QueueTotals> {
    return this.#records.totals;
  }

  /** The offset behind the last known record. */
  get nextOffset(): number {
    return this.#intake.nextOffset;
  }

  /** The first unfinished record (Kafka's share-partition start offset). */
  get startOffset(): number {
    this.#startOffset = Math.min(this.#records.table.first(this.#startOffset, isUnfinished), this.nextOffset);
    return this.#startOffset;
  }

  /** The first record that may still be delivered, also after a redrive. */
  get keptOffset(): number {
    return Math.min(this.#records.table.first(0, isKept), this.nextOffset);
  }

  /** The first record that could be delivered now; Infinity if there is none. */
  get firstReadyOffset(): number {
    return this.#firstOffset(true);
  }

  get counts(): QueueCounts {
    const { table } = this.#records;
    const inPhase = (phase: number): number => table.count((state) => (state & phaseMask) === phase);
    const blocked = table.count((state) => (state & (phaseMask | Flag.blocked)) === (Phase.available | Flag.blocked));
    const [held, delayed, dying, dead] = [Phase.held, Phase.waiting, Phase.dying, Phase.dead].map(inPhase);
    return { ready: inPhase(Phase.available) - blocked, blocked, held, delayed, dying, dead } as QueueCounts;
  }

  /** Whether new records are not read, because this node or the store has no memory for more unfinished ones. */
  get isFull(): boolean {
    const isShort = this.#isShort || this.#records.chains.size >= keysMax;
    return isShort && this.#records.table.count(isUnfinished) >= unfinishedRecordsMin;
  }

  /** Whether first deliveries are allowed. Each may end in a back-off, whose time needs memory in the store. */
  get mayBegin(): boolean {
    const { table } = this.#records;
    return !this.isStoreFull || table.begun - table.count(isDead) < unfinishedRecordsMin;
  }

  /** Whether records are held or wait for their dead letter. Then the queue has work also without workers. */
  get isBusy(): boolean {
    return this.#locks.size + this.#records.causes.size > 0;
  }

  /** Whether `acquire` may return records. */
  get mayDeliver(): boolean {
    if (this.rules.isPaused || this.#records.causes.size >= dyingRecordsMax) return false;
    return this.#locks.size < this.rules.locksMax && this.#firstOffset(this.mayBegin) < Infinity;
  }

  /** About the number of known records that could be delivered now. */
  get readyCount(): number {
    return this.#records.ready.size + this.#records.retries.size;
  }

  heldCount(holder: Holder): number {
    return this.#locks.countOf(holder);
  }

  /** The next read below `endOffset`, which is the end of what the group may see. */
  nextRead(endOffset: number): WantedRead | undefined {
    const wantsNew = this.nextOffset < endOffset && this.readyCount < this.rules.locksMax && !this.isFull;
    return this.#intake.nextRead(wantsNew);
  }

  admit(read: FinishedRead, now: Moment): void {
    this.#intake.admit(read, now.wallMs);
    this.#measure();
  }

  readFailed(read: WantedRead): void {
    this.#intake.failed(read);
  }

  /** Locks up to `recordsMax` records for the holder, the lowest offsets first. */
  acquire(holder: Holder, recordsMax: number, now: Moment): AcquiredRange[] {
    this.advance(now);
    if (!this.mayDeliver) return [];
    const records = this.#records;
    const { table, rules, suspects } = records;
    const takesSuspects =
      records.first(suspects) < Infinity && !this.#locks.heldBy(holder).some(({ hasSuspects }) => hasSuspects);
    const { mayBegin } = this;
    const lock = newLock(holder, now.monotonicMs + rules.lockMs, takesSuspects);
    const room = Math.min(recordsMax, rules.locksMax - this.#locks.size);
    const ranges: { startOffset: number; endOffset: number; deliveries: number }[] = [];
    for (let sizeMax = room, failed = 0; lock.size < sizeMax && failed < dyingRecordsMax; ) {
      const heap = takesSuspects ? suspects : this.#lowest(mayBegin);
      if (records.first(heap) === Infinity) break;
      const deliveries = table.deliveries(heap.firstRank) + 1;
      if (takesSuspects) sizeMax = Math.min(sizeMax, suspectsMax(room, deliveries, rules.deliveriesMax));
      if (lock.size >= sizeMax) break;
      const offset = heap.pop();
      // The limit was lowered after the last delivery.
      if (deliveries > rules.deliveriesMax) {
        records.fail(offset, causeOf('failed'));
        failed += 1;
        continue;
      }
      table.setPhase(offset, Phase.held);
      table.setDeliveries(offset, deliveries);
      this.#locks.add(offset, lock);
      const last = ranges[ranges.length - 1];
      if (last?.endOffset === offset && last.deliveries === deliveries) last.endOffset += 1;
      else ranges.push({ startOffset: offset, endOffset: offset + 1, deliveries });
    }
    return ranges;
  }

  /** Applies all acknowledgements, or none if the holder does not hold one of the records. They must not overlap. */
  acknowledge(holder: Holder, acknowledgements: readonly Acknowledgement[], now: Moment): boolean {
    this.advance(now);
    if (!acknowledgements.every((one) => holds(this.#parts, holder, one))) return false;
    for (const one of acknowledgements) apply(this.#parts, holder, one, now);
    return true;
  }

  /**
   * The holder is gone, and its deliveries count. If it has not said so, it may still work on the records. So the
   * rules can keep them locked until their time.
   */
  abandon(holder: Holder, how: 'closed' | 'lost', now: Moment): void {
    const locks = this.#locks.heldBy(holder);
    if (how === 'lost' && keepsLocks(this.rules)) {
      for (const lock of locks) this.#locks.orphan(lock);
      return;
    }
    for (const offset of this.#locks.offsetsOf(locks)) {
      this.#locks.remove(offset);
      this.#records.retry(offset, { ...lost, backsOff: how === 'lost' }, now.wallMs);
    }
  }

  /** Ends the locks and waits whose time is over. */
  advance(now: Moment): void {
    for (const offset of this.#locks.expired(now.monotonicMs)) {
      this.#locks.remove(offset);
      this.#records.totals.expired += 1;
      this.#records.retry(offset, lost, now.wallMs);
    }
    this.#records.advance(now.wallMs);
    const { bytesMax, deadBytes } = this.#memory;
    const mustForget = this.isStoreFull || (this.#isShort && deadBytes > deadMemoryShare * bytesMax);
    const excess = this.#mayForget && mustForget ? this.#records.table.count(isDead) - deadRecordsMin : 0;
    if (excess > 0) {
      this.#records.forgetDead(Math.min(excess, forgottenPerWriteMax));
      this.#mayForget = false;
    }
    this.#measure();
  }

  /** The time until `advance` has something to do; Infinity if it has nothing. */
  wakeInMs(now: Moment): number {
    return Math.max(0, Math.min(this.#locks.firstEndMs - now.monotonicMs, this.#records.nextDueMs - now.wallMs));
  }

  /**
   * The log begins at this offset. Earlier records end, except held ones, whose workers have their bytes. False if there
   * are too many for one step; no read may be admitted until a further call has returned true.
   */
  dropBelow(logStartOffset: number): boolean {
    const records = this.#records;
    const { table, totals } = records;
    totals.lost += Math.max(0, logStartOffset - this.nextOffset);
    this.#intake.nextOffset = Math.max(this.nextOffset, logStartOffset);
    for (let left = recordsPerStepMax, offset = -1; left > 0; left -= 1) {
      offset = table.first(offset + 1, isDroppable, logStartOffset);
      if (offset >= logStartOffset) return true;
      if (table.phase(offset) === Phase.dead) records.finish(offset);
      else records.lose(offset);
    }
    return false;
  }

  /** Some dead letters that must be written, ascending. */
  deadLetterIntents(countMax: number): DeadLetterIntent[] {
    const intents: DeadLetterIntent[] = [];
    for (const [offset, cause] of this.#records.causes) {
      if (intents.length === countMax) break;
      intents.push({ offset, cause, deliveries: this.#records.table.deliveries(offset) });
    }
    return intents.sort((one, other) => one.offset - other.offset);
  }

  deadLettersWritten(offsets: readonly number[], now: Moment): void {
    const untilMs = Math.ceil(now.wallMs + this.rules.deadMs);
    for (const offset of offsets) if (this.#records.causes.has(offset)) this.#records.bury(offset, untilMs);
  }

  /** Gives dead records in the range all their deliveries again. A further step continues at `nextOffset`. */
  redrive(startOffset: number, endOffset: number): { readonly count: number; readonly nextOffset: number } {
    const records = this.#records;
    const { table } = records;
    let count = 0;
    let offset = table.first(startOffset, isDead);
    for (; offset < endOffset && count < recordsPerStepMax; offset = table.first(offset, isDead)) {
      table.setPhase(offset, Phase.available);
      table.setDeliveries(offset, 0);
      if (this.rules.ordersByKey) this.#intake.markUnread(offset);
      else records.offer(offset);
      this.#startOffset = Math.min(this.#startOffset, offset);
      count += 1;
    }
    return { count, nextOffset: offset };
  }

  /** Whether the stored state differs. */
  get isDirty(): boolean {
    return this.#records.table.isDirty || this.#storedOffset < this.nextOffset;
  }

  /** The changed pages, or the first ones of many. */
  takeWrite(): QueueWrite {
    const { table } = this.#records;
    const pages: StoredPage[] = [];
    let size = 0;
    for (const index of table.dirtyPages()) {
      if (pages.length === pagesPerWriteMax || size >= writeBytesMax)
        return { pages, nextOffset: this.#storedBelow(index * pageOffsets), isComplete: false };
      const bytes = encodePage(this.#records, index, !this.isStoreFull);
      pages.push({ index, bytes });
      size += bytes.length;
      table.markClean(index);
    }
    return { pages, nextOffset: this.nextOffset, isComplete: true };
  }

  written({ nextOffset }: QueueWrite): void {
    this.#storedOffset = nextOffset;
    this.#mayForget = true;
  }

  /** The write may be stored or not. Its pages are part of the next one. */
  writeFailed({ pages }: QueueWrite): void {
    for (const { index } of pages) this.#records.table.markDirty(index);
  }

  /** Returns the queue's share of the memory. No input may follow. */
  close(): void {
    this.#measure({ bytes: 0, deadBytes: 0 });
  }

  #storedBelow(offset: number): number {
    return Math.max(this.#storedOffset, Math.min(offset, this.nextOffset));
  }

  get #isShort(): boolean {
    return this.#memory.usedBytes >= this.#memory.bytesMax || this.isStoreFull;
  }

  /** The heap with the lowest record that is no suspect. */
  #lowest(mayBegin: boolean): PairHeap {
    const records = this.#records;
    return mayBegin && records.first(records.ready) < records.first(records.retries) ? records.ready : records.retries;
  }

  #firstOffset(mayBegin: boolean): number {
    const records = this.#records;
    return Math.min(records.first(this.#lowest(mayBegin)), records.first(records.suspects));
  }

  #measure({ bytes, deadBytes }: Pick<Records, 'bytes' | 'deadBytes'> = this.#records): void {
    this.#memory.usedBytes += bytes - this.#counted.bytes;
    this.#memory.deadBytes += deadBytes - this.#counted.deadBytes;
    this.#counted = { bytes, deadBytes };
  }
}

/** One record can crash a worker. So late deliveries get smaller, and the last one has a single record. */
function suspectsMax(room: number, deliveries: number, deliveriesMax: number): number {
  if (deliveries >= deliveriesMax) return 1;
  return Math.max(1, Math.floor(room / 2 ** Math.max(1, deliveries - Math.ceil(deliveriesMax / 2))));
}
