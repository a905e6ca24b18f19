/**
 * Processes records in parallel. Records of one lane (a partition, or a key) are processed one after another. The ownership of a
 * partition decides before each handler whether its records are still wanted.
 *
 * A failed handler ends the run. The records that it did not finish are read again later.
 */
import { CorruptBatchError, DeserializationError, murmur2 } from '@ottla/client-core';
import { unitsOfPartitionMin, unitsOpenMax } from '../limits.ts';
import { spanOf, type Taken } from '../ownership/delivery.ts';
import type { Ownership, Work } from '../ownership/ownership.ts';
import type { RecordSource } from '../reading/record-source.ts';
import { type ConsumerRecord, partitionKey } from '../record.ts';
import type { RunSettings } from './run-options.ts';

export interface RunnerParts<Key, Value> {
  readonly source: RecordSource<Key, Value>;
  /** Called before a handler starts. Partitions that belong to another member now are removed. */
  readonly beforeStart: () => void;
  /** A handler is done, or starts after a pause. */
  readonly active: () => void;
  /** Whether `close` has given up the running handlers. */
  readonly isAbandoned: () => boolean;
}

interface Unit {
  readonly work: Work;
  readonly handle: () => unknown;
}

/** A lane exists while one of its units waits or runs. */
interface Lane {
  readonly name: string;
  readonly waiting: Unit[];
}

export class RecordRunner<Key, Value> {
  readonly #parts: RunnerParts<Key, Value>;
  readonly #settings: RunSettings<Key, Value>;
  readonly #lanes = new Map<string, Lane>();
  /** Lanes whose next unit may begin. */
  readonly #ready: Lane[] = [];
  /** Lanes whose next unit belongs to a paused partition. */
  readonly #parked = new Map<Ownership, Lane[]>();
  /** The largest number of pending records of a partition. A slow partition so leaves room for the others. */
  #pendingMax = unitsOpenMax;
  #running = 0;
  #failure: { readonly thrown: unknown } | undefined;

  constructor(parts: RunnerParts<Key, Value>, settings: RunSettings<Key, Value>) {
    this.#parts = parts;
    this.#settings = settings;
  }

  /**
   * Ends when the consumer is closed. Rejects with the error of the first handler that fails, after the others are done. At a record
   * that cannot be read, it rejects after all records before it are processed. So the application can skip that record and run again.
   */
  async run(): Promise<void> {
    const { source } = this.#parts;
    // No handler is called before `run` has returned its promise.
    await Promise.resolve();
    while (this.#failure === undefined && !source.isClosed) {
      try {
        await (source.mustYield() ? source.arrival() : this.#round());
      } catch (thrown) {
        const isUnreadable = thrown instanceof DeserializationError || thrown instanceof CorruptBatchError;
        if (isUnreadable) await this.#idle();
        // A handler may have paused the partition meanwhile, or have set its position.
        if (!isUnreadable || (source.isAtUnreadable && !source.isStopped)) this.#failure ??= { thrown };
      }
    }
    await this.#idle();
    if (this.#failure !== undefined) throw this.#failure.thrown;
  }

  /** Ends the run as a failed handler does. */
  fail(thrown: unknown): void {
    this.#failure ??= { thrown };
    this.#parts.source.arrived();
  }

  /** Takes records and starts handlers. Waits for a change if there is nothing to do. */
  async #round(): Promise<void> {
    const { source, active } = this.#parts;
    const hasResumed = this.#resume();
    let hasTaken = false;
    try {
      const all = source.take((owner, partitions) => this.#roomFor(owner, partitions));
      hasTaken = all.length > 0;
      // All records are pending before a key can fail. Otherwise the position behind them would be committed.
      for (const enqueue of all.map((taken) => this.#add(taken))) enqueue();
    } catch (thrown) {
      if (thrown instanceof DeserializationError || thrown instanceof CorruptBatchError) this.#start();
      else this.#failure ??= { thrown };
      throw thrown;
    }
    // The promise exists first, because a handler may cause the change.
    const arrival = hasTaken ? undefined : source.arrival();
    if (hasTaken || hasResumed) active();
    this.#start();
    await arrival;
  }

  async #idle(): Promise<void> {
    while (this.#running > 0 && !this.#parts.isAbandoned()) await this.#parts.source.arrival();
  }

  #roomFor(owner: Ownership, partitions: number): number {
    this.#pendingMax = Math.max(unitsOfPartitionMin, Math.floor(unitsOpenMax / partitions));
    const room = this.#pendingMax - owner.pendingRecords;
    // A batch is as large as possible, however many partitions share the limit.
    return this.#settings.eachBatch === undefined || room <= 0 ? room : Infinity;
  }

  /** Returns whether a partition that is still read has continued. */
  #resume(): boolean {
    let hasResumed = false;
    for (const [owner, lanes] of this.#parked) {
      if (owner.isInterrupted) continue;
      this.#parked.delete(owner);
      this.#ready.push(...lanes);
      hasResumed ||= owner.isOwned;
    }
    return hasResumed;
  }

  /** Makes the records pending. The returned function puts them into their lanes. */
  #add(taken: Taken<ConsumerRecord<Key, Value>>): () => void {
    const { eachRecord, eachBatch, byKey } = this.#settings;
    const { owner, records } = taken;
    const name = partitionKey(owner);
    if (eachRecord === undefined) {
      const batch = { topic: owner.topic, partition: owner.partition, records };
      const unit = { work: owner.add(spanOf(taken)), handle: () => eachBatch?.(batch) };
      return () => this.#enqueue(name, unit);
    }
    let { fromOffset, fromEpoch } = taken;
    const units = records.map((record) => {
      const { offset } = record;
      const work = owner.add({ fromOffset, fromEpoch, offset, endOffset: offset + 1, size: 1, isUnordered: byKey });
      fromOffset = offset + 1;
      fromEpoch = record.leaderEpoch ?? -1;
      return { work, record, handle: () => eachRecord(record) };
    });
    return () => {
      for (const unit of units) this.#enqueue(byKey ? `${name}/${laneOf(unit.record)}` : name, unit);
    };
  }

  #enqueue(name: string, unit: Unit): void {
    const known = this.#lanes.get(name);
    if (known !== undefined) {
      known.waiting.push(unit);
      return;
    }
    const lane = { name, waiting: [unit] };
    this.#lanes.set(name, lane);
    this.#ready.push(lane);
  }

