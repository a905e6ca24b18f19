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
import { fullName, nameKeyOf, type Raw, type Table, type TableName } from '../database.ts';
import { chunkPauseMs, heartbeatsPerCheck, tableLookMsMin } from '../limits.ts';
import type { ChangeConfig } from '../settings.ts';
import { type ChangeLog, type Gap, type LogPosition, LostHistory } from './change-log.ts';
import { Events } from './events.ts';
import { checkNames } from './names-check.ts';
import { type RecopyParts, snapshotOptions } from './recopy.ts';
import { eased, hasPublished } from './refusals.ts';
import { Requests } from './requests.ts';
import { Sweep } from './sweep.ts';
import { TableScan } from './table-scan.ts';
import { Watch } from './watch.ts';

interface Copy {
  readonly scan: TableScan;
  readonly source: Struct;
  readonly since: string;
  /** Precedes a new copy, because the topic may have the rows of an earlier one. */
  sweep: Sweep | undefined;
}

export type SourceParts = Pick<RecopyParts, 'filter' | 'log' | 'context' | 'encoderOf'>;

const copyingModes: readonly ChangeConfig['snapshot.mode'][] = [
  'initial',
  'initial_only',
  'always',
  'when_needed',
  'exported',
];

export class ChangeSource implements SourceTask {
  readonly #config: ChangeConfig;
  readonly #parts: RecopyParts;
  readonly #watch: Watch;
  readonly #requests: Requests;
  readonly #log: ChangeLog;
  readonly #context: SourceContext;
  readonly #events: Events;
  /** The offsets of tables that this task has changed, by `keyOf`. Null: deleted. */
  readonly #offsets = new Map<string, JsonObject | null>();
  readonly #since = new WeakMap<Table, bigint>();
  #positions: SourcePosition[] = [];
  #uncopied: TableName[] = [];
  #snapshotAt = 0n;
  #lookedAtMs = -Infinity;
  #checkedAtMs = 0;
  #copy: Copy | undefined;
  #reported: { readonly position: LogPosition; readonly atMs: number } | undefined;

  private constructor(config: ChangeConfig, parts: SourceParts) {
    const { filter, log, context } = parts;
    const store = (position: SourcePosition): void => void this.#positions.push(position);
    this.#config = config;
    this.#log = log;
    this.#context = context;
    this.#events = new Events(config, filter, log, context);
    const deletes = !config['skipped.operations'].includes('d');
    this.#parts = { ...parts, events: this.#events, rowsMax: config['max.batch.size'], deletes };
    this.#watch = new Watch(config['topic.prefix'], filter, context, store);
    this.#requests = new Requests(this.#parts, this.#watch, store);
  }

  static async start(config: ChangeConfig, parts: SourceParts): Promise<SourceTask> {
    const source = new ChangeSource(config, parts);
    try {
      await source.#start();
      return source;
    } catch (error) {
      await parts.log.close();
      throw error;
    }
  }

