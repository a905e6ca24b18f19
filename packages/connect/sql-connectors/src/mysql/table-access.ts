/** Reads tables beside the binary log. */
import { bytesOf, fullName, quoteTable, type Raw, type TableName } from '../database.ts';
import type { TableAccess } from '../source/change-log.ts';
import type { MySql } from './database.ts';

const locked = [1205, 1213, 3572];
/** The database, the column or the table is gone, or the table has another definition. */
const migrated = [1049, 1054, 1146, 1412];
const denied = [1044, 1142, 1143];

export class MySqlAccess implements TableAccess {
  readonly #database: MySql;

  constructor(database: MySql) {
    this.#database = database;
  }

  /** The catalog hides a table that the user may not read, so it would count as dropped. The log has its changes all the same. */
  async obstacleOf(table: TableName): Promise<string | undefined> {
    const quoted = quoteTable(this.#database, table);
    try {
      await unless(migrated, this.#database.query(`select 1 from ${quoted} limit 0`));
      return undefined;
    } catch (error) {
      if (!hasNumber(error, denied)) throw error;
      return `The user may not read ${fullName(table)}. Grant it SELECT on ${quoted}, or add the table to table.exclude.list.`;
    }
  }

  /** A transaction holds its locks until others can see it. The read waits for no lock, so it cannot cause a deadlock. */
  async readCurrent(query: string, values: readonly Raw[], bytesMax: number = Infinity): Promise<Raw[][] | undefined> {
    const database = this.#database;
    await database.query('set transaction isolation level read committed');
    const text = `${query} ${database.isMariaDb ? 'lock in share mode' : 'for share'} nowait`;
    return unless(locked, database.scan({ text, values }, Infinity).collect(bytesOf, bytesMax));
  }

  /** A migration between two queries of the work makes the second one fail. */
  unlessLocked<Result>(_table: TableName, work: () => Promise<Result>): Promise<Result | undefined> {
    return unless(migrated, work());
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