  #start(): void {
    const { source, beforeStart } = this.#parts;
    // After `close`, the ownerships start only their gaps.
    const mayStart = (): boolean => this.#failure === undefined && (source.isClosed || !source.isStopped);
    while (mayStart() && this.#running < this.#settings.concurrency) {
      const lane = this.#ready.shift();
      if (lane === undefined) return;
      beforeStart();
      const unit = this.#nextOf(lane);
      if (unit !== undefined) this.#handle(lane, unit);
    }
  }

  /** Starts the next unit of the lane that is still wanted. */
  #nextOf(lane: Lane): Unit | undefined {
    for (let unit = lane.waiting[0]; unit !== undefined; unit = lane.waiting[0]) {
      const { owner } = unit.work;
      if (owner.isInterrupted) {
        const parked = this.#parked.get(owner) ?? [];
        this.#parked.set(owner, parked);
        parked.push(lane);
        return undefined;
      }
      lane.waiting.shift();
      if (owner.start(unit.work)) return unit;
    }
    this.#lanes.delete(lane.name);
    return undefined;
  }

  /** A handler that returns nothing costs no promise. */
  #handle(lane: Lane, { work, handle }: Unit): void {
    this.#running += 1;
    let result: unknown;
    try {
      result = handle();
    } catch (thrown) {
      this.#done(lane, work, { thrown });
      return;
    }
    if (result === undefined) {
      this.#done(lane, work, undefined);
      return;
    }
    const next = (failure?: { readonly thrown: unknown }): void => {
      try {
        this.#done(lane, work, failure);
        this.#start();
      } catch (thrown) {
        this.fail(thrown);
      }
      if (this.#running === 0) this.#parts.source.arrived();
    };
    // oxlint-disable-next-line ottla/contained-callbacks -- `next` catches, which saves a promise for each record
    Promise.resolve(result).then(
      () => next(),
      (thrown: unknown) => next({ thrown }),
    );
  }

  #done(lane: Lane, work: Work, failure: { readonly thrown: unknown } | undefined): void {
    const { owner } = work;
    const before = owner.pendingRecords;
    owner.finish(work, failure === undefined ? 'finished' : 'failed');
    this.#failure ??= failure;
    this.#running -= 1;
    if (lane.waiting.length > 0) this.#ready.push(lane);
    else this.#lanes.delete(lane.name);
    this.#parts.active();
    const half = Math.floor(this.#pendingMax / 2);
    if (failure !== undefined || (owner.pendingRecords <= half && before > half)) this.#parts.source.arrived();
  }
}

/** Records with the same key have the same lane. Different keys may share one. Records without a key have no order. */
function laneOf({ key, offset }: ConsumerRecord<unknown, unknown>): string {
  if (key === null || key === undefined) return `-${offset}`;
  if (key instanceof Uint8Array) return String(murmur2(key));
  if (typeof key === 'string') return `"${key}`;
  // A key with a schema may contain bigints, which `JSON.stringify` refuses.
  return JSON.stringify(key, (_name, member: unknown) => (typeof member === 'bigint' ? String(member) : member));
}
