/**
 * Detects migrations that change existing rows. An `ALTER TABLE` in the binlog does not tell what a column was before, so the source stores
 * each table's shape: its column types and its key. A review compares the stored shape with the table's current definition.
 */
import type { JsonObject } from '@ottla/connect';
import { nameKeyOf, type Table, type TableName } from '../database.ts';
import type { Review } from '../source/change-log.ts';
import { droppedColumns, returnedColumn } from '../source/dropped-columns.ts';
import type { MySql } from './database.ts';
import { isLoggedAsBytes } from './types.ts';

type Shape = {
  /** The name in lower case, and the type. */
  readonly columns: readonly (readonly [string, string])[];
  /** The columns that earlier shapes had and this one lacks. */
  readonly dropped: readonly string[];
  readonly key: string;
};

export class Shapes {
  readonly #database: MySql;
  /** The tables that the next review must check, by their lower-case names. */
  readonly #dueForReview = new Set<string>();
  /** The tables that this task has reviewed at least once. */
  readonly #everReviewed = new Set<string>();
  /** The tables for which `saw` has already returned true. */
  readonly #seenBeforeReview = new Set<string>();
  /** Each table's first definition in the binlog since its last review. It serves as the old shape if none is stored. */
  readonly #firstBinlogDefinitions = new Map<string, Table>();
  /** The real types of columns that the binlog has only as bytes, such as `uuid`. They are kept after a table is dropped or renamed. */
  readonly #unloggedTypes = new Map<string, string>();

  constructor(database: MySql) {
    this.#database = database;
  }

  get isDue(): boolean {
    return this.#dueForReview.size > 0;
  }

  /** Records that the binlog has rows of this table. For the first rows of a never reviewed table, requests a review and returns true. */
  saw(table: Table): boolean {
    const key = nameKeyOf(table);
    if (!this.#firstBinlogDefinitions.has(key)) {
      this.#firstBinlogDefinitions.set(key, table);
      this.#rememberTypes(table, shapeOf(table, undefined));
    }
    if (this.#everReviewed.has(key) || this.#seenBeforeReview.has(key)) return false;
    this.#seenBeforeReview.add(key);
    this.touch(table);
    return true;
  }

  /** The remembered type of a column that is logged as bytes. Without it, a `uuid` key read after a rename would become another key. */
  unloggedTypeOf(table: TableName, column: string): string | undefined {
    return this.#unloggedTypes.get(columnKeyOf(table, column));
  }

  /** Makes a review due, and includes this table in it. */
  touch(table: TableName): void {
    this.#dueForReview.add(nameKeyOf(table).toLowerCase());
  }

  /** Handles an `ALTER TABLE` by requesting a review. If a column that it dropped exists again by now, returns the reason for a warning. */
  async altered(table: TableName, dropped: readonly string[]): Promise<string | undefined> {
    this.touch(table);
    const names = dropped.length === 0 ? [] : ((await this.#database.describe(table))?.columns ?? []);
    return returnedColumn(
      dropped,
      names.map(({ name }) => name.toLowerCase()),
    );
  }

  /**
   * Reads the current shape of each table that is new, altered or not yet reviewed, and returns those that differ from their stored shape
   * (`storedShapeOf`). A result has a `reason` if the difference may have changed existing rows.
   */
  async review(
    tables: readonly TableName[],
    storedShapeOf: (table: TableName) => JsonObject | undefined,
  ): Promise<Review[]> {
    const reviews: Review[] = [];
    for (const table of tables) {
      const [known, logged] = [
        storedShapeOf(table) as Shape | undefined,
        this.#firstBinlogDefinitions.get(nameKeyOf(table)),
      ];
      this.#firstBinlogDefinitions.delete(nameKeyOf(table));
      const old = known ?? (logged && shapeOf(logged, undefined));
      const isNew = known === undefined && logged !== undefined;
      if (!isNew && this.#everReviewed.has(nameKeyOf(table)) && !this.#dueForReview.has(nameKeyOf(table).toLowerCase()))
        continue;
      this.#everReviewed.add(nameKeyOf(table));
      const current = await this.#database.describe(table);
      const shape = current && shapeOf(current, old);
      this.#rememberTypes(table, known);
      this.#rememberTypes(table, shape);
      if (JSON.stringify(known) !== JSON.stringify(shape))
        reviews.push({
          table,
          shape,
          reason: old && current && shape && (reasonOf(old, shape) ?? filledTimestamp(old, current)),
        });
    }
    this.#dueForReview.clear();
    return reviews;
  }

  #rememberTypes(table: TableName, shape: Shape | undefined): void {
    for (const [column, type] of shape?.columns ?? []) {
      if (isLoggedAsBytes(type)) this.#unloggedTypes.set(columnKeyOf(table, column), type);
      else this.#unloggedTypes.delete(columnKeyOf(table, column));
    }
  }
}

function columnKeyOf(table: TableName, column: string): string {
  return `${nameKeyOf(table)}\0${column.toLowerCase()}`;
}

function shapeOf(table: Table, known: Shape | undefined): Shape {
  const columns = table.columns.map((column) => [column.name.toLowerCase(), column.sqlType] as const);
  const before = [...(known?.dropped ?? []), ...(known?.columns ?? []).map(([one]) => one)];
  return {
    columns,
    dropped: droppedColumns(
      before,
      columns.map(([one]) => one),
    ),
    key: table.key.join(),
  };
}

/** Why existing rows may have changed between two shapes. The text continues a sentence that begins with the name of the table. */
function reasonOf(old: Shape, now: Shape): string | undefined {
  if (old.key !== now.key) return 'has got another key';
  const types = new Map(old.columns);
  const isText = (type: string): boolean => /^(varchar|\w*text)\b/.test(type);
  const [changed] = now.columns.find(([name, type]) => isText(type) && !isText(types.get(name) ?? type)) ?? [];
  if (changed !== undefined) return `has the column ${changed}, whose values were converted to text`;
  const lengthOf = (type = ''): number => Number(/^varchar\((\d+)/.exec(type)?.[1] ?? Number.NaN);
  const [cut] = now.columns.find(([name, type]) => lengthOf(type) < lengthOf(types.get(name))) ?? [];
  if (cut !== undefined) return `has the column ${cut}, whose values may have been cut`;
  return returnedColumn(
    old.dropped,
    now.columns.map(([name]) => name),
  );
}

/**
 * Like `reasonOf`, for a new required `TIMESTAMP` column, which fills existing rows. Without `explicit_defaults_for_timestamp`, such a
 * column is required and has a default even if its statement says neither.
 */
function filledTimestamp(old: Shape, { columns }: Table): string | undefined {
  const known = new Map(old.columns);
  const filled = columns.find(
    ({ name, sqlType, isOptional, isGenerated }) =>
      sqlType.startsWith('timestamp') && !isOptional && !isGenerated && !known.has(name.toLowerCase()),
  );
  return filled && `has got the column ${filled.name} with a value for its existing rows`;
}
