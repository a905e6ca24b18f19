/** The five kinds of plug-ins. A module exports one of them, or a list, as its default or as `plugins`. */
import type { Clock, Logger, Timers, TopicLife } from '@ottla/base';
import type { CopyStart, EarlierOffset, Rebuild } from './rebuild.ts';
import type {
  ConnectRecord,
  JsonObject,
  PartitionOffset,
  SinkRecord,
  SourcePosition,
  TopicPartition,
} from './record.ts';
import type { Schema } from './schema.ts';
import type { ConfigOf, Configurable, RawConfig, Settings } from './settings.ts';

type Awaitable<Value> = Value | Promise<Value>;

export interface PluginBase<Declared extends Settings> extends Configurable<Declared> {
  /** The name in `connector.class`, `value.converter` or `transforms.NAME.type`, for example `postgres-source`. */
  readonly name: string;
  /** One or two sentences for the reference and the console. */
  readonly doc: string;
  /** The version that the REST API of a worker shows. Default: Ottla's. */
  readonly version?: string;
  /** Java classes that this plug-in replaces. Their names without the package work too. */
  readonly classNames?: readonly string[];
  /** Defaults that apply if the plug-in is chosen by that class name, for example `{ 'a.Cast$Key': { part: 'key' } }`. */
  readonly presets?: Readonly<Record<string, RawConfig>>;
}

export interface PluginContext {
  /** The name of the connector. */
  readonly connector: string;
  /** Aborted when the task must stop. Calls that wait must then return or throw. */
  readonly signal: AbortSignal;
  /** Writes events to the worker's log. */
  readonly logger: Logger;
  /** The wall time and a monotonic time, both in milliseconds. */
  readonly clock: Clock;
  /** Runs a function after a delay, or in a later turn of the event loop. */
  readonly timers: Timers;
  /**
   * Reports a problem that does not stop the task, such as unsupported data. The message is logged once, and stays in
   * the task's status until you call the returned function or the task restarts. A context that you create yourself may
   * not have this method; the `warn` function works with every context. A sink sets `waitingTopic` if the problem keeps it
   * from writing the records of that topic.
   */
  warn?(message: string, waitingTopic?: string): () => void;
  /** Resolves after the delay, or at once when `signal` aborts. */
  sleep(delayMs: number): Promise<void>;
  /** The absolute path without symbolic links. Throws a `ConnectConfigError` outside the allowed directories. */
  resolvePath(path: string): string;
}

export interface TaskContext extends PluginContext {
  /** From 0 to `taskCount - 1`. */
  readonly task: number;
  readonly taskCount: number;
}

/** One result of `ottla connect check`. */
export interface Finding {
  readonly level: 'ok' | 'warning' | 'error';
  /** What was found and, unless it is fine, what to change. */
  readonly message: string;
}

export interface CheckContext extends PluginContext {
  /**
   * Set if the check runs automatically before a start, rather than at the user's request. It must then write nothing,
   * not even a test object.
   */
  readonly isStart?: boolean;
  /** The committed positions of a source. */
  storedPositions?(): Promise<readonly SourcePosition[]>;
}

export interface ConnectorBase<Declared extends Settings> extends PluginBase<Declared> {
  /** The number of tasks, from 1 to `tasksMax`. Default: 1 for a source, `tasksMax` for a sink. */
  taskCount?(config: ConfigOf<Declared>, tasksMax: number): number;
  /**
   * Tests the connection and the settings of the external system, and leaves it unchanged. A thrown error is reported
   * as a finding.
   */
  check?(config: ConfigOf<Declared>, context: CheckContext): Promise<readonly Finding[]>;
}

