/**
 * A source that copies tables and then follows the log.
 *
 * The log has one position, which is fixed before any row is copied. Each table has a position too: its last copied key,
 * and `since`, the place in the log of its first snapshot. Changes before `since` are in the copied rows and are skipped.
 * A snapshot that continues after a restart sees newer rows; the log then repeats their changes, which ends in the same rows.
 * A table without a key cannot continue, so it is copied in one transaction.
 */
import {
  type JsonObject,
  type SourceBatch,
  type SourceContext,
  type SourcePosition,
  type SourceTask,
  type Struct,
  sourcePartitionKey,
} from '@ottla/connect';
import { fullName, type Table, type TableName } from '../database.ts';
import { tableLookMsMin } from '../limits.ts';
import type { ChangeConfig } from '../settings.ts';
import type { ChangeLog, LogPosition } from './change-log.ts';
import { Events } from './events.ts';
import type { Filter } from './filter.ts';
import { TableScan } from './table-scan.ts';

interface Copy {
  readonly scan: TableScan;
  readonly source: Struct;
  readonly since: string;
}

export class ChangeSource implements SourceTask {
  readonly #config: ChangeConfig;
  readonly #filter: Filter;
  readonly #log: ChangeLog;
  readonly #context: SourceContext;
  readonly #events: Events;
  /** The offsets of tables that this task has changed, by `keyOf`. */
  readonly #offsets = new Map<string, JsonObject>();
  readonly #since = new WeakMap<Table, bigint>();
  #positions: SourcePosition[] = [];
  #uncopied: TableName[] = [];
  #snapshotAt = 0n;
  #lookedAtMs = -Infinity;
  #copy: Copy | undefined;
  #reported: { readonly position: LogPosition; readonly atMs: number } | undefined;

  private constructor(config: ChangeConfig, filter: Filter, log: ChangeLog, context: SourceContext) {
    this.#config = config;
    this.#filter = filter;
    this.#log = log;
    this.#context = context;
    this.#events = new Events(config, filter, log, context);
  }

