/**
 * Inserts rows in the caller's transaction, but only if it is open, and in the database of the pool.
 *
 * Only the database knows whether a transaction is open. A library still says so while its rollback is in flight, and an insert behind
 * that rollback would commit by itself. So each insert has a condition that is false outside a transaction:
 *
 * 1. The first statement inserts if the transaction has an id, which it gets with its first write. That is the usual case. Otherwise
 *    the statement adds the id of the call to a setting that lasts until the end of the transaction.
 * 2. The second statement inserts if it finds the call in that setting. It inserts nothing after a rollback, even if the pool has given
 *    the connection to another transaction.
 *
 * The first statement is queued before `insert` returns, and each later one after the result of the previous one.
 */
import { messageOf, randomHex, ThrottledLog } from '@ottla/base';
import { type ClientPlatform, InvalidOptionError, TimedOutError, within } from '@ottla/client-core';
import { DatabaseTransaction } from './database-transaction.ts';
import { databaseCheckMsMax } from './limits.ts';
import type { NewRow } from './row.ts';
import { explained } from './sql-errors.ts';
import { type Database, type OutboxTable, serverSql } from './table.ts';

/** The only parameter of the statements. */
interface Call extends Database {
  readonly id: string;
  readonly rows: readonly (NewRow & { readonly cluster: string | undefined })[];
}

interface InserterParts {
  readonly table: OutboxTable;
  readonly schema: string;
  readonly platform: ClientPlatform;
}

const setting = 'ottla.pending_calls';
const pendingCalls = `coalesce(current_setting('${setting}', true), '')`;
const isInDatabase = `database = current_database() and (server is null or server = ${serverSql})`;

/** A call must not overtake an earlier one that still needs its second statement. */
const firstCondition = `case
  when ${isInDatabase} and pg_current_xact_id_if_assigned() is not null and ${pendingCalls} = '' then true
  else set_config('${setting}', ${pendingCalls} || id, true) is null end`;
const secondCondition = `case
  when ${isInDatabase} and strpos(${pendingCalls}, id) > 0
  then set_config('${setting}', replace(${pendingCalls}, id, ''), true) is not null end`;
const isPendingSql = `select 1 where strpos(${pendingCalls}, $1::text) > 0`;

export class Inserter {
  readonly #parts: InserterParts;
  readonly #firstSql: string;
  readonly #secondSql: string;
  readonly #skippedChecks: ThrottledLog;
  /** The database of the pool when it was last asked. A restart, a failover or a move outdates it. */
  #database: Database;
  /** Set until the pool has responded, so that only the first calls wait for an exhausted pool. */
  #lookup: Promise<Database> | undefined;

  constructor(parts: InserterParts, database: Database) {
    this.#parts = parts;
    this.#database = database;
    this.#firstSql = insertSql(parts.schema, firstCondition);
    this.#secondSql = insertSql(parts.schema, secondCondition);
    this.#skippedChecks = new ThrottledLog(parts.platform.logger, parts.platform.clock);
  }

  /** Rejects with an `InvalidOptionError`, and inserts nothing, unless `db` is an open transaction in the database of the pool. */
  async insert(db: unknown, rows: readonly NewRow[], cluster: string | undefined): Promise<void> {
    const { platform, schema } = this.#parts;
    const { database, server } = this.#database;
    const call = {
      id: randomHex(platform.randomness),
      database,
      server,
      rows: rows.map((row) => ({ ...row, cluster })),
    };
    try {
      await this.#insert(new DatabaseTransaction(db), call);
    } catch (error) {
      // Other errors stay as they are, because applications retry a transaction after codes such as 40001.
      throw explained(error, schema) ?? error;
    }
  }

  async #insert(transaction: DatabaseTransaction, call: Call): Promise<void> {
    const inserts = (text: string, parameter: string): Promise<boolean> =>
      transaction.returnsRows(text, parameter, call.rows.length);
    const throwIfEnded = async (): Promise<void> => {
      if (!(await transaction.returnsRows(isPendingSql, call.id, 1))) throw transaction.notOpenError();
    };
    const parameter = JSON.stringify(call);
    if (await inserts(this.#firstSql, parameter)) return;
    if (await inserts(this.#secondSql, parameter)) return;
    await throwIfEnded();
    // The transaction is in another database than expected, but the pool may be there too by now.
    const current = await this.#currentDatabase();
    if (await inserts(this.#secondSql, JSON.stringify({ ...call, ...current }))) return;
    await throwIfEnded();
    throw new InvalidOptionError(
      `db is a transaction in another database than the outbox, so nothing was added; the pool of the outbox is connected to the database ${current.database}, and its relay would never see the row. Give client.outbox a pool for the server and the database of the transaction. For several databases, use one client for each`,
    );
  }

  /** The caller's transaction may hold the last connection of the pool. If the pool does not respond, any server is accepted. */
  async #currentDatabase(): Promise<Database> {
    try {
      this.#lookup ??= this.#askPool();
      return await this.#lookup;
    } catch (error) {
      const { database } = this.#database;
      this.#skippedChecks.warn('server', 'outbox.check.skipped', {
        outbox: `${database}.${this.#parts.schema}`,
        error: messageOf(error),
        advice: `this is harmless after a restart of the database; the row is added if its transaction is in a database named ${database}, on any server`,
      });
      return { database, server: null };
    }
  }

  #askPool(): Promise<Database> {
    const { table, platform } = this.#parts;
    const response = table
      .database()
      .then((database) => (this.#database = database))
      .finally(() => {
        this.#lookup = undefined;
      });
    return within(platform.timers, databaseCheckMsMax, response, () => {
      throw new TimedOutError(`the pool has not responded within ${databaseCheckMsMax} ms`);
    });
  }
}

/** The condition is evaluated once, before the first row gives the transaction an id. */
function insertSql(schema: string, condition: string): string {
  return `insert into "${schema}".outbox (cluster, topic, key, value, options)
    with call as materialized (
      select rows, ${condition} as may_insert
      from json_to_record($1::text::json) as given (id text, database text, server text, rows json)
    )
    select cluster, topic, decode(key, 'base64'), decode(value, 'base64'), options
    from call, json_to_recordset(rows) as given (cluster text, topic text, key text, value text, options text)
    where may_insert returning 1`;
}
