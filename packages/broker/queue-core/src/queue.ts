/**
 * The records of one partition as one share group sees them. It has no I/O. Its shell has these duties:
 *
 * 1. Perform the reads of `nextRead`, and pass their results to `admit`.
 * 2. Call `advance` at `wakeInMs`.
 * 3. Store the writes of `takeWrite`, one at a time. After a failure, call `writeFailed`.
 * 4. Let no result out before a complete write that was taken after it is stored: no acquired record, no confirmation
 *    and no dead letter (INV-QUEUE-1). So a deposed leader delivers nothing, and no delivery has the number of an earlier one.
 * 5. After `acquire`, request `rate.wanted` permits from the queue of partition 0, and pass its response to `receivePermits`.
 */

import { acquire, holdsUp, levelFor, obstacleOf, parkLimited, rangesOf } from './acquire.ts';
import { apply, holds, type QueueParts } from './changes.ts';
import { Intake } from './intake.ts';
import { Jobs } from './jobs.ts';
import {
  deadMemoryShare,
  deadRecordsMin,
  evictedPerWriteShare,
  forgottenPerWriteMax,
  historyBytesMax,
  historyBytesMin,
  historyMemoryShare,
  keysMax,
  movesMemoryShare,
  readAheadMemoryShare,
  reclaimMs,
  recordsPerStepMax,
  takenIdsMax,
  takenIdsMemoryShare,
  takenIdsMin,
  unfinishedRecordsMin,
} from './limits.ts';
import { LostDeliveries } from './lost-deliveries.ts';
import type { QueueRate } from './rates/queue-rate.ts';
import { Flag, Phase, phaseMask, Trait } from './record-table.ts';
import { keepsLocks, readsKeys } from './rules.ts';
import { Locks, type LockTerms, nobody, unknownWorker } from './state/locks.ts';
import { Records } from './state/records.ts';
import { StoredPages } from './stored-pages.ts';
import type {
  Acknowledgement,
  AcquiredRange,
  DeadLetterIntent,
  FinishedRead,
  Holder,
  Moment,
  MoveObstacle,
  OldestReady,
  PermitGrant,
  QueueCounts,
  QueueMemory,
  QueueRules,
  QueueTotals,
  QueueWrite,
  RecordState,
  StoredQueue,
  WantedRead,
  WorkerProfile,
} from './types.ts';

export interface QueueOptions {
  readonly rules: QueueRules;
  readonly memory: QueueMemory;
  /** From 0 to below 1, for the jitter. */
  readonly random: () => number;
  /** The index of the partition. Default: 0. */
  readonly partition?: number;
  /** The current number of the topic's partitions. Default: 1. */
  readonly partitionCount?: () => number;
  /** The current number of brokers. Default: 1. */
  readonly brokerCount?: () => number;
}

const isUnfinished = (state: number): boolean => (state & phaseMask) > 0 && (state & phaseMask) < Phase.dead;
const isDead = (state: number): boolean => (state & phaseMask) === Phase.dead;
const isKept = (state: number): boolean => (state & phaseMask) > 0;
const isDroppable = (state: number): boolean => isKept(state) && ((state & phaseMask) < Phase.held || isDead(state));

export class Queue {
  /** Set by the shell while the store has no memory for more pages. */
  isStoreFull = false;
  readonly jobs: Jobs;
  /** The shell calls `advance` before `grant` and `takeFrom`. */
  readonly rate: QueueRate;
  readonly #records: Records;
  readonly #pages: StoredPages;
  readonly #intake: Intake;
  readonly #locks = new Locks();
  readonly #parts: QueueParts;
  readonly #memory: QueueMemory;
  readonly #brokerCount: () => number;
  /** This queue's part of the numbers in `#memory`, as of their last update. */
  #counted = { bytes: 0, deadBytes: 0, historyBytes: 0, takenIdBytes: 0, moveBytes: 0 };
  readonly #lostDeliveries: LostDeliveries;
  /** Dead records are forgotten at most once per write, because only a write shows whether the store has gained enough memory. */
  #mayForgetDead = true;
  #mayEvictIds = true;
  /** No unfinished record is below this offset. */
  #startOffset = 0;
  /** The last step has left records to park. */
  #mustPark = false;

