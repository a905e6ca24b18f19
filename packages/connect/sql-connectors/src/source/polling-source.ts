/**
 * A source that polls tables or views for rows past the last value it has read of an incrementing or timestamp column. It sees no deletes.
 */

import {
  ConnectConfigError,
  type ConnectRecord,
  type JsonObject,
  type SourceBatch,
  type SourceContext,
  type SourceTask,
  warn,
} from '@ottla/connect';
import {
  type CatalogTable,
  type Column,
  columnsNamed,
  type Database,
  fullName,
  type Raw,
  type TableName,
} from '../database.ts';
import { heartbeatsPerCheck } from '../limits.ts';
import { offsetsTableDefault, type PollingConfig } from '../settings.ts';
import { Zone } from '../values/zones.ts';
import { resetCommands } from './change-log.ts';
import { checkCursor, isLocalTime } from './cursor-check.ts';
import { matcherOf } from './filter.ts';
import { clashesOf } from './names-check.ts';
import { TransactionWait } from './open-transactions.ts';
import type { Refusal } from './refusals.ts';
import { RowFormat, topicNameOf } from './row-format.ts';
import { type ScanOptions, Selection, TableScan } from './table-scan.ts';

interface Reading {
  readonly scan: TableScan;
  readonly format: RowFormat;
  /** Whether no two rows have the same position in the order, so that a read can continue behind any row. */
  readonly isUnique: boolean;
}

interface Unread {
  readonly name: TableName;
  /** See `ScanOptions`. Undefined if the source does not wait for transactions. */
  readonly limit?: Raw;
}

export class PollingSource implements SourceTask {
  readonly #config: PollingConfig;
  readonly #database: Database;
  readonly #context: SourceContext;
  readonly #offsets = new Map<string, JsonObject>();
  readonly #formats = new Map<string, { readonly shape: string; readonly format: RowFormat }>();
  readonly #checkDueMs = new Map<string, number>();
  /** By table, the function that retracts its warning about row security. */
  readonly #rowSecurityWarnings = new Map<string, () => void>();
  #unread: Unread[] = [];
  /** The wait for open transactions, before the first table of a polling round is read. */
  #wait: TransactionWait | undefined;
  #reading: Reading | undefined;
  #nextRoundMs = 0;

  constructor(config: PollingConfig, database: Database, context: SourceContext) {
    this.#config = config;
    this.#database = database;
    this.#context = context;
  }

