import { assert } from '@ottla/base';
import { PairHeap } from '../collections/pair-heap.ts';
import { estimatedBytes, keyWindowsMax } from '../limits.ts';
import { ListKind } from '../lists/stored-list.ts';
import { type RecordTable, Trait } from '../record-table.ts';
import type { Moment, QueueRules } from '../types.ts';
import { QueueRate } from './queue-rate.ts';
import { type RateWindow, RateWindows } from './rate-windows.ts';

/** The records, as their limiter sees them. */
export interface LimitedRecords {
  readonly table: RecordTable;
  readonly ready: { isReady(offset: number): boolean };
  readonly rules: QueueRules;
  readonly now: Moment;
  unpark(offset: number): void;
}

/** The partition of a queue, which shares the limits of its topic with the others. */
export interface PartitionOfTopic {
  readonly index: number;
  /** The current number of the topic's partitions. */
  readonly count: () => number;
}

/** What a held record counts against. */
interface Charge {
  readonly key: number;
  readonly undoRate?: (() => void) | undefined;
  readonly keyWindow?: RateWindow | undefined;
}

/**
 * The rate and concurrency of the queue, and those of each key. A record whose key is at a limit is parked when its turn
 * comes, so other keys pass it. Whenever a key with parked records is below its limits, one of its records is ready: each
 * change of the key unparks one, and the delivery of that one unparks the next.
 *
 * At `keyWindowsMax`, the records of keys without a window are parked together, and unparked one by one in the same way.
 */
export class Limiter {
  readonly rate: QueueRate;
  readonly keyWindows: RateWindows;
  readonly #records: LimitedRecords;
  readonly #partition: PartitionOfTopic;
  /** By offset, for held records. */
  readonly #charges = new Map<number, Charge>();
  /** The number of charges for each key that has some. */
  readonly #held = new Map<number, number>();
  /** For each key, by priority and offset. An entry is outdated if its record has ended. */
  readonly #parked = new Map<number, PairHeap>();
  /** The same for all keys that could not get a window. */
  readonly #windowless = new PairHeap();
  /** The last record that has left `#windowless`; -1 if one has entered since. No other one leaves while it is ready. */
  #unparkedOffset = -1;

  constructor(records: LimitedRecords, partition: PartitionOfTopic) {
    this.#records = records;
    this.#partition = partition;
    this.rate = new QueueRate(records, partition.count);
    this.keyWindows = new RateWindows(ListKind.keyWindows, records.rules.keyRate.windowMs);
  }

  get bytes(): number {
    return this.keyWindows.list.bytes + this.#parked.size * estimatedBytes.parkedKey + 32 * this.#records.table.parked;
  }

  /**
   * The number of records that this partition may have locked. Its share of `activeMax` is fixed: 10 on three partitions is 4, 3
   * and 3. So the limit needs no state but the locks, which a new leader loads, and a crash cannot leak a slot.
   */
  get locksMax(): number {
    const { locksMax, activeMax } = this.#records.rules;
    if (activeMax === 0) return locksMax;
    const { index, count } = this.#partition;
    return Math.min(locksMax, Math.ceil((activeMax - index) / count()));
  }

  /** Whether no further key can get a window. */
  get hasTooManyKeys(): boolean {
    return this.keyWindows.list.size >= keyWindowsMax && this.#records.rules.keyRate.max > 0;
  }

  lacksWindow(key: number): boolean {
    return key >= 0 && this.hasTooManyKeys && this.keyWindows.of(key) === undefined;
  }

  wakeInMs(now: Moment): number {
    return Math.min(this.rate.wakeAtMs, this.keyWindows.firstEndMs) - now.monotonicMs;
  }

