/**
 * Tracks changes to PostgreSQL's tables. A *review* adds new tables to the publication, finds those that need a first copy (they *join*),
 * and compares each table's stored shape (columns, key, files) with the catalog to detect migrations.
 */
import type { JsonObject } from '@ottla/connect';
import { type CatalogTable, nameKeyOf, type TableName } from '../database.ts';
import { catalogLockMsMax } from '../limits.ts';
import type { Catalog, Review, Scope, Watched } from '../source/change-log.ts';
import type { Filter } from '../source/filter.ts';
import type { Refusal } from '../source/refusals.ts';
import type { Postgres } from './database.ts';
import { checkServer, flushedEndOf, hasAllTables, type Names, republish } from './publication.ts';
import { scopesOf } from './publication-scope.ts';
import { namesOf, type Shape } from './shape-changes.ts';
import { hasSchemaPublications, reviewShapes } from './shapes.ts';

export interface CatalogOptions extends Names {
  readonly filter: Filter;
  /** Whether the source follows the log. If not, it only takes a snapshot, and leaves no slot on the server. */
  readonly follows: boolean;
  readonly open: () => Promise<Postgres>;
}

interface ReviewedNames {
  /** The captured tables, by id. */
  readonly tables: ReadonlyMap<number, TableName>;
  /** The ends of the log before and after they were read. */
  readonly beganAt: bigint;
  readonly endedAt: bigint;
}

const lastingTables = "pg_class where relkind in ('r', 'p') and relpersistence <> 't'";
/** A migration adds, removes or replaces a row in one of these. Temporary tables and `VACUUM` do not. */
const watchedRows = [
  lastingTables,
  `pg_attribute where attnum > 0 and attrelid in (select oid from ${lastingTables})`,
  `pg_index where indrelid in (select oid from ${lastingTables})`,
  ...'enum inherits namespace policy auth_members publication publication_rel'.split(' ').map((name) => `pg_${name}`),
];

export class PostgresCatalog implements Catalog {
  /** The connection of the log until `follow`, and then one of its own. */
  database: Postgres;
  /** The rows and columns that the publication has of each table, by `nameKeyOf`. */
  scopes: ReadonlyMap<string, Scope> = new Map();
  lastReview: ReviewedNames = { tables: new Map(), beganAt: 0n, endedAt: 0n };
  readonly #options: CatalogOptions;
  /** The tables that were not captured from their creation on. Undefined, which means all, unless the publication is for all tables. */
  #idsNeedingCopy: Set<number> | undefined;
  readonly #joined: TableName[] = [];
  /** Counts the tables in the log that the last review did not have. They may be gone again, which leaves the catalog as it was. */
  #unreviewedTableCount = 0;
  /** The state of the catalog before the last complete review. */
  #version = '';

  constructor(database: Postgres, options: CatalogOptions) {
    this.database = database;
    this.#options = options;
  }

  async check(): Promise<Refusal[]> {
    return this.#options.follows ? checkServer(this.database, this.#options, this.#options.filter) : [];
  }

  /** Opens the catalog's connection. Call it after the slot's creation, which waits for transactions that may create and fill tables. */
  async follow(): Promise<void> {
    this.database = await this.#options.open();
    // Without row_security, a query that a policy would filter fails.
    await this.database.query(
      `set statement_timeout = 0; set jit = off; set row_security = off; set lock_timeout = ${catalogLockMsMax}`,
    );
    if (!(await hasAllTables(this.database, this.#options.publication))) return;
    this.#idsNeedingCopy = new Set(
      (await this.database.query(`select oid from ${lastingTables}`)).map(([id]) => Number(id)),
    );
  }

  async readScopes(): Promise<void> {
    this.scopes = (await scopesOf(this.database, this.#options.publication, this.#options.filter)).scopes;
  }

  async review(watched: Watched): Promise<Review[] | undefined> {
    const { database } = this;
    const { publication: name, filter } = this.#options;
    const version = await this.#readVersion();
    if (version === this.#version) return undefined;
    const beganAt = await flushedEndOf(database);
    const { tables, isComplete } = await republish(database, this.#options, filter);
    const endedAt = await flushedEndOf(database);
    if (this.#idsNeedingCopy !== undefined && !(await hasAllTables(database, name))) this.#idsNeedingCopy = undefined;
    await this.readScopes();
    const reviews = await reviewShapes(database, { name, tables, scopes: this.scopes }, watched);
    for (const { table, shape } of reviews) if (!(String(table.id) in shape.files)) this.#idsNeedingCopy?.add(shape.id);
    this.#version = isComplete ? version : '';
    this.lastReview = { tables: new Map(tables.map((table) => [table.id ?? 0, table])), beganAt, endedAt };
    for (const table of tables) if (this.#mayNeedCopy(table)) this.#joined.push(table);
    const present = new Set(tables.map(nameKeyOf));
    const reason = 'was dropped or renamed, or has left the publication';
    const gone = watched.tables.filter((table) => !present.has(nameKeyOf(table)));
    return [...gone.map((table) => ({ table, shape: undefined, reason })), ...reviews];
  }

  joinedTables(): Promise<TableName[]> {
    return Promise.resolve(this.#joined.splice(0));
  }

  unknownColumns(names: readonly string[], shape: JsonObject | undefined): string[] {
    const known = shape === undefined ? [] : [...namesOf(shape as Shape), ...(shape as Shape).dropped];
    return names.filter((name) => !known.includes(name));
  }

  /**
   * Notes that the log has a change of this table. `current` is the captured table that has its name now. Returns the table as the last
   * review knew it, if that was under another name, whose topic then lacks the change.
   */
  sawTable(logged: TableName & { readonly id: number }, current: CatalogTable | undefined): TableName | undefined {
    const { schema, name, id } = logged;
    const reviewed = this.lastReview.tables.get(id);
    const isRenamed = reviewed !== undefined && nameKeyOf(reviewed) !== nameKeyOf(logged);
    // A partitioned table gains and loses rows with its partitions, so the log is never trusted to have them all.
    if (isRenamed || current?.id !== id || !current.from.startsWith('only ')) this.#idsNeedingCopy?.add(id);
    if (current?.id === id && this.#mayNeedCopy(logged)) this.#joined.push({ schema, name, id });
    if (isRenamed || (reviewed === undefined && this.#options.filter.hasTable(logged))) this.#unreviewedTableCount++;
    return isRenamed ? reviewed : undefined;
  }

  #mayNeedCopy({ id = 0 }: TableName): boolean {
    return this.#idsNeedingCopy?.has(id) ?? true;
  }

  /** A fingerprint of the catalog. It is much cheaper than a review, which is skipped while it stays the same. */
  async #readVersion(): Promise<string> {
    const unreviewed = this.#unreviewedTableCount;
    const sums = [...watchedRows, ...(hasSchemaPublications(this.database) ? ['pg_publication_namespace'] : [])].map(
      (rows) => `(select sum(hashtext(xmin::text)) from ${rows})`,
    );
    const query = `select ${sums.join()}, rolsuper, rolbypassrls from pg_roles where rolname = current_user`;
    return JSON.stringify([unreviewed, await this.database.query(query)]);
  }
}
