/** Streams and tables, with the names and semantics of Kafka Streams. All functions are synchronous, except that of `mapAsync`. */

import type { Duration } from '@ottla/client-core';
import type { Processor, Queryable } from '../operators/processor.ts';
import type {
  ExpiringStoreOptions,
  ForeignKeyOptions,
  GlobalJoinOptions,
  GroupOptions,
  LatenessOptions,
  OutputTopic,
  StoreOptions,
  StreamJoinOptions,
  TableHistoryOptions,
  TableJoinOptions,
  Windowed,
  WindowResults,
  WindowShape,
} from './options.ts';

type Some<Type> = NonNullable<Type>;

/** A stream of records, each of which is an independent event. */
export interface Stream<Key, Value> {
  /** Distinguishes a stream from a table at run time. */
  readonly kind: 'stream';
  /** Keeps the records that match the predicate. A type guard narrows the values. */
  filter<Kept extends Value>(passes: (key: Key, value: Value) => value is Kept): Stream<Key, Kept>;
  filter(passes: (key: Key, value: Value) => boolean): Stream<Key, Value>;
  /** Drops the records without a value. */
  dropNulls(): Stream<Key, Some<Value>>;
  /** Replaces each record with a new key-value pair. */
  map<NewKey, NewValue>(map: (key: Key, value: Value) => readonly [NewKey, NewValue]): Stream<NewKey, NewValue>;
  /** Replaces each value. It keeps the keys, so later operators need no repartition topic. */
  mapValues<NewValue>(map: (value: Value, key: Key) => NewValue): Stream<Key, NewValue>;
  /**
   * Like `mapValues`, but asynchronous, for calling other services. Each instance runs up to `concurrency` (default:
   * 16) calls at a time, and at most one per key. The records keep their order. A call may be repeated after a crash.
   */
  mapAsync<NewValue>(
    map: (value: Value, key: Key) => PromiseLike<NewValue>,
    options?: { readonly concurrency?: number },
  ): Stream<Key, NewValue>;
  /** Replaces each record with any number of key-value pairs. */
  flatMap<NewKey, NewValue>(
    map: (key: Key, value: Value) => Iterable<readonly [NewKey, NewValue]>,
  ): Stream<NewKey, NewValue>;
  /** Replaces each value with any number of values. */
  flatMapValues<NewValue>(map: (value: Value, key: Key) => Iterable<NewValue>): Stream<Key, NewValue>;
  /** Changes the key of each record. */
  selectKey<NewKey>(select: (key: Key, value: Value) => NewKey): Stream<NewKey, Value>;
  /** Calls a function for each record, without changing it. After a crash, the function may see a record again. */
  peek(action: (key: Key, value: Value) => void): Stream<Key, Value>;
  /**
   * Splits the stream into named branches. A record goes to the first branch whose predicate it matches, or else to
   * `rest`.
   */
  branch<Name extends string>(
    tests: Readonly<Record<Name, (key: Key, value: Value) => boolean>>,
  ): Record<Name | 'rest', Stream<Key, Value>>;
  /** The records of both streams. */
  merge(other: Stream<Key, Value>): Stream<Key, Value>;
  /** Moves the records to the partitions of their keys, through an internal topic. Operators that need this do it themselves. */
  repartition(
    options: { readonly name: string; readonly partitions?: number } & GroupOptions<Some<Key>>,
  ): Stream<Key, Value>;
  /** Groups by key. Records without one are dropped. */
  groupByKey(): GroupedStream<Some<Key>, Value>;
  /** Groups by a new key, through a repartition topic. The `key` option is a serde for the new keys. */
  groupBy<NewKey>(
    select: (key: Key, value: Value) => NewKey,
    options?: GroupOptions<Some<NewKey>>,
  ): GroupedStream<Some<NewKey>, Value>;
  /**
   * Joins with the records of another stream in a window (`StreamJoinOptions`), with the current row of a table (`TableJoinOptions`), or
   * with any row of a global table (`GlobalJoinOptions`). `join(value, otherValue, key)` returns the value of the result.
   */
  join<Other, Result>(
    other: Stream<Key, Other> | Stream<Key | null, Other> | Stream<Some<Key>, Other>,
    join: (value: Some<Value>, other: Some<Other>, key: Key) => Result,
    options: StreamJoinOptions<Stream<Key, Value | Other>, Duration>,
  ): Stream<Key, Result>;
  join<Row, Result>(
    table: Table<Some<Key>, Row>,
    join: (value: Some<Value>, row: Row, key: Key) => Result,
    options?: TableJoinOptions<Stream<Key, Value>, Duration>,
  ): Stream<Key, Result>;
  join<RowKey, Row, Result>(
    table: GlobalTable<RowKey, Row>,
    join: (value: Some<Value>, row: Row, key: Key) => Result,
    options?: GlobalJoinOptions<Key, Some<Value>, RowKey>,
  ): Stream<Key, Result>;
  /**
   * Like `join`. A record without a match is joined with null. In a join of streams, that happens when its window
   * closes.
   */
  leftJoin<Other, Result>(
    other: Stream<Key, Other> | Stream<Key | null, Other> | Stream<Some<Key>, Other>,
    join: (value: Some<Value>, other: NoInfer<Other> | null, key: Key) => Result,
    options: StreamJoinOptions<Stream<Key, Value | Other>, Duration>,
  ): Stream<Key, Result>;
  leftJoin<Row, Result>(
    table: Table<Some<Key>, Row>,
    join: (value: Some<Value>, row: NoInfer<Row> | null, key: Key) => Result,
    options?: TableJoinOptions<Stream<Key, Value>, Duration>,
  ): Stream<Key, Result>;
  leftJoin<RowKey, Row, Result>(
    table: GlobalTable<RowKey, Row>,
    join: (value: Some<Value>, row: NoInfer<Row> | null, key: Key) => Result,
    options?: GlobalJoinOptions<Key, Some<Value>, RowKey>,
  ): Stream<Key, Result>;
  /** Like `leftJoin`, for the records of both streams. */
  outerJoin<Other, Result>(
    other: Stream<Key, Other> | Stream<Key | null, Other> | Stream<Some<Key>, Other>,
    join: (value: Value | null, other: NoInfer<Other> | null, key: Key) => Result,
    options: StreamJoinOptions<Stream<Key, Value | Other>, Duration>,
  ): Stream<Key, Result>;
  /** Runs your code with stores and timers. */
  process<NewKey = Key, NewValue = Value>(
    processor: Processor<Key, Value, NewKey, NewValue, Duration>,
  ): Stream<NewKey, NewValue>;
  /** The last value of each key. Null deletes the key. It takes `StoreOptions`, `ttlMs` and `TableHistoryOptions`. */
  toTable(
    store: string | (ExpiringStoreOptions<Some<Value>, Duration> & TableHistoryOptions<Duration>),
  ): StoredTable<Some<Key>, Some<Value>>;
  /**
   * Writes the records to a topic, with their event time and headers. A null key or value is written as null, without its serializer. A function
   * chooses the topic of each record.
   */
  to(topic: string | OutputTopic<Some<Key>, Some<Value>> | ((key: Key, value: Value) => string)): void;
}

