/** Returns the buffered records of all assigned partitions in turn, and waits for them. */
import { assert, messageOf, readJson } from '@ottla/base';
import type { ClientPlatform } from '@ottla/client-core';
import {
  ClosedError,
  CorruptBatchError,
  DeserializationError,
  type Deserializer,
  errorOfLoad,
  InvalidStateError,
  type OttlaClientError,
  onFault,
  readText,
  serdes,
  WakeupError,
} from '@ottla/client-core';
import type { InPlaceReader, RecordCopy, RecordCursor } from '@ottla/record-batch';
import type { PartitionState } from '../fetching/partition-state.ts';
import { loadsOfRecordMax } from '../limits.ts';
import type { Assignment } from '../ownership/assignment.ts';
import type { Taken } from '../ownership/delivery.ts';
import type { Ownership } from '../ownership/ownership.ts';
import type { ConsumerRecord, TopicPartition } from '../record.ts';
import type { DeserializerLoads } from './deserializer-loads.ts';
import type { RunBudget } from './run-budget.ts';
import { TimeSlice } from './time-slice.ts';

export interface RecordSourceParts<Key, Value> {
  readonly platform: Pick<ClientPlatform, 'clock' | 'timers'>;
  readonly assignment: Assignment;
  readonly maxPollRecords: number;
  readonly maxPollBytes: () => number;
  readonly keys: Deserializer<Key>;
  readonly values: Deserializer<Value>;
  readonly loads: DeserializerLoads;
  /** Called before records are taken from the buffer. Partitions that belong to another member now are removed. */
  readonly beforeTake: () => void;
  /** The fetcher checks all partitions after this turn. */
  readonly taken: () => void;
  /** These bytes have left the buffer of a partition. */
  readonly freed: (state: PartitionState, bytes: number) => void;
  /** The application starts or stops waiting for records. */
  readonly waits: (isWaiting: boolean) => void;
}

/** The limits of a take for `run`. */
export interface TakeOptions {
  /** The maximum number of records of a partition. It also gets the number of all partitions. */
  readonly roomFor: (owner: Ownership, partitions: number) => number;
  readonly recordsMax: number;
  readonly budget: RunBudget;
  /** Whether the result has `originals`. */
  readonly keepsBytes: boolean;
}

/** A record in its batch, or a copy of it. */
type StoredRecord = RecordCursor | RecordCopy;

const noLimits = { decodedBytesMax: Infinity };

export class RecordSource<Key, Value> {
  readonly #parts: RecordSourceParts<Key, Value>;
  /** Whether a deserializer loads something, such as a schema. */
  readonly #mayLoad: boolean;
  readonly #readKey: InPlaceReader<Key> | undefined;
  readonly #readValue: InPlaceReader<Value> | undefined;
  readonly #slice: TimeSlice;
  #roundRobinIndex = 0;
  /** The records that `takeOne` has returned in this turn. */
  #takenInTurn = 0;
  #isInUse = false;
  #isWoken = false;
  #wake: (() => void) | undefined;
  /** The partition at which the last take failed. */
  #unreadable: Ownership | undefined;
  #failure: OttlaClientError | undefined;
  /** After a fault a partition may never be fetched again, so every later take fails. */
  #fault: OttlaClientError | undefined;
  #isClosed = false;

