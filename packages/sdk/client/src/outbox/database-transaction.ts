/**
 * Runs an insert in the transaction of a database library. It imports none of them, so it recognizes them by their methods. The statement
 * has one text parameter, because the libraries differ in arrays and JSON.
 *
 * Only the database knows whether a transaction is open. A library still says so while its rollback is in flight, and an insert behind
 * that rollback would commit by itself.
 */
import { InvalidOptionError, shown } from '@ottla/client-core';
import { insertBehindSavepoint, isPlainPgClient } from './pg-insert.ts';

export interface Statement {
  /** An `insert … select` to which a `where` clause can be appended. */
  readonly text: string;
  readonly parameter: string;
  /** The number of rows that it inserts. */
  readonly rowCount: number;
}

type Method = 'query' | 'execute' | 'executeQuery' | '$executeRawUnsafe' | 'raw' | 'unsafe';
type Handle = Readonly<Record<Method, (...values: unknown[]) => PromiseLike<unknown>>>;

interface Library {
  readonly methods: readonly string[];
  /** What the user should pass. */
  readonly transaction: string;
  /** A pool is rejected without a statement, because the caller's transaction may hold its last connection. */
  isPool?(db: Readonly<Record<string, unknown>>): boolean;
  run(db: Handle, text: string, values: readonly string[]): PromiseLike<unknown>;
}

interface PrismaRaw {
  sql(parts: readonly string[], ...values: string[]): { affectedCount(): { build(): object } };
}

const query: Library['run'] = (db, text, values) => db.query(text, values);

/** The first one whose methods exist is chosen. */
const libraries: Readonly<Record<string, Library>> = {
  Prisma: {
    methods: ['$executeRawUnsafe'],
    isPool: (db) => db['$connect'] !== undefined,
    transaction: 'tx from prisma.$transaction(async (tx) => …)',
    run: (db, text, values) => db.$executeRawUnsafe(text, ...values),
  },
  'Prisma 8': {
    methods: ['execute', 'query', 'prepare'],
    transaction: 'tx from db.transaction(async (tx) => …)',
    run: (db, text, values) =>
      db.execute(
        (db.raw as unknown as PrismaRaw)
          .sql(text.split('$1'), ...values)
          .affectedCount()
          .build(),
      ),
  },
  Kysely: {
    methods: ['executeQuery', 'selectFrom'],
    isPool: (db) => db['isTransaction'] !== true,
    transaction: 'trx from db.transaction().execute(async (trx) => …)',
    run: (db, sql, parameters) => {
      const node = { kind: 'RawNode', sqlFragments: [sql], parameters: [] };
      return db.executeQuery({ sql, parameters, query: node, queryId: { queryId: 'ottla-outbox' } });
    },
  },
  Drizzle: {
    methods: ['execute', 'select'],
    isPool: (db) => db['rollback'] === undefined,
    transaction: 'tx from db.transaction(async (tx) => …)',
    run: (db, sql, params) => db.execute({ getSQL: () => ({ toQuery: () => ({ sql, params }) }) }),
  },
  Knex: {
    methods: ['raw', 'select'],
    transaction: 'trx from knex.transaction(async (trx) => …)',
    run: (db, text, values) => db.raw(text.replace('$1', '?'), values),
  },
  'postgres.js': {
    methods: ['unsafe'],
    transaction: 'tx from sql.begin(async (tx) => …)',
    run: (db, text, values) => db.unsafe(text, values),
  },
  TypeORM: {
    methods: ['query', 'getRepository'],
    transaction: 'manager from dataSource.transaction(async (manager) => …)',
    run: query,
  },
  "TypeORM's query runner": {
    methods: ['query', 'startTransaction'],
    transaction: 'the query runner after await runner.startTransaction()',
    run: query,
  },
  'pg-promise': { methods: ['query', 'tx'], transaction: 't from db.tx(async (t) => …)', run: query },
  pg: {
    methods: ['query', 'connect'],
    isPool: (db) => db['totalCount'] !== undefined,
    transaction: "the client from pool.connect(), after await client.query('begin')",
    run: query,
  },
};

/** Rejects with an `InvalidOptionError`, and inserts nothing, unless `db` is an open transaction. */
export async function runInTransaction(db: unknown, statement: Statement): Promise<void> {
  const has = (method: string): boolean => typeof (db as Record<string, unknown> | null)?.[method] === 'function';
  const library = Object.values(libraries).find(({ methods }) => methods.every(has));
  if (library === undefined)
    throw new InvalidOptionError(
      `db is ${shown(db)}; it must be an open transaction, and not a promise of one. These libraries work: ${Object.keys(libraries).join(', ')}`,
    );
  const inserted = rowCountOf(await insert(library, db as Handle, statement));
  if (inserted === statement.rowCount) return;
  throw new InvalidOptionError(
    inserted === 0
      ? `db is not an open transaction, so nothing was added; pass ${library.transaction}, and await the call before the commit or rollback`
      : `db has not confirmed the insert into the outbox; roll the transaction back, and pass ${library.transaction}`,
  );
}

async function insert(library: Library, db: Handle, { text, parameter }: Statement): Promise<unknown> {
  if (library.isPool?.(db) === true) return 0;
  if (isPlainPgClient(db)) return insertBehindSavepoint(db, text, parameter);
  // A local setting reaches the next statement only in a transaction. Both are queued at once, so that no commit comes between them.
  const [, result] = await Promise.all([
    library.run(db, "select set_config('ottla.in_transaction', 'on', true)", []),
    library.run(db, `${text} where current_setting('ottla.in_transaction', true) = 'on' returning 1`, [parameter]),
  ]);
  return result;
}

/** A result is a count, the returned rows, or an object with one of them. */
function rowCountOf(result: unknown): number | undefined {
  if (typeof result === 'number') return result;
  if (Array.isArray(result)) return result.length;
  const { rowCount, affectedRows, rows } = (result ?? {}) as {
    rowCount?: number;
    affectedRows?: number;
    rows?: unknown[];
  };
  return rowCount ?? affectedRows ?? rows?.length;
}