  /** A queue without unfinished records. `restore` adds the stored ones. */
  constructor(
    nextOffset: number,
    { rules, memory, random, partition = 0, partitionCount = () => 1, brokerCount = () => 1 }: QueueOptions,
  ) {
    this.#records = new Records(rules, random, { index: partition, count: partitionCount });
    this.#records.unseen.below = nextOffset;
    this.rate = this.#records.limiter.rate;
    this.#intake = new Intake(this.#records, nextOffset);
    this.#parts = { records: this.#records, intake: this.#intake, locks: this.#locks };
    this.#memory = memory;
    this.#brokerCount = brokerCount;
    this.#pages = new StoredPages(this.#parts);
    this.#lostDeliveries = new LostDeliveries(this.#parts);
    this.jobs = new Jobs(this.#parts, () => this.mayBegin);
  }

  /** Adds stored pages in the order of their indexes, before any other input. False if one of them cannot be read. */
  restore(pages: StoredQueue['pages'], now: Moment): boolean {
    const { rules } = this;
    this.#records.now = now;
    // Workers of the last leader may still work on their records.
    const lockMs = keepsLocks(rules) ? rules.lockMs + rules.lockGraceMs : Math.min(rules.lockMs, reclaimMs);
    const terms: LockTerms = {
      holder: nobody,
      workerName: unknownWorker.name,
      workerId: undefined,
      sinceMs: now.monotonicMs,
      untilMs: now.monotonicMs + lockMs,
      startedMs: -Infinity,
      hasSuspects: false,
      isReserved: false,
    };
    const isRead = pages.every((page) => this.#pages.restore(page, terms));
    this.#updateMemoryUse();
    return isRead;
  }

  /** The restored pages end at this offset, so the group has not seen the records from there to `nextOffset`. */
  markSkipped(startOffset: number): void {
    this.#records.unseen.add(startOffset, this.nextOffset);
  }

  get rules(): QueueRules {
    return this.#records.rules;
  }

  /** Only for a change that does not need a load; see `needsLoad`. */
  configure(rules: QueueRules): void {
    this.#records.rules = rules;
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

  /** For the age of the records that could be delivered now. */
  get oldestReady(): OldestReady {
    return this.#records.ready.findOldest();
  }

  get counts(): QueueCounts {
    const { table } = this.#records;
    const inPhase = (phase: number): number => table.count((state) => (state & phaseMask) === phase);
    const blocked =
      table.parked + table.count((state) => (state & (phaseMask | Flag.blocked)) === (Phase.available | Flag.blocked));
    const [held, delayed, dying, dead] = [Phase.held, Phase.waiting, Phase.dying, Phase.dead].map(inPhase);
    return { ready: inPhase(Phase.available) - blocked, blocked, held, delayed, dying, dead } as QueueCounts;
  }

  /** Whether new records are not read, because this node or the store has no memory for more unfinished ones. */
  get isFull(): boolean {
    const isShort = this.#isMemoryShort || Math.max(this.#records.chains.size, this.#records.ids.size) >= keysMax;
    return isShort && this.#records.table.count(isUnfinished) >= unfinishedRecordsMin;
  }

  /** Whether the log is read to its end, to find urgent records, duplicates and other keys behind a backlog. */
  get readsAhead(): boolean {
    const hasMemory = this.#memory.usedBytes < readAheadMemoryShare * this.#memory.bytesMax && !this.isStoreFull;
    return (this.rules.readsOptions || this.rules.isFair) && hasMemory;
  }

  /** Whether first deliveries are allowed. Each may end in a back-off, whose time needs memory in the store. */
  get mayBegin(): boolean {
    const { table } = this.#records;
    return !this.isStoreFull || table.begun - table.count(isDead) < unfinishedRecordsMin;
  }

  /**
   * Whether the queue has work also without workers: records are held or wait for their dead letter, or results, ids and windows
   * must expire. Those of a queue that is not loaded would stay in the memory of the store for good.
   */
  get isBusy(): boolean {
    const { causes, history, limiter, takenIds } = this.#records;
    return this.#locks.size + causes.size + limiter.keyWindows.list.size + takenIds.list.size > 0 || history.hasEvents;
  }

  /** Whether the queue only waits for times: no record is ready, held or dying, and no memory is lacking. */
  get isResting(): boolean {
    return this.#locks.size + this.#records.causes.size + this.readyCount === 0 && !this.#isMemoryShort;
  }

  /** How close the taken ids are to the limit of this partition or of this node, from 0 to 1. */
  get takenIdsRatio(): number {
    const { size } = this.#records.takenIds.list;
    const { takenIdBytes, bytesMax } = this.#memory;
    const ofMemory = this.isStoreFull ? 1 : takenIdBytes / (takenIdsMemoryShare * bytesMax);
    return Math.min(1, size / takenIdsMin, Math.max(size / takenIdsMax, ofMemory));
  }

  /** Whether `acquire` may return records. */
  get mayDeliver(): boolean {
    return obstacleOf(this.#parts) === undefined && this.#firstOffset(this.mayBegin) < Infinity;
  }

  /** About the number of known records that could be delivered now. */
  get readyCount(): number {
    return this.#records.ready.size;
  }

  /** The number of keys that take turns; 0 unless the queue is fair. */
  get readyKeyCount(): number {
    return this.#records.ready.keyCount;
  }

  /** Why a copy of this record would be dropped now, although the record is unchanged. */
  moveObstacle(offset: number): MoveObstacle | undefined {
    if (this.#records.moves.isAtLimit(offset)) return 'movesPerJob';
    if (this.#spareMoveBytes <= 0) return 'movesMemory';
    if (this.isStoreFull) return 'store';
    return this.rules.readsOptions && !this.readsAhead ? 'queueMemory' : undefined;
  }

  /** Whether no further record is ready, and others wait for the end of these held ones. */
  waitsFor(ranges: readonly AcquiredRange[]): boolean {
    return !this.mayDeliver && holdsUp(this.#parts, ranges);
  }

  heldCount(holder: Holder): number {
    return this.#locks.countOf(holder);
  }

  /** The next read below `endOffset`, which is the end of what the group may see. */
  nextRead(endOffset: number): WantedRead | undefined {
    const knowsIds = this.jobs.knowsIds(endOffset);
    this.#records.takenIds.isLogRead = knowsIds;
    this.#records.ids.setUnreadBelow(knowsIds ? 0 : endOffset);
    const hasNew = this.nextOffset < endOffset;
    return this.#intake.nextRead(hasNew && (this.readsAhead || this.readyCount < this.rules.locksMax) && !this.isFull);
  }

  admit(read: FinishedRead, now: Moment): void {
    this.#records.now = now;
    this.#records.moves.bytesMax = this.readsAhead ? this.#counted.moveBytes + this.#spareMoveBytes : 0;
    this.#intake.admit(read, now.wallMs);
    this.#updateMemoryUse();
  }

  readFailed(read: WantedRead): void {
    this.#intake.failed(read);
  }

  /** The priority of the records that the holder would get, now or when the rate allows it; -Infinity if there are none. */
  nextPriority(holder: Holder): number {
    return levelFor(this.#parts, holder, this.mayBegin)?.priority ?? -Infinity;
  }

  /** Locks up to `recordsMax` records of the highest priority for the holder, the lowest offsets first, or by the turns of their keys. */
  acquire(holder: Holder, recordsMax: number, now: Moment, worker: WorkerProfile = unknownWorker): AcquiredRange[] {
    this.advance(now);
    return acquire(this.#parts, { holder, worker }, recordsMax, this.mayBegin);
  }

  /** The states of the acquired records that have stalled or have a checkpoint, ascending. */
  statesOf(ranges: readonly AcquiredRange[]): RecordState[] {
    const { stalls, checkpoints } = this.#records;
    const states: RecordState[] = [];
    if (stalls.size + checkpoints.size === 0) return states;
    for (const { startOffset, endOffset } of ranges)
      for (let offset = startOffset; offset < endOffset; offset += 1) {
        const { count = 0, isLatest = false } = stalls.of(offset) ?? {};
        const checkpoint = checkpoints.of(offset);
        if (count > 0 || checkpoint !== undefined)
          states.push({ offset, stalls: count, hasStalled: isLatest, checkpoint });
      }
    return states;
  }

  /** False for a checkpoint that the shell must refuse. */
  hasRoomFor({ verdict, startOffset, value = '' }: Acknowledgement): boolean {
    return verdict !== 'checkpoint' || this.#records.checkpoints.hasRoom(startOffset, value, this.#isMemoryShort);
  }

  receivePermits(grant: PermitGrant, now: Moment): void {
    this.#records.now = now;
    this.#records.limiter.rate.receive(grant);
  }

  /** Whether the acknowledgement must wait for a read after a load. The result of a record could not be found by its id otherwise. */
  needsRead({ startOffset, endOffset, verdict }: Acknowledgement): boolean {
    if (verdict === 'renew' || verdict === 'begin' || verdict === 'putBack' || this.#intake.knowsHeldKeys) return false;
    for (let offset = startOffset; offset < endOffset && this.#locks.of(offset) !== undefined; offset += 1)
      if (this.#records.table.has(offset, Trait.hasId) && !this.jobs.isRead(offset)) return true;
    return false;
  }

  /** Applies all acknowledgements, or none if the holder does not hold one of the records. They must not overlap. */
  acknowledge(
    holder: Holder,
    all: readonly Acknowledgement[],
    now: Moment,
    worker: WorkerProfile = unknownWorker,
  ): boolean {
    this.advance(now);
    if (!all.every((one) => holds(this.#parts, holder, worker, one))) return false;
    for (const one of all) apply(this.#parts, holder, worker, one);
    return true;
  }

  /**
   * The records that are locked for this worker, but that it may not have: those of its other connections and of earlier leaders, and
   * those of this holder. Each kind counts only if its lock began before the given time. The worker returns those that it never got (INV-QUEUE-2).
   */
  unconfirmed(
    holder: Holder,
    workerId: number,
    beforeMs: { readonly own: number; readonly other: number },
  ): AcquiredRange[] {
    const locks = this.#locks
      .acquiredBy(workerId)
      .filter((lock) => lock.sinceMs < (lock.holder === holder ? beforeMs.own : beforeMs.other));
    return rangesOf(this.#parts, this.#locks.offsetsOf(locks));
  }

  /**
   * The holder is gone, and its deliveries count. If it has not announced that, it may still work on the records. So the
   * rules can keep them locked until their time.
   */
  abandon(holder: Holder, how: 'closed' | 'lost', now: Moment): void {
    this.#records.now = now;
    const locks = this.#locks.heldBy(holder);
    if (how === 'lost' && keepsLocks(this.rules)) {
      for (const lock of locks) this.#locks.orphan(lock);
      return;
    }
    for (const offset of this.#locks.offsetsOf(locks)) this.#lostDeliveries.end(offset, how === 'lost' ? undefined : 0);
  }

  /** The worker has died, so its locks end as if their time were over. */
  expireLocksOf(workerId: number, now: Moment): void {
    this.#records.now = now;
    this.#expire(this.#locks.offsetsOf(this.#locks.acquiredBy(workerId)));
  }

  /** Ends the locks and waits whose time is over, and trims the history, the taken ids and the dead records to their limits. */
  advance(now: Moment): void {
    this.#records.now = now;
    this.#expire(this.#locks.expired(now.monotonicMs));
    this.#records.advance();
    this.#mustPark = !parkLimited(this.#records);
    const { bytesMax, deadBytes, historyBytes } = this.#memory;
    const { history } = this.#records;
    const spareBytes = this.isStoreFull ? -Infinity : historyMemoryShare * bytesMax - historyBytes;
    history.trim(
      now.expiryMs ?? now.wallMs,
      this.rules,
      Math.max(historyBytesMin, Math.min(historyBytesMax, history.largestListBytes + spareBytes)),
    );
    this.#trimTakenIds(now);
    const mustForget = this.isStoreFull || (this.#isMemoryShort && deadBytes > deadMemoryShare * bytesMax);
    const excess = this.#mayForgetDead && mustForget ? this.#records.table.count(isDead) - deadRecordsMin : 0;
    if (excess > 0) {
      this.#records.forgetDead(Math.min(excess, forgottenPerWriteMax));
      this.#mayForgetDead = false;
    }
    this.#updateMemoryUse();
  }

  /** The time until `advance` has something to do; Infinity if it has nothing. */
  wakeInMs(now: Moment): number {
    if (this.#mustPark) return 0;
    return Math.max(0, Math.min(this.#locks.firstEndMs - now.monotonicMs, this.#records.wakeInMs(now)));
  }

  /** The time until `advance` drops the next result or taken id; Infinity if there is none. */
  expiresInMs({ wallMs, expiryMs = wallMs }: Moment): number {
    const { history, takenIds } = this.#records;
    return Math.max(0, Math.min(history.firstExpiryMs(this.rules), takenIds.firstExpiryMs) - expiryMs);
  }

  /**
   * The log begins at this offset. Earlier records end, except held ones, whose workers have their bytes. False if there
   * are too many for one step; no read may be admitted until a further call has returned true.
   */
  dropBelow(logStartOffset: number): boolean {
    const records = this.#records;
    const { table, totals, unseen } = records;
    unseen.add(this.nextOffset, logStartOffset);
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
      const deliveries = this.#records.table.deliveries(offset);
      intents.push({ offset, cause, deliveries, failures: this.jobs.failuresOf(offset) });
    }
    return intents.sort((one, other) => one.offset - other.offset);
  }

  deadLettersWritten(offsets: readonly number[], now: Moment): void {
    const untilMs = Math.ceil(now.wallMs + this.rules.deadMs);
    const records = this.#records;
    for (const offset of offsets)
      if (records.causes.has(offset)) records.bury(offset, records.table.time(offset), untilMs);
  }

  /** Gives dead records in the range all their deliveries again. A further step continues at `nextOffset`. The shell calls `advance` first. */
  redrive(startOffset: number, endOffset: number): { readonly count: number; readonly nextOffset: number } {
    const records = this.#records;
    const { table } = records;
    let count = 0;
    let offset = table.first(startOffset, isDead);
    for (; offset < endOffset && count < recordsPerStepMax; offset = table.first(offset, isDead)) {
      table.setPhase(offset, Phase.available);
      table.setDeliveries(offset, 0);
      records.deaths.delete(offset);
      if (this.rules.storesTimes) table.setTrait(offset, Trait.ownTime, true);
      records.stamp(offset);
      records.moves.setDeath(offset, 0, 0);
      records.history.reopen(offset, Math.floor(records.now.wallMs));
      if (readsKeys(this.rules) || table.has(offset, Trait.hasId)) this.#intake.markUnread(offset);
      else records.offer(offset);
      this.#startOffset = Math.min(this.#startOffset, offset);
      count += 1;
    }
    return { count, nextOffset: offset };
  }

  /** Whether the stored state differs. */
  get isDirty(): boolean {
    return this.#pages.isDirty;
  }

  /** The changed pages, or the first ones of many. */
  takeWrite(): QueueWrite {
    return this.#pages.take(!this.isStoreFull);
  }

  written(write: QueueWrite): void {
    this.#pages.written(write);
    this.#mayForgetDead = true;
    this.#mayEvictIds = true;
  }

  /** The write may be stored or not. Its pages are part of the next one. */
  writeFailed(write: QueueWrite): void {
    this.#pages.failed(write);
  }

  /** Returns the queue's share of the memory. No input may follow. */
  close(): void {
    this.#updateMemoryUse({ bytes: 0, deadBytes: 0 }, 0, 0, 0);
  }

  get #spareMoveBytes(): number {
    return (movesMemoryShare * this.#memory.bytesMax) / this.#brokerCount() - this.#memory.moveBytes;
  }

  get #isMemoryShort(): boolean {
    return this.#memory.usedBytes >= this.#memory.bytesMax || this.isStoreFull;
  }

  #expire(offsets: readonly number[]): void {
    for (const offset of offsets) {
      this.#records.totals.expired += 1;
      this.#lostDeliveries.end(offset, undefined);
    }
  }

  #trimTakenIds({ wallMs, expiryMs = wallMs }: Moment): void {
    const { takenIds, totals } = this.#records;
    const { bytesMax, takenIdBytes } = this.#memory;
    const ofOthers = takenIdBytes - this.#counted.takenIdBytes;
    // A full store gets its memory back in small steps, each after a write has shown that it still needs some.
    const forStore = this.isStoreFull && this.#mayEvictIds ? (1 - evictedPerWriteShare) * takenIds.bytes : Infinity;
    if (this.isStoreFull) this.#mayEvictIds = false;
    totals.evicted += takenIds.trim(expiryMs, Math.min(forStore, takenIdsMemoryShare * bytesMax - ofOthers));
  }

  #firstOffset(mayBegin: boolean): number {
    const { ready } = this.#records;
    return ready.levels.reduce((first, level) => Math.min(first, ready.firstOffset(level, mayBegin)), Infinity);
  }

  #updateMemoryUse(
    { bytes, deadBytes }: Pick<Records, 'bytes' | 'deadBytes'> = this.#records,
    historyBytes = this.#records.history.bytes,
    takenIdBytes = this.#records.takenIds.bytes,
    moveBytes = this.#records.moves.list.bytes,
  ): void {
    this.#memory.usedBytes += bytes - this.#counted.bytes;
    this.#memory.deadBytes += deadBytes - this.#counted.deadBytes;
    this.#memory.historyBytes += historyBytes - this.#counted.historyBytes;
    this.#memory.takenIdBytes += takenIdBytes - this.#counted.takenIdBytes;
    this.#memory.moveBytes += moveBytes - this.#counted.moveBytes;
    this.#counted = { bytes, deadBytes, historyBytes, takenIdBytes, moveBytes };
  }
}