  constructor(parts: RecordSourceParts<Key, Value>) {
    this.#parts = parts;
    this.#slice = new TimeSlice(parts.platform, () => this.arrived());
    this.#mayLoad = [parts.keys, parts.values].some((one) => one.loadToDeserialize !== undefined);
    this.#readKey = inPlaceReaderOf(parts.keys);
    this.#readValue = inPlaceReaderOf(parts.values);
    onFault(parts.platform.timers, ({ message, cause }) => {
      this.#fault ??= new InvalidStateError(`${message}. Close this consumer, and make a new one`, { cause });
      this.#wake?.();
    });
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Whether the application wants no further record now: it has called `close` or `wakeup`. */
  get isStopped(): boolean {
    return this.#isClosed || this.#isWoken;
  }

  /** Whether the record at which the last take failed is the next one of its partition, and all before it are finished. */
  get isAtUnreadable(): boolean {
    const owner = this.#unreadable;
    return owner?.state.unreadableEndOffset !== undefined && owner.mayTake && owner.pendingRecords === 0;
  }

  /** Whether the caller must await `arrival` before it takes more records. */
  mustYield(): boolean {
    return this.#slice.isUsedUp();
  }

  /** Throws an `InvalidStateError` during a poll or run. */
  assertIdle(): void {
    if (this.#isInUse) throw new InvalidStateError('another poll is under way; await it first');
  }

  /** Runs a poll or run. Only one may be active at a time. */
  async use<Result>(read: () => Promise<Result>): Promise<Result> {
    this.assertIdle();
    this.#isInUse = true;
    this.#parts.waits(true);
    try {
      return await read();
    } finally {
      this.#isInUse = false;
      this.#parts.waits(false);
    }
  }

  /** Calls `take` after each change, until it has a result. Undefined after the timeout. */
  waitFor<Result>(take: () => Result | undefined, timeoutMs: number): Promise<Result | undefined> {
    const { clock } = this.#parts.platform;
    const endsAtMs = clock.monotonicMs() + timeoutMs;
    return this.use(async () => {
      for (;;) {
        if (this.mustYield()) await this.arrival();
        else {
          const result = take();
          const leftMs = endsAtMs - clock.monotonicMs();
          if (result !== undefined || leftMs <= 0) return result;
          await this.arrival(leftMs);
        }
        if (this.#isClosed) throw new ClosedError('the consumer was closed while a poll waited');
      }
    });
  }

  /** Resolves at the next call of `arrived`, or after the timeout. */
  arrival(timeoutMs: number = Infinity): Promise<void> {
    return new Promise((resolve) => {
      const { timers } = this.#parts.platform;
      const timer = Number.isFinite(timeoutMs) ? timers.after(timeoutMs, () => this.#wake?.()) : undefined;
      this.#wake = () => {
        timer?.cancel();
        this.#wake = undefined;
        resolve();
      };
    });
  }

  /** Something has changed: a waiting `poll` checks again. */
  arrived(): void {
    this.#wake?.();
  }

  /** Ends the waiting `poll`, or else the next one, with a `WakeupError`. */
  wakeup(): void {
    this.#isWoken = true;
    this.#wake?.();
  }

  /** Ends the waiting `poll`, or else the next one, with this error. */
  fail(error: OttlaClientError): void {
    this.#failure = error;
    this.#wake?.();
  }

  /** Continues behind the record or batch at which the last take failed, unless its partition has moved. */
  skip(): void {
    const owner = this.#unreadable;
    this.#unreadable = undefined;
    if (owner?.isOwned === false) return;
    // After a change of the position, a jump would skip other records.
    if (owner?.state.skip() !== true)
      throw new InvalidStateError('skip() follows a poll that failed at a record; none did');
  }

  /** Like `skip`, right after a take has failed. Returns the position before the record. */
  takeUnreadable(): Pick<Taken<never>, 'owner' | 'fromOffset' | 'fromEpoch'> {
    const owner = this.#unreadable;
    assert(owner !== undefined, 'a take has failed at a record');
    const { position: fromOffset, positionEpoch: fromEpoch } = owner.state.reader;
    this.skip();
    this.#slice.taken(1);
    return { owner, fromOffset, fromEpoch };
  }

  close(): void {
    this.#isClosed = true;
    this.#parts.loads.close();
    this.#wake?.();
  }

  /** Takes up to `maxPollRecords` records. */
  take(options?: TakeOptions): Taken<ConsumerRecord<Key, Value>>[] {
    const owners = this.#prepareTake();
    this.#parts.taken();
    const bytesMax = this.#parts.maxPollBytes();
    // Batches that earlier takes have left open count too. Otherwise each of 1,000 partitions would keep one in memory.
    let openBytes = 0;
    if (bytesMax < Infinity) for (const { mayTake, state } of owners) if (mayTake) openBytes += state.reader.openBytes;
    const couldOpen = options?.budget.measure(owners).mayOpenBatch ?? true;
    const all = this.#takeWithin(owners, bytesMax - openBytes, options);
    // An empty take may still have closed batches that were read to their end.
    return all.length > 0 || (openBytes === 0 && couldOpen) ? all : this.#takeWithin(owners, bytesMax, options);
  }

  #takeWithin(
    owners: readonly Ownership[],
    bytesMax: number,
    options: TakeOptions | undefined,
  ): Taken<ConsumerRecord<Key, Value>>[] {
    const all: Taken<ConsumerRecord<Key, Value>>[] = [];
    let left = Math.min(this.#parts.maxPollRecords, options?.recordsMax ?? Infinity);
    let leftBytes = bytesMax;
    const turn = this.#roundRobinIndex;
    // The round robin advances only if this take may open a batch.
    if (bytesMax > 0) this.#roundRobinIndex += 1;
    for (let index = 0; index < owners.length && left > 0; index += 1) {
      const owner = owners[(index + this.#roundRobinIndex) % owners.length];
      if (owner?.mayTake !== true) continue;
      const room = Math.min(left, options?.roomFor(owner, owners.length) ?? Infinity);
      const { reader } = owner.state;
      const decodedBytesMax = reader.decodedBytes + leftBytes;
      const taken = room > 0 ? this.#takeFrom(owner, room, all.length === 0, { decodedBytesMax, options }) : undefined;
      if (taken === undefined) continue;
      leftBytes = decodedBytesMax - reader.decodedBytes;
      all.push(taken);
      left -= taken.records.length;
    }
    // An empty take does not advance the round robin. If one followed each batch, every second partition would be passed over.
    if (all.length === 0) this.#roundRobinIndex = turn;
    return all;
  }

  /** Takes one record, so that each call of the application applies to the next one. A partition has `maxPollRecords` in a row at most. */
  takeOne(): Taken<ConsumerRecord<Key, Value>> | undefined {
    const owners = this.#prepareTake();
    for (let tried = 0; tried <= owners.length; tried += 1) {
      const owner = owners[this.#roundRobinIndex % owners.length];
      const hasTurn = owner?.mayTake === true && this.#takenInTurn < this.#parts.maxPollRecords;
      const taken = hasTurn ? this.#takeFrom(owner, 1, true) : undefined;
      this.#takenInTurn = taken === undefined ? 0 : this.#takenInTurn + 1;
      if (taken !== undefined) return taken;
      this.#roundRobinIndex += 1;
    }
    this.#parts.taken();
    return undefined;
  }

  #prepareTake(): readonly Ownership[] {
    if (this.#isWoken) {
      this.#isWoken = false;
      throw new WakeupError();
    }
    const failure = this.#fault ?? this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure;
    this.#parts.beforeTake();
    return this.#parts.assignment.owners;
  }

  /** An error is only thrown if no record has left the buffer in this take. Otherwise a later take reports it. */
  #takeFrom(
    owner: Ownership,
    countMax: number,
    mayThrow: boolean,
    { decodedBytesMax, options }: { decodedBytesMax: number; options?: TakeOptions | undefined } = noLimits,
  ): Taken<ConsumerRecord<Key, Value>> | undefined {
    const { state } = owner;
    const { reader, problem } = state;
    if (problem !== undefined && mayThrow) {
      state.problem = undefined;
      this.#parts.taken();
      throw this.#rememberUnreadable(owner, problem);
    }
    if (problem !== undefined || state.startAt !== undefined || state.loading !== undefined) return undefined;
    const { position: fromOffset, positionEpoch: fromEpoch, bufferedBytes, decodedBytes, openBytes } = reader;
    const budget = options?.budget;
    const records: ConsumerRecord<Key, Value>[] = [];
    const originals: RecordCopy[] | undefined = options?.keepsBytes === true ? [] : undefined;
    const sizes: number[] | undefined = budget && [];
    const mayOpenBatch = budget?.mayOpenBatch ?? true;
    // A compacted batch may have no record from the position on. It must not end the take empty.
    const firstBytesMax = mayOpenBatch && decodedBytesMax > reader.decodedBytes ? Infinity : 0;
    const laterBytesMax = mayOpenBatch ? decodedBytesMax : 0;
    const roomBytes = budget?.roomFor(owner) ?? Infinity;
    let takenBytes = 0;
    let copy: RecordCopy | undefined;
    try {
      while (records.length < countMax && takenBytes < roomBytes) {
        const cursor = reader.peek(records.length === 0 ? firstBytesMax : laterBytesMax);
        if (cursor === undefined) break;
        // A record of a run may wait for long. As a view, it would keep a whole response or a decompressed batch in memory.
        const stored = budget !== undefined && this.#exposesBytes(cursor) ? (copy = cursor.copy(copy)) : cursor;
        const record = this.#record(state, cursor, stored);
        if (record === undefined) break;
        records.push(record);
        originals?.push(cursor.copy(originals.at(-1)));
        sizes?.push(cursor.recordBytes);
        takenBytes += cursor.recordBytes;
        reader.advance();
      }
    } catch (thrown) {
      if (mayThrow && records.length === 0) throw this.#rememberUnreadable(owner, thrown);
    } finally {
      budget?.add(takenBytes, reader.openBytes - openBytes);
      if (reader.bufferedBytes < bufferedBytes) this.#parts.freed(state, bufferedBytes - reader.bufferedBytes);
    }
    if (records.length === 0) return undefined;
    this.#slice.taken(records.length);
    return { owner, fromOffset, fromEpoch, records, originals, sizes, bytes: reader.decodedBytes - decodedBytes };
  }

  /** Whether the application could reach bytes of this record. */
  #exposesBytes({ hasKey, hasHeaders }: RecordCursor): boolean {
    return hasHeaders || this.#readValue === undefined || (hasKey && this.#readKey === undefined);
  }

  /** Remembers the unreadable record or batch for `skip`, and returns the error. */
  #rememberUnreadable(owner: Ownership, thrown: unknown): unknown {
    if (!(thrown instanceof DeserializationError || thrown instanceof CorruptBatchError)) return thrown;
    owner.state.unreadableEndOffset = thrown instanceof CorruptBatchError ? thrown.endOffset : thrown.offset + 1;
    this.#unreadable = owner;
    return thrown;
  }

  /** Deserializes the bytes of `stored`. Undefined if a deserializer must first load something, such as a schema. */
  #record(state: PartitionState, cursor: RecordCursor, stored: StoredRecord): ConsumerRecord<Key, Value> | undefined {
    const { topic, partition, reader } = state;
    try {
      if (this.#mayLoad && this.#mustLoad(state, stored)) return undefined;
      return this.deserialize(state, stored, reader.recordEpoch);
    } catch (cause) {
      const { offset } = cursor;
      throw new DeserializationError(
        `the record at offset ${offset} of ${topic}-${partition} cannot be deserialized: ${messageOf(cause)}; seek to ${offset + 1}, or call skip(), to go on behind it`,
        { topic, partition, offset, ...bytesOf(cursor) },
        { cause },
      );
    }
  }

  /** Throws the error of a deserializer. */
  deserialize(
    { topic, partition }: TopicPartition,
    stored: StoredRecord,
    leaderEpoch: number | undefined,
  ): ConsumerRecord<Key, Value> {
    const { keys, values } = this.#parts;
    const { offset, timestampMs: timestamp } = stored;
    const headers = stored.headers();
    const key = this.#readKey
      ? stored.readKey(this.#readKey)
      : keys.deserializeWith
        ? keys.deserializeWith(stored.key(), topic, { part: 'key', headers })
        : keys.deserialize(stored.key(), topic);
    const value = this.#readValue
      ? stored.readValue(this.#readValue)
      : values.deserializeWith
        ? values.deserializeWith(stored.value(), topic, { part: 'value', headers })
        : values.deserialize(stored.value(), topic);
    return { topic, partition, offset, timestamp, key, value, headers, leaderEpoch };
  }

  /** Whether a deserializer has started to load something for this record. */
  #mustLoad(state: PartitionState, stored: StoredRecord): boolean {
    const { keys, values, loads } = this.#parts;
    const { topic } = state;
    const headers = stored.headers();
    let loading: Promise<void> | undefined;
    try {
      // An `async` method never returns undefined, and would be called for the same record without end.
      if (state.loadedOffset !== stored.offset || state.loadedCount < loadsOfRecordMax)
        loading = both(
          keys.loadToDeserialize?.(stored.key(), topic, { part: 'key', headers }),
          values.loadToDeserialize?.(stored.value(), topic, { part: 'value', headers }),
        );
    } catch (thrown) {
      loading = Promise.reject(errorOfLoad(thrown, topic));
    }
    if (loading !== undefined) {
      loads.wait(state, stored.offset, loading);
      return true;
    }
    state.loadFault = undefined;
    state.loadedCount = 0;
    return false;
  }
}

/** The JSON and string deserializers neither keep nor change their input, so it needs no copy and no view. */
function inPlaceReaderOf<Result>(deserializer: Deserializer<Result>): InPlaceReader<Result> | undefined {
  return inPlaceReaders.get(deserializer) as InPlaceReader<Result> | undefined;
}

const inPlaceReaders = new Map<Deserializer<unknown>, InPlaceReader<unknown>>([
  [serdes.string, (bytes, at, length) => (length < 0 ? null : readText(bytes, at, at + length))],
  [serdes.json, (bytes, at, length) => (length < 0 ? undefined : readJson(readText(bytes, at, at + length)))],
]);

function both(first: Promise<void> | undefined, second: Promise<void> | undefined): Promise<void> | undefined {
  return first === undefined || second === undefined
    ? (first ?? second)
    : Promise.all([first, second]).then(() => undefined);
}

/** Copies, so that an error does not keep the whole response in memory. */
function bytesOf(cursor: RecordCursor): Partial<Pick<DeserializationError, 'key' | 'value' | 'headers' | 'timestamp'>> {
  const copy = (bytes: Uint8Array | null): Uint8Array | null => (bytes === null ? null : new Uint8Array(bytes));
  const record = { key: copy(cursor.key()), value: copy(cursor.value()), timestamp: cursor.timestampMs };
  try {
    return { ...record, headers: cursor.headers().map(({ key, value }) => ({ key, value: copy(value) })) };
  } catch {
    // The headers are the part that cannot be read.
    return record;
  }
}

/** For loops that end when the consumer is closed. */
export function undefinedIfClosed(thrown: unknown): undefined {
  if (!(thrown instanceof ClosedError)) throw thrown;
}
