/** Creates the sources and sinks with their database connections. The plug-ins load this file, and with it the drivers, on first use. */

import { murmur2 } from '@ottla/base';
import {
  type CheckContext,
  type Finding,
  type OffsetScope,
  type PluginContext,
  type Rebuild,
  type SinkComparison,
  type SinkContext,
  type SinkDryRun,
  type SinkTask,
  type SourceContext,
  type SourceTask,
  type TopicPartition,
  warn,
} from '@ottla/connect';
import { addressOfUrl, tlsModes } from './address.ts';
import type { Address, Database, TypeModes } from './database.ts';
import { MySql } from './mysql/database.ts';
import { MySqlLog } from './mysql/log.ts';
import { MySqlWriter } from './mysql/writer.ts';
import { Postgres } from './postgres/database.ts';
import { PostgresLog } from './postgres/log.ts';
import { findFreeSlot, type Names } from './postgres/publication.ts';
import { PostgresWriter } from './postgres/writer.ts';
import type { ChangeConfig, PollingConfig, ServerConfig, SinkConfig, TypeConfig, UrlConfig } from './settings.ts';
import { TableComparison } from './sink/comparison.ts';
import { dryRunOf } from './sink/dry-run.ts';
import { Offsets } from './sink/offsets.ts';
import { TableRebuild } from './sink/rebuild.ts';
import { applyForeignKeys, checkSink, TableSink } from './sink/table-sink.ts';
import type { Writer } from './sink/writer.ts';
import { ChangeSource, type SourceParts } from './source/change-source.ts';
import { takesSnapshots } from './source/copy-rules.ts';
import { Filter } from './source/filter.ts';
import { checkNames } from './source/names-check.ts';
import { checkPolling, PollingSource } from './source/polling-source.ts';
import { eased, type Refusal } from './source/refusals.ts';

type LogConfig = ServerConfig & TypeConfig & ChangeConfig & { readonly 'database.port': number };
type MySqlConfig = LogConfig & {
  readonly 'database.server.id': number | undefined;
  readonly 'accept.unlogged.cascades': boolean;
};
interface PostgresConfig extends LogConfig {
  readonly 'database.dbname': string;
  readonly 'slot.name': string | undefined;
  readonly 'publication.name': string | undefined;
  readonly 'publication.autocreate.mode': Names['autocreate'];
  readonly 'slot.failover': boolean;
  readonly 'read.unchanged.values': boolean;
}

/** A sink reads values only to compare them, and an interval with months must not fail that. */
const anyModes: TypeModes = { decimal: 'precise', time: 'adaptive', interval: 'numeric' };

/** With `isScoped`, a snapshot-only source also reads only the rows and columns of the publication. */
export async function startPostgres(
  config: PostgresConfig,
  context: SourceContext,
  isScoped = false,
): Promise<SourceTask> {
  return ChangeSource.start(config, { ...(await postgresParts(config, context, isScoped)), context });
}

export async function checkPostgres(config: PostgresConfig, context: CheckContext): Promise<Finding[]> {
  const findings = await checkLog(await postgresParts(config, context), context);
  // The server may have no free WAL sender.
  if (config['snapshot.mode'] !== 'initial_only' && findings.every(({ level }) => level !== 'error'))
    await (await openPostgres(config, context, true)).close();
  return findings;
}

export function slotOf(config: PostgresConfig, context: PluginContext): string | undefined {
  return config['snapshot.mode'] === 'initial_only' ? undefined : namesOf(config, context).slot;
}

/** Drops the connector's slot. A slot of that name in another database stays, because it belongs to another reader. */
export async function dropSlot(config: PostgresConfig, context: PluginContext): Promise<void> {
  const name = slotOf(config, context);
  if (name === undefined) return;
  const database = await openPostgres(config, context);
  try {
    if ((await findFreeSlot(database, name, context))?.fits === true)
      await database.query('select pg_drop_replication_slot($1)', [name]);
  } finally {
    await database.close();
  }
}

export async function startMySql(config: MySqlConfig, context: SourceContext): Promise<SourceTask> {
  return ChangeSource.start(config, { ...(await mysqlParts(config, context)), context });
}