  async poll(): Promise<SourceBatch> {
    const [table] = this.#uncopied;
    if (table !== undefined) {
      await this.#copyRows(table);
      return { ...this.#batch(), continues: this.#copy?.scan.table.key.length === 0 };
    }
    if (this.#config['snapshot.mode'] === 'initial_only') return { ...this.#batch(), done: true };
    const hasChanges = await this.#readChanges();
    if (this.#requests.isBusy && !(await this.#requests.step()) && !hasChanges) await this.#context.sleep(chunkPauseMs);
    if (!(await this.#requests.isNextDue())) return this.#batch();
    // The copy answers the warnings about all that has happened so far.
    await this.#lookAtCatalog(true);
    const begin = this.#requests.take();
    const batch = this.#batch();
    return {
      ...batch,
      committed: async () => {
        await batch.committed?.();
        begin?.();
      },
    };
  }

  async stop(): Promise<void> {
    await Promise.all([this.#log.close(), this.#requests.close(), this.#copy?.sweep?.close()]);
  }

  async #start(): Promise<void> {
    const [log, mode] = [this.#log, this.#config['snapshot.mode']];
    await this.#check(true);
    let isRepeated = mode === 'always';
    const tables = await log
      .prepare(this.#context.position({ server: this.#config['topic.prefix'] }))
      .catch((error: unknown) => {
        if (mode !== 'when_needed' || !(error instanceof LostHistory)) throw error;
        this.#context.logger.warn('the tables are copied again', { reason: error.message });
        isRepeated = true;
        return log.prepare(undefined);
      });
    this.#forgetAllBut(isRepeated ? [] : tables);
    for (const table of tables) {
      this.#watch.setTopic(table, this.#events.claim(table), hasPublished(this.#context.positions, table));
      if (isRepeated) this.#offsets.set(keyOf(table), null);
    }
    await this.#review();
    if (log.formerAt !== undefined) await this.#nameRepeats(tables, log.formerAt);
    if (copyingModes.includes(mode))
      this.#uncopied = tables.filter((table) => this.#offsetOf(table)?.['copied'] !== true);
    if (this.#uncopied.length > 0) this.#snapshotAt = await log.beginSnapshot(this.#uncopied);
  }

  async #check(isStart: boolean): Promise<void> {
    this.#checkedAtMs = this.#context.clock.monotonicMs();
    const findings = await this.#log.check();
    if (findings === undefined) return;
    const all = [...findings, ...(await checkNames(this.#log.database, this.#parts.filter))];
    this.#watch.report(eased(all, this.#context.positions), isStart);
  }

  async #review(): Promise<void> {
    for (const { table, shape, reason } of await this.#log.review(this.#watch.tables, (one) =>
      this.#watch.shapeOf(one),
    )) {
      this.#watch.setShape(table, shape);
      if (reason !== undefined) this.#watch.differs(table, reason);
    }
  }

  /** On another server, nothing tells which changes a snapshot had seen. With a key, repeating them does no harm. */
  async #nameRepeats(tables: readonly TableName[], formerAt: bigint): Promise<void> {
    for (const table of tables.filter(
      (one) => this.#sinceOf(one) > formerAt && this.#watch.warningOf(one) === undefined,
    ))
      if ((await this.#log.database.describe(table))?.key.length === 0)
        this.#watch.setWarning(
          table,
          `${fullName(table)} has no key, and the server has changed soon after its snapshot. Its topic may have rows twice. To be sure, delete the topic and the connector's offsets.`,
        );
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
      const { scan, source, since, sweep } = this.#copy;
      if (sweep !== undefined) {
        if (!(await sweep.step())) return;
        this.#copy.sweep = undefined;
        this.#report(name, sweep);
      }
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

  #report(table: TableName, { count, problem }: Sweep): void {
    if (count > 0 && this.#config['snapshot.vanished.keys'] === 'warn') {
      this.#watch.hasSurplus(table, count);
      return;
    }
    this.#watch.setWarning(table, problem);
    if (count > 0) this.#context.logger.warn('vanished rows were deleted', { table: fullName(table), rows: count });
  }

  /** Undefined if the table was dropped. */
  async #beginCopy(name: TableName): Promise<Copy | undefined> {
    const { database } = this.#log;
    const table = await database.describe(name);
    if (table === undefined) return undefined;
    await this.#log.enterTable?.(name);
    const offset = this.#offsetOf(name);
    const scan = new TableScan(database, table, {
      ...snapshotOptions(this.#parts, table),
      offset,
      rowsMax: this.#parts.rowsMax,
    });
    const isRepeated = table.key.length === 0 && offset !== undefined;
    if (isRepeated) this.#context.logger.warn('rows without a key are copied again', { table: fullName(name) });
    const since = isRepeated ? undefined : offset?.['since'];
    const source = this.#log.snapshotSource(name);
    const isSwept = offset === undefined && this.#parts.deletes;
    const isDry = this.#config['snapshot.vanished.keys'] === 'warn';
    const parts = { ...this.#parts, query: this.#queryInSnapshot, isDry };
    const sweep = isSwept ? new Sweep(parts, table, scan.table) : undefined;
    return { scan, source, sweep, since: typeof since === 'string' ? since : String(this.#snapshotAt) };
  }

  /** A failed statement would end PostgreSQL's transaction. */
  readonly #queryInSnapshot = async (text: string, values: readonly Raw[]): Promise<Raw[][]> => {
    const { database } = this.#log;
    await database.query('savepoint sweep');
    try {
      return await database.query(text, values);
    } finally {
      await database.query('rollback to savepoint sweep');
      await database.query('release savepoint sweep');
    }
  };

  /** Returns whether there were any. */
  async #readChanges(): Promise<boolean> {
    const skipped = this.#config['skipped.operations'];
    const changes = await this.#log.read(!this.#requests.isBusy);
    await this.#lookAtCatalog(changes.some(({ table }) => !this.#since.has(table) && this.#lacksCopy(table)));
    for (const change of changes) {
      const since = this.#since.get(change.table) ?? this.#findSince(change.table);
      if (change.at < since) continue;
      if (!skipped.includes(change.op)) this.#events.add(change);
      else if (change.op === 't' && this.#parts.deletes) this.#watch.differs(change.table, 'was truncated');
    }
    if (this.#log.isReviewDue === true) await this.#review();
    for (const gap of this.#log.gaps?.splice(0) ?? []) this.#nameGap(gap);
    return changes.length > 0;
  }

  /** A statement may spell a name in another case than the catalog. */
  #nameGap({ tables, at, reason }: Gap): void {
    const named = tables && new Set(tables.map((table) => nameKeyOf(table).toLowerCase()));
    for (const table of this.#watch.tables) {
      const isNamed = [table, { ...table, name: '' }].some((one) => named?.has(nameKeyOf(one).toLowerCase()) ?? true);
      if (isNamed && at >= this.#sinceOf(table)) this.#watch.differs(table, reason);
    }
  }

  /** The snapshot of a table that has joined begins only at a start, so that fails the task. */
  async #lookAtCatalog(isUrgent: boolean): Promise<void> {
    const [nowMs, intervalMs] = [this.#context.clock.monotonicMs(), this.#config['heartbeat.interval.ms']];
    if (!isUrgent && nowMs - this.#lookedAtMs < Math.max(tableLookMsMin, intervalMs)) return;
    this.#lookedAtMs = nowMs;
    const joined = (await this.#log.joinedTables()).find((table) => this.#lacksCopy(table));
    if (joined !== undefined)
      throw new Error(`${fullName(joined)} has joined the captured tables. The task continues with its snapshot.`);
    await this.#review();
    if (nowMs - this.#checkedAtMs >= heartbeatsPerCheck * intervalMs) await this.#check(false);
  }

  #lacksCopy(table: TableName): boolean {
    return copyingModes.includes(this.#config['snapshot.mode']) && this.#offsetOf(table) === undefined;
  }

  #findSince(table: Table): bigint {
    // The table is new, so the log has all its rows.
    if (this.#lacksCopy(table)) this.#store(table, { copied: true });
    this.#watch.setTopic(table, this.#parts.filter.topicOf(table), false);
    this.#since.set(table, this.#sinceOf(table));
    return this.#sinceOf(table);
  }

  #sinceOf(table: TableName): bigint {
    const since = this.#offsetOf(table)?.['since'];
    return typeof since === 'string' ? BigInt(since) : 0n;
  }

  /** Without records, the position of the log is reported once in each heartbeat interval, if it has moved. */
  #batch(): SourceBatch {
    const [records, positions, { position }] = [this.#events.take(), this.#positions, this.#log];
    this.#positions = [];
    const [last, atMs] = [this.#reported, this.#context.clock.monotonicMs()];
    if (last !== undefined) {
      const hasMoved = position.at !== last.position.at || position.changes !== last.position.changes;
      const isDue = records.length + positions.length > 0 || atMs - last.atMs >= this.#config['heartbeat.interval.ms'];
      if (!hasMoved || !isDue) return { records, positions };
    }
    this.#reported = { position, atMs };
    positions.push({ partition: { server: this.#config['topic.prefix'] }, offset: this.#log.offsetOf(position) });
    return { records, positions, committed: () => this.#log.confirm?.(position) };
  }

  #offsetOf(table: TableName): JsonObject | undefined {
    const own = this.#offsets.get(keyOf(table));
    return own === undefined ? this.#context.position(this.#partitionOf(table)) : (own ?? undefined);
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