export interface SourceConnector<Declared extends Settings = Settings> extends ConnectorBase<Declared> {
  /** Tells the kinds of plug-ins apart. `defineSource` sets it. */
  readonly kind: 'source';
  /** Whether its tasks handle `SourceContext.snapshotRequests`. */
  readonly takesSnapshots?: boolean;
  /** Set it if a record stays current until its row changes. The worker then creates topics whose records do not expire. */
  readonly publishesTables?: boolean;
  /** Starts a task. If it throws, it must first release anything that it opened. */
  start(config: ConfigOf<Declared>, context: SourceContext): Awaitable<SourceTask>;
  /**
   * For `ottla connect verify`: a task that returns all current rows as records, then finishes, and changes nothing.
   */
  scan?(config: ConfigOf<Declared>, context: SourceContext): Awaitable<SourceTask>;
  /** For a source that makes the other system keep its log, as a replication slot does. `ottla connect delete` asks what to do with it. */
  readonly slot?: {
    /** Undefined if this config uses no slot. It must not connect. */
    nameOf(config: ConfigOf<Declared>, context: PluginContext): Awaitable<string | undefined>;
    /** Called while the connector is stopped. A missing slot is no error. */
    drop(config: ConfigOf<Declared>, context: PluginContext): Promise<void>;
  };
  /** Called before a user changes or deletes positions of the stopped connector. Throw to reject the change. */
  alterOffsets?(
    config: ConfigOf<Declared>,
    changes: readonly SourcePosition[],
    context: PluginContext,
  ): Awaitable<void>;
}

export interface SourceContext extends TaskContext {
  /** The committed positions of all tasks of the connector when this task started. */
  readonly positions: readonly SourcePosition[];
  /** The offset of a partition in `positions`. */
  position(partition: JsonObject): JsonObject | undefined;
  /**
   * Reports input that cannot become a record, with its text or bytes as the value. With `errors.tolerance: all` it is
   * skipped, and goes to the dead-letter topic with the next batch. Otherwise this throws.
   */
  reject(record: ConnectRecord, error: unknown): void;
  /**
   * The committed records of the topic that a record like this one goes to, with keys that fit its `keySchema`. A
   * record from another writer has the value null. Throws a `DataError` if the topic has records, and transforms or
   * converters hide their keys. With `withFormerKeys`, it also returns the records from before the table changed its
   * key, instead of throwing.
   */
  published?(
    sample: ConnectRecord,
    options?: { readonly withFormerKeys?: boolean },
  ): AsyncIterable<readonly PublishedRecord[]>;
  /** The current end of the topic that a record like this one goes to. Undefined if that topic does not exist. */
  endOf?(sample: ConnectRecord): Promise<CopyStart | undefined>;
  /** The other connectors that have declared to write the topic of a record like this one, each as `GROUP/NAME`. */
  otherWriters?(sample: ConnectRecord): Promise<readonly string[]>;
  /** Whether the records for this topic may end up in a compacted one, where the last record of a key must be complete. Call it in `poll`. */
  mayBeCompacted?(topic: string): Promise<boolean>;
  /** Whether the `outbox` transform turns the rows into events, which must not be republished unless the user asks. */
  readonly isOutbox?: boolean;
  /**
   * For a connector with `takesSnapshots`: the last request of `ottla connect snapshot` for each table. The task responds with the
   * position `{ snapshot: TABLE }`, whose offset is a `SnapshotProgress`. With `force`, it may delete any number of keys.
   */
  snapshotRequests?(): readonly { readonly table: string; readonly id: string; readonly force?: boolean }[];
}

/** A record that a source reads back from its topic. */
export interface PublishedRecord extends Pick<ConnectRecord, 'key' | 'keySchema' | 'value'> {
  /** Identifies the writer of a change event that has another `source.name` or `source.db`. */
  readonly otherSource?: string | undefined;
  /**
   * Whether the key's shape differs from the sample's: it has different fields, a number or bytes instead of text, or
   * text instead of bytes.
   */
  readonly hasFormerKey?: boolean;
}

export interface SnapshotProgress {
  /** The id of the snapshot request. */
  readonly id: string;
  readonly state: 'deleting' | 'copying' | 'done' | 'refused';
  readonly copied: number;
  readonly deleted: number;
  readonly message?: string | null;
  readonly start?: CopyStart | null;
}

