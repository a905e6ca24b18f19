/**
 * The state of one operator in one task: cached objects and uncommitted changes in front of a store partition. A stored value is the time of the
 * entry, followed by the packed value. Beside its entries, a store has the event time of its operator and a queue of due items.
 */
import { messageOf } from '@ottla/base';
import { anyValue, anyValueOfStore, type Codec } from '../encoding/codec.ts';
import { entriesEnd, timeAt, timeChars, timeId } from '../encoding/ids.ts';
import type { LossListener } from '../encoding/values.ts';
import { StreamsError } from '../errors.ts';
import { cachedEntryBytes, firstCacheBytes, pageEntriesMax } from '../limits.ts';
import { SortedIds } from './sorted-ids.ts';
import type { Change, StorePartition } from './storage.ts';

/** A value with its event time. Each read of `value` gives a new object, so no function of a user can change the store by accident. */
export interface Timed {
  readonly value: unknown;
  readonly timestamp: number;
}

export interface Entry extends Timed {
  readonly id: string;
  /** The value without a copy, for an aggregator whose result replaces it. */
  readonly own: unknown;
}

/** What the stores of a task share. */
export interface Journal {
  /** The steps that take back the current record. Undefined if a failed record stops the application. */
  readonly undo: (() => void)[] | undefined;
  readonly recordBytesMax: number;
  /** A later time is too far ahead of the clock to advance event time. */
  readonly horizonMs: number;
  /** The entries that were changed since the last commit. */
  changed: number;
  /** The size of what was packed since the last commit. */
  unsentBytes: number;
}

/** An entry is absent if it has neither `object` nor `stored`. */
class Slot implements Entry {
  readonly id: string;
  readonly codec: Codec;
  object: unknown = undefined;
  stored: string | undefined;
  timestamp: number;
  isChanged = false;
  /** False only if the store partition certainly lacks the id, so that its deletion needs no record. */
  mayBeShelved: boolean;

  constructor(id: string, codec: Codec, stored: string | undefined) {
    this.id = id;
    this.codec = codec;
    this.stored = stored;
    this.timestamp = stored === undefined ? -1 : timeAt(stored, 0);
    this.mayBeShelved = stored !== undefined;
  }

  get isPresent(): boolean {
    return this.object !== undefined || this.stored !== undefined;
  }

  get own(): unknown {
    if (this.object !== undefined || this.stored === undefined) return this.object;
    const value = this.codec.unpack(this.stored.slice(timeChars));
    if (typeof value !== 'object') this.object = value;
    return value;
  }

  get value(): unknown {
    return this.object === undefined ? this.own : copyOf(this.codec, this.object);
  }
}

const dueStart = entriesEnd;
const dueEnd = '\xff\x02';
export const clockId = '\xff\x02';

export class Store {
  /** The time does not advance beyond this clock. Undefined if the records come in order. */
  limit: { readonly timeMs: number } | undefined;
  /** Names an entry in a message. */
  nameOf: (id: string) => string = () => 'an entry of a store';
  onLoss: LossListener | undefined;
  /** Its share of the option `cacheBytes`, which it learns at a commit. */
  cacheBytes: number = firstCacheBytes;
  readonly #storePartition: StorePartition;
  readonly #codec: Codec;
  readonly #journal: Journal;
  readonly #slots = new Map<string, Slot>();
  #changed: Slot[] = [];
  /** The ids of `#changed`, from the first scan after a commit on. */
  #sorted: SortedIds | undefined;
  #timeMs = -1;
  #recordTimeMs = -1;
  #sequence = 0;
  #storedClock: string;
  /** No item of the queue is before this id, which has this time. */
  #dueFrom = dueStart;
  #dueMs = -Infinity;
  /**
   * Whether `#slots` has every entry, so that an id which it lacks needs no read of the store partition. That holds from an empty store
   * partition until `trim` drops a slot. The items of the queue are not covered.
   */
  #isFullyCached: boolean;
  /** The moving mean of the size of read and written entries. */
  #entryBytes = 0;

  constructor(storePartition: StorePartition, codec: Codec, journal: Journal) {
    this.#storePartition = storePartition;
    this.#codec = codec === anyValue ? anyValueOfStore() : codec;
    this.#journal = journal;
    this.#isFullyCached = storePartition.isEmpty;
    this.#storedClock = storePartition.get(clockId) ?? this.#clock();
    this.#timeMs = timeAt(this.#storedClock, 0);
    this.#recordTimeMs = timeAt(this.#storedClock, timeChars);
    this.#sequence = timeAt(this.#storedClock, 2 * timeChars);
  }

  /** The event time of the operator; -1 at first. It never goes back. */
  get timeMs(): number {
    return this.#timeMs;
  }

  /** The highest time of a record. `timeMs` is earlier while another input is behind, and may be later without records. */
  get recordTimeMs(): number {
    return this.#recordTimeMs;
  }

  /** No item of the queue is due before this time. */
  get dueMs(): number {
    return this.#dueMs;
  }