  /** The limit that the key has reached. */
  limitOf(key: number): 'keyRate' | 'keyConcurrency' | undefined {
    if (key < 0) return undefined;
    const { keyRate, keyConcurrency } = this.#records.rules;
    if (keyRate.max > 0 && (this.keyWindows.of(key)?.count ?? 0) >= keyRate.max) return 'keyRate';
    return keyConcurrency > 0 && (this.#held.get(key) ?? 0) >= keyConcurrency ? 'keyConcurrency' : undefined;
  }

  /** Whether a parked record of the key waits for the end of a held one. */
  holdsUp(key: number): boolean {
    return this.#parked.has(key) && this.limitOf(key) === 'keyConcurrency';
  }

  /** Parks a ready record if its key is at a limit, and returns whether it has. */
  tryPark(offset: number): boolean {
    const { table } = this.#records;
    const key = table.key(offset);
    const isAtLimit = this.limitOf(key) !== undefined;
    if (!isAtLimit && !this.lacksWindow(key)) return false;
    const parked = isAtLimit ? (this.#parked.get(key) ?? new PairHeap()) : this.#windowless;
    // The rank sorts by priority, the highest first, and then by offset.
    parked.push(offset - table.priority(offset) * 2 ** 50, offset);
    if (isAtLimit) this.#parked.set(key, parked);
    else this.#unparkedOffset = -1;
    table.setTrait(offset, Trait.parked, true);
    return true;
  }

  /** Gives the next record without a window its turn, if there is room. It may add to the heaps of ready records. */
  unparkWindowless(): void {
    const records = this.#records;
    while (this.#windowless.size > 0 && !this.hasTooManyKeys && !records.ready.isReady(this.#unparkedOffset)) {
      this.#unparkedOffset = this.#windowless.pop();
      records.unpark(this.#unparkedOffset);
    }
  }

  /** Counts a new delivery against the rate of the queue and the limits of its key. A key of -1 means that the record has none. */
  acquired(offset: number): void {
    const { table, rules, now } = this.#records;
    const key = table.key(offset);
    if (key < 0 && rules.rate.max === 0) return;
    assert(this.limitOf(key) === undefined, 'no record is delivered while its key is at a limit');
    const undoRate = rules.rate.max > 0 ? this.rate.take() : undefined;
    const keyWindow = key >= 0 && rules.keyRate.max > 0 ? this.keyWindows.take(key, now) : undefined;
    this.hold(offset, { key, undoRate, keyWindow });
    this.#unparkOne(key);
  }

  /** Counts a held record for its key. One of the last leader is in the stored windows already. */
  hold(offset: number, charge: Charge): void {
    assert(!this.#charges.has(offset), 'a held record counts once');
    this.#charges.set(offset, charge);
    this.#count(charge.key, 1);
  }

  /** The record is not held any more, or has ended without a delivery. */
  release(offset: number, hasBegun = true): void {
    if (this.#charges.size + this.#parked.size === 0) return;
    const charge = this.#charges.get(offset);
    this.#charges.delete(offset);
    if (charge !== undefined) this.#count(charge.key, -1);
    if (!hasBegun) {
      charge?.undoRate?.();
      this.keyWindows.giveBack(charge?.keyWindow);
    }
    this.#unparkOne(this.#records.table.key(offset));
  }

  advance(monotonicMs: number): void {
    this.rate.windows.expire(monotonicMs);
    for (const key of this.keyWindows.expire(monotonicMs)) this.#unparkOne(key);
    this.unparkWindowless();
  }

  #count(key: number, change: number): void {
    const count = (this.#held.get(key) ?? 0) + change;
    assert(count >= 0, 'a key is released only for a record that it was charged for');
    if (count === 0) this.#held.delete(key);
    else this.#held.set(key, count);
  }

  #unparkOne(key: number): void {
    const parked = this.#parked.get(key);
    if (parked === undefined || this.limitOf(key) !== undefined) return;
    while (parked.size > 0) {
      const offset = parked.pop();
      if (!this.#records.table.has(offset, Trait.parked)) continue;
      this.#records.unpark(offset);
      break;
    }
    if (parked.size === 0) this.#parked.delete(key);
  }
}