export interface SourceTask {
  /**
   * The next batch; it may wait until there is one. The worker calls it again only when it has room, and never twice at
   * once. If a call returns an empty batch at once, the worker pauses briefly.
   */
  poll(): Promise<SourceBatch>;
  /** The topics that earlier tasks may have written, by their names before the transforms. The worker watches them while they are idle too. */
  topics?(): readonly string[];
  /**
   * For a source that can publish its data again. Called when a topic is missing records, because it was deleted or
   * `replaced`, or because it is compacted and cannot accept `keyless` records. `topic` is the name before the
   * transforms. It is called between two polls, and the result is committed with the last batch.
   */
  topicLacksRecords?(topic: string, cause: 'replaced' | 'keyless'): readonly SourcePosition[];
  /** Releases everything. It is called once, after `signal` aborted; a `poll` may still be waiting. */
  stop?(): Awaitable<void>;
}

/** Records and positions of a batch are committed together or not at all. Aim at 1,000 records and at most a few MiB. */
export interface SourceBatch {
  /** The records to write, in order. The list may be empty. */
  readonly records: readonly ConnectRecord[];
  /** The positions after these records. A batch without records may have them too. */
  readonly positions?: readonly SourcePosition[] | undefined;
  /**
   * Called after the commit, in the order of the batches, possibly during a `poll`. After a crash, it may never be
   * called.
   */
  readonly committed?: (() => Awaitable<void>) | undefined;
  /**
   * Set this if the task cannot resume after this batch. The batch is then committed with the next one, if the
   * transaction is younger than 45 seconds.
   */
  readonly continues?: boolean | undefined;
  /** Set this if the source will never have more data. `ottla connect run` exits when all its tasks are done. */
  readonly done?: boolean | undefined;
}

export interface SinkConnector<Declared extends Settings = Settings> extends ConnectorBase<Declared> {
  /** Tells the kinds of plug-ins apart. `defineSink` sets it. */
  readonly kind: 'sink';
  /** Starts a task. If it throws, it must first release anything that it opened. */
  start(config: ConfigOf<Declared>, context: SinkContext): Awaitable<SinkTask>;
  /**
   * For a sink that would skip tombstones although its config has not asked for that: a sentence that names the setting. The worker then
   * rejects a tombstone whose deletion the target would not learn of.
   */
  tombstoneAdvice?(config: ConfigOf<Declared>): string | undefined;
  /** For `ottla connect check`, which tries a few records of each topic. It changes nothing. */
  dryRun?(config: ConfigOf<Declared>, context: PluginContext): Awaitable<SinkDryRun>;
  /** For `ottla connect verify`. It changes nothing. */
  compare?(config: ConfigOf<Declared>, context: PluginContext): Promise<SinkComparison>;
  /**
   * For `ottla connect rebuild`: empties the table of a topic, and stores the offsets from which it is filled again.
   * Resolves with a sentence for each change. Throw a `ConnectConfigError` to reject the rebuild.
   */
  rebuild?(
    config: ConfigOf<Declared>,
    rebuild: Rebuild,
    context: PluginContext & OffsetScope,
  ): Promise<readonly string[]>;
  /** For sinks that store offsets: called before a user changes or deletes (null) them. An empty list deletes all. */
  alterOffsets?(
    config: ConfigOf<Declared>,
    changes: readonly (TopicPartition & { readonly offset: number | null })[],
    context: PluginContext & OffsetScope,
  ): Awaitable<void>;
}

/** Finds out whether a sink could write records, without writing them. */
export interface SinkDryRun {
  /** Throws a `DataError` if a task would reject the record, and a `ConnectConfigError` if it would fail. */
  tryRecord(record: SinkRecord): Awaitable<void>;
  /** Releases everything. */
  close?(): Awaitable<void>;
}

/** A row in a form that is equal for equal values. */
export interface ComparedRow {
  /** The name of the row's table or topic. */
  readonly name: string;
  /** The row's key, as it is shown to the user. Undefined stands for all rows, which a `TRUNCATE` has deleted. */
  readonly key?: string;
  /** Null for a deleted row. */
  readonly values: readonly (readonly [column: string, text: string | null])[] | null;
  /** Whether the columns that it lacks keep their values. */
  readonly isPartial?: boolean;
}

