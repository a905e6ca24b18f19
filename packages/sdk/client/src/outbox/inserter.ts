/**
 * Inserts rows in the caller's transaction, but only if it is open, and in the database of the pool.
 *
 * Only the database knows whether a transaction is open. A library still says so while its rollback is in flight, and an insert behind
 * that rollback would commit by itself. So each insert has a condition that is false outside a transaction. The insert must also be queued
 * before `insert` returns, to precede the commit of a caller that does not wait.
 *
 * A single statement with parameters cannot tell a transaction without writes from no transaction. So the way depends on the library:
 *
 * - `pg` reports the server's transaction status, which goes into the parameter of one statement.
 * - Other libraries get two statements at once. The first marks the call in a setting of the transaction, and the second inserts if it
 *   finds that mark.
 * - If a commit could overtake the second statement, the first one already inserts, provided that the transaction has written before.
 * - If a commit can overtake even the first one, the caller must wait anyway. The second one then follows only if it is needed.
 */
import { messageOf, randomHex, ThrottledLog } from '@ottla/base';
import { type ClientPlatform, InvalidOptionError, TimedOutError, within } from '@ottla/client-core';
import { DatabaseTransaction } from './database-transaction.ts';
import { type Call, insertedOn, insertIfMarkedSql, insertOrMarkSql, insertResult, markSql } from './insert-sql.ts';
import { databaseCheckMsMax } from './limits.ts';
import type { NewRow } from './row.ts';
import { explained } from './sql-errors.ts';
import type { Database, OutboxTable } from './table.ts';

interface InserterParts {
  readonly table: OutboxTable;
  readonly schema: string;
  readonly platform: ClientPlatform;
}

export class Inserter {
  readonly #parts: InserterParts;
  readonly #insertOrMarkSql: string;
  readonly #insertIfMarkedSql: string;
  readonly #skippedChecks: ThrottledLog;
  /** The database of the pool when it was last asked. A restart, a failover or a move outdates it. */
  #database: Database;
  /** Set until the pool has responded, so that only the first calls wait for an exhausted pool. */
  #lookup: Promise<Database> | undefined;

  constructor(parts: InserterParts, database: Database) {
    this.#parts = parts;
    this.#database = database;
    this.#insertOrMarkSql = insertOrMarkSql(parts.schema);
    this.#insertIfMarkedSql = insertIfMarkedSql(parts.schema);
    this.#skippedChecks = new ThrottledLog(parts.platform.logger, parts.platform.clock);
  }

  /** Rejects with an `InvalidOptionError` unless `db` is an open transaction in the database of the pool. */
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
    if (call.rows.length === 0) return;
    let result = await this.#insertIfOpen(transaction, call);
    if (result === insertResult.inserted) return;
    if (result === insertResult.notOpen) throw transaction.notOpenError();
    // The transaction is elsewhere than expected, but the pool may be there too by now. After a restart or a failover only the server
    // differs. The rows are inserted then, because the commit may not wait for this check.
    const current = await this.#currentDatabase();
    if (result === insertResult.otherDatabase) {
      result = await transaction.run(this.#insertIfMarkedSql, JSON.stringify({ ...call, ...current }));
      if (result === insertResult.inserted) return;
      if (result === insertResult.notOpen) throw transaction.notOpenError();
    } else if (current.database === call.database && isNewServer(current, call, result)) return;
    const effect = result === insertResult.otherDatabase ? 'nothing was added' : 'roll it back';
    throw new InvalidOptionError(
      `db is a transaction in another database than the outbox, so ${effect}; the pool of the outbox is connected to the database ${current.database}, and its relay would never see the row. Give client.outbox a pool for the server and the database of the transaction. For several databases, use one client for each`,
    );
  }

  /** Chooses among the ways in this file's header, by the library of the transaction. Returns an `insertResult`. */
  async #insertIfOpen(transaction: DatabaseTransaction, call: Call): Promise<number> {
    const late = transaction.lateParameter((open) => JSON.stringify({ ...call, open }));
    if (late === undefined && transaction.commitOvertakes !== 'any') return this.#markAndInsert(transaction, call);
    const result = await transaction.run(this.#insertOrMarkSql, late ?? JSON.stringify(call));
    return result === insertResult.notOpen ? transaction.run(this.#insertIfMarkedSql, JSON.stringify(call)) : result;
  }

  /** Queues both statements without waiting in between. The result is that of the first, unless it has only marked the call. */
  async #markAndInsert(transaction: DatabaseTransaction, call: Call): Promise<number> {
    const parameter = JSON.stringify(call);
    const insertIfMarked = (): Promise<number> => transaction.run(this.#insertIfMarkedSql, parameter);
    const marking =
      transaction.commitOvertakes === 'second'
        ? transaction.run(this.#insertOrMarkSql, parameter)
        : transaction.run(markSql, call.id).then(() => insertResult.notOpen);
    const [first, second] = await Promise.allSettled([marking, insertIfMarked()]);
    if (first.status === 'rejected') throw first.reason;
    const combined = (result: number): number => (first.value === insertResult.notOpen ? result : first.value);
    if (second.status === 'fulfilled') return combined(second.value);
    // A driver may refuse a statement while another one runs, as `pg` 9 will. After an error of the database, this fails too.
    const result = await insertIfMarked().then(combined, () => insertResult.notOpen);
    if (result === insertResult.notOpen) throw second.reason;
    return result;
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

/** Whether the pool has left the expected server for the one that has returned `result`. */
function isNewServer({ server }: Database, expected: Database, result: number): boolean {
  return server === null || (server !== expected.server && insertedOn(server) === result);
}
