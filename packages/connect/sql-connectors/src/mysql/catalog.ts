/**
 * Tracks changes to the table definitions of MySQL or MariaDB. The binlog has each migration, so only the tables it names are read again.
 */
import type { TableName } from '../database.ts';
import type { Catalog, Review, Watched } from '../source/change-log.ts';
import type { Filter } from '../source/filter.ts';
import type { Refusal } from '../source/refusals.ts';
import type { MySql } from './database.ts';
import { type CheckOptions, checkServer } from './server-check.ts';
import { Shapes } from './shapes.ts';
import type { Meaning } from './statements.ts';

export class MySqlCatalog implements Catalog {
  /** The connection that `check` uses. A source that follows the log replaces it with a second one. */
  database: MySql;
  readonly shapes: Shapes;
  readonly #main: MySql;
  readonly #filter: Filter;
  readonly #options: CheckOptions;
  /** In lower case, the names under which rows have appeared without events since the last `joinedTables`. */
  readonly #newNames = new Set<string>();
  /** Set after a `GRANT`, which may let the user see more tables. */
  #hasNewRights = false;
  #statementCount = 0;
  /** `#statementCount` at the start of the last complete check; -1 before the first. */
  #statementsAtLastCheck = -1;

  constructor(database: MySql, options: CheckOptions) {
    this.database = database;
    this.shapes = new Shapes(database);
    this.#main = database;
    this.#filter = options.filter;
    this.#options = options;
  }

  get isReviewDue(): boolean {
    return this.shapes.isDue;
  }

  sawStatement({ renamed = [], changed = [], bringsRows = false, grants = false, isUnlogged = false }: Meaning): void {
    this.#statementCount++;
    this.#hasNewRights ||= grants;
    for (const { name } of bringsRows ? changed : renamed) this.#newNames.add(name.toLowerCase());
    for (const table of isUnlogged ? [] : changed) this.shapes.touch(table);
  }

  async check(): Promise<Refusal[] | undefined> {
    const statements = this.#statementCount;
    if (statements === this.#statementsAtLastCheck) return undefined;
    const findings = await checkServer(this.database, this.#options);
    this.#statementsAtLastCheck = statements;
    return findings;
  }

  async review({ tables, shapeOf }: Watched): Promise<Review[] | undefined> {
    const reviews = await this.shapes.review(tables, shapeOf);
    return reviews.length === 0 ? undefined : reviews;
  }

  async joinedTables(): Promise<TableName[]> {
    if (this.#newNames.size === 0 && !this.#hasNewRights) return [];
    const joined = (await this.#main.tables(false)).filter(
      (table) => (this.#hasNewRights || this.#newNames.has(table.name.toLowerCase())) && this.#filter.hasTable(table),
    );
    this.#newNames.clear();
    this.#hasNewRights = false;
    return joined;
  }
}
