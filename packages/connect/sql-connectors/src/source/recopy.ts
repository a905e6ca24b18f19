/**
 * Copies one table again, in chunks between the batches of the log. A chunk is never older than the changes before it, and all later
 * changes follow it, so the last event of each key is its current row. The keys that have vanished are deleted first, after a
 * pass that only counts them.
 */
import { counted } from '@ottla/base';
import type { JsonObject } from '@ottla/connect';
import {
  bytesOf,
  type CatalogTable,
  columnsNamed,
  type Database,
  fullName,
  type Table,
  type TableName,
} from '../database.ts';
import { batchBytesMax, firstChunkRows, vanishedCountsMax } from '../limits.ts';
import { type ChangeLog, resetCommands } from './change-log.ts';
import { rowsNeededToDelete, rowsNeededToRetire } from './copy-rules.ts';
import type { Filter } from './filter.ts';
import { Sweep, type SweepParts } from './sweep.ts';
import { type ScanOptions, Selection } from './table-scan.ts';

export interface RecopyParts extends Omit<SweepParts, 'query'> {
  readonly filter: Filter;
  readonly rowsMax: number;
  /** Whether delete events are published. */
  readonly deletes: boolean;
  /** The returned function tells whether the current batch is committed. The topics then have all keys that were published so far. */
  readonly awaitCommit: () => () => boolean;
}

/** The stored response to a request. The worker shows `state`, `message`, `copied` and `deleted`. */
export type Progress = JsonObject & {
  readonly state: 'deleting' | 'copying' | 'done' | 'refused';
  readonly copied: number;
  readonly deleted: number;
};

/** How a snapshot reads a table: with the rows and columns that its changes have. */
export function snapshotOptions({ log, filter }: RecopyParts, table: CatalogTable): Omit<ScanOptions, 'offset'> {
  // A snapshot without a publication has the columns that the events of one would have.
  const generated = table.columns.flatMap(({ name, isGenerated }) => (isGenerated && log.scopeOf ? name : []));
  const { condition, omitted = generated } = log.scopeOf?.(table) ?? {};
  const key = filter.keyOf(table);
  const isWanted = ({ name }: { name: string }): boolean =>
    key.includes(name) || (filter.hasColumn(table, name) && !omitted.includes(name));
  return { order: table.key, condition, isWanted };
}

export function hasOrderedKey(database: Database, table: Table): boolean {
  return table.key.length > 0 && columnsNamed(table, table.key).every((column) => database.isOrdered(column));
}

/** Whether the captured part of a table has more rows than that. It reads no further ones. */
export async function hasMoreRows(log: ChangeLog, table: CatalogTable, rows: number): Promise<boolean> {
  const condition = log.scopeOf?.(table)?.condition ?? 'true';
  return (await log.database.query(`select 1 from ${table.from} where ${condition} limit 1 offset ${rows}`)).length > 0;
}

/** A copy of a table outside the publication would be out of date at once, and have the rows and columns that the publication hid. */
export function publicationObstacleOf(log: ChangeLog, table: TableName): string | undefined {
  if (log.scopeOf === undefined || log.scopeOf(table) !== undefined) return undefined;
  return `${fullName(table)} is not in the publication. Publish it again, or exclude it.`;
}

interface DeleteLimit {
  /** Of the keys in the topic. */
  readonly percentMax: number;
  /** Whether the whole copy is refused if more keys have vanished. Otherwise they stay in the topic, and the rows are copied. */
  readonly refuses: boolean;
  /** The sentence that explains how to delete them all the same. */
  readonly advice: string;
}

export class Recopy {
  readonly name: TableName;
  progress: Progress;
  /** Rows and keys that the database was asked for. */
  rowsRead = 0;
  /** Why the copy was refused, if a privilege or a change of the publication would help. */
  obstacle: string | undefined;
  isGone = false;
  readonly #parts: RecopyParts;
  readonly #limit: DeleteLimit;
  #sweep: Sweep | undefined;
  /** How many keys may be deleted. Undefined during the pass that only counts them. */
  #allowedKeys: number | undefined;
  /** The counts that were above the limit. */
  readonly #excessCounts: number[] = [];
  /** The next count waits until the topic has the log up to this end. */
  #backlog: { readonly logEnd: bigint; isCommitted?: () => boolean } | undefined;
  /** Converters cache by the identity of a schema, so the table stays the same object while it has the same columns. */
  #table: Table | undefined;
  #rowsMax: number;