export async function checkMySql(config: MySqlConfig, context: CheckContext): Promise<Finding[]> {
  return checkLog(await mysqlParts(config, context), context);
}

export async function startPolling(config: UrlConfig & PollingConfig, context: SourceContext): Promise<SourceTask> {
  return new PollingSource(config, await openUrl(config, config, context), context);
}

export async function checkPolled(config: UrlConfig & PollingConfig, context: CheckContext): Promise<Finding[]> {
  const database = await openUrl(config, config, context);
  return checked(database, context, () => checkPolling(config, database));
}

export async function startSink(config: UrlConfig & SinkConfig, context: SinkContext): Promise<SinkTask> {
  const writer = await openWriter(config, context);
  try {
    for (const warning of await applyForeignKeys(config, writer)) warn(context, warning);
    return new TableSink(config, writer, await Offsets.open(writer, config['offsets.table'], context), context);
  } catch (error) {
    await writer.database.close();
    throw error;
  }
}

export async function checkTarget(config: UrlConfig & SinkConfig, context: PluginContext): Promise<Finding[]> {
  const writer = await openWriter(config, context);
  return checked(writer.database, context, () => checkSink(config, writer));
}

export async function dryRunSink(config: UrlConfig & SinkConfig, context: PluginContext): Promise<SinkDryRun> {
  return dryRunOf(config, await openWriter(config, context), context);
}

export async function compareTarget(config: UrlConfig & SinkConfig, context: PluginContext): Promise<SinkComparison> {
  return new TableComparison(config, await openWriter(config, context), context);
}

export async function alterSinkOffsets(
  config: UrlConfig & SinkConfig,
  changes: readonly (TopicPartition & { readonly offset: number | null })[],
  context: PluginContext & OffsetScope,
): Promise<void> {
  const writer = await openWriter(config, context);
  try {
    const offsets = await Offsets.open(writer, config['offsets.table'], context);
    await (changes.length === 0 ? offsets.clear() : offsets.change(changes));
  } finally {
    await writer.database.close();
  }
}

export async function rebuildTable(
  config: UrlConfig & SinkConfig,
  request: Rebuild,
  context: PluginContext & OffsetScope,
): Promise<string[]> {
  const writer = await openWriter(config, context);
  try {
    const offsets = await Offsets.open(writer, config['offsets.table'], context);
    return await new TableRebuild({ config, writer, offsets, request, signal: context.signal }).run();
  } finally {
    await writer.database.close();
  }
}

async function checked(database: Database, context: CheckContext, check: () => Promise<Refusal[]>): Promise<Finding[]> {
  try {
    const findings = await check();
    const positions = findings.some(({ subject }) => subject !== undefined) ? await context.storedPositions?.() : [];
    return [
      { level: 'ok', message: `Connected to ${database.product} as ${database.address.user}.` },
      ...eased(findings, positions ?? []),
    ];
  } finally {
    await database.close();
  }
}

type LogParts = Omit<SourceParts, 'context'>;

async function postgresParts(config: PostgresConfig, context: PluginContext, isScoped = false): Promise<LogParts> {
  const filter = new Filter(config);
  const open = (): Promise<Postgres> => openPostgres(config, context);
  const openReplication = (): Promise<Postgres> => openPostgres(config, context, true);
  const reading = { isScoped, readsUnchanged: config['read.unchanged.values'] };
  const options = { ...logOptions(config, filter), ...namesOf(config, context), ...reading, open, openReplication };
  const database = await openPostgres(config, context);
  const writer = new PostgresWriter(database, 0);
  return { filter, log: new PostgresLog(database, options, context), encoderOf: writer.encoderOf.bind(writer) };
}

async function mysqlParts(config: MySqlConfig, context: PluginContext): Promise<LogParts> {
  const filter = new Filter(config);
  const serverId = config['database.server.id'] ?? 2 ** 30 + (hashOf(context.connector) >>> 2);
  const database = await openMySql(config, context);
  const acceptsCascades = config['accept.unlogged.cascades'];
  const log = new MySqlLog(database, { ...logOptions(config, filter), serverId, acceptsCascades }, context);
  const writer = new MySqlWriter(database, 0);
  return { filter, log, encoderOf: writer.encoderOf.bind(writer) };
}

