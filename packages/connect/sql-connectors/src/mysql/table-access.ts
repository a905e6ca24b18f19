/** Queries MySQL tables while the source follows the binary log, without waiting for locks. */
import { bytesOf, fullName, quoteTable, type Raw, type TableName } from '../database.ts';
import { tableLockMsMax } from '../limits.ts';
import type { TableAccess } from '../source/change-log.ts';
import type { MySql } from './database.ts';

/** MySQL's error numbers for a lock timeout, a deadlock, a query timeout and a failed NOWAIT. */
const locked = [1205, 1213, 3024, 3572];
/** The database, the column or the table is gone, or the table has another definition. */
const migrated = [1049, 1054, 1146, 1412];
/** Access to the database, the table or a column is denied. */
const denied = [1044, 1142, 1143];

export class MySqlAccess implements TableAccess {
  readonly #database: MySql;
  readonly #afterRead: (() => Promise<void>) | undefined;

  /** `afterRead` runs before `readCurrent` returns rows. */
  constructor(database: MySql, afterRead?: () => Promise<void>) {
    this.#afterRead = afterRead;
    this.#database = database;
  }

  /** A message if the user may not read the table. The catalog hides such a table as if it were dropped, but the log has its changes. */
  async obstacleOf(table: TableName): Promise<string | undefined> {
    if ((await this.#probe(table, '1')) !== 'denied') return undefined;
    return `The user may not read ${fullName(table)}. Grant it SELECT on ${quoteTable(this.#database, table)}, or add the table to table.exclude.list.`;
  }

  /** The catalog hides the columns that the user may not read, so only a query for all of them tells. */
  async hidesColumns(table: TableName): Promise<boolean> {
    return (await this.#probe(table, '*')) === 'denied' && (await this.#probe(table, '1')) === 'free';
  }

  /** A locking read, so it fails (undefined) on rows that are logged but not yet visible. It never waits, so it cannot deadlock. */
  async readCurrent(query: string, values: readonly Raw[], bytesMax: number = Infinity): Promise<Raw[][] | undefined> {
    const database = this.#database;
    await database.query('set transaction isolation level read committed');
    const text = `${query} ${database.isMariaDb ? 'lock in share mode' : 'for share'} nowait`;
    const rows = await unless(locked, database.scan({ text, values }, Infinity).collect(bytesOf, bytesMax));
    if (rows !== undefined) await this.#afterRead?.();
    return rows;
  }

  /** Runs `work`. Undefined if the table is locked, or if a migration makes one of its queries fail. */
  async unlessLocked<Result>(table: TableName, work: () => Promise<Result>): Promise<Result | undefined> {
    return (await this.#probe(table, '1')) === 'locked' ? undefined : unless(migrated, work());
  }

  /** Whether the table can be read now. `LOCK TABLES` could block a plain query for hours, and MySQL's lock timeout is 1 s or more. */
  async #probe(table: TableName, columns: '1' | '*'): Promise<'free' | 'locked' | 'denied'> {
    const database = this.#database;
    const select = database.isMariaDb
      ? 'set statement lock_wait_timeout = 0 for select'
      : `select /*+ MAX_EXECUTION_TIME(${tableLockMsMax}) */`;
    try {
      await unless(migrated, database.query(`${select} ${columns} from ${quoteTable(database, table)} limit 0`));
      return 'free';
    } catch (error) {
      if (hasNumber(error, locked)) return 'locked';
      if (hasNumber(error, denied)) return 'denied';
      throw error;
    }
  }
}

function unless<Result>(numbers: readonly number[], work: Promise<Result>): Promise<Result | undefined> {
  return work.catch((error: unknown) => {
    if (!hasNumber(error, numbers)) throw error;
    return undefined;
  });
}

function hasNumber(error: unknown, numbers: readonly number[]): boolean {
  return numbers.includes((error as { errno?: number }).errno ?? 0);
}