/** A stream that is grouped by key. Without windows, records that have no value are dropped. */
export interface GroupedStream<Key, Value> {
  /** A table with the number of records of each key. `store` is the name of its store, or `StoreOptions` with an optional `ttlMs`. */
  count(store: string | ExpiringStoreOptions<number, Duration>): StoredTable<Key, number>;
  /**
   * A table that starts with the first value of each key, and combines it with each later one. A result of null deletes
   * the key.
   */
  reduce(
    reduce: (result: Some<Value>, value: Some<Value>) => Some<Value> | null,
    store: string | ExpiringStoreOptions<Some<Value>, Duration>,
  ): StoredTable<Key, Some<Value>>;
  /**
   * A table that starts with `initial()` for each key. `add(key, value, result)` returns the next result, and may
   * modify the current one. Null deletes the key.
   */
  aggregate<Result>(
    initial: () => Result,
    add: (key: Key, value: Some<Value>, result: Result) => Result | null,
    store: string | ExpiringStoreOptions<Result, Duration>,
  ): StoredTable<Key, Result>;
  /** Groups the records of each key into windows of time. It takes `WindowOptions` and `LatenessOptions`; `count`, `reduce` or `aggregate` follows. */
  windowedBy(
    windows: WindowShape<Duration> & WindowResults<Duration> & LatenessOptions<Stream<Key, Value>, Duration>,
  ): WindowedStream<Key, Value>;
}

