/**
 * The SQL that the outbox runs on its pool. No statement leaves state in its session, so they work behind a pooler in transaction mode. All results are
 * text, because the application may have replaced the type parsers of its pool.
 */
import { type Clock, messageOf } from '@ottla/base';
import { type ClientPlatform, InvalidStateError, RequestFailedError, TimedOutError } from '@ottla/client-core';
import { batchBytesMax, batchRowsMax, errorLengthMax, recreateMs, retrySeconds, stuckSeconds } from './limits.ts';
import type { OutboxSettings } from './options.ts';
import { PoolQueries } from './pool-queries.ts';
import { customIdText, type Row, type RowId } from './row.ts';
import { explained } from './sql-errors.ts';

/** Tells a database from all others that run at the same time, also from its copies. */
export interface Database {
  readonly database: string;
  /** The start time of its server. Null stands for any server. */
  readonly server: string | null;
}

export interface TableIdentity {
  /** Differs between databases, also if one is the template of the other, and after the tables were created again. */
  readonly id: string;
  /** The database and the schema, for people. */
  readonly name: string;
  /** The start time of the server. Nothing else differs in a copy from a disk snapshot. */
  readonly server: string;
}

/** Selects the rows of the jobs with one `customId`. */
export interface JobName {
  readonly topic: string;
  readonly customId: string;
}

/** The rows in the table. */
export interface Backlog {
  /** Rows that a relay can publish, and the age of the oldest one. */
  readonly waiting: number;
  readonly oldestSeconds: number;
  readonly rejected: number;
  /** The error of one of the rejected rows. */
  readonly rejection: string | undefined;
  /** Rows behind a rejected one with their key. */
  readonly blocked: number;
  /** Rows that were added for another cluster, whose relay does not take them. */
  readonly abandoned: number;
}

/** Creates the tables if they are missing. */
function tablesSql(schema: string): string {
  return `create table if not exists "${schema}".outbox (
  seq bigint generated always as identity primary key,
  id uuid not null default gen_random_uuid(),
  added_at timestamptz not null default clock_timestamp(),
  cluster text,
  topic text not null,
  key bytea,
  value bytea,
  options text not null,
  error text,
  retry_at timestamptz
) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = false);
create index if not exists outbox_rejected on "${schema}".outbox (md5(key)) where error is not null;
create table if not exists "${schema}".outbox_identity (
  single boolean primary key default true check (single),
  id uuid not null default gen_random_uuid()
);`;
}

const identityIdSql = 'left(md5(i.id::text || current_database()), 16)';
/** The start time of the server, as text. */
export const serverSql = "to_char(pg_postmaster_start_time() at time zone 'UTC', 'YYYYMMDDHH24MISSUS')";
/** `$1` is the cluster. A process that has not reached its cluster yet adds rows without one. */
const isOurs = '(o.cluster = $1 or o.cluster is null)';
const hasIds = 'seq = any($1::bigint[]) and id = any($2::uuid[])';

export class OutboxTable {
  readonly #settings: OutboxSettings;
  readonly #clock: Clock;
  readonly #queries: PoolQueries;
  readonly #rows: string;
  readonly #identity: string;
  /** SQL for the first identity row, as `i`. A restore while 0.7.0 runs can leave several, and a join with all would repeat each job. */
  readonly #firstIdentity: string;
  /** An SQL condition: an earlier row with the topic and key of the row `o` was rejected, so `o` must wait. */
  readonly #isBlocked: string;
  /** The earliest time to create missing tables: at once at the start, later if they were dropped. Undefined while they exist. */
  #createAtMs: number | undefined = -Infinity;

  constructor(settings: OutboxSettings, { clock, timers }: ClientPlatform) {
    this.#settings = settings;
    this.#clock = clock;
    this.#queries = new PoolQueries(settings, timers);
    this.#rows = `"${settings.schema}".outbox`;
    this.#identity = `"${settings.schema}".outbox_identity`;
    this.#firstIdentity = `(select id, ctid as position from ${this.#identity} order by ctid limit 1) i`;
    this.#isBlocked = `exists (select from ${this.#rows} r where r.error is not null and md5(r.key) = md5(o.key)
      and r.key = o.key and r.topic = o.topic and r.cluster = o.cluster and r.seq < o.seq)`;
  }

  /** Creates what is missing, and checks the privileges of the pool's user. */
  async open(): Promise<TableIdentity> {
    const { schema, relay } = this.#settings;
    const [found] = await this.#query<{ tables: string; schemas: string }>(
      `select (select count(*) from pg_tables where schemaname = $1 and tablename in ('outbox', 'outbox_identity'))::text as tables,
        (select count(*) from pg_namespace where nspname = $1)::text as schemas`,
      [schema],
    );
    if (found?.tables !== '2') await this.#create(found?.schemas === '1');
    this.#createAtMs = undefined;
    // This statement changes no row. It fails if the user may not delete or update.
    if (relay)
      await this.#query(
        `with d as (delete from ${this.#rows} where false) update ${this.#rows} set error = null where false`,
      );
    const identity = (await this.identity()) ?? (await this.#createIdentity());
    if (relay)
      await this.#query(`delete from ${this.#identity} where ctid <> (select position from ${this.#firstIdentity})`);
    return identity;
  }

  async identity(): Promise<TableIdentity | undefined> {
    const [identity] = await this.#query<TableIdentity>(
      `select ${identityIdSql} as id, current_database() || '.${this.#settings.schema}' as name, ${serverSql} as server
      from ${this.#firstIdentity}`,
    );
    return identity;
  }

