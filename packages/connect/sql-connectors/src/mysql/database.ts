/** A connection to MySQL or MariaDB, and its catalog. */
import { ConnectConfigError, loadDriver, type PluginContext } from '@ottla/connect';
import type { Connection, ConnectionOptions } from 'mysql2';
import {
  type Address,
  bytesOf,
  type CatalogTable,
  type Column,
  type Database,
  quoteTable,
  type Raw,
  type Statement,
  type TableName,
  type TypeModes,
} from '../database.ts';
import { connectMsMax, keepAliveMs, preparedStatementsMax } from '../limits.ts';
import { connect } from '../main.ts';
import { Inbox } from '../source/inbox.ts';
import { baseOf, columnType } from './types.ts';

export const systemDatabases: readonly string[] = ['mysql', 'sys', 'information_schema', 'performance_schema'];
export const drivers = 'mysql2 @vlasky/zongji';
/** The server drops a reader that takes nothing for `net_write_timeout`, which back-pressure would cause. */
export const patientSession = 'net_write_timeout = 31536000';
/** The server drops a connection that is idle for `wait_timeout`. */
export const patientWait = 'wait_timeout = 2147483';

const nameCharsMax = 64;
const sessionSettings = `set time_zone = '+00:00', sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION',
  autocommit = 1, ${patientSession}, ${patientWait}`;
const columnsQuery = `select column_name, column_type, is_nullable, coalesce(generation_expression, '')
  from information_schema.columns where table_schema = ? and table_name = ? order by ordinal_position`;
const indexesQuery = `select index_name, column_name from information_schema.statistics
  where table_schema = ? and table_name = ? and non_unique = 0 order by index_name, seq_in_index`;

export class MySql implements Database {
  readonly address: Address;
  /** For further connections to the same server. */
  readonly options: ConnectionOptions;
  readonly modes: TypeModes;
  readonly defaultSchema: string;
  product = '';
  readonly #connection: Connection;
  readonly #context: PluginContext;
  readonly #waiting = new Set<(error: Error) => void>();
  #failure: Error | undefined;

