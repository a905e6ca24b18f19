/** A connection to MySQL or MariaDB, and its catalog. */
import { ConnectConfigError, loadDriver, type PluginContext, rethrow } from '@ottla/connect';
import type { Connection, ConnectionOptions } from 'mysql2';
import {
  type Address,
  bytesOf,
  type CatalogTable,
  type Column,
  codeOf,
  type Database,
  type OpenTransactions,
  quoteTable,
  type Raw,
  type Statement,
  type TableName,
  type TypeModes,
  tickOf,
} from '../database.ts';
import { Inbox } from '../inbox.ts';
import { connectMsMax, keepAliveMs, preparedStatementsMax } from '../limits.ts';
import { connect } from '../main.ts';
import { openTransactionsOf } from './open-transactions.ts';
import { baseOf, columnType, sqlTypeOfField } from './types.ts';

export const systemDatabases: readonly string[] = ['mysql', 'sys', 'information_schema', 'performance_schema'];
/** The server drops a reader that takes nothing for `net_write_timeout`, which back-pressure would cause. */
const longWriteTimeout = 'net_write_timeout = 31536000';
/** The server drops a connection that is idle for `wait_timeout`. */
export const patientWait = 'wait_timeout = 2147483';

const nameCharsMax = 64;
const sessionSettings = `set time_zone = '+00:00', sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION',
  autocommit = 1, ${longWriteTimeout}, ${patientWait}`;
const columnsQuery = `select column_name, column_type, is_nullable, coalesce(generation_expression, '')
  from information_schema.columns where table_schema = ? and table_name = ? order by ordinal_position`;
export const tableKinds: readonly Raw[] = ['BASE TABLE', 'SYSTEM VERSIONED'];
const kindQuery = 'select table_type from information_schema.tables where table_schema = ? and table_name = ?';
const localZoneQuery = `select if(@@global.time_zone = 'SYSTEM', @@system_time_zone, @@global.time_zone)
  from (select now() as moment union select now() + interval 6 month) moments
  where convert_tz(moment, '+00:00', @@global.time_zone) <> moment`;

/** The parts of the driver that its types leave out. */
interface Inner {
  readonly stream: { pause(): void; resume(): void; destroy(): void };
  addCommand(command: object): void;
  writePacket(packet: object): void;
  /** It finds a statement by the options of its `execute`. */
  unprepare(options: object): void;
  _resetSequenceId(): void;
}

interface Packet {
  readonly buffer: Buffer;
  readonly offset: number;
  readonly end: number;
  isError(): boolean;
  isEOF(): boolean;
  asError(encoding: string): Error;
}

export class MySql implements Database {
  readonly address: Address;
  readonly modes: TypeModes;
  readonly defaultSchema: string;
  product = '';
  readonly #connection: Connection;
  readonly #context: PluginContext;
  readonly #failureListeners = new Set<(error: Error) => void>();
  #failure: Error | undefined;
  /** By table, its columns and their types at the last `describe`. */
  readonly #columnTypes = new Map<string, string>();
  /** Grows when a table's columns or their types change. See `#versioned`. */
  #catalogVersion = 0;
  #lastListNonce = 0;

  private constructor(connection: Connection, from: Pick<MySql, 'address' | 'modes'>, context: PluginContext) {
    this.address = from.address;
    this.modes = from.modes;
    this.defaultSchema = from.address.database;
    this.#connection = connection;
    this.#context = context;
    connection.on('error', (error: Error) => this.#fail(error));
    context.signal.addEventListener('abort', this.#abort);
  }

  /** The connection closes when the signal of the context aborts. */
  static async open(address: Address, modes: TypeModes, context: PluginContext): Promise<MySql> {
    const driver = await loadDriver('mysql2', () => import('mysql2').catch(rethrow));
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
      const opened = new MySql(driver.default.createConnection(options), { address, modes }, context);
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
      this.#failureListeners.add(reject);
      const done = (error: Error | null, rows: unknown): void => {
        this.#failureListeners.delete(reject);
        if (error === null) resolve(Array.isArray(rows) ? (rows as Raw[][]) : []);
        else reject(error);
      };
      if (values === undefined) this.#connection.query({ sql: text, rowsAsArray: true }, done);
      else this.#connection.execute({ sql: this.#versioned(text), rowsAsArray: true }, values as Raw[], done);
    });
  }

