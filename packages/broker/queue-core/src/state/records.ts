import { assert, backoffMs } from '@ottla/base';
import { PairHeap } from '../collections/pair-heap.ts';
import type { Pair } from '../collections/sorted-pairs.ts';
import { estimatedBytes, reasonBytesMax, recordsPerStepMax } from '../limits.ts';
import { Checkpoints } from '../lists/checkpoints.ts';
import { History } from '../lists/history.ts';
import { Moves } from '../lists/moves.ts';
import { TakenIds } from '../lists/taken-ids.ts';
import { Unseen } from '../lists/unseen.ts';
import { decoder } from '../lists/utf8.ts';
import { Limiter, type PartitionOfTopic } from '../rates/limiter.ts';
import { Flag, Phase, pageOf, phaseMask, RecordTable, Trait } from '../record-table.ts';
import type { Backoff, Cause, JobEvent, Moment, QueueRules, QueueTotals, WorkerProfile } from '../types.ts';
import { Cancellations } from './cancellations.ts';
import { CustomIds } from './custom-ids.ts';
import { Deaths } from './deaths.ts';
import { KeyChains } from './key-chains.ts';
import { ReadyRecords } from './ready-records.ts';
import { Stalls } from './stalls.ts';

const chainFlags = Flag.linked | Flag.blocked;
const isWaiting = (state: number): boolean => (state & phaseMask) === Phase.waiting;

/** For a failure without a reason of its worker. */
const generalErrors: Readonly<Record<Cause['kind'], string>> = {
  rejected: 'a worker has rejected the job',
  failed: 'the attempt has failed',
  unanswered:
    'the worker did not answer: its lock expired, or its connection ended. It may have crashed, or blocked its event loop',
};

type EventDetails = Pick<JobEvent, 'kind'> & Partial<Pick<JobEvent, 'customId' | 'value' | 'error' | 'duplicateOf'>>;

/** How a delivery has failed. */
export interface Failure {
  readonly cause: Cause;
  readonly isSuspect: boolean;
  readonly workerName: string;
  readonly stack?: string | undefined;
  /** That of its lock. */
  readonly startedMs?: number | undefined;
  /** Default: the back-off of the group. */
  readonly delayMs?: number | undefined;
}

/**
 * The records of a queue and the changes of their phase. It keeps the table, the chains of the keys and the heaps in
 * step. An entry of a heap may be outdated, so it is checked when it is taken.
 */
export class Records {
  readonly table: RecordTable = new RecordTable();
  readonly chains: KeyChains = new KeyChains(this.table);
  readonly ready: ReadyRecords = new ReadyRecords(this.table, () => this.rules.isFair);
  readonly ids: CustomIds = new CustomIds();
  readonly takenIds: TakenIds = new TakenIds();
  readonly moves: Moves = new Moves();
  readonly unseen: Unseen = new Unseen(() => this.rules.storesMoves);
  readonly history: History = new History((offset) => this.table.phase(offset) === Phase.finished);
  readonly cancellations: Cancellations = new Cancellations();
  readonly stalls: Stalls = new Stalls(this);
  readonly checkpoints: Checkpoints = new Checkpoints();
  readonly deaths: Deaths = new Deaths();
  readonly limiter: Limiter;
  /** The causes of the dying records. */
  readonly causes: Map<number, Cause> = new Map();
  readonly totals: QueueTotals = {
    accepted: 0,
    retried: 0,
    expired: 0,
    failed: 0,
    lost: 0,
    forgotten: 0,
    cancelled: 0,
    duplicate: 0,
    evicted: 0,
  };
  rules: QueueRules;
  /** The moment of the last input. */
  now: Moment = { monotonicMs: 0, wallMs: 0 };
  readonly #waiting = new PairHeap();
  /** From 0 to below 1. */
  readonly #random: () => number;
  #causeBytes = 0;
  /** Up to this size, `#waiting` keeps its outdated entries. */
  #waitingSizeMin = recordsPerStepMax;

  constructor(rules: QueueRules, random: () => number, partition: PartitionOfTopic) {
    this.rules = rules;
    this.#random = random;
    this.limiter = new Limiter(this, partition);
  }

