/** Queries PostgreSQL tables while the source follows the log, without waiting for other tables or other databases. */
import { ConnectConfigError } from '@ottla/connect';
import { bytesOf, codeOf, fullName, quoteTable, type Raw, type TableName } from '../database.ts';
import { recentTransactionsMax } from '../limits.ts';
import type { SnapshotPoint, TableAccess } from '../source/change-log.ts';
import type { Copies } from './copies.ts';
import type { Postgres } from './database.ts';
import { parseLsn } from './pgoutput.ts';
import { obstacleOf } from './row-security.ts';

/** The transactions that write these tables, with virtual and real ids. In older versions, `PREPARE` changes the virtual one. */
const writersQuery = `with locks as materialized (select * from pg_locks where granted)
  select l.virtualtransaction, own.transactionid from locks l
  left join locks own on own.virtualtransaction = l.virtualtransaction and own.locktype = 'transactionid' and own.mode = 'ExclusiveLock'
  join pg_class c on c.oid in (l.relation, pg_partition_root(l.relation)) join pg_namespace n on n.oid = relnamespace
  where l.mode = 'RowExclusiveLock' and l.database = (select oid from pg_database where datname = current_database())
    and nspname || '.' || relname = any($1)`;
const runningQuery = `select from pg_locks where mode = 'ExclusiveLock' and granted and coalesce(transactionid::text, virtualxid) = any($1)`;
const rewrittenQuery = `select from pg_class where relfilenode <> pg_relation_filenode(oid)
  and oid = any(array(select relid::oid from pg_partition_tree($1::regclass)) || $1::regclass::oid)`;
/** Turns the server's timeouts off, because a scan pauses for as long as the cluster accepts no records. */
const withoutTimeouts = 'set local statement_timeout = 0; set local idle_in_transaction_session_timeout = 0';
export const beginReading: string = `begin isolation level repeatable read read only; ${withoutTimeouts}`;

export class PostgresAccess implements TableAccess {
  /** A standby shows neither the locks nor the running transactions of its primary. */
  isStandby = false;
  readonly #database: Postgres;
  readonly #catalog: { readonly database: Postgres };
  readonly #copies: Copies;
  /** The ids of the last transactions that were read from the log. */
  #recent: number[] = [];

  constructor(database: Postgres, catalog: { readonly database: Postgres }, copies: Copies) {
    this.#database = database;
    this.#catalog = catalog;
    this.#copies = copies;
  }

  sawTransaction(id: number): void {
    if (this.#recent.push(id) > 2 * recentTransactionsMax) this.#recent.splice(0, recentTransactionsMax);
  }

  obstacleOf(table: TableName): Promise<string | undefined> {
    return obstacleOf(this.#database, table);
  }

  async readCurrent(text: string, values: readonly Raw[], bytesMax: number = Infinity): Promise<Raw[][] | undefined> {
    if (!(await this.#seesLog())) return undefined;
    const rows = await this.#database.scan({ text, values }, Infinity).collect(bytesOf, bytesMax);
    await this.#copies.note();
    return rows;
  }

  /** Runs `work` under a lock that keeps the table's columns and policies as they are. Undefined if a migration has locked it. */
  async unlessLocked<Result>(table: TableName, work: () => Promise<Result>): Promise<Result | undefined> {
    const lock = await this.#tryLock(`begin isolation level read committed; ${withoutTimeouts}`, table);
    if (lock === 'taken') return work().finally(() => this.#database.query('rollback'));
    return lock === 'busy' ? undefined : work();
  }

  async awaitWriters(tables: readonly TableName[]): Promise<() => Promise<boolean>> {
    const database = this.#database;
    if (this.isStandby) {
      const [[next = null] = []] = await database.query('select txid_snapshot_xmax(txid_current_snapshot())');
      const ended = 'select where txid_snapshot_xmin(txid_current_snapshot()) >= $1';
      return async () => (await database.query(ended, [next])).length > 0;
    }
    let ids = (await database.query(writersQuery, [tables.map(fullName)])).flat();
    return async () => {
      if (ids.length > 0 && (await database.query(runningQuery, [ids])).length === 0) ids = [];
      return ids.length === 0;
    };
  }

  /** See `ChangeLog.tryBeginSnapshot`. `LOCK` precedes the snapshot, so no migration comes between the two. */
  async tryBeginSnapshot(table: TableName): Promise<SnapshotPoint | undefined> {
    if (!(await this.#seesLog()) || (await this.#tryLock(beginReading, table)) !== 'taken') return undefined;
    return this.takeSnapshot();
  }

  /**
   * The first query of a transaction. A new slot would give an exact position in the log, but it waits for the open transactions of all
   * databases. So the position is read just after the snapshot, and the ids tell which transactions before it the snapshot lacks.
   */
  async takeSnapshot(): Promise<SnapshotPoint> {
    const [[snapshot, lsn] = []] = await this.#database.query(
      'select txid_current_snapshot(), pg_current_wal_insert_lsn()',
    );
    await this.#database.query('savepoint unlocked');
    const ids = (String(snapshot).match(/\d+/g) ?? []).map((id) => Number(BigInt.asUintN(32, BigInt(id))));
    const at = parseLsn(String(lsn));
    const { at: flushedAt, timeMs } = await this.#copies.note();
    const later = flushedAt < at && { later: { at: String(flushedAt), timeMs } };
    return { at, unseen: { from: ids[1] ?? 0, ids: ids.slice(2), ...later } };
  }

  /** Locks the snapshot's next table. It first unlocks the previous one, because the server has room for only some thousand locks. */
  async enter(table: TableName): Promise<void> {
    const quoted = quoteTable(this.#database, table);
    await this.#database.query(`rollback to savepoint unlocked; lock table ${quoted} in access share mode`);
    // A table that `ALTER TABLE` has rewritten appears empty to an older snapshot.
    if ((await this.#database.query(rewrittenQuery, [quoted])).length > 0)
      throw new Error(`${fullName(table)} was rewritten during the snapshot. The task continues with a new snapshot.`);
    if ((await this.#database.query('select where row_security_active($1::regclass)', [quoted])).length === 0) return;
    // The present policies apply, and the snapshot shows the older ones.
    const obstacle = await obstacleOf(this.#catalog.database, table);
    if (obstacle !== undefined) throw new ConnectConfigError(obstacle);
  }

  /** Whether queries see these transactions. One is logged before it is visible, and holds the lock on its id until then. */
  async sees(ids: readonly number[]): Promise<boolean> {
    return ids.length === 0 || (await this.#database.query(runningQuery, [[...ids]])).length === 0;
  }

  async #seesLog(): Promise<boolean> {
    if (!(await this.sees(this.#recent))) return false;
    this.#recent = [];
    return true;
  }

  /** The transaction stays open only if the lock is `taken`. It is `refused` if the table is gone, or the user lacks a right. */
  async #tryLock(begin: string, table: TableName): Promise<'taken' | 'busy' | 'refused'> {
    try {
      await this.#database.query(
        `${begin}; lock table ${quoteTable(this.#database, table)} in access share mode nowait`,
      );
      return 'taken';
    } catch (error) {
      if (!['55P03', '42P01', '3F000', '42501', '42809'].includes(codeOf(error))) throw error;
      await this.#database.query('rollback');
      return codeOf(error) === '55P03' ? 'busy' : 'refused';
    }
  }
}
