/** The settings, the publication and the slot that logical replication needs on the server. */

import { ConnectConfigError, type Finding, type PluginContext } from '@ottla/connect';
import { codeOf, fullName, nameKeyOf, quoteTable, type TableName } from '../database.ts';
import { slotWaitMsMax } from '../limits.ts';
import { startOver } from '../source/change-log.ts';
import type { Filter } from '../source/filter.ts';
import type { Refusal } from '../source/refusals.ts';
import type { Postgres } from './database.ts';
import { canPublishStoredColumns, keepWritable, storedColumnsOf, storedColumnsOption } from './generated-columns.ts';
import { unknownInCatalog } from './known-catalog.ts';
import { parseLsn } from './pgoutput.ts';
import { scopesOf } from './publication-scope.ts';
import { obstaclesIn, rightsColumns } from './row-security.ts';
import { checkGeneratedColumns, checkKinds, hasIdentity as identityCondition } from './table-check.ts';

export interface Names {
  readonly slot: string;
  readonly publication: string;
  readonly autocreate: 'filtered' | 'all_tables' | 'disabled';
  /** Whether standby servers keep a copy of the slot. */
  readonly failover: boolean;
  /** Whether a slot that has lost its WAL is replaced, with a new snapshot. */
  readonly recopies: boolean;
  /** Whether the source takes snapshots. */
  readonly copies: boolean;
}

export interface Slot {
  readonly isActive: boolean;
  readonly confirmedLsn: string;
  readonly isLost: boolean;
  /** Whether it was made for `pgoutput` in this database. */
  readonly fits: boolean;
  readonly retained: string;
  readonly failsOver: boolean;
}

export const logEnd =
  'case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_insert_lsn() end';
export const flushedEnd =
  'case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end';
const serverQuery = `select current_setting('server_version_num'), current_setting('wal_level'),
  current_setting('max_replication_slots')::int - (select count(*) from pg_replication_slots),
  (select rolsuper or rolreplication from pg_roles where rolname = current_user)
    or exists (select from pg_roles where rolname = 'rds_replication' and pg_has_role(oid, 'member')),
  has_database_privilege(current_database(), 'create'), current_setting('max_slot_wal_keep_size', true)`;
const slotQuery = `select active, confirmed_flush_lsn, wal_status = 'lost', plugin = 'pgoutput' and database = current_database(),
  pg_size_pretty(${logEnd} - restart_lsn), to_jsonb(slots) ->> 'failover' from pg_replication_slots slots where slot_name = $1`;
const tablesQuery = `select n.nspname, c.relname, pg_has_role(c.relowner, 'usage'),
  ${identityCondition}, c.relpersistence = 'p', ${rightsColumns}
  from pg_class c join pg_namespace n on n.oid = c.relnamespace where c.relkind in ('r', 'p') and c.relpersistence <> 't'
  and not c.relispartition and n.nspname not in ('pg_catalog', 'information_schema') order by 1, 2`;

export async function findSlot(database: Postgres, name: string): Promise<Slot | undefined> {
  const [row] = await database.query(slotQuery, [name]);
  if (row === undefined) return undefined;
  const [active, lsn, lost, fits, retained, failover] = row;
  const flags = { isActive: active === 't', isLost: lost === 't', fits: fits === 't', failsOver: failover === 'true' };
  return { ...flags, confirmedLsn: String(lsn ?? '0/0'), retained: String(retained ?? 'nothing') };
}

/** Waits until the server has noticed that the slot's last reader is gone. */
export async function findFreeSlot(
  database: Postgres,
  name: string,
  context: PluginContext,
): Promise<Slot | undefined> {
  const { clock, signal } = context;
  const endMs = clock.monotonicMs() + slotWaitMsMax;
  while (true) {
    const slot = await findSlot(database, name);
    if (slot?.isActive !== true) return slot;
    if (clock.monotonicMs() > endMs || signal.aborted)
      throw new Error(`The slot ${name} is in use, by an earlier task or by a connector with the same slot.name.`);
    await context.sleep(50);
  }
}