export interface WindowedStream<Key, Value> {
  /** A table with the number of records in each window. Its keys are `{ key, start, end }`. */
  count(store: string | StoreOptions<number>): WindowedTable<Key, number>;
  /** Like `count`, but it starts with the first value of each window and combines it with each later one. */
  reduce(
    reduce: (result: Some<Value>, value: Value) => Value,
    store: string | StoreOptions<Some<Value>>,
  ): WindowedTable<Key, Some<Value>>;
  /**
   * Like `reduce`, but each window starts with `initial()`, and `add` gets `(key, value, result)`. Session windows require the `merge` option, which combines
   * the results of two sessions.
   */
  aggregate<Result>(
    initial: () => Result,
    add: (key: Key, value: Value, result: Result) => Result,
    store: string | (StoreOptions<Result> & { readonly merge?: (key: Key, one: Result, other: Result) => Result }),
  ): WindowedTable<Key, Result>;
}

/** The current row of each key. */
export interface Table<Key, Value> {
  /** Distinguishes a table from a stream at run time. */
  readonly kind: 'table';
  /** Keeps the rows that match the predicate. */
  filter(passes: (key: Key, value: Value) => boolean): Table<Key, Value>;
  /** Replaces the value of each row. Null removes the row. The function runs again whenever the row is read. */
  mapValues<NewValue>(map: (value: Value, key: Key) => NewValue): Table<Key, Some<NewValue>>;
  /** Groups the rows by a new key, as pairs of key and value. */
  groupBy<NewKey, NewValue>(
    select: (key: Key, value: Value) => readonly [NewKey, NewValue],
    options?: GroupOptions<Some<NewKey>>,
  ): GroupedTable<Some<NewKey>, Some<NewValue>>;
  /** Joins the rows with equal keys, or each row with that of its `foreignKey`. */
  join<Row, Result>(
    other: Table<Key, Row>,
    join: (value: Value, row: Row, key: Key) => Result,
  ): Table<Key, Some<Result>>;
  join<RowKey, Row, Result>(
    other: Table<RowKey, Row>,
    join: (value: Value, row: Row, key: Key) => Result,
    options: ForeignKeyOptions<Key, Value, RowKey, Result>,
  ): StoredTable<Key, Some<Result>>;
  /** Like `join`. A row without a match is joined with null. */
  leftJoin<Row, Result>(
    other: Table<Key, Row>,
    join: (value: Value, row: NoInfer<Row> | null, key: Key) => Result,
  ): Table<Key, Some<Result>>;
  leftJoin<RowKey, Row, Result>(
    other: Table<RowKey, Row>,
    join: (value: Value, row: NoInfer<Row> | null, key: Key) => Result,
    options: ForeignKeyOptions<Key, Value, RowKey, Result>,
  ): StoredTable<Key, Some<Result>>;
  /** Like `leftJoin` by key, for the rows of both tables. */
  outerJoin<Row, Result>(
    other: Table<Key, Row>,
    join: (value: Value | null, row: NoInfer<Row> | null, key: Key) => Result,
  ): Table<Key, Some<Result>>;
  /**
   * A record for each change. A deleted row has the value null. With `coalesce`, only the last change of each key in a
   * commit is emitted.
   */
  toStream(options?: { readonly coalesce?: boolean }): Stream<Key, Value | null>;
}

/** A table with a store of its own, which queries can read. */
export interface StoredTable<Key, Value> extends Table<Key, Value>, Queryable<Key, Value> {}

export interface WindowedTable<Key, Value> extends Table<Windowed<Key>, Value> {
  readonly name: string;
  readonly isWindowed: true;
}

/** A row that changes is subtracted from its previous group and added to its new one. */
export interface GroupedTable<Key, Value> {
  /** A table with the number of rows in each group. */
  count(store: string | StoreOptions<number>): StoredTable<Key, number>;
  /** A table that starts with the first row of each group. `add` combines it with a new row, and `subtract` takes a previous row out. */
  reduce(
    add: (result: Value, value: Value) => Value,
    subtract: (result: Value, value: Value) => Value | null,
    store: string | StoreOptions<Value>,
  ): StoredTable<Key, Value>;
  /** Like `reduce`, but each group starts with `initial()`, so the result may have a different type from the rows. Both functions get `(key, value, result)`. */
  aggregate<Result>(
    initial: () => Result,
    add: (key: Key, value: Value, result: Result) => Result,
    subtract: (key: Key, value: Value, result: Result) => Result | null,
    store: string | StoreOptions<Result>,
  ): StoredTable<Key, Result>;
}

/** A table that is fully copied to every instance. It follows its topic regardless of event time. */
export interface GlobalTable<Key, Value> extends Queryable<Key, Value> {
  readonly kind: 'globalTable';
}