  static async start(
    config: ChangeConfig,
    filter: Filter,
    log: ChangeLog,
    context: SourceContext,
  ): Promise<SourceTask> {
    const source = new ChangeSource(config, filter, log, context);
    try {
      const tables = await log.prepare(context.position({ server: config['topic.prefix'] }));
      source.#forgetAllBut(tables);
      if (config['snapshot.mode'].startsWith('initial'))
        source.#uncopied = tables.filter((table) => source.#offsetOf(table)?.['copied'] !== true);
      if (source.#uncopied.length > 0) source.#snapshotAt = await log.beginSnapshot(source.#uncopied);
      return source;
    } catch (error) {
      await log.close();
      throw error;
    }
  }

  async poll(): Promise<SourceBatch> {
    const [table] = this.#uncopied;
    if (table !== undefined) await this.#copyRows(table);
    else if (this.#config['snapshot.mode'] === 'initial_only') return { records: [], done: true };
    else await this.#readChanges();
    return { ...this.#batch(), continues: this.#copy?.scan.table.key.length === 0 };
  }

  stop(): Promise<void> {
    return this.#log.close();
  }

  /** A table that is captured again later must be copied again. */
  #forgetAllBut(tables: readonly TableName[]): void {
    const kept = new Set(tables.map((table) => sourcePartitionKey(this.#partitionOf(table))));
    for (const { partition } of this.#context.positions)
      if ('table' in partition && !kept.has(sourcePartitionKey(partition)))
        this.#positions.push({ partition, offset: null });
  }

  async #copyRows(name: TableName): Promise<void> {
    this.#copy ??= await this.#beginCopy(name);
    if (this.#copy !== undefined) {
      const { scan, source, since } = this.#copy;
      const rows = await scan.read();
      for (const after of rows) this.#events.add({ op: 'r', table: scan.table, before: undefined, after, source });
      if (scan.isDone) this.#store(name, { since, copied: true });
      else if (rows.length > 0) this.#store(name, { since, ...scan.offset });
      if (!scan.isDone) return;
      this.#context.logger.info('table copied', { table: fullName(name) });
    }
    this.#copy = undefined;
    this.#uncopied.shift();
    if (this.#uncopied.length === 0) await this.#log.database.query('commit');
  }

  /** Undefined if the table was dropped. */
  async #beginCopy(name: TableName): Promise<Copy | undefined> {
    const { database } = this.#log;
    const table = await database.describe(name);
    if (table === undefined) return undefined;
    await this.#log.enterTable?.(name);
    const offset = this.#offsetOf(name);
    const scan = new TableScan(database, table, {
      ...{ order: table.key, offset, rowsMax: this.#config['max.batch.size'] },
      // PostgreSQL's log has no generated columns.
      isWanted: (column) =>
        this.#filter.hasColumn(name, column.name) && !(column.isGenerated && database.address.system === 'postgres'),
    });
    const isRepeated = table.key.length === 0 && offset !== undefined;
    if (isRepeated) this.#context.logger.warn('rows without a key are copied again', { table: fullName(name) });
    const since = isRepeated ? undefined : offset?.['since'];
    const source = this.#log.snapshotSource(name);
    return { scan, source, since: typeof since === 'string' ? since : String(this.#snapshotAt) };
  }

  async #readChanges(): Promise<void> {
    const skipped = this.#config['skipped.operations'];
    const changes = await this.#log.read();
    await this.#lookForTables(changes.some(({ table }) => !this.#since.has(table) && this.#lacksCopy(table)));
    for (const change of changes) {
      const since = this.#since.get(change.table) ?? this.#findSince(change.table);
      if (change.at >= since && !skipped.includes(change.op)) this.#events.add(change);
    }
  }

  /** A snapshot begins only at a start, so this fails the task. */
  async #lookForTables(isUrgent: boolean): Promise<void> {
    const nowMs = this.#context.clock.monotonicMs();
    if (!isUrgent && nowMs - this.#lookedAtMs < Math.max(tableLookMsMin, this.#config['heartbeat.interval.ms'])) return;
    this.#lookedAtMs = nowMs;
    const joined = (await this.#log.joinedTables()).find((table) => this.#lacksCopy(table));
    if (joined !== undefined)
      throw new Error(`${fullName(joined)} has joined the captured tables. The task continues with its snapshot.`);
  }

  #lacksCopy(table: TableName): boolean {
    return this.#config['snapshot.mode'] === 'initial' && this.#offsetOf(table) === undefined;
  }

  #findSince(table: Table): bigint {
    // The table is new, so the log has all its rows.
    if (this.#lacksCopy(table)) this.#store(table, { copied: true });
    const offset = this.#offsetOf(table);
    const since = typeof offset?.['since'] === 'string' ? BigInt(offset['since']) : 0n;
    this.#since.set(table, since);
    return since;
  }

  /** Without records, the position of the log is reported once in each heartbeat interval, if it has moved. */
  #batch(): SourceBatch {
    const [records, positions, { position }] = [this.#events.take(), this.#positions, this.#log];
    this.#positions = [];
    const [last, atMs] = [this.#reported, this.#context.clock.monotonicMs()];
    if (last !== undefined) {
      const hasMoved = position.at !== last.position.at || position.changes !== last.position.changes;
      const isDue = records.length > 0 || atMs - last.atMs >= this.#config['heartbeat.interval.ms'];
      if (!hasMoved || !isDue) return { records, positions };
    }
    this.#reported = { position, atMs };
    positions.push({ partition: { server: this.#config['topic.prefix'] }, offset: this.#log.offsetOf(position) });
    return { records, positions, committed: () => this.#log.confirm?.(position) };
  }

  #offsetOf(table: TableName): JsonObject | undefined {
    return this.#offsets.get(keyOf(table)) ?? this.#context.position(this.#partitionOf(table));
  }

  #store(table: TableName, offset: JsonObject): void {
    this.#offsets.set(keyOf(table), offset);
    this.#positions.push({ partition: this.#partitionOf(table), offset });
  }

  #partitionOf({ schema, name, id }: TableName): JsonObject {
    return { server: this.#config['topic.prefix'], schema, table: name, ...(id !== undefined && { id }) };
  }
}

function keyOf({ schema, name, id = 0 }: TableName): string {
  return `${schema}\0${name}\0${id}`;
}