export interface SinkComparison {
  /** The row that the record leaves behind. Undefined if it changes nothing. Throws a `DataError` for a bad record. */
  rowOf(record: SinkRecord): Promise<ComparedRow | undefined>;
  /** Yields the rows of all tables that the records so far refer to. */
  scan(): AsyncIterable<readonly ComparedRow[]>;
  close(): Promise<void>;
}

/**
 * Identifies what a sink's offsets belong to. Names are not enough, because other clusters and recreated topics can
 * have the same names.
 */
export interface OffsetScope {
  /** The id of the cluster and the consumer group of the connector. */
  readonly reader: string;
  /** The id of the topic's incarnation. It changes when the topic is restored, or deleted and recreated. */
  topicIdOf(topic: string): Promise<string>;
  /** The topic's incarnation, with the offsets that it shares with earlier ones. */
  lifeOf?(topic: string): Promise<TopicLife>;
}

export interface SinkContext extends TaskContext, OffsetScope {
  /**
   * Reports a record that the external system rejects. With `errors.tolerance: all` it resolves when the record is in
   * the dead-letter topic, if there is one. Otherwise it rejects, and the task must let that error propagate.
   */
  reject(record: SinkRecord, error: unknown): Promise<void>;
  /** The bytes that the task may keep between its calls. It is a share of the worker's budget, and changes when tasks start or stop. */
  bufferBytesMax?(): number;
  /** The current number of partitions of a topic, including those of other tasks. */
  partitionCountOf?(topic: string): Promise<number>;
  /**
   * The command that rebuilds a topic's table, for use in messages to the user. Undefined if the connector has no
   * `rebuild`.
   */
  rebuildCommandOf?(topic: string): string | undefined;
}

/** The worker never makes two of these calls at once, except `stop`. All offsets are those of the next record to read. */
export interface SinkTask {
  /** The maximum number of records in one `put`. Default: 2,000. */
  readonly batchRecordsMax?: number;
  /**
   * Set it if the last record of a key wins. The worker then merges the partitions of each topic by timestamp, so that a key keeps its order
   * when it moves to another partition.
   */
  readonly needsKeyOrder?: boolean;
  /** Set it if a missing record leaves a wrong copy. `on.missed.records` then defaults to `fail`. */
  readonly needsAllRecords?: boolean;
  /** Whether one task must have all partitions of a topic, whatever `tasks.assignment` says. */
  readonly needsWholeTopics?: boolean;
  /** A sentence for the warning about a task that falls behind. Name the setting that lets it write more at once. */
  readonly behindAdvice?: string;
  /** Partitions were assigned. A sink that stores offsets returns them; other partitions start at the group's offsets. */
  open?(partitions: readonly TopicPartition[]): Awaitable<readonly PartitionOffset[] | void>;
  /**
   * For a sink that stores offsets: returns the offsets from earlier incarnations of a topic, for partitions for which
   * `open` returned none.
   */
  earlierOffsets?(partitions: readonly TopicPartition[]): Awaitable<readonly EarlierOffset[]>;
  /** Writes or buffers records, which are in order within each partition. The worker reads only a few batches ahead. */
  put(records: readonly SinkRecord[]): Awaitable<void>;
  /**
   * Called about once a second, also without new records, with the offsets after all records so far. Returns the
   * offsets that may be committed; if it returns nothing, all may be committed. With `closing`, partitions are about to
   * be revoked or the task stops. Without this method, records count as stored when `put` resolves.
   */
  flush?(offsets: readonly PartitionOffset[], closing: boolean): Awaitable<readonly PartitionOffset[] | void>;
  /**
   * For a sink that continues while it cannot write one topic, and drops the records of that topic. Called after each
   * `flush`; returns the first dropped offset of each partition since the last call. The worker pauses those topics,
   * and then reads them again from there.
   */
  takePostponed?(): readonly PartitionOffset[];
  /** Partitions were revoked or lost. Drop their buffered records; the next owner reads them again. */
  close?(partitions: readonly TopicPartition[]): Awaitable<void>;
  /** Releases everything and writes nothing. It is called once, after `signal` aborted. */
  stop?(): Awaitable<void>;
}

