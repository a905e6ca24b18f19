/**
 * Decides which records the next call of a handler gets. The records of one queue, which is a partition or a key, are processed one
 * after another. The ownership of a partition tells whether its records are still wanted.
 *
 *             ┌──── its partition is paused ────▶ parked ──┐
 *   add ──▶ ready ◀────────────────────────────────────────┤
 *             └── next ──▶ running ── repeat ──▶ delayed ──┘      `finish` makes a running queue ready.
 *
 * INV-ORDER-1: a record starts only after all earlier records of its queue are finished, or are not wanted any more.
 */
import type { Timer, Timers } from '@ottla/base';
import { timerMsMax } from '@ottla/client-core';
import type { RecordCopy } from '@ottla/record-batch';
import { spanOf } from '../ownership/delivery.ts';
import type { Work } from '../ownership/ownership.ts';
import type { ConsumerRecord } from '../record.ts';
import { firstOf, type RunSettings } from './run-options.ts';

/** Successive records of one partition. */
export interface Unit<Key, Value> {
  readonly work: Work;
  /** Empty for a record that cannot be deserialized. */
  records: ConsumerRecord<Key, Value>[];
  /** The stored bytes of each record. Undefined if a failure ends the run, and for a record that cannot be deserialized. */
  originals: RecordCopy[] | undefined;
  /** The decompressed size of the batches that were opened for these records. */
  readonly bytes: number;
  readonly takenAtMs: number;
  /** The calls that have failed with only this record. */
  failedAttempts: number;
  /** Set for a single record that is given up. Its next call stores the dead letter. */
  death: { readonly thrown: unknown } | undefined;
}

/** A queue exists while one of its units waits or runs. */
export interface WorkQueue<Key, Value> {
  readonly name: string;
  readonly waiting: Unit<Key, Value>[];
  isReady: boolean;
  /** How many of the queue's next records were in a failed batch. They are retried apart from other queues, to find the bad one. */
  suspects: number;
  /** The maximum number of suspects in a call. */
  suspectsPerCall: number;
}

/** The records of one call, by queue. There is at least one unit. */
export interface Call<Key, Value> {
  readonly shares: Share<Key, Value>[];
  /** The number of records. */
  size: number;
  /** When its handler returned a promise, on the monotonic clock. */
  startMs: number;
}

interface Share<Key, Value> {
  readonly queue: WorkQueue<Key, Value>;
  readonly units: Unit<Key, Value>[];
  readonly size: number;
}

/** The queues of a failed call. They become ready together, so that they form one batch again. */
interface Delay<Key, Value> {
  /** The value is whether the queue's records were still wanted at the failure. An aborted transaction or a `seek` makes it false. */
  readonly queues: Map<WorkQueue<Key, Value>, boolean>;
  readonly timer: Timer;
}

export interface WorkQueueRules extends Pick<RunSettings<unknown, unknown>, 'kind' | 'size' | 'maxWaitMs'> {
  /** Units join a batch of `eachBatch` only up to this size. */
  readonly bytesMax: () => number;
  /** Whether the bound on memory keeps a batch from growing, so that waiting is useless. */
  readonly isFull: () => boolean;
}

export class WorkQueues<Key, Value> {
  readonly #rules: WorkQueueRules;
  readonly #timers: Timers;
  readonly #delayEnded: () => void;
  readonly #byName = new Map<string, WorkQueue<Key, Value>>();
  /** In the order of their turns. */
  #ready: WorkQueue<Key, Value>[] = [];
  readonly #parked = new Set<WorkQueue<Key, Value>>();
  readonly #delays = new Set<Delay<Key, Value>>();
  #isClosed = false;

  constructor(rules: WorkQueueRules, timers: Timers, delayEnded: () => void) {
    this.#rules = rules;
    this.#timers = timers;
    this.#delayEnded = delayEnded;
  }

  get hasReady(): boolean {
    return this.#ready.length > 0;
  }

