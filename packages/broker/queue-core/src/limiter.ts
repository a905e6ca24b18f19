import { estimatedBytes, keyWindowsMax } from './limits.ts';
import { PairHeap } from './pair-heap.ts';
import { type RateWindow, RateWindows } from './rate-windows.ts';
import { type RecordTable, Trait } from './record-table.ts';
import { ListKind } from './stored-list.ts';
import type { Moment, QueueRules } from './types.ts';

/** The partition of a queue, and the current number of partitions of its topic. */
export type PartitionOf = () => { readonly index: number; readonly count: number };

/** The records, as their limiter sees them. */
export interface LimitedRecords {
  readonly table: RecordTable;
  readonly rules: QueueRules;
  readonly now: Moment;
  unpark(offset: number): void;
}

/** What a held record counts against. */
interface Permit {
  readonly key: number;
  readonly queueWindow?: RateWindow | undefined;
  readonly keyWindow?: RateWindow | undefined;
}

/**
 * The rate of the queue, and the rate and concurrency of each key. A record whose key is at a limit is parked when its turn
 * comes, so other keys pass it. Whenever a key with parked records is below its limits, one of its records is ready: each
 * change of the key unparks one, and the delivery of that one unparks the next.
 */
export class Limiter {
  readonly queueWindows: RateWindows;
  readonly keyWindows: RateWindows;
  readonly #records: LimitedRecords;
  readonly #partition: PartitionOf;
  /** By offset, for held records. */
  readonly #permits = new Map<number, Permit>();
  /** The number of permits for each key that has some. */
  readonly #held = new Map<number, number>();
  /** For each key, by priority and offset. An entry is outdated if its record has ended. */
  readonly #parked = new Map<number, PairHeap>();

  constructor(records: LimitedRecords, partition: PartitionOf) {
    this.#records = records;
    this.#partition = partition;
    this.queueWindows = new RateWindows(ListKind.queueWindows, records.rules.rate.windowMs);
    this.keyWindows = new RateWindows(ListKind.keyWindows, records.rules.keyRate.windowMs);
  }

  get bytes(): number {
    return this.keyWindows.list.bytes + this.#parked.size * estimatedBytes.parkedKey + 32 * this.#records.table.parked;
  }

  /**
   * The number of deliveries that may begin now. Partitions have different leaders, so each gets an equal part of the rate, and
   * the remainder goes round: a rate of 4 on three partitions is 2, 1, 1 in one window, and 1, 1, 2 in the next.
   */
  get room(): number {
    const { rate, keyRate } = this.#records.rules;
    const windowsLeft = keyRate.max === 0 ? Infinity : keyWindowsMax - this.keyWindows.list.size;
    if (rate.max === 0) return windowsLeft;
    const { index, count } = this.#partition();
    const number = this.#windowNumber;
    const share = Math.floor((rate.max + ((index + number) % count)) / count);
    return Math.min(windowsLeft, share - (this.queueWindows.of(number)?.count ?? 0));
  }

  /** The time until the queue's next window; Infinity if none is open. */
  nextWindowInMs({ monotonicMs, wallMs }: Moment): number {
    const { max, windowMs } = this.#records.rules.rate;
    return max > 0 && this.#partition().count > 1
      ? windowMs - (wallMs % windowMs)
      : this.queueWindows.firstEndMs - monotonicMs;
  }

  wakeInMs(now: Moment): number {
    return Math.min(this.room > 0 ? Infinity : this.nextWindowInMs(now), this.keyWindows.firstEndMs - now.monotonicMs);
  }

  /** The limit that the key has reached. */
  limitOf(key: number): 'keyRate' | 'keyConcurrency' | undefined {
    if (key < 0) return undefined;
    const { keyRate, keyConcurrency } = this.#records.rules;
    if (keyRate.max > 0 && (this.keyWindows.of(key)?.count ?? 0) >= keyRate.max) return 'keyRate';
    return keyConcurrency > 0 && (this.#held.get(key) ?? 0) >= keyConcurrency ? 'keyConcurrency' : undefined;
  }

  /** Parks a ready record if its key is at a limit, and returns whether it has. */
  tryPark(offset: number): boolean {
    const { table } = this.#records;
    const key = table.key(offset);
    if (this.limitOf(key) === undefined) return false;
    const parked = this.#parked.get(key) ?? new PairHeap();
    parked.push(offset - table.priority(offset) * 2 ** 50, offset);
    this.#parked.set(key, parked);
    table.setTrait(offset, Trait.parked, true);
    return true;
  }

  acquired(offset: number): void {
    const { table, rules, now } = this.#records;
    const key = table.key(offset);
    if (key < 0 && rules.rate.max === 0) return;
    const queueWindow = rules.rate.max > 0 ? this.queueWindows.take(this.#windowNumber, now) : undefined;
    const keyWindow = key >= 0 && rules.keyRate.max > 0 ? this.keyWindows.take(key, now) : undefined;
    this.hold(offset, { key, queueWindow, keyWindow });
    this.#unparkOne(key);
  }

  /** Counts a held record for its key. One of the last leader is in the stored windows already. */
  hold(offset: number, permit: Permit): void {
    this.#permits.set(offset, permit);
    this.#count(permit.key, 1);
  }

  /** The record is not held any more, or has ended without a delivery. */
  release(offset: number, hasBegun = true): void {
    if (this.#permits.size + this.#parked.size === 0) return;
    const permit = this.#permits.get(offset);
    this.#permits.delete(offset);
    if (permit !== undefined) this.#count(permit.key, -1);
    if (!hasBegun) {
      this.queueWindows.giveBack(permit?.queueWindow);
      this.keyWindows.giveBack(permit?.keyWindow);
    }
    this.#unparkOne(this.#records.table.key(offset));
  }

  advance(monotonicMs: number): void {
    this.queueWindows.expire(monotonicMs);
    for (const key of this.keyWindows.expire(monotonicMs)) this.#unparkOne(key);
  }

  /** Several partitions agree on their windows by the wall clock. A single one begins a window with a delivery. */
  get #windowNumber(): number {
    const { now, rules } = this.#records;
    return this.#partition().count > 1 ? Math.floor(now.wallMs / rules.rate.windowMs) : 0;
  }

  #count(key: number, change: number): void {
    const count = (this.#held.get(key) ?? 0) + change;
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
