/** Runs one sink task without a cluster. The log and the committed offsets survive `stop` and `crash`. */
import { sinkBatchRecordsDefault } from '../limits.ts';
import { createPluginContext } from '../main.ts';
import { configOf } from '../parse-config.ts';
import type { OffsetScope, SinkConnector, SinkTask } from '../plugin.ts';
import type { ConnectRecord, PartitionOffset, SinkRecord, TopicPartition } from '../record.ts';
import type { RawConfig } from '../settings.ts';
import type { HarnessOptions } from './source-harness.ts';

interface Log extends TopicPartition {
  readonly records: SinkRecord[];
  committed: number;
  /** Undefined while the partition is not assigned. */
  position: number | undefined;
}

export class SinkHarness {
  /** The records that the task has rejected, with their errors. */
  readonly rejected: { readonly record: SinkRecord; readonly error: unknown }[] = [];
  /** The current warnings of the task. */
  warnings: readonly string[] = [];
  readonly #logs = new Map<string, Log>();
  readonly #connector: SinkConnector;
  readonly #raw: RawConfig;
  readonly #options: HarnessOptions & Partial<OffsetScope>;
  #running: { readonly task: SinkTask; readonly abort: AbortController } | undefined;

  /** By default, `reader` is the name of the connector, and the id of a topic is its name. */
  constructor(connector: SinkConnector, config: RawConfig, options: HarnessOptions & Partial<OffsetScope> = {}) {
    this.#connector = connector;
    this.#raw = config;
    this.#options = options;
  }

  /** The committed offsets of all partitions. */
  get offsets(): PartitionOffset[] {
    return [...this.#logs.values()].map(({ topic, partition, committed }) => ({ topic, partition, offset: committed }));
  }

  /** Adds records to the log. The default partition is 0. */
  append(records: readonly ConnectRecord[]): void {
    for (const record of records) {
      const { topic, partition = 0 } = record;
      const log = this.#logOf({ topic, partition });
      const origin = { topic, partition, offset: log.records.length };
      log.records.push({ key: null, timestamp: 0, headers: [], ...record, partition, origin });
    }
  }

  /** Starts a task of the connector. */
  async start(): Promise<void> {
    const abort = new AbortController();
    const warned = (warnings: readonly string[], waiting: ReadonlyMap<string, string>): void => {
      this.warnings = warnings;
      this.#options.warned?.(warnings, waiting);
    };
    this.warnings = [];
    const context = createPluginContext({ ...this.#options, signal: abort.signal, warned });
    const task = await this.#connector.start(configOf(this.#connector, this.#raw, context), {
      ...context,
      task: 0,
      taskCount: 1,
      reader: this.#options.reader ?? context.connector,
      topicIdOf: async (topic) => this.#options.topicIdOf?.(topic) ?? topic,
      reject: async (record, error) => {
        if (this.#options.tolerant !== true) throw error;
        this.rejected.push({ record, error });
      },
    });
    this.#running = { task, abort };
  }

  /** Assigns all partitions, and puts the records that the task has not seen. It commits nothing. */
  async deliver(): Promise<void> {
    const task = this.#task();
    const added = [...this.#logs.values()].filter(({ position }) => position === undefined);
    for (const log of added) log.position = log.committed;
    const stored = added.length === 0 ? [] : await task.open?.(added.map(partitionOf));
    for (const one of stored ?? []) this.#logOf(one).position = one.offset;
    const records = this.#assigned().flatMap((log) => log.records.slice(log.position));
    const size = task.batchRecordsMax ?? sinkBatchRecordsDefault;
    for (let start = 0; start < records.length; start += size) await task.put(records.slice(start, start + size));
    for (const log of this.#assigned()) log.position = Math.max(log.position ?? 0, log.records.length);
  }

  /** Calls `flush`, and commits the offsets that it allows. With `commit: false` they are lost, as in a crash. */
  async flush({ closing = false, commit = true }: { closing?: boolean; commit?: boolean } = {}): Promise<void> {
    const offsets = this.#assigned().map((log) => ({ ...partitionOf(log), offset: log.position ?? 0 }));
    const allowed = (await this.#task().flush?.(offsets, closing)) ?? offsets;
    if (commit) for (const one of allowed) this.#logOf(one).committed = one.offset;
    for (const one of this.#task().takePostponed?.() ?? []) {
      const log = this.#logOf(one);
      log.position = one.offset;
      log.committed = Math.min(log.committed, one.offset);
    }
  }

  /** Flushes, commits and revokes all partitions. The next `deliver` assigns them again. */
  async revoke(): Promise<void> {
    await this.flush({ closing: true });
    const logs = this.#assigned();
    for (const log of logs) log.position = undefined;
    await this.#task().close?.(logs.map(partitionOf));
  }

  /** Stops in good order. */
  async stop(): Promise<void> {
    try {
      if (this.#running !== undefined) await this.revoke();
    } finally {
      await this.crash();
    }
  }

  /** Stops without a flush or a commit. */
  async crash(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    for (const log of this.#logs.values()) log.position = undefined;
    running?.abort.abort();
    await running?.task.stop?.();
  }

  #task(): SinkTask {
    if (this.#running === undefined) throw new Error('The task is not running. Call start first.');
    return this.#running.task;
  }

  #assigned(): Log[] {
    return [...this.#logs.values()].filter(({ position }) => position !== undefined);
  }

  #logOf({ topic, partition }: TopicPartition): Log {
    const key = `${topic}/${partition}`;
    return this.#logs.getOrInsert(key, { topic, partition, records: [], committed: 0, position: undefined });
  }
}

function partitionOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition };
}
