/** Writes rows to PostgreSQL: new ones with `COPY`, others as one array parameter for each column. */
import { finished } from 'node:stream/promises';
import { ConnectConfigError, type Schema } from '@ottla/connect';
import copyStreams from 'pg-copy-streams';
import { type Column, codeOf, type Encode, quoteTable, type Raw, type TableName } from '../database.ts';
import { alterLockSecondsMax, writesWithoutCopy } from '../limits.ts';
import { encoderOf, type Kind, kindOf } from '../sink/kinds.ts';
import { unknownSchema } from '../sink/shapes.ts';
import type { Action, KeyColumn, Target, Writer } from '../sink/writer.ts';
import { timestampOfIso } from '../values/times.ts';
import { copyTextOf, textOf } from './copy-text.ts';
import type { Postgres } from './database.ts';

type Values = readonly (readonly Raw[])[];

const types: Record<Exclude<Kind, 'array'>, string> = {
  ...{
    int8: 'smallint',
    int16: 'smallint',
    int32: 'integer',
    int64: 'bigint',
    float32: 'real',
    float64: 'double precision',
  },
  ...{ number: 'numeric', decimal: 'numeric', boolean: 'boolean', string: 'text', bytes: 'bytea', bits: 'varbit' },
  ...{ date: 'date', time: 'time', timestamp: 'timestamp', zonedTime: 'timetz', zonedTimestamp: 'timestamptz' },
  ...{ interval: 'interval', json: 'jsonb', uuid: 'uuid' },
};
/** Bad values, violated constraints and view options, two rows with one key, too large an index entry, a trigger's refusal. */
const dataErrors = /^(22|23|44|21000|54000|P0001)/;

export class PostgresWriter implements Writer {
  readonly database: Postgres;
  readonly keepExisting = 'on conflict do nothing';
  /** By table: how many further writes skip `COPY`, after one has failed. */
  readonly #writesWithoutCopy = new Map<string, number>();
  readonly #idleMs: number;

  constructor(database: Postgres, idleMs: number) {
    this.database = database;
    this.#idleMs = idleMs;
  }

  /** Makes all constraints immediate, because a deferred one would fail the commit without naming a row. */
  begin(): Promise<void> {
    return this.database.begin(
      `set local idle_in_transaction_session_timeout = ${this.#idleMs}; set constraints all immediate`,
    );
  }

  end(how: 'commit' | 'rollback'): Promise<void> {
    return this.database.end(how);
  }

  offsetsDefinition(table: string): string {
    return `create table ${table} (reader text, topic_id text, topic_partition integer, topic text, next_offset bigint not null, primary key (reader, topic_id, topic_partition))`;
  }

  async problemOf(schema: string, mustCreate: boolean): Promise<string | undefined> {
    const { database } = this;
    const query = `select current_setting('transaction_read_only'), (select has_schema_privilege(oid, 'create') from pg_namespace where nspname = $1)`;
    const [[isReadOnly, mayCreate] = []] = await database.query(query, [schema]);
    if (isReadOnly === 'on') return 'The database is read-only. Connect to the primary server.';
    if (mayCreate === null) return `The schema ${schema} is missing. Create it.`;
    const grant = `GRANT CREATE ON SCHEMA ${database.quote(schema)} TO ${database.quote(database.address.user)}`;
    return mustCreate && mayCreate !== 't' ? `The user may not create the table of offsets. Run ${grant}.` : undefined;
  }

  async ignoreForeignKeys(): Promise<void> {
    const { database } = this;
    await database.addSetting('session_replication_role = replica').catch((cause: unknown) => {
      if (codeOf(cause) !== '42501') throw cause;
      const grant = `GRANT SET ON PARAMETER session_replication_role TO ${database.quote(database.address.user)}`;
      throw new ConnectConfigError(
        `The user may not ignore foreign keys. Run ${grant}, or before PostgreSQL 15 use a superuser.`,
      );
    });
  }

  async referringTables(schema: string): Promise<string[]> {
    const query = `select distinct relname from pg_constraint join pg_class c on c.oid = conrelid
      join pg_namespace n on n.oid = relnamespace where contype = 'f' and nspname = $1 and not relispartition order by 1`;
    return (await this.database.query(query, [schema])).map(String);
  }

  isForeignKeyError(error: unknown): boolean {
    return ['23503', '23001'].includes(codeOf(error));
  }

  typeOf(schema: Schema): string {
    const kind = kindOf(schema);
    const length = schema.parameters?.['length'] ?? '';
    if (kind === 'bits' && /^[1-9]\d{0,6}$/.test(length)) return `varbit(${length})`;
    if (kind !== 'array') return types[kind];
    const isFlat = schema.type === 'array' && schema.items !== unknownSchema && schema.items.type !== 'array';
    return isFlat ? `${this.typeOf(schema.items)}[]` : types.json;
  }

  columnChange(_table: TableName, column: Column, type: string | undefined): Promise<string> {
    const name = this.database.quote(column.name);
    // Bytes that were written to a text column stand there as \x and hexadecimal digits.
    const asBytes = ` using case when ${name} ~ E'^\\\\\\\\x([0-9a-f]{2})*$' then ${name}::text::bytea else convert_to(${name}, 'UTF8') end`;
    return Promise.resolve(
      `alter ${name} ${type === undefined ? 'drop not null' : `type ${type}${type === 'bytea' ? asBytes : ''}`}`,
    );
  }

  columnReplacement(column: Column, type: string): string {
    const name = this.database.quote(column.name);
    return `alter ${name} drop default, alter ${name} type ${type} using null`;
  }

  checkedJsonColumns(): Promise<string[]> {
    return Promise.resolve([]);
  }

