/** Writes rows to MySQL or MariaDB with prepared statements of many rows. */
import type { Schema } from '@ottla/connect';
import { bytesOf, type Column, type Encode, quoteTable, type Raw, type TableName } from '../database.ts';
import { alterLockSecondsMax, statementBytesMax, statementParametersMax, statementRowsMax } from '../limits.ts';
import { encoderOf, type Kind, kindOf } from '../sink/kinds.ts';
import type { Action, KeyColumn, Target, Writer } from '../sink/writer.ts';
import { formatTimestamp, parseTimestamp } from '../values/times.ts';
import { exactParameter, type MySql, patientWait } from './database.ts';
import { baseOf, isLoggedAsBytes, textOfBytes } from './types.ts';

const types: Record<Kind, string> = {
  ...{
    int8: 'tinyint',
    int16: 'smallint',
    int32: 'int',
    int64: 'bigint',
    float32: 'float',
    float64: 'double',
    number: 'double',
  },
  ...{
    decimal: 'decimal(65,30)',
    boolean: 'boolean',
    string: 'longtext character set utf8mb4',
    bytes: 'longblob',
    bits: 'longblob',
  },
  ...{
    date: 'date',
    time: 'time(6)',
    timestamp: 'datetime(6)',
    zonedTime: 'varchar(32)',
    zonedTimestamp: 'datetime(6)',
  },
  ...{ interval: 'varchar(80)', json: 'json', array: 'json', uuid: 'char(36)' },
};
/** Truncated data, a missing value, a wrong text, and a violated CHECK in MySQL. Other data errors have their own SQLSTATE. */
const dataErrors = [1265, 1364, 1366, 3819];

export class MySqlWriter implements Writer {
  readonly database: MySql;
  readonly keepExisting = 'on duplicate key update reader = reader';
  readonly #idleMs: number;

  constructor(database: MySql, idleMs: number) {
    this.database = database;
    this.#idleMs = idleMs;
  }

  async begin(): Promise<void> {
    // MySQL has no timeout for idle transactions, only for idle connections.
    await this.database.query(`set wait_timeout = ${Math.ceil(this.#idleMs / 1_000)}`);
    await this.database.query('set transaction isolation level read committed');
    await this.database.query('begin');
  }

  async end(how: 'commit' | 'rollback'): Promise<void> {
    await this.database.query(how);
    await this.database.query(`set ${patientWait}`);
  }

  offsetsDefinition(table: string): string {
    return `create table ${table} (reader varbinary(1024), topic_id varbinary(255), topic_partition int, topic varchar(255), next_offset bigint not null, primary key (reader, topic_id, topic_partition)) engine InnoDB`;
  }

  async problemOf(schema: string): Promise<string | undefined> {
    const query = 'select @@read_only, (select count(*) from information_schema.schemata where schema_name = ?)';
    const [[isReadOnly, count] = []] = await this.database.query(query, [schema]);
    if (['1', 'ON'].includes(String(isReadOnly))) return 'The database is read-only. Connect to the primary server.';
    return Number(count) === 0 ? `The database ${schema} is missing, or the user has no privileges in it.` : undefined;
  }

  async ignoreForeignKeys(): Promise<void> {
    await this.database.query('set foreign_key_checks = 0');
  }

  async referringTables(schema: string): Promise<string[]> {
    const query =
      'select distinct table_name from information_schema.referential_constraints where constraint_schema = ? order by 1';
    return (await this.database.query(query, [schema])).map(String);
  }

  isForeignKeyError(error: unknown): boolean {
    return [1216, 1217, 1451, 1452].includes((error as { errno?: number }).errno ?? 0);
  }