  constructor(parts: RecopyParts, name: TableName, progress: Progress, limit: DeleteLimit) {
    this.#parts = parts;
    this.name = name;
    this.progress = progress;
    this.#limit = limit;
    this.#allowedKeys = limit.percentMax === 100 ? Infinity : undefined;
    this.#rowsMax = Math.min(firstChunkRows, parts.rowsMax);
  }

  /** Returns false if nothing was read, because of a lock or a wait for the log. */
  async step(): Promise<boolean> {
    if (!this.#hasCaughtUp()) return false;
    // Reading the topic may take long, and a lock on the table would hold up the application's migrations meanwhile.
    if (this.#sweep?.readsTopic === true) return this.#sweep.step().then(() => true);
    return (await this.#parts.log.access.unlessLocked(this.name, () => this.#readTable())) ?? false;
  }

  async close(): Promise<void> {
    await this.#sweep?.close();
    this.#sweep = undefined;
  }

  #hasCaughtUp(): boolean {
    const backlog = this.#backlog;
    if (backlog === undefined) return true;
    if (this.#parts.log.hasReached(backlog.logEnd)) backlog.isCommitted ??= this.#parts.awaitCommit();
    return backlog.isCommitted?.() === true;
  }

  /** Checks that the table can still be copied, then runs one step of the current phase: deleting vanished keys, or copying rows. */
  async #readTable(): Promise<boolean> {
    const { log, deletes } = this.#parts;
    this.obstacle = await log.access.obstacleOf(this.name);
    if (this.obstacle !== undefined) return this.#set({ state: 'refused', message: this.obstacle });
    const catalog = await log.database.describe(this.name);
    const shown = fullName(this.name);
    this.isGone = catalog === undefined;
    if (catalog === undefined)
      return this.#set({ state: 'done', start: null, message: `${shown} does not exist. Its topic stays as it is.` });
    this.obstacle = publicationObstacleOf(log, this.name);
    if (this.obstacle !== undefined) return this.#set({ state: 'refused', message: this.obstacle });
    if (!hasOrderedKey(log.database, catalog))
      return this.#set({
        state: 'refused',
        message: `${shown} has no key that orders its rows. Give it a primary key of numbers, text or times, or delete the connector's offsets to copy all tables again ${resetCommands}.`,
      });
    // If the key's type has changed, the stored position is meaningless, so the copy starts again.
    const keyTypes = columnsNamed(catalog, catalog.key)
      .map(({ sqlType }) => sqlType)
      .join();
    this.#set((this.progress['keyTypes'] ?? keyTypes) === keyTypes ? { keyTypes } : { keyTypes, columns: null });
    const selection = new Selection(log.database, catalog, {
      ...snapshotOptions(this.#parts, catalog),
      offset: this.progress,
    });
    if (this.#table === undefined || JSON.stringify(this.#table) !== JSON.stringify(selection.table)) {
      this.#table = selection.table;
      await this.close();
    }
    // All earlier events are committed here, so a sink that is rebuilt from this offset meets none from before a migration.
    if (this.progress['id'] !== undefined && this.progress['start'] === undefined && this.progress.copied === 0) {
      const { context, events } = this.#parts;
      this.#set({
        start: (await context.endOf?.(events.sampleOf(this.#table, log.snapshotSource(this.name)))) ?? null,
      });
    }
    if (this.progress.state === 'copying') return this.#copy(selection, this.#table);
    return deletes ? this.#delete(catalog, this.#table) : this.#set({ state: 'copying' });
  }

  /**
   * Advances the sweep, which finds the topic's keys that the table no longer has. The first sweep only counts them; the second deletes.
   */
  async #delete(catalog: CatalogTable, table: Table): Promise<boolean> {
    const { access } = this.#parts.log;
    const sweep = this.#sweep;
    const allowed = this.#allowedKeys;
    if (sweep === undefined) {
      const query: SweepParts['query'] = (text, values) => {
        this.rowsRead += values.length / table.key.length;
        return access.readCurrent(text, values);
      };
      this.#sweep = new Sweep({ ...this.#parts, query, isDry: allowed === undefined }, catalog, table);
      return true;
    }
    // More keys may vanish after the count, as by a TRUNCATE.
    if (allowed !== undefined && sweep.expectedCount > allowed)
      return this.#applyDeleteLimit(catalog, sweep, sweep.expectedCount);
    const before = sweep.count;
    const isDone = await sweep.step();
    if (allowed !== undefined) this.#set({ deleted: this.progress.deleted + sweep.count - before });
    if (!isDone) return true;
    await this.close();
    if (allowed === undefined && !sweep.hasFailedQuery && sweep.count + sweep.formerCount > 0)
      return this.#applyDeleteLimit(catalog, sweep, sweep.count, sweep.formerCount);
    return this.#set({ state: 'copying', message: sweep.problem ?? null });
  }

  /**
   * Allows the deletes if they stay within `percentMax`. Otherwise counts again once the topic has caught up with the log, and if there are
   * still too many, refuses the copy or leaves the keys in the topic.
   */
  async #applyDeleteLimit(catalog: CatalogTable, sweep: Sweep, keys: number, formerKeys = 0): Promise<true> {
    const { refuses, advice } = this.#limit;
    const writer = await sweep.hiddenWriter();
    const percentMax = writer === undefined ? this.#limit.percentMax : 0;
    const isExplained = this.progress['wasTruncated'] === true && percentMax > 0;
    const rows = Math.max(
      isExplained ? 0 : rowsNeededToDelete(keys, percentMax),
      rowsNeededToRetire(formerKeys, percentMax),
    );
    if (rows === 0 || (rows < Infinity && (await hasMoreRows(this.#parts.log, catalog, rows - 1)))) {
      this.#allowedKeys = keys;
      return true;
    }
    await this.close();
    // The rows of an ordinary DELETE appear vanished until its events are in the topic.
    if (this.#excessCounts.at(-1) !== keys && this.#excessCounts.push(keys) < vanishedCountsMax) {
      this.#allowedKeys = undefined;
      this.#backlog = { logEnd: await this.#parts.log.end() };
      return true;
    }
    const share = percentMax === 0 ? '' : `, which is more than ${percentMax}% of the copy`;
    const found =
      formerKeys > keys && percentMax > 0
        ? `has got another key, and has too few rows for the ${counted(formerKeys, 'old key')} of its topic`
        : `lacks ${counted(keys || formerKeys, 'key')} of its topic${share}`;
    const owner =
      writer === undefined ? '' : ` They may belong to the connector ${writer}, which also writes that topic.`;
    const message = `${fullName(this.name)} ${found}.${owner} ${advice}`;
    return this.#set({ state: refuses ? 'refused' : 'copying', message });
  }

  async #copy(selection: Selection, table: Table): Promise<boolean> {
    const { log, events, rowsMax } = this.#parts;
    const limit = this.#rowsMax;
    const rows = await log.access.readCurrent(
      `${selection.statement.text} limit ${limit}`,
      selection.statement.values,
      batchBytesMax,
    );
    const bytes = rows?.reduce((sum, row) => sum + bytesOf(row), 0) ?? Infinity;
    this.#rowsMax = bytes >= batchBytesMax ? Math.ceil(limit / 2) : Math.min(rowsMax, 2 * limit);
    if (rows === undefined) return false;
    const source = log.snapshotSource(this.name);
    for (const after of rows) events.add({ op: 'r', table, before: undefined, after, source });
    selection.pass(rows);
    this.rowsRead += rows.length;
    const state = rows.length < limit && bytes < batchBytesMax ? 'done' : 'copying';
    return this.#set({ ...selection.offset, state, copied: this.progress.copied + rows.length });
  }

  #set(change: JsonObject): true {
    this.progress = { ...this.progress, ...change };
    return true;
  }
}