function checkLog({ log, filter }: LogParts, context: CheckContext): Promise<Finding[]> {
  return checked(log.database, context, async () => [
    ...((await log.catalog.check()) ?? []),
    ...(await checkNames(log.database, filter)),
  ]);
}

function logOptions(config: LogConfig, filter: Filter) {
  const follows = config['snapshot.mode'] !== 'initial_only';
  return { server: config['topic.prefix'], rowsMax: config['max.batch.size'], filter, follows };
}

/** A slot's name has at most 63 lower-case letters, digits and `_`. The hash keeps `a-b` and `a.b` apart. */
function namesOf(config: PostgresConfig, { connector }: PluginContext): Names {
  const plain = connector
    .toLowerCase()
    .replace(/[^a-z\d]/g, '_')
    .slice(0, 48);
  const own = `ottla_${plain}${plain === connector ? '' : `_${hashOf(connector).toString(16)}`}`;
  const autocreate = config['publication.autocreate.mode'];
  return {
    slot: config['slot.name'] ?? own,
    publication: config['publication.name'] ?? own,
    autocreate,
    failover: config['slot.failover'],
    recopies: config['snapshot.mode'] === 'when_needed',
    copies: takesSnapshots(config['snapshot.mode']),
  };
}

function hashOf(name: string): number {
  return murmur2(Buffer.from(name)) >>> 0;
}

function openPostgres(config: PostgresConfig, context: PluginContext, isReplication = false): Promise<Postgres> {
  const address = addressOf('postgres', config, config['database.dbname']);
  return Postgres.open(address, modesOf('postgres', config), context, isReplication ? 'replication' : 'session');
}

function openMySql(config: MySqlConfig, context: PluginContext): Promise<MySql> {
  return MySql.open(addressOf('mysql', config, ''), modesOf('mysql', config), context);
}

async function openWriter(config: UrlConfig & SinkConfig, context: PluginContext): Promise<Writer> {
  const database = await openUrl(config, undefined, context);
  const idleMs = config['transaction.idle.timeout.ms'];
  return database instanceof Postgres ? new PostgresWriter(database, idleMs) : new MySqlWriter(database, idleMs);
}

function openUrl(config: UrlConfig, types: TypeConfig | undefined, context: PluginContext): Promise<Postgres | MySql> {
  const given = addressOfUrl(config['connection.url']);
  const login = {
    user: config['connection.user'] ?? given.user,
    password: config['connection.password'] ?? given.password,
  };
  const modes = types === undefined ? anyModes : modesOf(given.system, types);
  const address = { ...given, ...login, ...filesOf(config) };
  return given.system === 'postgres'
    ? Postgres.open(address, modes, context, 'pooled')
    : MySql.open(address, modes, context);
}

function addressOf(system: Address['system'], config: LogConfig, database: string): Address {
  return {
    ...{ system, database, host: config['database.hostname'], port: config['database.port'] },
    ...{ user: config['database.user'], password: config['database.password'] ?? '' },
    ...{ tls: tlsModes[config['database.sslmode']] ?? 'verify-full', ...filesOf(config) },
  };
}

function filesOf(config: ServerConfig | UrlConfig): Pick<Address, 'caFile' | 'certificateFile' | 'keyFile'> {
  return {
    caFile: config['database.sslrootcert'],
    certificateFile: config['database.sslcert'],
    keyFile: config['database.sslkey'],
  };
}

function modesOf(
  system: Address['system'],
  config: TypeConfig & Partial<Pick<PollingConfig, 'numeric.mapping'>>,
): TypeModes {
  return {
    numeric: config['numeric.mapping'],
    decimal: config['decimal.handling.mode'],
    time: config['time.precision.mode'] ?? (system === 'postgres' ? 'adaptive' : 'adaptive_time_microseconds'),
    interval: config['interval.handling.mode'],
    unsignedBigint: config['bigint.unsigned.handling.mode'],
  };
}