  typeOf(schema: Schema, isKey: boolean): string {
    const kind = kindOf(schema);
    const [scale = -1, precision = 65, length = 65] = ['scale', 'connect.decimal.precision', 'length'].map((name) => {
      const text = schema.parameters?.[name] ?? '';
      return /^\d{1,3}$/.test(text) ? Number(text) : undefined;
    });
    if (kind === 'decimal' && scale >= 0 && scale <= 30)
      return `decimal(${Math.max(scale, Math.min(precision, 65))},${scale})`;
    if (kind === 'bits' && length <= 64) return `bit(${length})`;
    // Keys that differ in case or in spaces at their end must stay different rows.
    if (isKey && kind === 'string')
      return `varchar(255) collate ${this.database.isMariaDb ? 'utf8mb4_nopad_bin' : 'utf8mb4_0900_bin'}`;
    if (isKey && (kind === 'bytes' || kind === 'number')) return kind === 'bytes' ? 'varbinary(255)' : types.int64;
    return types[kind];
  }

  /** Copies the column's attributes from `SHOW CREATE TABLE`, because `MODIFY` drops each that it does not repeat, such as the default. */
  async columnChange(table: TableName, column: Column, type: string | undefined): Promise<string> {
    const name = this.database.quote(column.name);
    const [[, created] = []] = await this.database.query(`show create table ${quoteTable(this.database, table)}`);
    const start = `  ${name} ${column.sqlType}`;
    const line = String(created)
      .split('\n')
      .find((one) => one.startsWith(start));
    if (line === undefined) throw new Error(`SHOW CREATE TABLE lacks the column ${name} ${column.sqlType}.`);
    const attributes = line.slice(start.length).replace(/,$/, '');
    if (type === undefined)
      return `modify ${name} ${column.sqlType}${attributes.replace(/ NOT NULL( AUTO_INCREMENT)?/, ' NULL')}`;
    // Longer text keeps its collation.
    if (column.length !== undefined && /^(varchar|longtext)/.test(type))
      return `modify ${name} ${type.split(' ')[0] ?? ''}${attributes}`;
    const others = attributes.replace(/^( CHARACTER SET \w+)?( COLLATE \w+)?/, '').replace(/^ DEFAULT NULL/, '');
    return `modify ${name} ${type}${others}`;
  }

  columnReplacement(column: Column, type: string): string {
    return `modify ${this.database.quote(column.name)} ${type}${column.isOptional ? '' : ' not null'}`;
  }

  /** MariaDB's `json` is `longtext` with a check. */
  async checkedJsonColumns(table: TableName): Promise<string[]> {
    const [[, created] = []] = await this.database.query(`show create table ${quoteTable(this.database, table)}`);
    return Array.from(
      String(created).matchAll(/^ {2}`(.+)` longtext .*CHECK \(json_valid\(`\1`\)\)/gm),
      ([, name = '']) => name.replaceAll('``', '`'),
    );
  }

  async isReferenced({ schema, name }: TableName): Promise<boolean> {
    const query = `select 1 from information_schema.referential_constraints where unique_constraint_schema = ? and referenced_table_name = ?
      and (constraint_schema, table_name) <> (unique_constraint_schema, referenced_table_name)`;
    return (await this.database.query(query, [schema, name])).length > 0;
  }

  async keyColumns(table: TableName): Promise<KeyColumn[]> {
    const rows = await this.database.query(`show index from ${quoteTable(this.database, table)} where non_unique = 0`);
    return rows.map(([, , key, , column]) => ({
      key: String(key),
      isPrimary: key === 'PRIMARY',
      column: String(column),
    }));
  }

  keyRemoval(name: string): string {
    return `drop index ${this.database.quote(name)}`;
  }

  async alter(statement: string): Promise<void> {
    await this.database.query(`set lock_wait_timeout = ${alterLockSecondsMax}`);
    await this.database.query(statement).finally(() => this.database.query('set lock_wait_timeout = default'));
  }

  isSameName(field: string, column: string): boolean {
    return field.toLowerCase() === column.toLowerCase();
  }

