/** The processor API: code with its own stores and timers. */
import type { AnyHeaders, Duration } from '@ottla/client-core';
import type { Header } from '../encoding/codec.ts';

declare const types: unique symbol;

/** State that queries can read by key. */
export interface Queryable<Key, Value> {
  readonly name: string;
  /** Carries the types, and does not exist at run time. */
  readonly [types]?: { readonly key: Key; readonly value: Value };
}

/** A store for processors, from `Topology.store`. */
export interface StoreDefinition<Key, Value> extends Queryable<Key, Value> {
  readonly kind: 'store';
}

/**
 * A range of keys that includes both bounds. Keys are sorted by their bytes, but numbers without a serde are sorted by
 * value.
 */
export interface KeyRange<Key> {
  readonly from?: Key;
  readonly to?: Key;
}

/** The part of a store that belongs to the partition of the current record. */
export interface KeyValueStore<Key, Value> {
  /** Returns a copy of the value, or undefined. If you change the copy, `put` it. */
  get(key: Key): Value | undefined;
  /** Sets the value of a key. Null deletes the key. */
  put(key: Key, value: Value | null): void;
  /** Deletes the key, if the store has it. */
  delete(key: Key): void;
  /** The pairs of key and value in the order of the keys, from `from` to `to`, both included. Default: all. */
  range(range?: KeyRange<Key>): Iterable<[Key, Value]>;
}

export interface ProcessorContext<Key, KeyOut, ValueOut> {
  /** The partition of the task that runs the processor. */
  readonly partition: number;
  /**
   * The event time of the record or timer. In `tick` and `wallTimer`, the latest event time so far, or the wall-clock
   * time if there is none.
   */
  readonly timestamp: number;
  /** The wall-clock time, in milliseconds since 1970. `TestDriver` has its own clock. */
  readonly wallMs: number;
  /** The topic of the input record. After a repartition, that is the internal topic. Undefined in a timer or tick. */
  readonly topic: string | undefined;
  /** The offset of the input record in that topic. */
  readonly offset: number | undefined;
  /** The headers of the input record. */
  readonly headers: readonly Header[];
  /** Returns one of the `stores` of the processor, as a `KeyValueStore`. */
  store<StoreKey, Value>(definition: StoreDefinition<StoreKey, Value>): KeyValueStore<StoreKey, Value>;
  /** Passes a record on to the next operator. Its default time is `context.timestamp`, and `headers` replace those of the input record. */
  forward(key: KeyOut, value: ValueOut, timestamp?: number, headers?: AnyHeaders): void;
  /** Calls `timer` when the event time reaches `atMs`. Timers survive restarts. A key has one timer for each time. */
  setTimer(key: NonNullable<Key>, atMs: number): void;
  /** Removes the timer that was set with this key and time, if there is one. */
  cancelTimer(key: NonNullable<Key>, atMs: number): void;
  /**
   * Calls `wallTimer` when the wall-clock time reaches `atMs`, even if no record arrives. It survives restarts too. The
   * records that were written before `atMs` are processed first, so a backlog delays it.
   */
  setWallTimer(key: NonNullable<Key>, atMs: number): void;
  /** Removes the wall-clock timer that was set with this key and time, if there is one. */
  cancelWallTimer(key: NonNullable<Key>, atMs: number): void;
}

/**
 * A custom processor. Its functions must be synchronous. It receives all records of a key, and must keep its state only
 * in stores.
 */
export interface Processor<Key, Value, KeyOut, ValueOut, Time extends Duration = number> {
  /** The name for the processor's timers and internal topics. */
  readonly name: string;
  /** The stores that it uses, from `topology.store`. Default: none. */
  readonly stores?: readonly StoreDefinition<unknown, unknown>[];
  /**
   * Set this if the processor only forwards records with their original keys. Later operators then need no repartition
   * topic.
   */
  readonly keepsKeys?: boolean;
  /** Called for each record. It passes results on with `context.forward`. */
  readonly record: (key: Key, value: Value, context: ProcessorContext<Key, KeyOut, ValueOut>) => void;
  /** Called for a timer of `setTimer`. */
  readonly timer?: (key: NonNullable<Key>, context: ProcessorContext<Key, KeyOut, ValueOut>) => void;
  /** Called for a timer of `setWallTimer`. */
  readonly wallTimer?: (key: NonNullable<Key>, context: ProcessorContext<Key, KeyOut, ValueOut>) => void;
  /** Called for each partition every `tickMs` of wall-clock time, also during a backlog. For deadlines, use `wallTimer`. */
  readonly tick?: (wallMs: number, context: ProcessorContext<Key, KeyOut, ValueOut>) => void;
  /** The interval between `tick` calls. Required if you define `tick`. */
  readonly tickMs?: Time;
}