  /** Like `query`, for a statement that is unlikely to come again. It would push others out of the cache, and may be large. */
  async queryOnce(text: string, values: readonly Raw[]): Promise<void> {
    const options = { sql: this.#versioned(text), rowsAsArray: true };
    await this.query(text, values).finally(() => {
      if (this.#failure === undefined) (this.#connection as unknown as Inner).unprepare(options);
    });
  }

  scan({ text, values }: Statement, rowsMax: number): Inbox<Raw[]> {
    if (this.#failure !== undefined) throw this.#failure;
    const inbox = new Inbox<Raw[]>(this.flow, this.#context.timers, rowsMax);
    const fail = (error: Error): void => inbox.fail(error);
    this.#failureListeners.add(fail);
    const query = this.#connection.execute({ sql: this.#versioned(text), rowsAsArray: true }, values as Raw[]);
    query.on('result', (row: unknown) => inbox.push(row as Raw[], 1, bytesOf(row as Raw[])));
    query.on('error', fail);
    query.on('end', () => {
      this.#failureListeners.delete(fail);
      inbox.end();
    });
    return inbox;
  }

  /**
   * MySQL keeps the types of a prepared statement's parameters over `ALTER TABLE`. After `int` has become text, it would store '007' as
   * '7'. With another comment, the driver prepares the statement anew.
   */
  #versioned(text: string): string {
    return this.#catalogVersion === 0 ? text : `${text} /* ${this.#catalogVersion} */`;
  }

  #noteTypes(table: string, columns: readonly Column[]): void {
    const types = columns.map(({ name, sqlType }) => `${name} ${sqlType}`).join();
    if ((this.#columnTypes.get(table) ?? types) !== types) this.#catalogVersion++;
    this.#columnTypes.set(table, types);
  }

  /** Sends a command whose response has no end. `receive` gets each packet behind its first byte, in memory that is reused. */
  stream(request: Buffer, receive: (packet: Buffer) => void, fail: (error: unknown) => void): void {
    this.#failureListeners.add(fail);
    const connection = this.#connection as unknown as Inner;
    const buffer = Buffer.concat([Buffer.alloc(4), request]);
    const writeHeader = (sequence: number): number => buffer.writeUInt32LE(request.length + sequence * 2 ** 24);
    const execute = (packet: Packet | undefined): boolean => {
      try {
        if (packet === undefined) {
          connection._resetSequenceId();
          connection.writePacket({ buffer, length: () => buffer.length, writeHeader });
        } else if (packet.isError()) throw packet.asError('utf8');
        else if (packet.isEOF()) throw new Error('The server has ended the replication.');
        else if (this.#failure === undefined) receive(packet.buffer.subarray(packet.offset + 1, packet.end));
      } catch (error) {
        this.#fail(error as Error);
      }
      return false;
    };
    connection.addCommand({ execute, onResult: (error: Error) => this.#fail(error) });
  }

  /** The driver's `resume` delivers waiting packets at once, so it must not be called from within one. */
  get flow(): { pause(): void; resume(): void } {
    return (this.#connection as unknown as Inner).stream;
  }

  async tables(withViews: boolean): Promise<TableName[]> {
    const rows = await this.query(
      'select table_schema, table_name, table_type from information_schema.tables order by 1, 2',
    );
    return rows
      .filter(
        ([schema, , kind]) =>
          !systemDatabases.includes(String(schema)) &&
          (tableKinds.includes(kind ?? null) || (withViews && kind === 'VIEW')),
      )
      .map(([schema, name]) => ({ schema: String(schema), name: String(name) }));
  }

  async describe({ schema, name }: TableName): Promise<CatalogTable | undefined> {
    const described = await this.query(columnsQuery, [schema, name]);
    const columns = described.map(([column, type, nullable, expression]): Column => {
      const sqlType = String(type);
      const flags = { isOptional: nullable === 'YES', isGenerated: String(expression) !== '' };
      return {
        name: String(column),
        sqlType,
        type: columnType(sqlType, this.modes),
        length: Number(/^(?:var)?char\((\d+)/.exec(sqlType)?.[1]) || undefined,
        secondDigits: /^(date)?time/.test(sqlType) ? Number(/\((\d)/.exec(sqlType)?.[1] ?? 0) : undefined,
        ...flags,
        ...tickOf(sqlType, Number(/\d/.exec(sqlType) ?? 0)),
      };
    });
    if (columns.length === 0) return undefined;
    const from = quoteTable(this, { schema, name });
    this.#noteTypes(from, columns);
    const isVersioned = this.isMariaDb && (await this.query(kindQuery, [schema, name]))[0]?.[0] === 'SYSTEM VERSIONED';
    const rowEnd = isVersioned ? String(described.find((one) => one[3] === 'ROW END')?.[0] ?? 'row_end') : undefined;
    const indexes = new Map<string, string[]>();
    // Only this statement has the indexes in the server's own order, whose first one is the key in the log.
    const shown = await this.query(`show index from ${from}`).catch((error: unknown) => {
      if (codeOf(error) !== 'ER_NO_SUCH_TABLE') throw error;
    });
    if (shown === undefined) return undefined;
    for (const [, isRepeated, index, , column] of shown)
      if (Number(isRepeated) === 0 && column !== rowEnd) indexes.getOrInsert(String(index), []).push(String(column));
    const uniqueKeys = [...indexes.values()];
    // Without a primary key, the server takes a unique index of required columns.
    const isRequired = (part: string): boolean => columns.some((one) => one.name === part && !one.isOptional);
    const key = indexes.get('PRIMARY') ?? uniqueKeys.find((parts) => parts.every(isRequired)) ?? [];
    return { schema, name, columns, key, uniqueKeys, from, logsOldRows: true, rowEnd };
  }

  async columnsOf(query: string): Promise<Column[]> {
    const [, fields] = await this.#connection.promise().query(`${query} limit 0`);
    return fields.map((field) => {
      const sqlType = sqlTypeOfField(field);
      const flags = { isOptional: true, isGenerated: false, ...tickOf(sqlType, Math.min(field.decimals, 6)) };
      return { name: field.name, sqlType, type: columnType(sqlType, this.modes), ...flags };
    });
  }

  /** An enum sorts by its number and compares by its text. */
  isOrdered({ sqlType }: Column): boolean {
    return /^(\w*int|decimal|\w*char|\w*binary|date|datetime|timestamp|time|year|uuid|inet\d)$/.test(baseOf(sqlType));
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

  openTransactions(): Promise<OpenTransactions | undefined> {
    return openTransactionsOf(this, ++this.#lastListNonce);
  }

  async localZone(): Promise<string | undefined> {
    return (await this.query(localZoneQuery))[0]?.[0]?.toString();
  }

  ago(milliseconds: number): string {
    return `now(6) - interval ${milliseconds * 1_000} microsecond`;
  }

  async close(): Promise<void> {
    this.#context.signal.removeEventListener('abort', this.#abort);
    this.#fail(new Error('The connection was closed.'));
    this.#connection.destroy();
    // The driver's `destroy` only ends the writing side, which leaves a paused socket open.
    (this.#connection as unknown as Inner).stream.destroy();
  }

  /** The driver does not report a lost connection to a streaming query. */
  #fail(error: Error): void {
    this.#failure ??= error;
    for (const reject of this.#failureListeners) reject(this.#failure);
    this.#failureListeners.clear();
  }

  readonly #abort = (): void => void this.close();
}

/** The server would compare a number with text as floating-point numbers, which confuses neighbours above 2^53. */
export function exactParameter({ sqlType }: Column): string {
  const base = baseOf(sqlType);
  if (base === 'bigint') return `cast(? as ${sqlType.includes('unsigned') ? 'unsigned' : 'signed'})`;
  return base === 'decimal' ? `cast(? as ${/^decimal\(\d+,\d+\)/.exec(sqlType)?.[0] ?? 'decimal'})` : '?';
}
