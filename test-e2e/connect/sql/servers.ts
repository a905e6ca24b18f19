/** PostgreSQL, MariaDB and MySQL behind one interface. A "schema" is a database in the last two. */
import { findMariaDb, findMySql, MySql } from '../../support/programs/mysql.ts';
import { findPostgres, Postgres, type Session } from '../../support/programs/postgres.ts';
import type { Found } from '../../support/requirements.ts';

export type System = 'postgres' | 'mariadb' | 'mysql';
export type Config = Readonly<Record<string, string>>;
export type Row = Record<string, unknown>;

export class Server {
  readonly system: System;
  readonly process: Postgres | MySql;
  readonly isPostgres: boolean;

  readonly #session: Session | undefined;

  constructor(system: System, process: Postgres | MySql, session?: Session) {
    this.#session = session;
    this.system = system;
    this.process = process;
    this.isPostgres = system === 'postgres';
  }

  /** Several statements may be given if none returns rows. */
  run(text: string): Promise<Row[]> {
    return (this.#session ?? this.process).query<Row>(text);
  }

  /** The same server, whose `run` keeps one connection if a new one would cost a process. */
  async session(): Promise<{ readonly server: Server } & AsyncDisposable> {
    const session = this.process instanceof Postgres ? await this.process.session() : undefined;
    return {
      server: new Server(this.system, this.process, session),
      [Symbol.asyncDispose]: async () => session?.close(),
    };
  }

  quote(name: string): string {
    const mark = this.isPostgres ? '"' : '`';
    return mark + name.replaceAll(mark, mark + mark) + mark;
  }

  literal(text: string): string {
    return `'${(this.isPostgres ? text : text.replaceAll('\\', '\\\\')).replaceAll("'", "''")}'`;
  }

  /** A table for `FROM` whose column `n` has the numbers from `first` to `last`. */
  numbers(first: number, last: number): string {
    if (this.isPostgres) return `generate_series(${first}, ${last}) n`;
    if (this.system === 'mariadb') return `(select seq n from mysql.seq_${first}_to_${last}) numbers`;
    const digit = `(${Array.from({ length: 10 }, (_, index) => `select ${index} d`).join(' union all ')})`;
    const powers = Array.from(String(last - first), (_, power) => power);
    const sum = powers.map((power) => `p${power}.d * ${10 ** power}`).join(' + ');
    return `(select ${first} + ${sum} n from ${powers.map((power) => `${digit} p${power}`).join()} having n <= ${last}) numbers`;
  }

  /** The config of a change source for all tables of a schema. */
  source(schema: string): Config {
    return {
      ...{ 'database.hostname': '127.0.0.1', 'database.port': String(this.process.port) },
      ...{ 'topic.prefix': 'db', 'table.include.list': `${schema}\\..*` },
      ...(this.isPostgres
        ? { 'database.user': 'postgres', 'database.dbname': 'postgres' }
        : { 'database.user': 'root', 'accept.unlogged.cascades': 'true' }),
    };
  }

  get sourceName(): string {
    return this.isPostgres ? 'postgres-source' : 'mysql-source';
  }

  /** The connection of a sink or of a polling source. */
  url(schema: string): Config {
    const address = `127.0.0.1:${this.process.port}`;
    const url = this.isPostgres
      ? `postgresql://postgres@${address}/postgres`
      : `jdbc:mysql://${address}/${schema}?user=root`;
    return { 'connection.url': url };
  }

  /** All rows in the order of the first column. PostgreSQL's are text, so that the driver rounds nothing. */
  rows(table: string): Promise<Row[]> {
    if (!this.isPostgres) return this.run(`select * from ${table} order by 1`);
    return this.run(`select to_jsonb(t)::text as row from (select * from ${table} order by 1) t`);
  }

  close(): Promise<void> {
    return this.process.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** With them, MySQL refuses transactions that touch MyISAM tables. */
const withoutGtids = ['--gtid-mode=OFF', '--enforce-gtid-consistency=OFF'];

export async function findServer(system: System): Promise<Found<string>> {
  return system === 'postgres' ? findPostgres() : system === 'mariadb' ? findMariaDb() : findMySql();
}

/** `program` is the result of `findServer`. */
export async function startServer(system: System, program: string): Promise<Server> {
  const process =
    system === 'postgres'
      ? await Postgres.started(program, ['wal_level=logical', 'max_replication_slots=40', 'fsync=off', 'jit=off'])
      : await MySql.started(program, [
          '--innodb-flush-log-at-trx-commit=2',
          '--sync-binlog=0',
          ...(system === 'mariadb' ? ['--debug-no-sync'] : []),
          ...(system === 'mysql' ? withoutGtids : []),
        ]);
  return new Server(system, process);
}

/** Runs a function with a new server. Throws if the server is not installed. */
export async function withServer<Result>(system: System, use: (server: Server) => Promise<Result>): Promise<Result> {
  const program = await findServer(system);
  if ('missing' in program) throw new Error(program.missing);
  const server = await startServer(system, program.found);
  return use(server).finally(() => server.close());
}