  /** The queues that wait for a retry. */
  get delayedCount(): number {
    return [...this.#delays].reduce((count, { queues }) => count + queues.size, 0);
  }

  /** The number of records that could start now. Only for queues that are partitions. */
  get readyRecords(): number {
    return this.#ready.reduce((count, { waiting }) => count + (waiting[0]?.work.owner.waitingRecords ?? 0), 0);
  }

  /** When the next batch of several partitions is due. -Infinity means now, and Infinity that no queue is ready. */
  get dueAtMs(): number {
    if (this.readyRecords >= this.#rules.size || this.#ready.some(needsOwnCall)) return -Infinity;
    if (this.hasReady && this.#rules.isFull()) return -Infinity;
    const takenAtMs = this.#ready.reduce((ms, { waiting }) => Math.min(ms, firstOf(waiting).takenAtMs), Infinity);
    return takenAtMs + this.#rules.maxWaitMs;
  }

  /** Whether further records of this queue could join the next call. */
  isFree(name: string): boolean {
    return this.#byName.get(name)?.isReady ?? true;
  }

  add(name: string, unit: Unit<Key, Value>): void {
    const known = this.#byName.get(name);
    if (known !== undefined) {
      known.waiting.push(unit);
      return;
    }
    const queue = { name, waiting: [unit], isReady: true, suspects: 0, suspectsPerCall: 1 };
    this.#byName.set(name, queue);
    this.#ready.push(queue);
  }

  /**
   * Follows the changes of the ownerships. A delay ends early after a seek or the loss of the partition, because the next records
   * would otherwise wait for the backoff of another one. Returns whether a partition that is still read has continued.
   */
  update(): boolean {
    let hasResumed = false;
    for (const queue of this.#parked) {
      const { owner } = firstOf(queue.waiting).work;
      if (owner.isInterrupted) continue;
      this.#parked.delete(queue);
      this.#makeReady(queue);
      hasResumed ||= owner.isOwned;
    }
    for (const delay of this.#delays) {
      for (const [queue, wasWanted] of delay.queues) {
        if (firstOf(queue.waiting).work.owner.isOwned && (!wasWanted || isWanted(queue))) continue;
        delay.queues.delete(queue);
        this.#makeReady(queue);
      }
      if (delay.queues.size === 0) this.#endDelay(delay);
    }
    if (this.#rules.kind === 'partitions') this.#ready = this.#ready.filter((queue) => this.#mayStart(queue));
    return hasResumed;
  }

  /** Starts the records of the next call. */
  next(): Call<Key, Value> | undefined {
    let queue = this.#ready.shift();
    while (queue !== undefined && !this.#mayStart(queue)) queue = this.#ready.shift();
    if (queue === undefined) return undefined;
    const { kind, size } = this.#rules;
    const isSingle = kind !== 'partitions' || needsOwnCall(queue);
    const share = this.#start(queue, queue.suspects > 0 ? Math.min(queue.suspects, queue.suspectsPerCall) : size);
    const call = { shares: [share], size: share.size, startMs: 0 };
    if (isSingle) return call;
    this.#ready = this.#ready.filter((other) => {
      if (!this.#mayStart(other)) return false;
      if (call.size >= size || needsOwnCall(other)) return true;
      const further = this.#start(other, size - call.size);
      call.shares.push(further);
      call.size += further.size;
      return false;
    });
    return call;
  }

  /** The records of the call are finished. */
  finish({ shares }: Call<Key, Value>): void {
    for (const { queue, units, size } of shares) {
      for (const { work } of units) work.owner.finish(work);
      // After a dead letter, try the next record alone. If all records are bad, each would otherwise fail in a full batch first.
      queue.suspects = firstOf(units).death === undefined ? Math.max(0, queue.suspects - size) : 1;
      if (queue.waiting.length > 0) this.#makeReady(queue);
      else this.#byName.delete(queue.name);
    }
  }

  /** The records of a failed call get smaller calls: one for each partition, or else one for each half. */
  split({ shares }: Call<Key, Value>): void {
    for (const { queue, size } of shares) {
      queue.suspects = size;
      queue.suspectsPerCall = shares.length > 1 ? size : Math.ceil(size / 2);
    }
  }

  /** The call has failed. Its records are not running during the delay, so their partitions can move to another member. */
  repeat({ shares }: Call<Key, Value>, delayMs?: number): void {
    for (const { queue, units } of shares) {
      for (const { work } of units) work.owner.finish(work, 'failed');
      // A transaction has committed the first records of a unit, so only the others are read again.
      for (const { work } of units) if (work.span.fromOffset > work.span.offset) work.owner.rewind();
      queue.waiting.unshift(...units);
      if (delayMs === undefined) this.#makeReady(queue);
    }
    if (delayMs === undefined || this.#isClosed) return;
    const timer = this.#timers.after(Math.min(delayMs, timerMsMax), () => {
      this.#endDelay(delay);
      this.#delayEnded();
    });
    const delay = { queues: new Map(shares.map(({ queue }) => [queue, isWanted(queue)])), timer };
    this.#delays.add(delay);
  }

  /** Delayed queues do not continue. */
  close(): void {
    this.#isClosed = true;
    for (const { timer } of this.#delays) timer.cancel();
    this.#delays.clear();
  }

  #makeReady(queue: WorkQueue<Key, Value>): void {
    queue.isReady = true;
    this.#ready.push(queue);
  }

  #endDelay(delay: Delay<Key, Value>): void {
    delay.timer.cancel();
    this.#delays.delete(delay);
    for (const queue of delay.queues.keys()) this.#makeReady(queue);
  }

  /** Drops the first units of a ready queue if they are not wanted. If the result is false, the queue is parked or gone. */
  #mayStart(queue: WorkQueue<Key, Value>): boolean {
    for (let unit = queue.waiting[0]; unit !== undefined; unit = queue.waiting[0]) {
      const { owner } = unit.work;
      if (owner.isInterrupted) {
        queue.isReady = false;
        this.#parked.add(queue);
        return false;
      }
      if (owner.wants(unit.work)) return true;
      queue.waiting.shift();
    }
    this.#byName.delete(queue.name);
    return false;
  }

  /** Starts the first unit of the queue, and those that follow it in the log, up to `sizeMax` records. */
  #start(queue: WorkQueue<Key, Value>, sizeMax: number): Share<Key, Value> {
    queue.isReady = false;
    let last = startFirst(queue, sizeMax);
    let { bytes } = last;
    let { size } = last.work.span;
    const units = [last];
    for (let unit = queue.waiting[0]; unit !== undefined && size < sizeMax; unit = queue.waiting[0]) {
      bytes += unit.bytes;
      if (!continues(last, unit) || bytes > this.#rules.bytesMax()) break;
      last = startFirst(queue, sizeMax - size);
      units.push(last);
      size += last.work.span.size;
    }
    return { queue, units, size };
  }
}

/** Starts the first unit of a queue, or its first `sizeMax` records. */
function startFirst<Key, Value>({ waiting }: WorkQueue<Key, Value>, sizeMax: number): Unit<Key, Value> {
  const unit = firstOf(waiting);
  if (unit.records.length > sizeMax) waiting[0] = cut(unit, sizeMax);
  else waiting.shift();
  unit.work.owner.start(unit.work);
  return unit;
}

function isWanted({ waiting }: WorkQueue<unknown, unknown>): boolean {
  const { work } = firstOf(waiting);
  return work.owner.wants(work);
}

function needsOwnCall({ suspects, waiting }: WorkQueue<unknown, unknown>): boolean {
  return suspects > 0 || waiting[0]?.death !== undefined;
}

/** A batch ends at a dead record, and where a seek or a truncated log has moved the position back. */
function continues(last: Unit<unknown, unknown>, { work, death }: Unit<unknown, unknown>): boolean {
  if (last.death !== undefined || death !== undefined) return false;
  return work.owner === last.work.owner && work.span.offset >= last.work.span.endOffset && work.owner.wants(work);
}

/** Leaves the first records in the unit, and returns a unit with the others. */
function cut<Key, Value>(unit: Unit<Key, Value>, size: number): Unit<Key, Value> {
  const { work, records, originals } = unit;
  const { offset, leaderEpoch = -1 } = records[size - 1] as ConsumerRecord<Key, Value>;
  const later = records.slice(size);
  unit.records = records.slice(0, size);
  unit.originals = originals?.slice(0, size);
  const laterWork = work.owner.split(
    work,
    spanOf({ ...work.span, records: unit.records }),
    spanOf({ fromOffset: offset + 1, fromEpoch: leaderEpoch, records: later }),
  );
  return { ...unit, work: laterWork, records: later, originals: originals?.slice(size) };
}

/** The first unit of a call, and its only one if the call has one record. */
export function firstUnitOf<Key, Value>({ shares }: Call<Key, Value>): Unit<Key, Value> {
  return firstOf(firstOf(shares).units);
}

/** The records of a call, in a new array, because a handler may sort or empty it before it fails. */
export function recordsOf<Key, Value>({ shares }: Call<Key, Value>): ConsumerRecord<Key, Value>[] {
  const all: ConsumerRecord<Key, Value>[] = [];
  for (const { units } of shares) for (const { records } of units) for (const record of records) all.push(record);
  return all;
}