  /** Resolves with false if the identity or the server has changed meanwhile. */
  async replaceIdentity({ id, server }: TableIdentity): Promise<boolean> {
    const changed = await this.#query(
      `update ${this.#identity} i set id = default where ${identityIdSql} = $1 and ${serverSql} = $2 returning id`,
      [id, server],
    );
    return changed.length > 0;
  }

  /** A proxy may send this query to a replica, and the application's transactions to the primary. So a replica gives no server. */
  async database(): Promise<Database> {
    const [database] = await this.#query<Database>(
      `select current_database()::text as database, case when not pg_is_in_recovery() then ${serverSql} end as server`,
    );
    return database as Database;
  }

  /** Whether an open transaction has written to the table. Its rows are invisible until it commits, but its lock is not. */
  async hasUncommittedRows(): Promise<boolean> {
    const locks = await this.#query(
      `select from pg_locks where relation = '${this.#rows}'::regclass and mode = 'RowExclusiveLock'
        and database = (select oid from pg_database where datname = current_database()) limit 1`,
    );
    return locks.length > 0;
  }

  /** The next rows to publish, in their order. There is no cursor, because a row with a low number may commit late. */
  async next(identity: TableIdentity, cluster: string): Promise<Row[]> {
    const found = await this.#query<Row & { outbox: string; server: string; cluster: string | null }>(
      `select ${identityIdSql} as outbox, ${serverSql} as server, b.seq::text, b.id::text, b.cluster, b.topic, b.options, b.error,
        encode(b.key, 'base64') as key, encode(b.value, 'base64') as value
      from ${this.#firstIdentity} left join (
        select *, sum(bytes) over (order by seq) - bytes as bytes_before from (
          select *, coalesce(length(key), 0) + coalesce(length(value), 0) + octet_length(options) as bytes
          from ${this.#rows} o
          where ${isOurs} and (retry_at is null or retry_at <= now()) and not ${this.#isBlocked}
          order by seq limit ${batchRowsMax}
        ) first
      ) b on b.bytes_before < ${batchBytesMax}
      order by b.seq`,
      [cluster],
    );
    // Stop if the identity has changed: a process that started since then takes another lock, and would publish the same rows.
    if (found[0]?.outbox !== identity.id)
      throw new InvalidStateError(`the tables of outbox ${identity.name} were emptied or created again`);
    if (found[0].server !== identity.server)
      throw new InvalidStateError(`the database of outbox ${identity.name} has restarted, so its relay starts again`);
    const rows = found.filter(({ seq }) => (seq as string | null) !== null);
    if (rows.every((row) => row.cluster !== null)) return rows;
    // Claim the rows that have no cluster yet, so that the relays of two clusters do not both publish them.
    await this.#query(`update ${this.#rows} set cluster = $1 where cluster is null`, [cluster]);
    return this.next(identity, cluster);
  }

  /** Resolves when the rows are gone for good. With `synchronous_commit=off`, a crash of the database would bring them back. */
  async delete(rows: readonly RowId[]): Promise<void> {
    if (rows.length === 0) return;
    const [result] = await this.#query<{ deleted: string }>(
      `with d as (delete from ${this.#rows} where ${hasIds} returning 1)
      select count(*)::text as deleted,
        case when current_setting('synchronous_commit') = 'off' then set_config('synchronous_commit', 'on', true) end
      from d`,
      idsOf(rows),
    );
    if (Number(result?.deleted) === rows.length) return;
    const left = await this.#query(`select from ${this.#rows} where ${hasIds}`, idsOf(rows));
    if (left.length > 0) throw this.#hiddenRows();
  }

  /** Sets the rows aside until their next attempt. */
  async reject(rows: readonly RowId[], error: string): Promise<void> {
    await this.#query(
      `update ${this.#rows} set error = $3, retry_at = now() +
        least(greatest(now() - added_at, interval '${retrySeconds.least} s'), interval '${retrySeconds.most} s')
      where ${hasIds}`,
      [...idsOf(rows), error.slice(0, errorLengthMax).replaceAll('\0', '')],
    );
  }

  /** The number of the last committed row, or 0. */
  async lastSeq(): Promise<string> {
    const [row] = await this.#query<{ seq: string }>(`select coalesce(max(seq), 0)::text as seq from ${this.#rows}`);
    return row?.seq ?? '0';
  }

  /** Counts all rows, or those up to a number, or only those of a job. */
  async backlog(cluster: string | undefined, lastSeq?: string, job?: JobName): Promise<Backlog> {
    const states = await this.#query<{ state: string; count: string; seconds: string; error: string | null }>(
      `select state, count(*)::text, extract(epoch from now() - min(added_at))::text as seconds, min(error) as error
      from (
        select added_at, error, case
          when o.cluster <> $1 then case when added_at < now() - interval '${stuckSeconds} s' then 'abandoned' end
          when error is not null then 'rejected'
          when ${this.#isBlocked} then 'blocked'
          else 'waiting' end as state
        from ${this.#rows} o where ($2::bigint is null or seq <= $2) and ($3::text is null or topic = $3 and strpos(options, $4) > 0)
      ) states group by state`,
      [cluster ?? null, lastSeq ?? null, job?.topic ?? null, job === undefined ? null : customIdText(job.customId)],
    );
    const of = (name: string) => states.find(({ state }) => state === name);
    const count = (name: string): number => Number(of(name)?.count ?? 0);
    return {
      waiting: count('waiting'),
      oldestSeconds: Math.max(0, Math.floor(Number(of('waiting')?.seconds ?? 0))),
      rejected: count('rejected'),
      rejection: of('rejected')?.error ?? undefined,
      blocked: count('blocked'),
      abandoned: count('abandoned'),
    };
  }

  async #create(hasSchema: boolean): Promise<void> {
    const { schema, createTables } = this.#settings;
    // Even with "if not exists", this statement needs a privilege on the whole database.
    const sql = (hasSchema ? '' : `create schema if not exists "${schema}";\n`) + tablesSql(schema);
    const missing = (reason: string, cause?: unknown): Error =>
      new RequestFailedError(`the table ${schema}.outbox is missing, and ${reason}; run this in a migration:\n${sql}`, {
        cause,
      });
    if (!createTables) throw missing('createTables is false');
    this.#createAtMs ??= this.#clock.monotonicMs() + recreateMs;
    if (this.#clock.monotonicMs() < this.#createAtMs)
      throw new InvalidStateError(
        `the table ${schema}.outbox was dropped; it is created again after ${recreateMs} ms, unless it has come back by then`,
      );
    // One query is one transaction. Without the lock, processes that start together fail on a unique index of the catalog.
    await this.#query(`select pg_advisory_xact_lock(hashtext('ottla-outbox')); ${sql}`).catch((error: unknown) => {
      const { cause } = error as Error;
      throw missing(`it cannot be created (${messageOf(cause ?? error)})`, cause);
    });
  }

  /** `pg_restore` creates the table, then its row, and then its primary key. Naming that key makes the insert fail until then. */
  async #createIdentity(): Promise<TableIdentity> {
    try {
      await this.#query(`insert into ${this.#identity} default values on conflict (single) do nothing`);
    } catch (error) {
      if ((error as { cause?: { code?: unknown } }).cause?.code !== '42P10') throw error;
      throw new InvalidStateError(
        `the table ${this.#identity} is empty and has no primary key, as during a restore; if none is running, run: alter table ${this.#identity} add primary key (single)`,
      );
    }
    const identity = await this.identity();
    if (identity === undefined) throw this.#hiddenRows();
    return identity;
  }

  async #query<Result>(text: string, values?: unknown[]): Promise<Result[]> {
    try {
      return (await this.#queries.run(text, values)) as Result[];
    } catch (cause) {
      if (cause instanceof TimedOutError) throw cause;
      // A refused connection to a host with several addresses is an AggregateError without a message.
      const reason = messageOf(cause) || String((cause as { code?: unknown }).code);
      const message = `a query of ${this.#settings.schema}.outbox failed: ${reason}`;
      throw explained(cause, this.#settings.schema) ?? new RequestFailedError(message, { cause });
    }
  }

  #hiddenRows(): Error {
    return new InvalidStateError(
      `rows in schema ${this.#settings.schema} cannot be read or deleted; remove row-level security and triggers from the tables of the outbox`,
    );
  }
}

function idsOf(rows: readonly RowId[]): [string[], string[]] {
  return [rows.map(({ seq }) => seq), rows.map(({ id }) => id)];
}