  async isReferenced(table: TableName): Promise<boolean> {
    const query = `select 1 from pg_constraint where contype = 'f' and confrelid = $1::regclass and conrelid <> confrelid`;
    return (await this.database.query(query, [quoteTable(this.database, table)])).length > 0;
  }

  async keyColumns(table: TableName): Promise<KeyColumn[]> {
    const query = `select conname, contype, attname from pg_constraint join pg_attribute on attrelid = conrelid and attnum = any(conkey)
      where conrelid = $1::regclass and contype in ('p', 'u') order by array_position(conkey, attnum)`;
    const rows = await this.database.query(query, [quoteTable(this.database, table)]);
    return rows.map(([key, kind, column]) => ({ key: String(key), isPrimary: kind === 'p', column: String(column) }));
  }

  keyRemoval(name: string): string {
    return `drop constraint ${this.database.quote(name)}`;
  }

  async alter(statement: string): Promise<void> {
    await this.database.query(`set local lock_timeout = '${alterLockSecondsMax}s'; ${statement}`);
  }

  isSameName(field: string, column: string): boolean {
    return field === column;
  }

  encoderOf(schema: Schema, column: Pick<Column, 'sqlType'>): Encode {
    const kind = kindOf(schema);
    if (schema.type === 'array' && column.sqlType.endsWith('[]')) {
      const encode = this.encoderOf(
        schema.items,
        schema.items.type === 'array' ? column : { sqlType: column.sqlType.slice(0, -2) },
      );
      const itemOf = (item: unknown): string =>
        item === null
          ? 'NULL'
          : schema.items.type === 'array'
            ? String(encode(item))
            : `"${textOf(encode(item)).replace(/["\\]/g, '\\$&')}"`;
      return (value) => `{${(value as unknown[]).map(itemOf).join()}}`;
    }
    if (kind === 'zonedTimestamp') return (value) => timestampOfIso(value as string);
    if (kind === 'bits' && column.sqlType !== 'bytea')
      return (value) => bitsOf(value as Uint8Array, Number(schema.parameters?.['length']));
    if (kind === 'boolean' && !/^(boolean|text|character varying|jsonb?)$/.test(column.sqlType))
      return (value) => (value === true ? '1' : '0');
    return encoderOf(schema, '+00');
  }

  async write(action: Action, target: Target, rows: Values): Promise<void> {
    if (action === 'insert' || action === 'create') if (await this.#tryCopy(target, rows)) return;
    const arrays = target.columns.map((_, index) =>
      rows.map((row) => (row[index] === null ? null : textOf(row[index] ?? ''))),
    );
    const text = this.#statementOf(action, target);
    if (text !== undefined) await this.database.query(text, arrays);
  }

  isDataError(error: unknown): boolean {
    return dataErrors.test(codeOf(error));
  }

  /** Inserts the rows with `COPY`. False if nothing was written: there are few rows, a key exists, or the table allows no `COPY`. */
  async #tryCopy({ table, columns }: Target, rows: Values): Promise<boolean> {
    const pause = this.#writesWithoutCopy.get(table) ?? 0;
    if (pause > 1) this.#writesWithoutCopy.set(table, pause - 1);
    else this.#writesWithoutCopy.delete(table);
    // For a few rows, its second round trip costs more than COPY saves.
    if (pause > 0 || rows.length < 50) return false;
    const { client } = this.database;
    const names = columns.map(({ name }) => this.database.quote(name)).join();
    try {
      const stream = client.query(copyStreams.from(`savepoint copying; copy ${table} (${names}) from stdin`));
      await finished(stream.end(copyTextOf(rows)));
    } catch (error) {
      if (!['23505', '0A000', '42809'].includes(codeOf(error))) throw error;
      await client.query('rollback to savepoint copying; release savepoint copying');
      this.#writesWithoutCopy.set(table, writesWithoutCopy);
      return false;
    }
    // The savepoint ends with that of the batch.
    return true;
  }

  /** The casts have no lengths, so that a value that is too long is refused and not cut. */
  #statementOf(action: Action, { table, columns, keyLength }: Target): string | undefined {
    const names = columns.map(({ name }) => this.database.quote(name));
    const casts = columns.map(({ sqlType }, index) => `given.c${index}::${sqlType}`);
    const given = `unnest(${columns.map((_, index) => `$${index + 1}::text[]`).join()}) as given(${columns.map((_, index) => `c${index}`).join()})`;
    const matches = names
      .slice(0, keyLength)
      .map((name, index) => `old.${name} = ${casts[index] ?? ''}`)
      .join(' and ');
    const changed = names.slice(keyLength);
    if (action === 'delete') return `delete from ${table} as old using ${given} where ${matches}`;
    if (action === 'update') {
      const assignments = changed.map((name, index) => `${name} = ${casts[keyLength + index] ?? ''}`);
      return changed.length === 0
        ? undefined
        : `update ${table} as old set ${assignments.join()} from ${given} where ${matches}`;
    }
    const insert = `insert into ${table} as old (${names.join()}) overriding system value select ${casts.join()} from ${given}`;
    if (action === 'insert') return insert;
    const update =
      changed.length === 0 ? 'nothing' : `update set ${changed.map((name) => `${name} = excluded.${name}`).join()}`;
    return `${insert} on conflict (${names.slice(0, keyLength).join()}) do ${update}`;
  }
}

/** Formats little-endian bytes as a bit string. An unbounded column has no length, so its leading zeros are lost. */
function bitsOf(bytes: Uint8Array, length: number): string {
  const bits = Array.from(bytes, (byte) => byte.toString(2).padStart(8, '0'))
    .reverse()
    .join('')
    .replace(/^0+/, '');
  return bits.padStart(length < 2 ** 24 ? length : 1, '0');
}
