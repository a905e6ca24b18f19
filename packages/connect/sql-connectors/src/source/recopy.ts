/**
 * Copies one table again, in chunks between the batches of the log. A chunk is never older than the changes before it, and all later
 * changes follow it, so the last event of each key is its current row. The keys that have vanished are deleted first.
 */
import type { JsonObject } from '@ottla/connect';
import { bytesOf, type CatalogTable, columnsNamed, fullName, type Table, type TableName } from '../database.ts';
import { batchBytesMax, firstChunkRows } from '../limits.ts';
import type { Filter } from './filter.ts';
import { Sweep, type SweepParts } from './sweep.ts';
import { type ScanOptions, Selection } from './table-scan.ts';

export interface RecopyParts extends Omit<SweepParts, 'query'> {
  readonly filter: Filter;
  readonly rowsMax: number;
  /** Whether delete events are published. */
  readonly deletes: boolean;
}

/** The stored answer to a request. The worker shows `state`, `message`, `copied` and `deleted`. */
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

export class Recopy {
  readonly name: TableName;
  progress: Progress;
  readonly #parts: RecopyParts;
  #sweep: Sweep | undefined;
  /** Converters cache by the identity of a schema, so the table stays the same object while it has the same columns. */
  #table: Table | undefined;
  #rowsMax: number;

  constructor(parts: RecopyParts, name: TableName, progress: Progress) {
    this.#parts = parts;
    this.name = name;
    this.progress = progress;
    this.#rowsMax = Math.min(firstChunkRows, parts.rowsMax);
  }

  /** Returns false if rows were locked, so that nothing was read. */
  async step(): Promise<boolean> {
    const { log, deletes } = this.#parts;
    const catalog = await log.database.describe(this.name);
    const shown = fullName(this.name);
    if (catalog === undefined)
      return this.#set({ state: 'done', message: `${shown} does not exist. Its topic stays as it is.` });
    if (catalog.key.length === 0 || !columnsNamed(catalog, catalog.key).every((one) => log.database.isOrdered(one)))
      return this.#set({
        state: 'refused',
        message: `${shown} has no key that orders its rows. Give it a primary key of numbers, text or times, or delete the connector's offsets to copy all tables again.`,
      });
    const selection = new Selection(log.database, catalog, {
      ...snapshotOptions(this.#parts, catalog),
      offset: this.progress,
    });
    if (JSON.stringify(this.#table) !== JSON.stringify(selection.table)) this.#table = selection.table;
    const table = this.#table ?? selection.table;
    if (this.progress.state === 'copying') return this.#copy(selection, table);
    if (!deletes) return this.#set({ state: 'copying' });
    this.#sweep ??= new Sweep(
      { ...this.#parts, query: (text, values) => log.readCurrent(text, values) },
      catalog,
      table,
    );
    const before = this.#sweep.count;
    const state = (await this.#sweep.step()) ? 'copying' : 'deleting';
    const { count, problem = null } = this.#sweep;
    return this.#set({ state, deleted: this.progress.deleted + count - before, message: problem });
  }

  async close(): Promise<void> {
    await this.#sweep?.close();
  }

  async #copy(selection: Selection, table: Table): Promise<boolean> {
    const { log, events, rowsMax } = this.#parts;
    const limit = this.#rowsMax;
    const rows = await log.readCurrent(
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
    const state = rows.length < limit && bytes < batchBytesMax ? 'done' : 'copying';
    return this.#set({ ...selection.offset, state, copied: this.progress.copied + rows.length });
  }

  #set(change: JsonObject): true {
    this.progress = { ...this.progress, ...change };
    return true;
  }
}