  private constructor(
    connection: Connection,
    from: Pick<MySql, 'address' | 'options' | 'modes'>,
    context: PluginContext,
  ) {
    this.address = from.address;
    this.options = from.options;
    this.modes = from.modes;
    this.defaultSchema = from.address.database;
    this.#connection = connection;
    this.#context = context;
    connection.on('error', (error: Error) => this.#fail(error));
    context.signal.addEventListener('abort', this.#abort);
  }

  /** The connection closes when the signal of the context aborts. */
  static async open(address: Address, modes: TypeModes, context: PluginContext): Promise<MySql> {
    const driver = await loadDriver(drivers, () => import('mysql2'));
    return connect(address, async (tls) => {
      context.signal.throwIfAborted();
      const { host, port, user, password, database } = address;
      const options: ConnectionOptions = {
        ...{ host, port, user, password, charset: 'utf8mb4', ...(database !== '' && { database }) },
        ...(tls && { ssl: { ...tls, verifyIdentity: tls.checksName } }),
        ...{ dateStrings: true, jsonStrings: true, supportBigNumbers: true, timezone: 'Z' },
        ...{ connectTimeout: connectMsMax, enableKeepAlive: true, keepAliveInitialDelay: keepAliveMs },
        // No server may ask for the worker's files.
        ...{ flags: ['-LOCAL_FILES'], maxPreparedStatements: preparedStatementsMax },
      };
      const opened = new MySql(driver.default.createConnection(options), { address, options, modes }, context);
      try {
        await opened.query(sessionSettings);
        const version = String((await opened.query('select version()'))[0]?.[0]);
        opened.product = `${version.includes('MariaDB') ? 'MariaDB' : 'MySQL'} ${version.split('-')[0] ?? ''}`;
        return opened;
      } catch (error) {
        await opened.close();
        throw error;
      }
    });
  }

  get isMariaDb(): boolean {
    return this.product.startsWith('MariaDB');
  }

  quote(name: string): string {
    if (name.length > nameCharsMax || /^$|[\0\ud800-\udfff]| $/.test(name))
      throw new ConnectConfigError(
        `${JSON.stringify(name)} is no name for MySQL, which allows 1 to 64 characters, no emoji and no space at the end.`,
      );
    return `\`${name.replaceAll('`', '``')}\``;
  }

  parameter(): string {
    return '?';
  }

  /** A statement with values is prepared, so the driver never writes them into its text. */
  query(text: string, values?: readonly Raw[]): Promise<Raw[][]> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== undefined) throw this.#failure;
      this.#waiting.add(reject);
      const done = (error: Error | null, rows: unknown): void => {
        this.#waiting.delete(reject);
        if (error === null) resolve(Array.isArray(rows) ? (rows as Raw[][]) : []);
        else reject(error);
      };
      if (values === undefined) this.#connection.query({ sql: text, rowsAsArray: true }, done);
      else this.#connection.execute({ sql: text, rowsAsArray: true }, values as Raw[], done);
    });
  }

  scan({ text, values }: Statement, rowsMax: number): Inbox<Raw[]> {
    if (this.#failure !== undefined) throw this.#failure;
    const inbox = new Inbox<Raw[]>(flowOf(this.#connection), this.#context.timers, rowsMax);
    const fail = (error: Error): void => inbox.fail(error);
    this.#waiting.add(fail);
    const query = this.#connection.execute({ sql: text, rowsAsArray: true }, values as Raw[]);
    query.on('result', (row: unknown) => inbox.push(row as Raw[], 1, bytesOf(row as Raw[])));
    query.on('error', fail);
    query.on('end', () => {
      this.#waiting.delete(fail);
      inbox.end();
    });
    return inbox;
  }

  async tables(withViews: boolean): Promise<TableName[]> {
    const rows = await this.query(
      'select table_schema, table_name, table_type from information_schema.tables order by 1, 2',
    );
    return rows
      .filter(
        ([schema, , kind]) =>
          !systemDatabases.includes(String(schema)) && (kind === 'BASE TABLE' || (withViews && kind === 'VIEW')),
      )
      .map(([schema, name]) => ({ schema: String(schema), name: String(name) }));
  }

  async describe({ schema, name }: TableName): Promise<CatalogTable | undefined> {
    const columns = (await this.query(columnsQuery, [schema, name])).map(
      ([column, type, nullable, expression]): Column => {
        const sqlType = String(type);
        const flags = { isOptional: nullable === 'YES', isGenerated: String(expression) !== '' };
        return { name: String(column), sqlType, type: columnType(sqlType, this.modes), ...flags };
      },
    );
    if (columns.length === 0) return undefined;
    const indexes = new Map<string, string[]>();
    for (const [index, column] of await this.query(indexesQuery, [schema, name]))
      indexes.set(String(index), [...(indexes.get(String(index)) ?? []), String(column)]);
    const uniqueKeys = [...indexes.values()];
    // Without a primary key, the server takes a unique index of required columns.
    const isRequired = (part: string): boolean => columns.some((one) => one.name === part && !one.isOptional);
    const key = indexes.get('PRIMARY') ?? uniqueKeys.find((parts) => parts.every(isRequired)) ?? [];
    return { schema, name, columns, key, uniqueKeys, from: quoteTable(this, { schema, name }) };
  }

  /** An enum sorts by its number and compares by its text. */
  isOrdered({ sqlType }: Column): boolean {
    return /^(\w*int|decimal|\w*char|\w*binary|date|datetime|timestamp|year)$/.test(baseOf(sqlType));
  }

  /** The server uses no index for a comparison of whole rows. */
  after(columns: readonly Column[], values: readonly Raw[]): Statement {
    const compare = (column: Column, sign: string): string =>
      `${this.quote(column.name)} ${sign} ${exactParameter(column)}`;
    const cases = columns.map((last, index) => [
      ...columns.slice(0, index).map((one) => compare(one, '=')),
      compare(last, '>'),
    ]);
    const text = cases.map((parts) => parts.join(' and ')).join(' or ');
    return { text, values: columns.flatMap((_, index) => values.slice(0, index + 1)) };
  }

  ago(milliseconds: number): string {
    return `now(6) - interval ${milliseconds * 1_000} microsecond`;
  }

  async close(): Promise<void> {
    this.#context.signal.removeEventListener('abort', this.#abort);
    this.#fail(new Error('The connection was closed.'));
    destroy(this.#connection);
  }

  /** The driver does not report a lost connection to a streaming query. */
  #fail(error: Error): void {
    this.#failure ??= error;
    for (const reject of this.#waiting) reject(this.#failure);
    this.#waiting.clear();
  }

  readonly #abort = (): void => void this.close();
}

/** The server would compare a number with text as floating-point numbers, which confuses neighbours above 2^53. */
export function exactParameter({ sqlType }: Column): string {
  const base = baseOf(sqlType);
  if (base === 'bigint') return `cast(? as ${sqlType.includes('unsigned') ? 'unsigned' : 'signed'})`;
  return base === 'decimal' ? `cast(? as ${/^decimal\(\d+,\d+\)/.exec(sqlType)?.[0] ?? 'decimal'})` : '?';
}

/** The driver's `resume` delivers waiting packets at once, so it must not be called from within one. */
export function flowOf(connection: Connection): { pause(): void; resume(): void } {
  const socketOf = () => (connection as unknown as { stream: { pause(): void; resume(): void } }).stream;
  return { pause: () => socketOf().pause(), resume: () => socketOf().resume() };
}

/** The driver's `destroy` only ends the writing side, which leaves a paused socket open. */
export function destroy(connection: Connection): void {
  connection.destroy();
  (connection as unknown as { stream: { destroy(): void } }).stream.destroy();
}