  get bytes(): number {
    const heaps = this.ready.bytes + this.#waiting.bytes + this.deaths.bytes;
    return (
      this.table.bytes +
      this.chains.bytes +
      heaps +
      this.#causeBytes +
      this.ids.bytes +
      this.takenIds.bytes +
      this.moves.list.bytes +
      this.unseen.gaps.bytes +
      this.unseen.excluded.bytes +
      this.history.bytes +
      this.stalls.bytes +
      this.checkpoints.bytes +
      this.limiter.bytes
    );
  }

  /** The most that the dead records can need: each may have a page of its own. */
  get deadBytes(): number {
    const pageBytes = estimatedBytes.page + estimatedBytes.column;
    return Math.min(this.table.listed.dead.size * pageBytes, this.table.timedBytes) + this.deaths.bytes;
  }

  /** The time until the next change that needs no input. */
  wakeInMs(now: Moment): number {
    if (this.#hasTooManyDead) return 0;
    const { wallMs, expiryMs = wallMs } = now;
    return Math.min(this.#waiting.firstRank - wallMs, this.deaths.firstExpiryMs - expiryMs, this.limiter.wakeInMs(now));
  }

  /** The wall time at which the longest delay or back-off ends; -Infinity if no record waits. */
  lastDueMs(): number {
    return this.#waiting.lastRank((offset) => this.table.phase(offset) === Phase.waiting);
  }

  deliveriesMax(offset: number): number {
    return this.table.traits(offset) & Trait.deliveriesMask || this.rules.deliveriesMax;
  }

  /**
   * Whether the current delivery of the record is reserved until its worker sends `begin`. That costs a replicated write, so it is asked
   * only if the start decides something: the end of the record, a stall, or the back-off after a second crash.
   */
  needsBegin(offset: number): boolean {
    const { table } = this;
    const isLast = table.deliveries(offset) === this.deliveriesMax(offset);
    return this.rules.storesWorkers && (isLast || this.stalls.areCounted || (table.state(offset) & Flag.suspect) !== 0);
  }

  /** Queues the record for delivery unless something still blocks it. With `keepsTurn`, it needs no new turn of its key. */
  offer(offset: number, keepsTurn = false): void {
    if (!this.ready.isReady(offset)) return;
    if (this.ids.mustWait(offset)) this.table.setTrait(offset, Trait.parked, true);
    else this.ready.add(offset, this.#runsApart(offset), keepsTurn);
  }

  unpark(offset: number): void {
    if (!this.table.has(offset, Trait.parked)) return;
    this.table.setTrait(offset, Trait.parked, false);
    this.offer(offset);
  }

  wait(offset: number, untilMs: number): void {
    this.table.setPhase(offset, Phase.waiting);
    if (this.table.hasOwnTime(offset)) this.table.setTime(offset, untilMs);
    this.#waiting.push(untilMs, offset);
  }

  /** The age of the record counts from now, because it has become due or has failed for good. */
  stamp(offset: number): void {
    this.table.setTime(offset, Math.floor(this.now.wallMs));
  }

  /** Ends the wait of a record before its time. */
  promote(offset: number): void {
    this.table.setTrait(offset, Trait.ownTime, true);
    this.table.setPhase(offset, Phase.available);
    this.stamp(offset);
    this.table.markDirty(pageOf(offset));
    this.offer(offset);
  }

  /** The record is back from a worker, and must be available. If a debounced record was added meanwhile, its data is outdated. */
  offerAfter(offset: number, waitMs: number, keepsTurn = false): void {
    assert(this.table.phase(offset) === Phase.available, 'a back-off begins for an available record');
    if (!keepsTurn) this.stamp(offset);
    // A cancelled record that was put back ends as cancelled in the caller's next step.
    const replacement = this.cancellations.has(offset) ? undefined : this.ids.replacementOf(offset);
    if (replacement !== undefined) this.dropDuplicate(offset, replacement, this.ids.idOf(offset));
    else if (waitMs > 0) this.wait(offset, Math.ceil(this.now.wallMs + waitMs));
    else this.offer(offset, keepsTurn);
  }

  /** Ends the waits and windows that are over, and forgets dead records that are too old. */
  advance(): void {
    const { table } = this;
    const { monotonicMs, wallMs, expiryMs = wallMs } = this.now;
    let left = recordsPerStepMax;
    for (; left > 0 && this.#waiting.firstRank <= wallMs; left -= 1) {
      const dueMs = this.#waiting.firstRank;
      const offset = this.#waiting.pop();
      // A promoted record may be in a later back-off when its first time comes.
      if (table.phase(offset) !== Phase.waiting || (table.hasOwnTime(offset) && table.time(offset) > wallMs)) continue;
      // Without its time, a delayed record would pass for the oldest ready one, and hide the backlog behind it.
      if (!table.hasOwnTime(offset)) table.setTime(offset, dueMs);
      table.setPhase(offset, Phase.available);
      this.offer(offset);
    }
    while (left > 0 && this.deaths.firstExpiryMs <= expiryMs) left -= this.#expireDead(expiryMs);
    if (this.#hasTooManyDead)
      this.#finishOldestDead(Math.min(recordsPerStepMax, table.listed.dead.size - this.rules.deadMax));
    this.limiter.advance(monotonicMs);
    // A cancelled record would keep its entry until its time, which may be a year ahead.
    if (this.#waiting.size > this.#waitingSizeMin && this.#waiting.size > 4 * table.count(isWaiting)) {
      this.#waiting.retain((offset) => table.phase(offset) === Phase.waiting);
      this.#waitingSizeMin = this.#waiting.size + recordsPerStepMax;
    }
  }

  /** Adds an event, if the group keeps them. The record must not have ended yet. `startedMs` is that of the lock that ends with it. */
  addEvent(offset: number, details: EventDetails, startedMs?: number): void {
    if (this.rules.resultsMs === 0) return;
    const attempts = this.table.deliveries(offset);
    const atMs = Math.floor(this.now.wallMs);
    const ranMs = this.#ranMs(startedMs) ?? -1;
    this.history.add({ offset, attempts, customId: this.#idOf(offset), atMs, ranMs, ...details });
  }

  /** Forgets the oldest dead records before their time. */
  forgetDead(count: number): void {
    this.#finishOldestDead(count);
    this.totals.forgotten += count;
  }

  finish(offset: number): void {
    this.history.finished(offset);
    this.checkpoints.delete(offset);
    this.endMoves(offset);
    this.#end(offset, Phase.finished);
  }

  /** Ends a record, because the one at `duplicateOf` runs instead. */
  dropDuplicate(offset: number, duplicateOf: number, customId = ''): void {
    this.totals.duplicate += 1;
    this.addEvent(offset, { kind: 'duplicate', customId, duplicateOf });
    this.finish(offset);
  }

  /** The job must not run again, neither as an earlier record nor as another copy of a lost original. */
  endMoves(offset: number): void {
    const first = this.moves.ended(offset);
    if (first !== undefined) this.unseen.exclude(first);
  }

  /** The record must have no lock. */
  cancel(offset: number, startedMs?: number): void {
    this.totals.cancelled += 1;
    this.takenIds.release(offset);
    this.addEvent(offset, { kind: 'cancelled' }, startedMs);
    // An unread record with this id may have been added after the cancellation, while the handler was still running.
    this.#releaseId(offset, this.cancellations.has(offset));
    this.cancellations.delete(offset);
    this.finish(offset);
  }

  /** The log does not have the record any more. */
  lose(offset: number): void {
    this.totals.lost += 1;
    this.unseen.add(offset, offset + 1);
    // Unlike `endMoves`, this lets another copy save the job.
    this.moves.ended(offset);
    this.takenIds.release(offset);
    this.#releaseId(offset, true);
    this.finish(offset);
  }

  /** A delivery has failed. The record comes again, unless it was rejected or cancelled, or that was its last delivery. */
  retry(offset: number, how: Failure): void {
    const { table, rules } = this;
    assert(table.phase(offset) === Phase.held, 'only a delivery can fail');
    const deliveries = table.deliveries(offset);
    if (this.cancellations.has(offset)) {
      this.cancel(offset, how.startedMs);
      return;
    }
    // The worker only reports the end of this record. Its last failure stays that of the worker which has stalled.
    if (this.stalls.isOverLimit(offset)) {
      this.fail(offset, { ...how.cause, kind: 'unanswered' });
      return;
    }
    this.noteFailure(offset, how);
    if (how.cause.kind === 'rejected' || deliveries >= this.deliveriesMax(offset)) {
      this.fail(offset, how.cause);
      return;
    }
    this.totals.retried += 1;
    this.limiter.release(offset);
    if (rules.readsOptions) this.history.note(offset, { error: errorOf(how.cause) });
    const flags = (table.state(offset) & (chainFlags | Flag.unread)) | (how.isSuspect ? Flag.suspect : 0);
    table.setState(offset, Phase.available | flags);
    this.offerAfter(offset, how.delayMs ?? retryDelayMs(rules.backoff, deliveries, this.#random));
  }

  /** Adds the current delivery to the failed attempts of the record, if the group keeps them. */
  noteFailure(offset: number, { cause, workerName, stack = '', startedMs }: Failure): void {
    if (!this.rules.keepsFailures) return;
    const attempt = this.table.deliveries(offset);
    const atMs = Math.floor(this.now.wallMs);
    const ranMs = this.#ranMs(startedMs);
    this.history.failures.add(offset, { attempt, atMs, ranMs, worker: workerName, error: errorOf(cause) }, stack);
  }

  /** Fails a ready record for good if it must not go to this worker or any other, and returns whether it has. */
  failIfUsedUp(offset: number, { knowsStalls = false }: WorkerProfile): boolean {
    const deliveries = this.table.deliveries(offset);
    // The limit was lowered after the last delivery.
    if (deliveries >= this.deliveriesMax(offset)) this.fail(offset, causeOf('failed'));
    else if (this.stalls.isOverLimit(offset) && !knowsStalls) {
      this.table.setDeliveries(offset, deliveries + 1);
      this.fail(offset, causeOf('unanswered'));
    } else return false;
    return true;
  }

  /** The record has failed for good. Its key stays blocked until the dead letter is written. */
  fail(offset: number, cause: Cause): void {
    assert(this.table.phase(offset) < Phase.dying, 'a record fails for good once');
    this.totals.failed += 1;
    const error = errorOf(cause);
    this.addEvent(offset, { kind: 'failed', error });
    if (this.rules.readsOptions) this.history.note(offset, { error, customId: this.#idOf(offset) });
    this.limiter.release(offset);
    this.#releaseId(offset, false);
    if (this.rules.hasDeadLetters) this.die(offset, cause);
    else this.finish(offset);
  }

  /** The record waits until its dead letter is written. */
  die(offset: number, cause: Cause): void {
    this.table.setPhase(offset, Phase.dying);
    this.stamp(offset);
    this.causes.set(offset, cause);
    this.#causeBytes += estimatedBytes.cause + cause.reason.length;
  }

  /** The dead letter is written. The record can be redriven until `untilMs`. */
  bury(offset: number, diedMs: number, untilMs: number): void {
    this.#end(offset, Phase.dead);
    this.moves.setDeath(offset, untilMs, this.table.deliveries(offset));
    this.table.setTime(offset, untilMs);
    this.deaths.set(offset, diedMs, untilMs);
  }

  /** The end of the time in which a dead record can be redriven. `deadMs` may have been raised since its death. */
  deadUntilMs(offset: number, diedMs: number = this.deaths.of(offset) ?? 0): number {
    return Math.max(this.table.time(offset), diedMs + this.rules.deadMs);
  }

  /** Finishes the expired records of one page, and returns the number of those that it has checked. */
  #expireDead(expiryMs: number): number {
    const records = this.deaths.takeExpiring();
    for (const { offset, diedMs } of records) {
      const untilMs = this.deadUntilMs(offset, diedMs);
      if (untilMs <= expiryMs) this.finish(offset);
      // The longer time is stored, because the next leader may not know the death of the record.
      else if (untilMs > this.table.time(offset)) this.#extendDead(offset, untilMs);
      else this.deaths.expireAt(offset, untilMs);
    }
    return records.length;
  }

  #extendDead(offset: number, untilMs: number): void {
    this.moves.setDeath(offset, untilMs, this.table.deliveries(offset));
    this.table.setTime(offset, untilMs);
    this.table.markDirty(pageOf(offset));
    this.deaths.expireAt(offset, untilMs);
  }

  #ranMs(startedMs = -Infinity): number | undefined {
    const isKnown = this.rules.storesDurations && startedMs > -Infinity;
    return isKnown ? Math.round(this.now.monotonicMs - startedMs) : undefined;
  }

  get #hasTooManyDead(): boolean {
    return this.rules.deadMax > 0 && this.table.listed.dead.size > this.rules.deadMax;
  }

  /** By their deaths: the latest failure may have been added first, and expires first if `deadMs` was lowered. */
  #finishOldestDead(count: number): void {
    for (let left = count; left > 0; left -= 1) {
      const [, offset] = this.deaths.byTime.first as Pair;
      this.finish(offset);
    }
  }

  /** A suspect is delivered apart from other records if it has used half of its deliveries, or has only one. */
  #runsApart(offset: number): boolean {
    const { table } = this;
    if (this.stalls.isAtLimit(offset)) return true;
    if ((table.state(offset) & Flag.suspect) === 0) return false;
    const deliveriesMax = this.deliveriesMax(offset);
    return 2 * table.deliveries(offset) >= deliveriesMax || deliveriesMax === 1;
  }

  /** A dead record has its id only in its note. */
  #idOf(offset: number): string {
    return this.ids.idOf(offset) ?? this.history.noteOf(offset)?.customId ?? '';
  }

  #releaseId(offset: number, isLost: boolean): void {
    const next = this.ids.remove(offset, isLost);
    if (next !== undefined) this.unpark(next);
  }

  /** Makes a record finished or dead, and releases its id, its limits and the next record of its key. */
  #end(offset: number, phase: number): void {
    assert(this.table.phase(offset) !== Phase.finished, 'a record is finished once');
    this.table.setTrait(offset, Trait.parked, false);
    this.stalls.delete(offset);
    this.limiter.release(offset);
    this.#releaseId(offset, false);
    const state = this.table.state(offset);
    if ((state & phaseMask) === Phase.dead) this.deaths.delete(offset);
    if ((state & phaseMask) === Phase.dying) {
      this.#causeBytes -= estimatedBytes.cause + (this.causes.get(offset)?.reason.length ?? 0);
      this.causes.delete(offset);
    }
    this.table.setState(offset, phase | (state & chainFlags));
    const next = (state & Flag.linked) === 0 ? undefined : this.chains.ended(offset);
    if (next !== undefined) this.offer(next);
  }
}

const noReason = new Uint8Array(0);

/** Copies the reason, because it may be a view of a request. */
export function causeOf(kind: Cause['kind'], reason?: Uint8Array): Cause {
  if (reason === undefined) return { kind, reason: noReason };
  let length = Math.min(reason.length, reasonBytesMax);
  // The cut must not divide a character.
  while (length > 0 && ((reason[length] ?? 0) & 0xc0) === 0x80) length -= 1;
  return { kind, reason: Uint8Array.from(reason.subarray(0, length)) };
}

function errorOf({ kind, reason }: Cause): string {
  return reason.length === 0 ? generalErrors[kind] : decoder.decode(reason);
}

function retryDelayMs({ type, firstMs, maxMs, jitter }: Backoff, deliveries: number, random: () => number): number {
  const longestMs = type === 'fixed' ? firstMs : Math.max(firstMs, maxMs);
  const chance = firstMs === 0 || jitter === 0 ? 0 : random();
  return backoffMs({ firstMs, maxMs: longestMs, jitter: [1, 1 - jitter] }, deliveries, chance);
}