/** Checks the server, the slot, the publication and the captured tables, without changing anything. */
export async function checkServer(database: Postgres, names: Names, filter: Filter): Promise<Refusal[]> {
  const [[version, level, freeSlots, mayReplicate, mayCreate, keptWal] = []] = await database.query(serverQuery);
  if (Number(version) < 130_000) return [error(`${database.product} is too old. Version 13 or newer is needed.`)];
  const findings: Finding[] = [];
  const user = database.quote(database.address.user);
  if (level !== 'logical')
    findings.push(
      error(`wal_level is ${String(level)}. Run ALTER SYSTEM SET wal_level = logical, and restart PostgreSQL.`),
    );
  if (names.failover && Number(version) < 170_000) findings.push(error('slot.failover needs PostgreSQL 17 or newer.'));
  if (mayReplicate !== 't') findings.push(error(`The user may not replicate. Run ALTER ROLE ${user} REPLICATION.`));
  const slot = await findSlot(database, names.slot);
  if (slot === undefined && Number(freeSlots) < 1)
    findings.push(error('No replication slot is free. Raise max_replication_slots, or drop an unused slot.'));
  if (slot?.fits === false)
    findings.push(error(`The slot ${names.slot} belongs to another database or plug-in. Choose another slot.name.`));
  else if (slot?.isLost === true)
    findings.push(
      names.recopies
        ? { level: 'ok', message: `The slot ${names.slot} has lost its WAL. The next start copies the tables again.` }
        : error(`The slot ${names.slot} has lost its WAL. Drop it. ${startOver}`),
    );
  else if (slot !== undefined)
    findings.push({ level: 'ok', message: `The slot ${names.slot} retains ${slot.retained} of WAL.` });
  // This is PostgreSQL's default, and a limit costs a new copy after a long stop. So it is no warning.
  if (keptWal === '-1')
    findings.push({
      level: 'ok',
      message:
        'While the source is stopped, its slot keeps WAL until the disk is full. max_slot_wal_keep_size sets a limit.',
    });
  const published = await publishedTables(database, names.publication);
  if (published === undefined && names.autocreate === 'disabled')
    findings.push(
      error(
        `The publication ${names.publication} is missing. Create it, or set publication.autocreate.mode to filtered.`,
      ),
    );
  else if (published === undefined && mayCreate !== 't') {
    const grant = `GRANT CREATE ON DATABASE ${database.quote(database.address.database)} TO ${user}`;
    findings.push(error(`The user may not create the publication ${names.publication}. Create it, or run ${grant}.`));
  }
  const unknown = (await unknownInCatalog(database, filter)).map((message) => ({ level: 'warning', message }) as const);
  return [...findings, ...unknown, ...(await checkTables(database, names, filter, published))];
}

/** Creates or extends the publication. Returns its captured tables. */
export async function publish(database: Postgres, names: Names, filter: Filter): Promise<TableName[]> {
  const published = await publishedTables(database, names.publication);
  const { added, refusals } = await additions(database, names, filter, published);
  const publication = database.quote(names.publication);
  if (published === undefined) {
    const isForAll = names.autocreate === 'all_tables';
    if (refusals.length > 0 && (isForAll || added.length === 0)) throw new ConnectConfigError(refusals.join('\n'));
    const tables = isForAll ? 'all tables' : `table ${listOf(database, added)}`;
    const options = [
      'publish_via_partition_root = true',
      ...(canPublishStoredColumns(database) ? [storedColumnsOption] : []),
    ];
    await database.query(`create publication ${publication} for ${tables} with (${options.join()})`);
  } else {
    await keepWritable(database, names, filter, { published, added });
    if (added.length > 0) await database.query(`alter publication ${publication} add table ${listOf(database, added)}`);
  }
  const captured = (await publishedTables(database, names.publication))?.filter((table) => filter.hasTable(table));
  if (captured === undefined) throw new ConnectConfigError(`The publication ${names.publication} was dropped.`);
  return captured;
}

/** Whether the publication has each table from its creation on. */
export async function hasAllTables(database: Postgres, publication: string): Promise<boolean> {
  const query = 'select 1 from pg_publication where pubname = $1 and puballtables';
  return (await database.query(query, [publication])).length > 0;
}

/** The captured tables of a running source's publication, with the new ones that it can add. It is not complete if one was locked. */
export async function republish(
  database: Postgres,
  names: Names,
  filter: Filter,
): Promise<{ tables: TableName[]; isComplete: boolean }> {
  const published = (await publishedTables(database, names.publication)) ?? [];
  const { added } = await additions(database, names, filter, published);
  let isComplete = await keepWritable(database, names, filter, { published, added });
  for (const table of added) {
    try {
      await database.query(
        `alter publication ${database.quote(names.publication)} add table ${listOf(database, [table])}`,
      );
    } catch (error) {
      // It is locked, gone, or added by someone else. The next review checks again, so that the others do not wait.
      if (!['55P03', '42P01', '42710'].includes(codeOf(error))) throw error;
      isComplete = false;
    }
  }
  const now = (await publishedTables(database, names.publication)) ?? [];
  return { tables: now.filter((table) => filter.hasTable(table)), isComplete };
}

function listOf(database: Postgres, tables: readonly TableName[]): string {
  return tables.map((table) => `only ${quoteTable(database, table)}`).join();
}

