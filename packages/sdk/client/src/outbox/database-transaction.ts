/**
 * Runs one statement in the transaction of `pg`, Drizzle, Kysely or Prisma. It imports none of them, so it recognizes them by their
 * methods. The statement has one text parameter and no result, because the libraries differ in arrays, JSON and the shapes of results.
 */
import { InvalidOptionError, shown } from '@ottla/client-core';

interface PgClient {
  query(text: string, values?: unknown[]): Promise<{ readonly rowCount: number | null }>;
  /** `I` outside of a transaction. Older versions of `pg` do not have it. */
  getTransactionStatus?(): string | null;
  /** Only a pool has it. */
  readonly totalCount?: number;
}

interface DrizzleDatabase {
  execute(query: object): PromiseLike<unknown>;
  /** Only a transaction has it. */
  readonly rollback?: unknown;
  readonly session?: { readonly client?: Partial<PgClient> };
}

interface KyselyDatabase {
  executeQuery(query: object): Promise<unknown>;
  readonly isTransaction: boolean;
}

interface PrismaClient {
  $executeRawUnsafe(text: string, value: string): PromiseLike<unknown>;
  /** A transaction does not have it. */
  readonly $connect?: unknown;
}

export interface Statement {
  /** An `insert … select` to which a `where` clause can be appended. */
  readonly text: string;
  readonly parameter: string;
  /** The number of rows that it inserts. */
  readonly rowCount: number;
}

/** Throws an `InvalidOptionError` unless `db` is an open transaction. The statement would otherwise commit by itself. */
export function runInTransaction(db: unknown, statement: Statement): PromiseLike<unknown> {
  const has = (method: string): boolean => typeof (db as Record<string, unknown> | null)?.[method] === 'function';
  if (has('$executeRawUnsafe')) return inPrisma(db as PrismaClient, statement);
  if (has('executeQuery') && has('selectFrom')) return inKysely(db as KyselyDatabase, statement);
  if (has('execute') && has('select')) return inDrizzle(db as DrizzleDatabase, statement);
  if (has('query') && has('connect')) return inPg(db as PgClient, statement);
  throw new InvalidOptionError(
    `db is ${shown(db)}; it must be an open transaction of pg, Drizzle, Kysely or Prisma, and not a promise of one`,
  );
}

async function inPg(client: PgClient, { text, parameter, rowCount }: Statement): Promise<unknown> {
  const advice = "pass the client from pool.connect(), after await client.query('begin')";
  if (client.totalCount !== undefined) throw noTransaction('a pool', advice);
  if (client.getTransactionStatus !== undefined) {
    if ((client.getTransactionStatus() ?? 'I') === 'I') throw noTransaction('an idle connection', advice);
    return client.query(text, [parameter]);
  }
  // A local setting reaches the next statement only in a transaction. Both are queued at once, because the insert would commit by
  // itself if the caller's rollback came between them.
  const [, inserted] = await Promise.all([
    client.query("select set_config('ottla.in_transaction', 'on', true)"),
    client.query(`${text} where current_setting('ottla.in_transaction', true) = 'on'`, [parameter]),
  ]);
  if (rowCount > 0 && inserted.rowCount === 0) throw noTransaction('an idle connection', advice);
  return inserted;
}

function inDrizzle(db: DrizzleDatabase, { text, parameter }: Statement): PromiseLike<unknown> {
  const advice = 'pass tx from db.transaction(async (tx) => …), and await the call inside that function';
  if (db.rollback === undefined) throw noTransaction('the database of Drizzle', advice);
  // Drizzle would run the statement on the connection that it has returned to the pool.
  if (db.session?.client?.getTransactionStatus?.() === 'I') throw noTransaction('a finished transaction', advice);
  return db.execute({ getSQL: () => ({ toQuery: () => ({ sql: text, params: [parameter] }) }) });
}

function inKysely(db: KyselyDatabase, { text, parameter }: Statement): Promise<unknown> {
  if (!db.isTransaction)
    throw noTransaction('the database of Kysely', 'pass trx from db.transaction().execute(async (trx) => …)');
  const query = { kind: 'RawNode', sqlFragments: [text], parameters: [] };
  return db.executeQuery({ sql: text, parameters: [parameter], query, queryId: { queryId: 'ottla-outbox' } });
}

function inPrisma(db: PrismaClient, { text, parameter }: Statement): PromiseLike<unknown> {
  if (db.$connect !== undefined)
    throw noTransaction('the client of Prisma', 'pass tx from prisma.$transaction(async (tx) => …)');
  return db.$executeRawUnsafe(text, parameter);
}

function noTransaction(what: string, advice: string): InvalidOptionError {
  return new InvalidOptionError(`db is ${what}, not an open transaction, so nothing was added; ${advice}`);
}
