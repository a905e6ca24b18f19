/**
 * The records of one partition as one share group sees them. It has no I/O. Its shell has these duties:
 *
 * 1. Perform the reads of `nextRead`, and pass their results to `admit`.
 * 2. Call `advance` at `wakeInMs`.
 * 3. Store the writes of `takeWrite`, one at a time. After a failure, call `writeFailed`.
 * 4. Let no result out before a complete write that was taken after it is stored: no acquired record, no confirmation
 *    and no dead letter (INV-QUEUE-1). So a deposed leader delivers nothing, and no delivery has the number of an earlier one.
 */
import { Intake } from './intake.ts';
import {
  dyingRecordsMax,
  keysMax,
  pageOffsets,
  pagesPerWriteMax,
  reclaimMs,
  unfinishedRecordsMin,
  writeBytesMax,
} from './limits.ts';
import { type Lock, Locks, newLock, nobody } from './locks.ts';
import { decodePage, encodePage, type StoredRun } from './page-codec.ts';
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

const keepsLocks = (rules: QueueRules): boolean => rules.keepsLocks || rules.ordersByKey;

export class Queue {
  /** Set by the shell while the store has no memory for more pages. */
  isStoreFull = false;
  readonly #records: Records;
  readonly #intake: Intake;
  readonly #locks = new Locks();
  readonly #memory: QueueMemory;
  #countedBytes = 0;
  /** No unfinished record is below this offset. */
  #startOffset = 0;
  /** The pages below this offset are stored, though maybe in an earlier form. */
  #storedOffset: number;

  /** A queue without unfinished records. `restore` adds the stored ones. */
  constructor(nextOffset: number, { rules, memory, random }: QueueOptions) {
    this.#records = new Records(rules, random);
    this.#intake = new Intake(this.#records, nextOffset);
    this.#memory = memory;
    this.#storedOffset = nextOffset;
  }

