/**
 * Copies tables in one transaction of the database, while the log waits.
 *
 * A snapshot that continues after a restart sees newer rows; the log then repeats their changes, which ends in the same rows.
 * A table without a key cannot continue, so its rows are committed together.
 */
import { ConnectConfigError, type Struct } from '@ottla/connect';
import { fullName, type Raw, type TableName } from '../database.ts';
import type { SnapshotPoint } from './change-log.ts';
import type { Parts } from './parts.ts';
import { snapshotOptions } from './recopy.ts';
import { Sweep } from './sweep.ts';
import { TableScan } from './table-scan.ts';

interface Copy {
  readonly scan: TableScan;
  readonly source: Struct;
  readonly point: SnapshotPoint;
  /** Finds keys that an earlier copy left in the topic and that the table no longer has. It runs before the rows are read. */
  sweep: Sweep | undefined;
}

export class Snapshot {
  /** The tables that were left out, because the user cannot read all their rows. */
  readonly unreadable: TableName[] = [];
  readonly #parts: Parts;
  readonly #uncopied: TableName[];
  readonly #point: SnapshotPoint;
  #copy: Copy | undefined;

  /** The transaction has begun, at `point`. */
  constructor(parts: Parts, tables: readonly TableName[], point: SnapshotPoint) {
    this.#parts = parts;
    this.#uncopied = [...tables];
    this.#point = point;
  }

  /** Whether the rows so far must be committed together with later ones, because a table without a key cannot resume. */
  get continues(): boolean {
    return this.#copy?.scan.table.key.length === 0;
  }

  /** Copies a batch of rows. Returns whether all tables are copied, and the transaction has ended. */
  async step(): Promise<boolean> {
    const [name] = this.#uncopied;
    if (name !== undefined) {
      this.#copy ??= await this.#begin(name);
      if (this.#copy !== undefined && !(await this.#copyRows(name, this.#copy))) return false;
    }
    this.#copy = undefined;
    this.#uncopied.shift();
    if (this.#uncopied.length > 0) return false;
    await this.#parts.log.database.query('commit');
    return true;
  }

  async close(): Promise<void> {
    await this.#copy?.sweep?.close();
  }

  /** Starts the copy of one table. Undefined if it was dropped or cannot be read. */
  async #begin(name: TableName): Promise<Copy | undefined> {
    const { log, offsets, config, context, rowsMax, deletes } = this.#parts;
    const table = await log.database.describe(name);
    if (table === undefined) return undefined;
    const offset = offsets.get(name);
    const obstacle = await log.access.obstacleOf(name);
    if (obstacle !== undefined) {
      if (offset !== undefined || config['snapshot.mode'] === 'initial_only') throw new ConnectConfigError(obstacle);
      this.unreadable.push(name);
      return undefined;
    }
    await log.access.enter?.(name);
    const scan = new TableScan(log.database, table, { ...snapshotOptions(this.#parts, table), offset, rowsMax });
    const isRepeated = table.key.length === 0 && offset !== undefined;
    if (isRepeated) context.logger.warn('rows without a key are copied again', { table: fullName(name) });
    const earlier = offset === undefined || isRepeated ? undefined : offsets.pointOf(name);
    const parts = { ...this.#parts, query: this.#query, isDry: config['snapshot.vanished.keys'] === 'warn' };
    const sweep = offset === undefined && deletes ? new Sweep(parts, table, scan.table) : undefined;
    return { scan, sweep, source: log.snapshotSource(name), point: earlier ?? this.#point };
  }

  /** Returns whether the table is copied. */
  async #copyRows(name: TableName, copy: Copy): Promise<boolean> {
    const { events, offsets, context } = this.#parts;
    const { scan, source, point, sweep } = copy;
    if (sweep !== undefined) {
      if (!(await sweep.step())) return false;
      copy.sweep = undefined;
      this.#report(name, sweep);
    }
    const rows = await scan.read();
    for (const after of rows) events.add({ op: 'r', table: scan.table, before: undefined, after, source });
    if (scan.isDone || rows.length > 0) offsets.set(name, point, scan.isDone ? { copied: true } : scan.offset);
    if (scan.isDone) context.logger.info('table copied', { table: fullName(name) });
    return scan.isDone;
  }

  #report(table: TableName, { count, formerCount, problem }: Sweep): void {
    const { watch, config, context } = this.#parts;
    if (count + formerCount > 0 && config['snapshot.vanished.keys'] === 'warn') {
      // The keys of a table that this source has seen replaced are its own, and the automatic copy deletes them.
      if (!watch.isDue(table)) watch.hasSurplus(table, Math.max(count, formerCount));
      return;
    }
    watch.setWarning(table, problem);
    if (count > 0) context.logger.warn('vanished rows were deleted', { table: fullName(table), rows: count });
  }

  /** Runs a query in a savepoint, because a failed statement would abort PostgreSQL's whole transaction. */
  readonly #query = async (text: string, values: readonly Raw[]): Promise<Raw[][]> => {
    const { database } = this.#parts.log;
    await database.query('savepoint sweep');
    try {
      return await database.query(text, values);
    } finally {
      await database.query('rollback to savepoint sweep');
      await database.query('release savepoint sweep');
    }
  };
}
