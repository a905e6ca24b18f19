/** The changes of MySQL or MariaDB, from the binary log. A position has the file and the start of its transaction. */
import { ConnectConfigError, type Field, type JsonObject, type PluginContext, type Struct } from '@ottla/connect';
import type { RowData, UpdateRowData } from '@vlasky/zongji';
import { type Column, codeOf, quoteTable, type Raw, type Table, type TableName } from '../database.ts';
import { cachedShapesMax, lockWaitSecondsMax } from '../limits.ts';
import type { Change, ChangeLog, LogPosition } from '../source/change-log.ts';
import { commonSource, field } from '../source/events.ts';
import type { Filter } from '../source/filter.ts';
import { type Binlog, type BinlogEntry, type LoggedTable, openBinlog, startOver } from './binlog.ts';
import { MySql, systemDatabases } from './database.ts';
import { checkServer } from './server-check.ts';
import { meaningOf } from './statements.ts';
import { columnType, textOfBytes } from './types.ts';

interface LogOptions {
  readonly server: string;
  /** The id of this reader among the server's replicas. */
  readonly serverId: number;
  readonly rowsMax: number;
  readonly filter: Filter;
  /** Without it, the server needs no binary log. */
  readonly follows: boolean;
}

/** `at` has the number of the file above these bits. */
const fileShift = 40n;

export class MySqlLog implements ChangeLog {
  readonly database: MySql;
  readonly connector: string;
  readonly sourceFields: readonly Field[] = [
    ...[field('table', 'string'), field('server_id', 'int64', false), field('gtid', 'string')],
    ...[field('file', 'string', false), field('pos', 'int64', false), field('row', 'int32', false)],
    ...[field('thread', 'int64'), field('query', 'string')],
  ];
  position: LogPosition = { at: 0n, changes: 0 };
  readonly #options: LogOptions;
  readonly #context: PluginContext;
  readonly #tables = new Map<string, Table>();
  /** The words of the statements that have renamed tables since the last `joinedTables`. */
  readonly #newNames = new Set<string>();
  #binlog: Binlog | undefined;
  /** The name of the files without their number. */
  #stem = '';
  /** The server's own id. Files and positions mean nothing on another server. */
  #origin = 0;
  #isNew = true;
  #transaction: { at: bigint; changes: number; gtid: string | null } = { at: 0n, changes: 0, gtid: null };

  constructor(database: MySql, options: LogOptions, context: PluginContext) {
    this.database = database;
    this.connector = database.isMariaDb ? 'mariadb' : 'mysql';
    this.#options = options;
    this.#context = context;
  }