export interface ConverterPlugin<Declared extends Settings = Settings> extends PluginBase<Declared> {
  readonly kind: 'converter';
  create(config: ConfigOf<Declared>, context: ConverterContext): Awaitable<Converter>;
  /** Tests what the converter needs, such as its registry. A thrown error is a finding. */
  check?(config: ConfigOf<Declared>, context: ConverterContext): Promise<readonly Finding[]>;
}

export interface ConverterContext extends PluginContext {
  readonly isKey: boolean;
  /** The worker's own registry, for a converter without `schema.registry.url`: options of `new SchemaRegistry`. */
  readonly registry?: { readonly url: string | undefined } | undefined;
}

export interface SchemaAndValue {
  readonly schema?: Schema | undefined;
  readonly value: unknown;
}

/**
 * Return a promise only if a schema must be fetched or registered, and cache it: the worker waits only then. An error
 * affects only that record, unless it is a `RetriableError` or a `ConnectConfigError`.
 */
export interface Converter {
  /** `value` is null for a missing key and for a tombstone. A string result is sent as UTF-8. */
  encode(topic: string, schema: Schema | undefined, value: unknown): Awaitable<Uint8Array | string | null>;
  /**
   * Turns the bytes of a key or value into data, with its schema if it has one. `bytes` is null for a missing key and for a
   * tombstone.
   */
  decode(
    topic: string,
    bytes: Uint8Array | null,
    headers: readonly { readonly name: string; readonly value: Uint8Array | null }[],
  ): Awaitable<SchemaAndValue>;
}

/**
 * Returns the record, a changed copy (`{ ...record, topic }`), or null to drop it. An error affects only that record.
 */
export type Transform = (record: ConnectRecord) => ConnectRecord | null;

export interface TransformPlugin<Declared extends Settings = Settings> extends PluginBase<Declared> {
  readonly kind: 'transform';
  create(config: ConfigOf<Declared>, context: PluginContext): Awaitable<Transform>;
}

export type Predicate = (record: ConnectRecord) => boolean;

export interface PredicatePlugin<Declared extends Settings = Settings> extends PluginBase<Declared> {
  readonly kind: 'predicate';
  create(config: ConfigOf<Declared>, context: PluginContext): Awaitable<Predicate>;
}

export type Plugin = SourceConnector | SinkConnector | ConverterPlugin | TransformPlugin | PredicatePlugin;

/**
 * Defines a source connector, and infers the type of its config. The results of all `define…` functions fit into one
 * list of plug-ins.
 */
export function defineSource<const Declared extends Settings>(
  plugin: Omit<SourceConnector<Declared>, 'kind'>,
): SourceConnector {
  return { ...plugin, kind: 'source' };
}

/** Defines a sink connector, and infers the type of its config. */
export function defineSink<const Declared extends Settings>(
  plugin: Omit<SinkConnector<Declared>, 'kind'>,
): SinkConnector {
  return { ...plugin, kind: 'sink' };
}

/** Defines a converter, and infers the type of its config. */
export function defineConverter<const Declared extends Settings>(
  plugin: Omit<ConverterPlugin<Declared>, 'kind'>,
): ConverterPlugin {
  return { ...plugin, kind: 'converter' };
}

/** Defines a transform, and infers the type of its config. */
export function defineTransform<const Declared extends Settings>(
  plugin: Omit<TransformPlugin<Declared>, 'kind'>,
): TransformPlugin {
  return { ...plugin, kind: 'transform' };
}

/** Defines a predicate, and infers the type of its config. */
export function definePredicate<const Declared extends Settings>(
  plugin: Omit<PredicatePlugin<Declared>, 'kind'>,
): PredicatePlugin {
  return { ...plugin, kind: 'predicate' };
}