  encoderOf(schema: Schema, { sqlType }: Column): Encode {
    const [kind, base] = [kindOf(schema), baseOf(sqlType)];
    if (kind === 'boolean' && !/(char|text|json)$/.test(base)) return (value) => (value === true ? 1 : 0);
    if (kind === 'bits' && base === 'bit') return (value) => Buffer.from(value as Uint8Array).reverse();
    if (base === 'bit' && schema.type.startsWith('int')) return Number;
    if (kind === 'zonedTimestamp' && /^(datetime|timestamp)$/.test(base)) return (value) => inUtc(value as string);
    // The shortest text of the largest float is above it as a double.
    if (kind === 'float32' && base === 'float') return (value) => String(Math.fround(value as number));
    if (base === 'year') return Number;
    // A source publishes bytes if it has never seen the type. The server would insert them, but find no row by them.
    if (kind === 'bytes' && isLoggedAsBytes(base))
      return (value) => {
        const bytes = Buffer.from(value as Uint8Array);
        return bytes.length === (base === 'inet4' ? 4 : 16) ? textOfBytes(base, bytes) : bytes;
      };
    const encode = encoderOf(schema, '');
    // The driver takes other bytes than a Buffer for an object.
    return kind === 'bytes' || kind === 'bits' ? (value) => Buffer.from(value as Uint8Array) : encode;
  }

  /**
   * Writes the rows in as few statements as the limits allow. Row counts are rounded down to a power of two, so that the prepared
   * statements can be reused. The last rows get a one-off statement: that takes two round trips, where 31 rows in powers of two would take
   * five.
   */
  async write(action: Action, target: Target, rows: readonly (readonly Raw[])[]): Promise<void> {
    const { columns, keyLength } = target;
    if (action === 'update' && columns.length === keyLength) return;
    const rowsMax = action === 'update' ? 1 : Math.min(statementRowsMax, statementParametersMax / columns.length);
    for (let start = 0; start < rows.length;) {
      let [count, bytes] = [1, bytesOf(rows[start] ?? [])];
      while (count + 1 <= rowsMax && start + count < rows.length) {
        bytes += bytesOf(rows[start + count] ?? []);
        if (bytes > statementBytesMax) break;
        count++;
      }
      const power = 2 ** Math.floor(Math.log2(count));
      if (start + count < rows.length) count = power;
      const values: Raw[] = [];
      for (const row of rows.slice(start, start + count)) values.push(...row);
      if (action === 'update') values.push(...values.splice(0, keyLength));
      const text = this.#statementOf(action, target, count);
      await (count === power ? this.database.query(text, values) : this.database.queryOnce(text, values));
      start += count;
    }
  }

  isDataError(error: unknown): boolean {
    const { errno = 0, sqlState = '' } = error as { errno?: number; sqlState?: string };
    return /^(22|23|45)/.test(sqlState) || dataErrors.includes(errno);
  }

  #statementOf(action: Action, { table, columns, keyLength }: Target, count: number): string {
    const names = columns.map(({ name }) => this.database.quote(name));
    const matches = columns
      .slice(0, keyLength)
      .map((column, index) => `${names[index] ?? ''} = ${exactParameter(column)}`)
      .join(' and ');
    const repeated = (text: string, separator: string): string =>
      Array<string>(count).fill(`(${text})`).join(separator);
    if (action === 'delete') return `delete from ${table} where ${repeated(matches, ' or ')}`;
    if (action === 'update')
      return `update ${table} set ${names
        .slice(keyLength)
        .map((name) => `${name} = ?`)
        .join()} where ${matches}`;
    const insert = `insert into ${table} (${names.join()}) values ${repeated(names.map(() => '?').join(), ',')}`;
    // The key is set too, because any unique index may have found the row.
    return action === 'insert'
      ? insert
      : `${insert} on duplicate key update ${names.map((name) => `${name} = values(${name})`).join()}`;
  }
}

/** Converts an ISO 8601 timestamp to SQL text in UTC. Other text stays as it is, so that the server rejects its row. */
function inUtc(iso: string): string {
  const [, date, time, sign, hours = 0, minutes = 0] =
    /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d:[\d.]+)(?:Z|([+-])(\d\d):(\d\d))$/.exec(iso) ?? [];
  if (date === undefined || time === undefined) return iso;
  if (sign === undefined) return `${date} ${time}`;
  const offset = BigInt((Number(hours) * 60 + Number(minutes)) * (sign === '-' ? -60e6 : 60e6));
  return formatTimestamp(parseTimestamp(`${date} ${time}`, 'micros') - offset, 'micros', '');
}