  /** Adds stored pages, before any other input. False if one of them cannot be read. */
  restore(pages: StoredQueue['pages'], now: Moment): boolean {
    const { table, rules } = this.#records;
    // Workers of the last leader may still work on their records.
    const lock = newLock(nobody, now.monotonicMs + Math.min(rules.lockMs, keepsLocks(rules) ? Infinity : reclaimMs));
    for (const page of pages) {
      const runs = decodePage(page);
      if (runs === undefined) return false;
      for (const run of runs) {
        const endOffset = Math.min(run.startOffset + run.length, this.nextOffset);
        for (let offset = run.startOffset; offset < endOffset; offset += 1) this.#restore(offset, run, lock);
      }
      // The page may list records behind `nextOffset`, from a write that was interrupted.
      if ((page.index + 1) * pageOffsets <= this.nextOffset) table.markClean(page.index);
      else table.markDirty(page.index);
    }
    this.#measure();
    return true;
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
    return Math.min(this.#first(this.#records.ready), this.#first(this.#records.suspects));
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
    const { usedBytes, bytesMax } = this.#memory;
    const isShort = usedBytes >= bytesMax || this.isStoreFull || this.#records.chains.size >= keysMax;
    return isShort && this.#records.table.count(isKept) >= unfinishedRecordsMin;
  }

  /** Whether `acquire` may return records. */
  get mayDeliver(): boolean {
    if (this.rules.isPaused || this.#records.causes.size >= dyingRecordsMax) return false;
    return this.#locks.size < this.rules.locksMax && this.firstReadyOffset < Infinity;
  }

  /** The next read below `endOffset`, which is the end of what the group may see. */
  nextRead(endOffset: number): WantedRead | undefined {
    const wantsNew = this.nextOffset < endOffset && this.#records.ready.size < this.rules.locksMax && !this.isFull;
    return this.#intake.nextRead(wantsNew);
  }

  admit(read: FinishedRead, now: Moment): void {
    this.#intake.admit(read, now.wallMs);
    this.#measure();
  }

  /** Locks up to `recordsMax` records for the holder, the lowest offsets first. */
  acquire(holder: Holder, recordsMax: number, now: Moment): AcquiredRange[] {
    this.advance(now);
    if (!this.mayDeliver) return [];
    const records = this.#records;
    const { table, rules, suspects } = records;
    const takesSuspects =
      this.#first(suspects) < Infinity && !this.#locks.heldBy(holder).some(({ hasSuspects }) => hasSuspects);
    const heap = takesSuspects ? suspects : records.ready;
    const lock = newLock(holder, now.monotonicMs + rules.lockMs, takesSuspects);
    const room = Math.min(recordsMax, rules.locksMax - this.#locks.size);
    const ranges: { startOffset: number; endOffset: number; deliveries: number }[] = [];
    for (let sizeMax = room; lock.size < sizeMax && this.#first(heap) < Infinity; ) {
      const deliveries = table.deliveries(heap.firstRank) + 1;
      if (takesSuspects) sizeMax = Math.min(sizeMax, suspectsMax(room, deliveries, rules.deliveriesMax));
      if (lock.size >= sizeMax) break;
      const offset = heap.pop();
      // The limit was lowered after the last delivery.
      if (deliveries > rules.deliveriesMax) {
        records.fail(offset, causeOf('failed'));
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
    if (!acknowledgements.every((one) => this.#holds(holder, one))) return false;
    for (const one of acknowledgements) this.#apply(holder, one, now);
    return true;
  }

  /**
   * The holder is gone, and its deliveries count. If it has not said so, it may still work on the records. So the
   * rules can keep them locked until their time.
   */
  abandon(holder: Holder, how: 'closed' | 'lost', now: Moment): void {
    const locks = this.#locks.heldBy(holder);
    if (how === 'lost' && keepsLocks(this.rules)) {
      for (const lock of locks) lock.holder = nobody;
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
    this.#measure();
  }

  /** The time until `advance` has something to do; Infinity if it has nothing. */
  wakeInMs(now: Moment): number {
    return Math.max(0, Math.min(this.#locks.firstEndMs - now.monotonicMs, this.#records.nextDueMs - now.wallMs));
  }

  /** The log begins at this offset. Earlier records end, except held ones, whose workers have their bytes. */
  dropBelow(logStartOffset: number): void {
    const records = this.#records;
    const { table, totals } = records;
    for (let offset = table.first(0, isKept); offset < logStartOffset; offset = table.first(offset + 1, isKept)) {
      const phase = table.phase(offset);
      if (phase === Phase.held || phase === Phase.dying) continue;
      if (phase === Phase.dead) records.finish(offset);
      else records.lose(offset);
    }
    totals.lost += Math.max(0, logStartOffset - this.nextOffset);
    this.#intake.nextOffset = Math.max(this.nextOffset, logStartOffset);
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

  /** Gives the dead records in the range all their deliveries again. Returns their number. */
  redrive(startOffset: number, endOffset: number): number {
    const records = this.#records;
    const { table } = records;
    let count = 0;
    for (let offset = table.first(startOffset, isDead); offset < endOffset; offset = table.first(offset, isDead)) {
      table.setPhase(offset, Phase.available);
      table.setDeliveries(offset, 0);
      if (this.rules.ordersByKey) this.#intake.markUnread(offset);
      else records.offer(offset);
      this.#startOffset = Math.min(this.#startOffset, offset);
      count += 1;
    }
    return count;
  }

  /** Whether the stored state differs. */
  get isDirty(): boolean {
    return this.#records.table.isDirty || this.#storedOffset < this.nextOffset;
  }

  /** The changed pages, or the first ones of many. */
  takeWrite(): QueueWrite {
    const { table, causes } = this.#records;
    const pages: StoredPage[] = [];
    let size = 0;
    for (const index of table.dirtyPages()) {
      if (pages.length === pagesPerWriteMax || size >= writeBytesMax)
        return { pages, nextOffset: this.#storedBelow(index * pageOffsets), isComplete: false };
      const bytes = encodePage(table, causes, index);
      pages.push({ index, bytes });
      size += bytes.length;
      table.markClean(index);
    }
    return { pages, nextOffset: this.nextOffset, isComplete: true };
  }

  written({ nextOffset }: QueueWrite): void {
    this.#storedOffset = nextOffset;
  }

  /** The write may be stored or not. Its pages are part of the next one. */
  writeFailed({ pages }: QueueWrite): void {
    for (const { index } of pages) this.#records.table.markDirty(index);
  }

  /** Returns the queue's share of the memory. No input may follow. */
  close(): void {
    this.#memory.usedBytes -= this.#countedBytes;
    this.#countedBytes = 0;
  }

  #storedBelow(offset: number): number {
    return Math.max(this.#storedOffset, Math.min(offset, this.nextOffset));
  }

  #restore(offset: number, { state, deliveries, wallMs, cause }: StoredRun, lock: Lock): void {
    const records = this.#records;
    const { table, rules } = records;
    const phase = state & phaseMask;
    table.setState(offset, state);
    table.setDeliveries(offset, deliveries);
    if (phase === Phase.dead) {
      records.bury(offset, wallMs);
      return;
    }
    if (rules.ordersByKey || (rules.readsDelays && deliveries === 0)) this.#intake.markUnread(offset);
    if (cause !== undefined) records.die(offset, cause);
    else if (phase === Phase.waiting) records.wait(offset, wallMs);
    else if (phase === Phase.held) this.#locks.add(offset, lock);
    else records.offer(offset);
  }

  /** Drops outdated entries, and returns the first offset. */
  #first(heap: PairHeap): number {
    while (heap.size > 0 && !this.#records.isReady(heap.firstRank)) heap.pop();
    return heap.firstRank;
  }

  #holds(holder: Holder, { startOffset, endOffset, deliveries, verdict }: Acknowledgement): boolean {
    // After `putBack` the next holder gets the same number.
    const needsHolder = deliveries === undefined || verdict === 'putBack';
    for (let offset = startOffset; offset < endOffset; offset += 1) {
      const lock = this.#locks.of(offset);
      if (lock === undefined || (needsHolder && lock.holder !== holder)) return false;
      if (deliveries !== undefined && this.#records.table.deliveries(offset) !== deliveries) return false;
    }
    return true;
  }

  #apply(holder: Holder, { startOffset, endOffset, verdict, reason }: Acknowledgement, now: Moment): void {
    const records = this.#records;
    const { table, rules } = records;
    const cause = causeOf(verdict === 'reject' ? 'rejected' : 'failed', reason);
    const hasSuspects = this.#locks.of(startOffset)?.hasSuspects;
    const renewed = verdict === 'renew' ? newLock(holder, now.monotonicMs + rules.lockMs, hasSuspects) : undefined;
    if (verdict === 'accept') records.totals.accepted += endOffset - startOffset;
    for (let offset = startOffset; offset < endOffset; offset += 1) {
      this.#locks.remove(offset);
      if (verdict === 'accept') records.finish(offset);
      else if (verdict === 'gap') records.lose(offset);
      else if (renewed !== undefined) this.#locks.add(offset, renewed);
      else if (verdict === 'reject') records.fail(offset, cause);
      else if (verdict === 'putBack') {
        table.setPhase(offset, Phase.available);
        table.setDeliveries(offset, table.deliveries(offset) - 1);
        // Without a delivery, the record belongs to another pass of reads.
        if ((table.state(offset) & Flag.unread) !== 0) this.#intake.markUnread(offset);
        records.offer(offset);
      } else records.retry(offset, { cause, isSuspect: verdict === 'release', backsOff: true }, now.wallMs);
    }
  }

  #measure(): void {
    const { bytes } = this.#records;
    this.#memory.usedBytes += bytes - this.#countedBytes;
    this.#countedBytes = bytes;
  }
}

/** One record can crash a worker. So late deliveries get smaller, and the last one has a single record. */
function suspectsMax(room: number, deliveries: number, deliveriesMax: number): number {
  if (deliveries >= deliveriesMax) return 1;
  return Math.max(1, Math.floor(room / 2 ** Math.max(1, deliveries - Math.ceil(deliveriesMax / 2))));
}