  /** Reads one batch of the current table. The position is stored only where a restart can continue: in a unique order, or at the end. */
  async poll(): Promise<SourceBatch> {
    this.#reading ??= await this.#beginTable();
    if (this.#reading === undefined) return { records: [] };
    const { scan, format, isUnique } = this.#reading;
    const records: ConnectRecord[] = [];
    const { topic, keySchema, schema: valueSchema } = format;
    for (const row of await scan.read())
      try {
        records.push({ topic, key: format.keyOf(row), keySchema, value: format.valueOf(row, true), valueSchema });
      } catch (error) {
        this.#context.reject(format.rejected(row), error);
      }
    if (scan.isDone) this.#reading = undefined;
    const { warning: stored, ...earlier } = this.#offsetOf(scan.table) ?? {};
    const isSame = JSON.stringify(scan.offset) === JSON.stringify(earlier);
    if (isSame || !(isUnique || scan.isDone)) return { records };
    const name = fullName(scan.table);
    // Hidden rows before the position are not read when they become visible, so the warning lasts as long as the position.
    const warning = this.#rowSecurityWarnings.has(name)
      ? `${name} was read under row security, so its topic may lack rows. When the user sees them all, delete the connector's offsets to read it again ${resetCommands}.`
      : stored;
    const offset = warning === undefined ? scan.offset : { ...scan.offset, warning };
    this.#offsets.set(name, offset);
    return { records, positions: [{ partition: { table: name }, offset }] };
  }

  stop(): Promise<void> {
    return this.#database.close();
  }

  async #beginTable(): Promise<Reading | undefined> {
    const config = this.#config;
    if (this.#unread.length === 0) await this.#beginRound();
    if (this.#wait !== undefined && !(await this.#wait.hasEnded())) return undefined;
    this.#wait = undefined;
    const next = this.#unread.shift();
    const table = next && (await describe(config, this.#database, next.name));
    if (table === undefined) return undefined;
    const options = { ...(await this.#newRowsOf(table)), limit: next?.limit, rowsMax: config['batch.max.rows'] };
    const scan = new TableScan(this.#database, table, options);
    const isUnique = config.mode.endsWith('incrementing') || table.key.length > 0;
    return { scan, format: this.#formatOf(scan), isUnique };
  }

  async #beginRound(): Promise<void> {
    const config = this.#config;
    const { clock, signal } = this.#context;
    await this.#context.sleep(Math.max(0, this.#nextRoundMs - clock.monotonicMs()));
    if (signal.aborted) return;
    this.#nextRoundMs = clock.monotonicMs() + config['poll.interval.ms'];
    const names = await polledTables(config, this.#database);
    const [clash] = topicClashes(config, names);
    if (clash !== undefined) throw new ConnectConfigError(clash.message);
    if (!waitsForTransactions(config)) {
      this.#unread = names.map((name) => ({ name }));
      return;
    }
    this.#unread = await this.#withNewRows(names);
    if (this.#unread.length > 0)
      this.#wait = new TransactionWait(this.#database, this.#context, config.mode === 'incrementing');
  }

  async #withNewRows(names: readonly TableName[]): Promise<Unread[]> {
    const unread: Unread[] = [];
    for (const name of names) {
      const table = await describe(this.#config, this.#database, name);
      if (table === undefined) continue;
      const { text, values } = new Selection(this.#database, table, await this.#newRowsOf(table)).lastValue;
      const [[limit] = []] = await this.#database.query(text, values);
      if (limit !== undefined) unread.push({ name, limit });
    }
    return unread;
  }

  /** The scan options that select the table's unread rows. Also shows the warnings about the table. */
  async #newRowsOf(table: CatalogTable): Promise<ScanOptions> {
    const config = this.#config;
    const database = this.#database;
    const { clock } = this.#context;
    this.#showHidden(table, await database.hiddenRowsOf?.(table));
    const order = orderOf(config, database, table);
    const conditions = order.map((column) => `${database.quote(column)} is not null`);
    const [time] = config.mode.startsWith('timestamp') ? columnsNamed(table, order) : [];
    const zone = time && isLocalTime(time) ? Zone.of(config['db.timezone']) : undefined;
    // An hour that is about to be repeated, when summer time ends, is read only the second time.
    const aheadMs = Math.min(...[0, 3_600_000].map((laterMs) => zone?.offsetMs(clock.wallMs() + laterMs) ?? 0));
    // More rows may still get the current value of the column, and sort before those that were read.
    if (time !== undefined) {
      const delayMs = config['timestamp.delay.interval.ms'];
      const tickMs = time.tickMs ?? 0;
      const ageMs = time.sqlType === 'date' ? Math.max(delayMs, tickMs) : delayMs + tickMs;
      conditions.push(`${database.quote(time.name)} < ${database.ago(ageMs - aheadMs)}`);
    }
    const isDue = clock.monotonicMs() >= (this.#checkDueMs.get(fullName(table)) ?? 0);
    if (isDue) {
      const [refusal] = await checkCursor(config, database, table, order);
      if (refusal !== undefined) throw new ConnectConfigError(refusal.message);
      this.#checkDueMs.set(fullName(table), clock.monotonicMs() + heartbeatsPerCheck * config['poll.interval.ms']);
      for (const warning of await warningsOf(config, database, table)) warn(this.#context, warning);
    }
    return {
      order,
      offset: this.#offsetOf(table),
      condition: conditions.join(' and ') || undefined,
      isWanted: () => true,
    };
  }

  /** Shows or retracts the warning about row security. It is no error, because the policy may be meant to select the rows. */
  #showHidden(table: TableName, warning: string | undefined): void {
    const stored = this.#offsetOf(table)?.['warning'];
    if (typeof stored === 'string') warn(this.#context, stored);
    if (warning !== undefined) this.#rowSecurityWarnings.set(fullName(table), warn(this.#context, warning));
    else {
      this.#rowSecurityWarnings.get(fullName(table))?.();
      this.#rowSecurityWarnings.delete(fullName(table));
    }
  }

  /** Reuses the format while the table is unchanged, because converters cache by the identity of a schema. */
  #formatOf({ table }: TableScan): RowFormat {
    const [shape, known] = [JSON.stringify(table), this.#formats.get(fullName(table))];
    if (known?.shape === shape) return known.format;
    const format = new RowFormat(
      table,
      this.#config['topic.prefix'] + (this.#config.query === '' ? table.name : ''),
      () => true,
      (message) => warn(this.#context, message),
    );
    this.#formats.set(fullName(table), { shape, format });
    return format;
  }

  #offsetOf(table: TableName): JsonObject | undefined {
    return this.#offsets.get(fullName(table)) ?? this.#context.position({ table: fullName(table) });
  }
}

export async function checkPolling(config: PollingConfig, database: Database): Promise<Refusal[]> {
  const tables = await polledTables(config, database);
  const findings = topicClashes(config, tables);
  if (waitsForTransactions(config)) await database.openTransactions(true);
  for (const name of tables) {
    const table = await describe(config, database, name);
    if (table === undefined) continue;
    const order = orderOf(config, database, table);
    await database.query(`select * from ${table.from} limit 0`);
    const how = order.length === 0 ? 'whole' : `by ${order.join(', ')}`;
    const refusals = await checkCursor(config, database, table, order);
    if (refusals.length === 0) findings.push({ level: 'ok', message: `${fullName(table)} is read ${how}.` });
    findings.push(...refusals);
    const hidden = await database.hiddenRowsOf?.(table);
    if (hidden !== undefined) findings.push({ level: 'warning', message: hidden });
    for (const message of await warningsOf(config, database, table)) findings.push({ level: 'warning', message });
  }
  return findings;
}

function waitsForTransactions(config: PollingConfig): boolean {
  return config.mode !== 'bulk' && config['wait.for.transactions'];
}

/** Describes a table, or the configured query as if it were a view. */
async function describe(config: PollingConfig, database: Database, name: TableName): Promise<CatalogTable | undefined> {
  const from = `(${config.query.replace(/;\s*$/, '')}\n) as polled`;
  const ofQuery = async (): Promise<CatalogTable> => {
    const columns = await database.columnsOf(`select * from ${from}`);
    return { ...name, columns, from, key: [], uniqueKeys: [], logsOldRows: false };
  };
  const [table, zone] = [
    await (config.query === '' ? database.describe(name) : ofQuery()),
    Zone.of(config['db.timezone']),
  ];
  if (table === undefined || zone === undefined) return table;
  const columns = table.columns.map((column): Column => {
    const { type } = column;
    return type && Zone.concerns(column)
      ? { ...column, type: { ...type, decode: (raw) => type.decode(zone.toUtc(String(raw))) } }
      : column;
  });
  return { ...table, columns };
}

async function warningsOf(config: PollingConfig, database: Database, table: CatalogTable): Promise<string[]> {
  const [order, warnings] = [orderOf(config, database, table), [] as string[]];
  for (const { name } of columnsNamed(table, order).filter(({ isOptional }) => isOptional))
    if ((await database.query(`select 1 from ${table.from} where ${database.quote(name)} is null limit 1`)).length > 0)
      warnings.push(`${fullName(table)} has rows whose ${name} is NULL. They are not read until it has a value.`);
  for (const { name, sqlType } of table.columns.filter(({ type }) => type === undefined))
    warnings.push(`${fullName(table)}.${name} is left out, because it is a ${sqlType}.`);
  const [time] = config.mode.startsWith('timestamp') ? columnsNamed(table, order) : [];
  if (time?.sqlType === 'date' && config['timestamp.delay.interval.ms'] < (time.tickMs ?? 0))
    warnings.push(
      `${fullName(table)}.${time.name} has only days, so a row is read only after its day has ended. Use a column with a time, or accept that by setting timestamp.delay.interval.ms to 1d.`,
    );
  if (config['numeric.mapping'] !== 'none' && config['decimal.handling.mode'] === 'precise')
    for (const { name } of table.columns.filter(({ sqlType }) => sqlType.startsWith('decimal')))
      warnings.push(
        `${fullName(table)}.${name} is a DECIMAL, which numeric.mapping does not change. For a number, set decimal.handling.mode to double.`,
      );
  const isUnique = table.uniqueKeys.some((key) => key.every((part) => order.includes(part)));
  if (config.mode === 'incrementing' && table.uniqueKeys.length > 0 && !isUnique)
    warnings.push(
      `${fullName(table)}.${order.join()} is not unique. A row is missed if it gets a value that was read already.`,
    );
  return warnings;
}

async function polledTables(config: PollingConfig, database: Database): Promise<TableName[]> {
  if (config.query !== '') return [{ schema: 'polled', name: 'query' }];
  const isIncluded = matcherOf('table.include.list', config['table.include.list']);
  const isExcluded = matcherOf('table.exclude.list', config['table.exclude.list']);
  const tables = (await database.tables(isIncluded !== undefined)).filter((table) => {
    const names = table.schema === database.defaultSchema ? [table.name, fullName(table)] : [fullName(table)];
    const isOwn = table.schema === database.defaultSchema && table.name !== offsetsTableDefault;
    return (
      (isIncluded === undefined ? isOwn : names.some(isIncluded)) &&
      !(isExcluded !== undefined && names.some(isExcluded))
    );
  });
  if (tables.length > 0) return tables;
  throw new ConnectConfigError(`No table or view that ${database.address.user} can see matches table.include.list.`);
}

function topicClashes(config: PollingConfig, tables: readonly TableName[]): Refusal[] {
  const topicOf = ({ name }: TableName): string => topicNameOf(config['topic.prefix'] + name);
  return clashesOf(tables, topicOf, 'Read one with another connector and topic.prefix.');
}

/** The columns by which rows are read. In mode `timestamp`, the table's key orders rows with equal timestamps. */
function orderOf(config: PollingConfig, database: Database, table: CatalogTable): string[] {
  const column = (setting: 'timestamp.column.name' | 'incrementing.column.name', fallback?: string): string => {
    const name = config[setting] === '' ? (fallback ?? '') : config[setting];
    if (columnsNamed(table, [name]).some((one) => database.isOrdered(one))) return name;
    const names = table.columns.filter((one) => database.isOrdered(one)).map((one) => one.name);
    throw new ConnectConfigError(`${setting} must be a column of ${fullName(table)}: one of ${names.join(', ')}.`);
  };
  const order = config.mode.startsWith('timestamp') ? [column('timestamp.column.name')] : [];
  if (config.mode.endsWith('incrementing'))
    return [...order, column('incrementing.column.name', table.key.length === 1 ? table.key[0] : undefined)];
  if (config.mode === 'bulk') return [];
  if (columnsNamed(table, table.key).every((one) => database.isOrdered(one)))
    return [...new Set([...order, ...table.key])];
  throw new ConnectConfigError(`The key of ${fullName(table)} cannot order its rows. Use mode timestamp+incrementing.`);
}