  /** False for a time that is too far ahead of the clock, which is ignored. */
  observe(timestamp: number): boolean {
    if (timestamp > this.#journal.horizonMs) return false;
    if (timestamp <= this.#recordTimeMs && timestamp <= this.#timeMs) return true;
    if (this.#journal.undo !== undefined) this.#noteClock();
    if (timestamp > this.#recordTimeMs) this.#recordTimeMs = timestamp;
    this.follow(-1);
    return true;
  }

  /** Advances to its latest record or to the time that other partitions have reached, as far as the limit allows. */
  follow(reachedMs: number): void {
    const timeMs = Math.min(Math.max(this.#recordTimeMs, reachedMs), this.limit?.timeMs ?? Infinity);
    if (timeMs > this.#timeMs) this.#timeMs = timeMs;
  }

  /** Advances the time without a record. */
  advance(timeMs: number): void {
    if (this.#recordTimeMs >= 0 && timeMs > this.#timeMs) this.#timeMs = timeMs;
  }

  /** A suffix for ids that sorts behind all earlier ones. */
  nextSuffix(): string {
    this.#sequence += 1;
    return timeId(this.#sequence);
  }

  get(id: string): Entry | undefined {
    let slot = this.#slots.get(id);
    if (slot === undefined) {
      if (this.#isCachedIfPresent(id)) return undefined;
      slot = new Slot(id, this.#codec, this.#storePartition.get(id));
      this.#slots.set(id, slot);
      if (slot.stored !== undefined) this.#measure(slot);
    }
    return slot.isPresent ? slot : undefined;
  }

  /** Keeps the object and packs it at the commit, so a key that changes often is packed once. Nobody else may change the object. */
  keep(id: string, value: unknown, timestamp: number): void {
    if (this.#journal.undo !== undefined) {
      this.put(id, value, timestamp);
      return;
    }
    const slot = this.#changing(id);
    slot.object = value;
    slot.stored = undefined;
    slot.timestamp = timestamp;
  }

  /** Packs the value at once. */
  put(id: string, value: unknown, timestamp: number): void {
    this.#putPacked(id, this.#pack(id, value), timestamp);
  }

  delete(id: string): void {
    const slot = this.#changing(id);
    slot.object = undefined;
    slot.stored = undefined;
  }

  copy(value: unknown): unknown {
    return copyOf(this.#codec, value);
  }

  /** All entries with `from <= id < to`, in order. */
  list(from: string, to: string): Entry[] {
    const found: Entry[] = [];
    this.#page(from, to, Infinity, found);
    return found;
  }

  /** Like `list`, a page at a time. The caller may change the store meanwhile. */
  *scan(from: string, to: string): Generator<Entry, void> {
    let next: string | undefined = from;
    for (let limit = 4; next !== undefined; limit = Math.min(limit * 4, pageEntriesMax)) {
      const page: Slot[] = [];
      next = this.#page(next, to, limit, page);
      for (const found of page) {
        const slot = this.#slots.get(found.id) ?? found;
        if (slot.isPresent) yield slot;
      }
    }
  }

  /** Adds an item to the queue, or replaces the one with this time and name. */
  schedule(dueMs: number, name: string, value?: unknown): void {
    const id = dueStart + timeId(dueMs) + name;
    this.#putPacked(id, value === undefined ? '' : this.#codec.pack(value), dueMs);
    if (dueMs <= this.#dueMs && id < this.#dueFrom) this.#dueAt(id, dueMs);
  }

  cancel(dueMs: number, name: string): void {
    const id = dueStart + timeId(dueMs) + name;
    if (this.get(id) !== undefined) this.delete(id);
  }

  /** Removes the items that are due at `timeMs`, in order, and hands each to `handle`, which may schedule more. */
  takeDue(handle: (name: string, item: Timed) => void, timeMs: number = this.#timeMs): void {
    if (this.#dueMs > timeMs) return;
    this.#journal.undo?.push(() => this.#dueAt(dueStart, -Infinity));
    while (this.#dueMs <= timeMs) {
      const item = this.scan(this.#dueFrom, dueEnd).next().value as Slot | undefined;
      this.#dueAt(item?.id ?? dueEnd, item?.timestamp ?? Infinity);
      if (item === undefined || item.timestamp > timeMs) return;
      const taken = new Slot(item.id, this.#codec, item.stored);
      this.delete(item.id);
      handle(item.id.slice(dueStart.length + timeChars), taken);
    }
  }

  /** The changes since the last call, for the changelog and then for the store partition. Nothing may use the store until the store partition has them. */
  takeChanges(): Change[] {
    const changes: Change[] = [];
    for (const slot of this.#changed) {
      if (slot.stored === undefined && slot.object !== undefined) slot.stored = this.#storedAtCommit(slot);
      if (slot.stored !== undefined || slot.mayBeShelved) changes.push([slot.id, slot.stored]);
      slot.isChanged = false;
      slot.mayBeShelved = slot.stored !== undefined;
      // The store partition has all that an entry without an object has.
      if (slot.object !== undefined || (slot.isPresent && this.#isCachedIfPresent(slot.id))) this.#measure(slot);
      else this.#slots.delete(slot.id);
    }
    this.#changed = [];
    this.#sorted = undefined;
    const clock = this.#clock();
    if (clock !== this.#storedClock) changes.push([clockId, clock]);
    this.#storedClock = clock;
    return changes;
  }

  /** Drops the oldest cached entries. Call it only after a commit. */
  trim(cacheBytes: number): void {
    this.cacheBytes = cacheBytes;
    // An object takes about twice the memory of its packed form.
    const entriesMax = cacheBytes / (cachedEntryBytes + 3 * this.#entryBytes);
    if (this.#slots.size > entriesMax) this.#isFullyCached = false;
    if (this.#slots.size > 2 * entriesMax) this.#slots.clear();
    for (const id of this.#slots.keys()) {
      if (this.#slots.size <= entriesMax) return;
      this.#slots.delete(id);
    }
  }

  #isCachedIfPresent(id: string): boolean {
    return this.#isFullyCached && id < entriesEnd;
  }

  #dueAt(id: string, dueMs: number): void {
    this.#dueFrom = id;
    this.#dueMs = dueMs;
  }

  #clock(): string {
    return timeId(this.#timeMs) + timeId(this.#recordTimeMs) + timeId(this.#sequence);
  }

  #noteClock(): void {
    const [timeMs, recordTimeMs] = [this.#timeMs, this.#recordTimeMs];
    this.#journal.undo?.push(() => {
      this.#timeMs = timeMs;
      this.#recordTimeMs = recordTimeMs;
    });
  }

  #measure({ id, stored = '' }: Slot): void {
    const bytes = id.length + stored.length;
    this.#entryBytes = this.#entryBytes === 0 ? bytes : this.#entryBytes + (bytes - this.#entryBytes) / 256;
  }

  #putPacked(id: string, packed: string, timestamp: number): void {
    const stored = this.#stored(id, packed, timestamp);
    const slot = this.#changing(id);
    this.#journal.unsentBytes += stored.length;
    slot.object = undefined;
    slot.stored = stored;
    slot.timestamp = timestamp;
  }

  #stored(id: string, packed: string, timestamp: number): string {
    const bytes = id.length + packed.length;
    if (bytes <= this.#journal.recordBytesMax) return timeId(timestamp) + packed;
    throw new RangeError(`${this.nameOf(id)} has ${bytes} bytes; keep it smaller, or raise the option maxRequestSize`);
  }

  #pack(id: string, value: unknown): string {
    try {
      return this.#codec.pack(value, this.onLoss);
    } catch (cause) {
      throw new TypeError(`${this.nameOf(id)} cannot be stored: ${messageOf(cause)}`, { cause });
    }
  }

  /** The record that has caused the value is not known here. */
  #storedAtCommit({ id, object, timestamp }: Slot): string {
    try {
      return this.#stored(id, this.#pack(id, object), timestamp);
    } catch (cause) {
      throw new StreamsError('recordFailed', messageOf(cause), { cause });
    }
  }

  #changing(id: string): Slot {
    let slot = this.#slots.get(id);
    const { undo } = this.#journal;
    if (slot === undefined) {
      const isAbsent = this.#isCachedIfPresent(id);
      slot = new Slot(id, this.#codec, isAbsent || undo === undefined ? undefined : this.#storePartition.get(id));
      slot.mayBeShelved ||= !isAbsent && undo === undefined;
      this.#slots.set(id, slot);
    }
    if (undo !== undefined) undo.push(restorerOf(slot));
    if (slot.isChanged) return slot;
    slot.isChanged = true;
    this.#changed.push(slot);
    this.#sorted?.add(id);
    this.#journal.changed += 1;
    return slot;
  }

  /** Merges rows of the store partition with the changed entries. Returns where the next page begins, or undefined at the end. */
  #page(from: string, to: string, limit: number, found: Entry[]): string | undefined {
    this.#sorted ??= new SortedIds(this.#changed.map(({ id }) => id));
    const changed = this.#sorted.range(from, to, limit);
    let end = changed.length === limit ? `${changed[limit - 1] as string}\0` : to;
    const rows = this.#storePartition.range(from, end, limit);
    if (rows.length === limit) end = `${rows[limit - 1]?.[0] as string}\0`;
    for (let atRow = 0, atChanged = 0; ;) {
      const [row, id] = [rows[atRow], changed[atChanged]];
      let slot: Slot;
      if (id !== undefined && id < end && (row === undefined || id <= row[0])) {
        if (id === row?.[0]) atRow += 1;
        atChanged += 1;
        slot = this.#slots.get(id) as Slot;
      } else if (row !== undefined) {
        atRow += 1;
        slot = this.#slots.get(row[0]) ?? new Slot(row[0], this.#codec, row[1]);
      } else return end === to ? undefined : end;
      if (slot.isPresent) found.push(slot);
    }
  }
}

/** A value that later changes of the original do not affect. */
export function copyOf(codec: Codec, value: unknown): unknown {
  return typeof value === 'object' && value !== null ? codec.unpack(codec.pack(value)) : value;
}

function restorerOf(slot: Slot): () => void {
  const { stored, timestamp } = slot;
  return () => {
    slot.object = undefined;
    slot.stored = stored;
    slot.timestamp = timestamp;
  };
}
