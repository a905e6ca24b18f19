/** What the core needs of a database. `postgres/` and `mysql/` each implement it. */
import type { Schema } from '@ottla/connect';
import type { Inbox } from './inbox.ts';

/** A value as the driver has it. PostgreSQL has only text. */
export type Raw = string | number | Uint8Array | null;

/** Turns the value of a field, which is not null, into that of a column. */
export type Encode = (value: unknown) => Exclude<Raw, null>;

export interface Address {
  readonly system: 'postgres' | 'mysql';
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  /** The name of the database. May be empty. */
  readonly database: string;
  readonly tls: 'disable' | 'prefer' | 'require' | 'verify-ca' | 'verify-full';
  /** PostgreSQL's `search_path`. */
  readonly searchPath?: string | undefined;
  /** Files in PEM format. */
  readonly caFile?: string | undefined;
  readonly certificateFile?: string | undefined;
  readonly keyFile?: string | undefined;
}

/** Debezium's choices for the types that have several forms. */
export interface TypeModes {
  readonly decimal: 'precise' | 'double' | 'string';
  readonly time: 'adaptive' | 'adaptive_time_microseconds' | 'connect' | 'isostring';
  /** Confluent's `numeric.mapping`. */
  readonly numeric?: 'none' | 'precision_only' | 'best_fit' | 'best_fit_eager_double' | undefined;
  /** Undefined is like `numeric`, but rejects months. */
  readonly interval?: 'numeric' | 'string' | undefined;
  readonly unsignedBigint?: 'long' | 'precise';
}

export interface ColumnType {
  readonly schema: Schema;
  /** Throws if the schema cannot express the value. Null stands for MySQL's zero dates. */
  readonly decode: (raw: Exclude<Raw, null>) => unknown;
  /** Describes what `decode` loses of this value, if anything. The text follows the column's name in a warning. */
  readonly lossOf?: (raw: Exclude<Raw, null>) => string | undefined;
}

export interface Column {
  readonly name: string;
  /** Undefined if sources leave the column out. */
  readonly type: ColumnType | undefined;
  /** The server's own name of the type. */
  readonly sqlType: string;
  readonly isOptional: boolean;
  readonly isGenerated: boolean;
  /** In the catalog, for a date or a timestamp: the milliseconds between two of its values, at least 1. */
  readonly tickMs?: number;
  /** In the catalog, for a time, a timestamp or an interval: the decimals of its seconds. */
  readonly secondDigits?: number | undefined;
  /** For text with a limit, the most characters. */
  readonly length?: number | undefined;
}

export interface TableName {
  /** In MySQL, the database. */
  readonly schema: string;
  readonly name: string;
  /** PostgreSQL's OID, which tells a table from a dropped one with the same name. */
  readonly id?: number | undefined;
}

export interface Table extends TableName {
  readonly columns: readonly Column[];
  /** The columns that identify a row; none if the table has no such key. */
  readonly key: readonly string[];
}

export interface CatalogTable extends Table {
  /** The columns of each unique index. */
  readonly uniqueKeys: readonly (readonly string[])[];
  /** The table as it follows `FROM`, without the rows of tables that inherit from it. */
  readonly from: string;
  /** Whether the log has all columns of an old row. */
  readonly logsOldRows: boolean;
  /** In a system-versioned table of MariaDB, the column that tells when a row became history. */
  readonly rowEnd?: string | undefined;
}

export interface Statement {
  readonly text: string;
  readonly values: readonly Raw[];
}

/** Maps the id of each open transaction to a description of its session, for messages. */
export type OpenTransactions = ReadonlyMap<string, string>;

export const withoutWaitAdvice =
  'Or set wait.for.transactions to false, which misses a row that commits after a later row was read.';

/** One connection. Names enter statements only through `quote`, and values only as parameters. */
export interface Database {
  readonly address: Address;
  /** For example `PostgreSQL 15.4`. */
  readonly product: string;
  /** The schema of tables whose name has none. */
  readonly defaultSchema: string;
  quote(name: string): string;
  /** The placeholder of a statement's parameter. The first has the index 0. */
  parameter(index: number): string;
  query(text: string, values?: readonly Raw[]): Promise<Raw[][]>;
  /** Streams the rows of a query. The connection is busy until the inbox is drained. */
  scan(statement: Statement, rowsMax: number): Inbox<Raw[]>;
  /** The tables of users. */
  tables(withViews: boolean): Promise<TableName[]>;
  describe(name: TableName): Promise<CatalogTable | undefined>;
  /** A warning, with advice, if row security may hide rows from a query. */
  hiddenRowsOf?(table: CatalogTable): Promise<string | undefined>;
  /** The columns of a query's result. */
  columnsOf(query: string): Promise<Column[]>;
  /** Whether `after` agrees with `ORDER BY` for this column. */
  isOrdered(column: Column): boolean;
  /** The condition that a row sorts behind these values. `firstParameter` is the number of parameters before it in its statement. */
  after(columns: readonly Column[], values: readonly Raw[], firstParameter?: number): Statement;
  /**
   * The transactions of other sessions that may write. With `onlyWriters`, it may leave out those that have not begun to. Undefined if the
   * server has no current list yet. Throws a `ConnectConfigError` if it cannot tell.
   */
  openTransactions(onlyWriters: boolean): Promise<OpenTransactions | undefined>;
  /** The time zone that the server gives to new sessions, unless it is UTC all year. */
  localZone(): Promise<string | undefined>;
  /** The sequence that fills the column, if each session takes several of its values at once. */
  cachedSequenceOf?(table: CatalogTable, column: string): Promise<string | undefined>;
  /** The expression for the server's time, that many milliseconds ago. */
  ago(milliseconds: number): string;
  /** Does not wait for a running statement. */
  close(): Promise<void>;
}

/** The name for people and for the patterns of settings. */
export function fullName({ schema, name }: TableName): string {
  return `${schema}.${name}`;
}

/** Differs for different tables, also if their names have dots. */
export function nameKeyOf({ schema, name }: TableName): string {
  return `${schema}\0${name}`;
}

export function quoteTable(database: Pick<Database, 'quote'>, { schema, name }: TableName): string {
  return `${database.quote(schema)}.${database.quote(name)}`;
}

/** The columns with these names, in their order. Unknown names are left out. */
export function columnsNamed(table: Table, names: readonly string[]): Column[] {
  return names.flatMap((name) => table.columns.find((column) => column.name === name) ?? []);
}

/** The approximate size of a row. */
export function bytesOf(row: readonly (Raw | undefined)[]): number {
  let bytes = 0;
  for (const value of row) bytes += typeof value === 'string' || value instanceof Uint8Array ? value.length + 8 : 8;
  return bytes;
}

/** The `code` of a driver's error, such as `23505` or `ER_DUP_ENTRY`. */
export function codeOf(error: unknown): string {
  return typeof error === 'object' && error !== null && 'code' in error ? String(error.code) : '';
}

/** The resolution of a date or timestamp column whose seconds have that many `decimals`. Empty for other types. */
export function tickOf(sqlType: string, decimals: number): Pick<Column, 'tickMs'> {
  if (sqlType === 'date') return { tickMs: 86_400_000 };
  return /^(timestamp|datetime)/.test(sqlType) ? { tickMs: Math.ceil(1_000 / 10 ** decimals) } : {};
}