/** The captured tables that the source should add to the publication, and why it must not add others. */
async function additions(
  database: Postgres,
  names: Names,
  filter: Filter,
  published: readonly TableName[] | undefined,
): Promise<{ added: TableName[]; refusals: string[] }> {
  const known = new Set(published?.map(nameKeyOf));
  const tables = names.autocreate === 'filtered' ? await database.tables(false) : [];
  const missing = tables.filter((table) => filter.hasTable(table) && !known.has(nameKeyOf(table)));
  if (published !== undefined && missing.length === 0) return { added: [], refusals: [] };
  const errors = (await checkTables(database, names, filter, published)).filter(({ level }) => level === 'error');
  const refused = new Set(errors.map(({ subject }) => subject && nameKeyOf(subject)));
  const isForAll = await hasAllTables(database, names.publication);
  return {
    added: isForAll ? [] : missing.filter((table) => !refused.has(nameKeyOf(table))),
    refusals: errors.map(({ message }) => message),
  };
}

/** Reports the tables that cannot be published or read. An error with a `subject` keeps that table from being added to the publication. */
async function checkTables(
  database: Postgres,
  { publication, autocreate, copies }: Names,
  filter: Filter,
  published: readonly TableName[] | undefined,
): Promise<Refusal[]> {
  const known = new Set(published?.map(nameKeyOf));
  const ownerQuery = "select from pg_publication where pubname = $1 and not pg_has_role(pubowner, 'usage')";
  const mayExtend = (await database.query(ownerQuery, [publication])).length === 0;
  const isAdded = (table: TableName): boolean =>
    !known.has(nameKeyOf(table)) &&
    (autocreate === 'all_tables' ? published === undefined : filter.hasTable(table) && autocreate === 'filtered');
  const { scopes, findings: omissions } = await scopesOf(database, publication, filter);
  const stored = await storedColumnsOf(database, { publication, autocreate });
  const isPublished = (table: TableName): boolean => known.has(nameKeyOf(table));
  const findings: Refusal[] = [
    ...omissions,
    ...(await checkKinds(database, filter, { isAdded, isPublished })),
    ...(await checkGeneratedColumns(database, filter, { name: publication, stored, scopes, isAdded, isPublished })),
  ];
  let count = 0;
  for (const [schema, name, isOwner, hasIdentity, isLogged, ...rights] of await database.query(tablesQuery)) {
    const table = { schema: String(schema), name: String(name) };
    const [shown, quoted] = [fullName(table), quoteTable(database, table)];
    const isCaptured = filter.hasTable(table);
    const refuse = (message: string): void => void findings.push({ level: 'error', message, subject: table });
    if (isAdded(table)) {
      if (isLogged !== 't' && isCaptured) refuse(`${shown} is unlogged, so its changes cannot be read. Exclude it.`);
      // In a publication, such a table would refuse the application's own updates and deletes.
      else if (isLogged === 't' && hasIdentity !== 't')
        refuse(
          `${shown} has no primary key as its replica identity, so it is not read. Add one, run ALTER TABLE ${quoted} REPLICA IDENTITY FULL, or leave the table out.`,
        );
      else if (isOwner !== 't')
        refuse(`Only the owner of ${shown} may publish it. Let the owner add it to the publication ${publication}.`);
      else if (!mayExtend)
        refuse(`Only the owner of the publication ${publication} may extend it. Let the owner add ${shown}.`);
    } else if (isCaptured && published !== undefined && !known.has(nameKeyOf(table)))
      findings.push({
        level: 'warning',
        message: `${shown} is ${isLogged === 't' ? `not in the publication ${publication}` : 'unlogged'}, so it is not read.`,
      });
    if (!isCaptured) continue;
    count++;
    for (const message of obstaclesIn(database, table, rights))
      findings.push({ level: copies ? 'error' : 'warning', message, subject: table });
  }
  if (count > 0) return [...findings, { level: 'ok', message: `Captured tables: ${count}.` }];
  const level = autocreate === 'filtered' && published === undefined ? 'error' : 'warning';
  return [
    ...findings,
    { level, message: 'No table matches table.include.list. Write names with their schema, as in public.orders.' },
  ];
}

/** The tables in a publication; undefined if it does not exist. */
export async function publishedTables(database: Postgres, publication: string): Promise<TableName[] | undefined> {
  if ((await database.query('select 1 from pg_publication where pubname = $1', [publication])).length === 0)
    return undefined;
  const query = `select nspname, relname, c.oid from pg_class c join pg_namespace n on n.oid = relnamespace
    where c.oid in (select relid from pg_get_publication_tables($1::text)) order by 1, 2`;
  return (await database.query(query, [publication])).map(([schema, name, id]) => ({
    schema: String(schema),
    name: String(name),
    id: Number(id),
  }));
}

function error(message: string): Finding {
  return { level: 'error', message };
}

/** The flushed end of the WAL. The insert position would not do: it may lie after a page header, which an idle stream never reaches. */
export async function flushedEndOf(database: Postgres): Promise<bigint> {
  return parseLsn(String((await database.query(`select ${flushedEnd}`))[0]?.[0]));
}
