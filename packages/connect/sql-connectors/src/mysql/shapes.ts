/**
 * Detects migrations that change existing rows. An `ALTER TABLE` does not tell what a column was before, so the source stores each
 * table's shape: its column types and its key. A review compares that shape with the catalog.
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
  readonly dropped: readonly string[];
  readonly key: string;
};

export class Shapes {
  readonly #database: MySql;
  /** In lower case, the tables that statements have altered since the last review. */
  readonly #altered = new Set<string>();
  /** The tables that this task has reviewed, and those whose rows it has met in the log. */
  readonly #reviewed = new Set<string>();
  readonly #seen = new Set<string>();
  /** The first form in the log of each table since its last review. It stands in for the shape of a table that is new. */
  readonly #logged = new Map<string, Table>();
  /** By table and column, the types that the log has as bytes. They stay when the table leaves the catalog. */
  readonly #unloggedTypes = new Map<string, string>();

  constructor(database: MySql) {
    this.#database = database;
  }

  get isDue(): boolean {
    return this.#altered.size > 0;
  }

  /** Notes that the log has rows of this table. Returns true the first time, if the table was never reviewed. */
  saw(table: Table): boolean {
    const key = nameKeyOf(table);
    if (!this.#logged.has(key)) {
      this.#logged.set(key, table);
      this.#rememberTypes(table, shapeOf(table, undefined));
    }
    if (this.#reviewed.has(key) || this.#seen.has(key)) return false;
    this.#seen.add(key);
    this.touch(table);
    return true;
  }

  /** The remembered type of a column that is logged as bytes. Without it, a `uuid` key read after a rename would become another key. */
  unloggedTypeOf(table: TableName, column: string): string | undefined {
    return this.#unloggedTypes.get(columnKeyOf(table, column));
  }

  /** The next review checks this table. */
  touch(table: TableName): void {
    this.#altered.add(nameKeyOf(table).toLowerCase());
  }

  /** Returns a reason if a column that the statement has dropped is in the catalog again. */
  async altered(table: TableName, dropped: readonly string[]): Promise<string | undefined> {
    this.touch(table);
    const names = dropped.length === 0 ? [] : ((await this.#database.describe(table))?.columns ?? []);
    return returnedColumn(
      dropped,
      names.map(({ name }) => name.toLowerCase()),
    );
  }

  async review(tables: readonly TableName[], knownOf: (table: TableName) => JsonObject | undefined): Promise<Review[]> {
    const reviews: Review[] = [];
    for (const table of tables) {
      const [known, logged] = [knownOf(table) as Shape | undefined, this.#logged.get(nameKeyOf(table))];
      this.#logged.delete(nameKeyOf(table));
      const old = known ?? (logged && shapeOf(logged, undefined));
      const isNew = known === undefined && logged !== undefined;
      if (!isNew && this.#reviewed.has(nameKeyOf(table)) && !this.#altered.has(nameKeyOf(table).toLowerCase()))
        continue;
      this.#reviewed.add(nameKeyOf(table));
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
    this.#altered.clear();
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

/** Without `explicit_defaults_for_timestamp`, a new `TIMESTAMP` is required and has a default, although its statement says neither. */
function filledTimestamp(old: Shape, { columns }: Table): string | undefined {
  const known = new Map(old.columns);
  const filled = columns.find(
    ({ name, sqlType, isOptional, isGenerated }) =>
      sqlType.startsWith('timestamp') && !isOptional && !isGenerated && !known.has(name.toLowerCase()),
  );
  return filled && `has got the column ${filled.name} with a value for its existing rows`;
}