  async prepare(offset: JsonObject | undefined): Promise<TableName[]> {
    const { database } = this;
    const { filter, follows } = this.#options;
    if (follows) {
      const findings = await checkServer(database, filter);
      const errors = findings.filter(({ level }) => level === 'error').map(({ message }) => message);
      if (errors.length > 0) throw new ConnectConfigError(errors.join('\n'));
      for (const { level, message } of findings) if (level === 'warning') this.#context.logger.warn(message);
      this.#origin = Number((await database.query('select @@server_id'))[0]?.[0]);
      if (offset === undefined) this.position = { at: await this.#end(), changes: 0 };
      else await this.#continueAt(offset);
    }
    return (await database.tables(false)).filter((table) => filter.hasTable(table));
  }

  async beginSnapshot(tables: readonly TableName[]): Promise<bigint> {
    const { database } = this;
    // MySQL logs a transaction before others can see it, so writers must pause. MariaDB knows the position of a snapshot.
    const locker =
      database.isMariaDb || !this.#options.follows
        ? undefined
        : await MySql.open(database.address, database.modes, this.#context);
    try {
      await locker?.query(`set lock_wait_timeout = ${lockWaitSecondsMax}`);
      await locker?.query('flush tables with read lock').catch((error: unknown) => {
        if (!codeOf(error).includes('ACCESS_DENIED')) throw error;
        return locker.query(`lock tables ${tables.map((table) => `${quoteTable(database, table)} read`).join()}`);
      });
      await database.query('set transaction isolation level repeatable read');
      await database.query('start transaction with consistent snapshot, read only');
      if (!this.#options.follows) return 0n;
      if (locker !== undefined) return await this.#end();
      const status = new Map(
        (await database.query("show status like 'binlog_snapshot_%'")).map(([name, value]) => [
          String(name).toLowerCase(),
          value,
        ]),
      );
      const at = this.#atOf(String(status.get('binlog_snapshot_file')), Number(status.get('binlog_snapshot_position')));
      // The end of the log may be ahead of a later snapshot, by transactions that were logged and not yet visible.
      if (at < this.position.at && this.#isNew) this.position = { at, changes: 0 };
      return at;
    } finally {
      await locker?.close();
    }
  }

  async joinedTables(): Promise<TableName[]> {
    const tables = this.#newNames.size === 0 ? [] : await this.database.tables(false);
    const joined = tables.filter((table) => this.#newNames.has(table.name.toLowerCase()) && this.#isCaptured(table));
    this.#newNames.clear();
    return joined;
  }

  snapshotSource(table: TableName): Struct {
    return this.#sourceOf(table, this.position.at, this.#context.clock.wallMs(), true);
  }

  async read(): Promise<Change[]> {
    this.#binlog ??= await this.#open();
    const changes: Change[] = [];
    for (const entry of await this.#binlog.inbox.take()) {
      switch (entry.kind) {
        case 'rows':
          this.#addRows(entry, await this.#tableOf(entry.table), changes);
          break;
        case 'skipped':
          this.#transaction.changes += entry.rows;
          break;
        case 'file':
          this.#reach(this.#atOf(entry.file, entry.position), undefined);
          break;
        case 'boundary':
          this.#reach(((this.#transaction.at >> fileShift) << fileShift) + BigInt(entry.position), entry.gtid);
          break;
        case 'statement':
          await this.#addStatement(entry, changes);
      }
    }
    return changes;
  }

  offsetOf({ at, changes }: LogPosition): JsonObject {
    return { ...this.#placeOf(at), changes, server_id: this.#origin };
  }

  async close(): Promise<void> {
    this.#binlog?.close();
    await this.database.close();
  }

  async #continueAt(offset: JsonObject): Promise<void> {
    const { file, pos, changes = 0, server_id: origin = this.#origin } = offset;
    if (origin !== this.#origin)
      throw new ConnectConfigError(
        `The offsets are those of a server with another server_id than ${this.#origin}. ${startOver}`,
      );
    if (!(await this.database.query('show binary logs')).some(([name]) => name === file))
      throw new ConnectConfigError(
        `The server has removed the binary log ${JSON.stringify(file)}, so changes are missing. ${startOver}`,
      );
    this.position = { at: this.#atOf(file as string, Number(pos)), changes: Number(changes) };
    this.#isNew = false;
  }

  async #end(): Promise<bigint> {
    const [[file, position] = []] = await this.database.query('show binary log status').catch((error: unknown) => {
      if (codeOf(error) !== 'ER_PARSE_ERROR') throw error;
      return this.database.query('show master status');
    });
    return this.#atOf(String(file), Number(position));
  }

  #open(): Promise<Binlog> {
    const { serverId, rowsMax } = this.#options;
    const { file, pos: position } = this.#placeOf(this.position.at);
    const isCaptured = this.#isCaptured;
    return openBinlog(this.database, { file, position, serverId, rowsMax, isCaptured }, this.#context);
  }

  readonly #isCaptured = (table: TableName): boolean =>
    !systemDatabases.includes(table.schema) && this.#options.filter.hasTable(table);

  async #addStatement({ text, schema, timeMs }: BinlogEntry & { kind: 'statement' }, changes: Change[]): Promise<void> {
    const { verb, truncated, newNames = [] } = meaningOf(text, schema);
    for (const name of newNames) this.#newNames.add(name);
    if (/^(insert|update|delete|replace)$/.test(verb))
      this.#context.logger.warn('a statement without row events is not published', { statement: verb });
    const { at } = this.#transaction;
    if (truncated === undefined || !this.#isCaptured(truncated)) return;
    // It is the only change of its transaction.
    if (at === this.position.at && this.position.changes > 0) return;
    const table = (await this.database.describe(truncated)) ?? { ...truncated, columns: [], key: [] };
    const source = this.#sourceOf(table, at, timeMs, false);
    changes.push({ op: 't', table, before: undefined, after: undefined, at, source });
    this.position = { at, changes: 1 };
  }

  #reach(at: bigint, gtid: string | undefined): void {
    this.#transaction = { at, changes: 0, gtid: gtid ?? null };
    if (at > this.position.at) this.position = { at, changes: 0 };
  }

  /** A restart reads its transaction from the start, and skips as many changes as the position has. */
  #addRows({ op, rows, timeMs }: BinlogEntry & { kind: 'rows' }, table: Table, changes: Change[]): void {
    const transaction = this.#transaction;
    const { at } = transaction;
    const done = at === this.position.at ? this.position.changes : 0;
    const common = this.#sourceOf(table, at, timeMs, false);
    for (const [row, values] of rows.entries()) {
      if (++transaction.changes <= done) continue;
      const images =
        op === 'u'
          ? (values as UpdateRowData)
          : op === 'c'
            ? { after: values as RowData }
            : { before: values as RowData };
      const [before, after] = [
        'before' in images ? valuesOf(table, images.before) : undefined,
        'after' in images ? valuesOf(table, images.after) : undefined,
      ];
      changes.push({ op, table, before, after, at, source: row === 0 ? common : { ...common, row } });
    }
    if (transaction.changes > done) this.position = { at, changes: transaction.changes };
  }

  /** The log has the columns as they were at the change. The catalog adds what the log lacks. */
  async #tableOf(logged: LoggedTable): Promise<Table> {
    const { schema, name } = logged;
    const shape = [
      schema,
      name,
      logged.key.join(),
      ...logged.columns.map((one) => `${one.COLUMN_NAME}\0${one.COLUMN_TYPE}`),
    ].join('\0');
    const known = this.#tables.get(shape);
    if (known !== undefined) return known;
    const current = await this.database.describe(logged);
    const columns = logged.columns.map(({ COLUMN_NAME: column, COLUMN_TYPE: written }, index): Column => {
      if (column === '__proto__')
        throw new ConnectConfigError(`The column __proto__ of ${schema}.${name} cannot be read. Rename it.`);
      const declared = current?.columns.find((one) => one.name === column);
      const sqlType =
        declared && /^(uuid|inet\d)$/.test(declared.sqlType) && written.startsWith('binary')
          ? declared.sqlType
          : written;
      const isOptional = declared?.isOptional ?? !logged.key.includes(index);
      // MariaDB logs the hidden column of a long unique index.
      const isHidden = declared === undefined && /^DB_ROW_HASH_\d+$/.test(column);
      return {
        name: column,
        sqlType,
        type: isHidden ? undefined : columnType(sqlType, this.database.modes),
        isOptional,
        isGenerated: false,
      };
    });
    const table = { schema, name, columns, key: logged.key.map((index) => columns[index]?.name ?? '') };
    if (this.#tables.size >= cachedShapesMax) this.#tables.clear();
    this.#tables.set(shape, table);
    return table;
  }

  #sourceOf({ schema, name }: TableName, at: bigint, timeMs: number, isSnapshot: boolean): Struct {
    const common = commonSource(this.connector, this.#options.server, schema, BigInt(timeMs) * 1_000n, isSnapshot);
    const origin = { server_id: this.#origin, gtid: this.#transaction.gtid, ...this.#placeOf(at) };
    return { ...common, table: name, ...origin, row: 0, thread: null, query: null };
  }

  #atOf(file: string, position: number): bigint {
    const dot = file.lastIndexOf('.');
    this.#stem = file.slice(0, dot);
    return (BigInt(file.slice(dot + 1)) << fileShift) + BigInt(position);
  }

  #placeOf(at: bigint): { readonly file: string; readonly pos: number } {
    return {
      file: `${this.#stem}.${String(at >> fileShift).padStart(6, '0')}`,
      pos: Number(BigInt.asUintN(Number(fileShift), at)),
    };
  }
}

function valuesOf({ columns }: Table, row: RowData): Raw[] {
  return columns.map(({ name, type, sqlType }) => {
    const raw = row[name] as Raw | undefined;
    // The library has no name for the empty value of an enum.
    if (raw === undefined) return '';
    return raw instanceof Uint8Array && type?.schema.type === 'string' ? textOfBytes(sqlType, raw) : raw;
  });
}
