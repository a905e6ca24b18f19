/** The settings, the publication and the slot that logical replication needs on the server. */

import { ConnectConfigError, type Finding } from '@ottla/connect';
import { codeOf, fullName, nameKeyOf, quoteTable, type TableName } from '../database.ts';
import { publishLockMsMax } from '../limits.ts';
import { startOver } from '../source/change-log.ts';
import type { Filter } from '../source/filter.ts';
import type { Postgres } from './database.ts';
import { scopesOf } from './publication-scope.ts';
import { checkKinds, hasIdentity as identityCondition } from './table-check.ts';

export interface Names {
  readonly slot: string;
  readonly publication: string;
  readonly autocreate: 'filtered' | 'all_tables' | 'disabled';
  /** Whether standby servers keep a copy of the slot. */
  readonly failover: boolean;
  /** Whether a slot that has lost its WAL is replaced, with a new snapshot. */
  readonly recopies: boolean;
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
const serverQuery = `select current_setting('server_version_num'), current_setting('wal_level'),
  current_setting('max_replication_slots')::int - (select count(*) from pg_replication_slots),
  (select rolsuper or rolreplication from pg_roles where rolname = current_user)
    or exists (select from pg_roles where rolname = 'rds_replication' and pg_has_role(oid, 'member')),
  has_database_privilege(current_database(), 'create')`;
const slotQuery = `select active, confirmed_flush_lsn, wal_status = 'lost', plugin = 'pgoutput' and database = current_database(),
  pg_size_pretty(${logEnd} - restart_lsn), to_jsonb(slots) ->> 'failover' from pg_replication_slots slots where slot_name = $1`;
const tablesQuery = `select n.nspname, c.relname, has_table_privilege(c.oid, 'select'), pg_has_role(c.relowner, 'usage'),
  ${identityCondition}, c.relpersistence = 'p', row_security_active(c.oid)
  from pg_class c join pg_namespace n on n.oid = c.relnamespace where c.relkind in ('r', 'p') and c.relpersistence <> 't'
  and not c.relispartition and n.nspname not in ('pg_catalog', 'information_schema') order by 1, 2`;

export async function findSlot(database: Postgres, name: string): Promise<Slot | undefined> {
  const [row] = await database.query(slotQuery, [name]);
  if (row === undefined) return undefined;
  const [active, lsn, lost, fits, retained, failover] = row;
  const flags = { isActive: active === 't', isLost: lost === 't', fits: fits === 't', failsOver: failover === 'true' };
  return { ...flags, confirmedLsn: String(lsn ?? '0/0'), retained: String(retained ?? 'nothing') };
}

/** Changes nothing. */
export async function checkServer(database: Postgres, names: Names, filter: Filter): Promise<Finding[]> {
  const [[version, level, freeSlots, mayReplicate, mayCreate] = []] = await database.query(serverQuery);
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
  return [...findings, ...(await checkTables(database, names, filter, published))];
}

/** Creates or extends the publication. Returns its captured tables. */
export async function publish(database: Postgres, names: Names, filter: Filter): Promise<TableName[]> {
  const published = await publishedTables(database, names.publication);
  const missing = await missingTables(database, filter, published);
  const list = listOf(database, missing);
  const publication = database.quote(names.publication);
  if (published === undefined) {
    const tables = names.autocreate === 'all_tables' ? 'all tables' : `table ${list}`;
    await database.query(`create publication ${publication} for ${tables} with (publish_via_partition_root = true)`);
  } else if (names.autocreate === 'filtered' && missing.length > 0)
    await database.query(`alter publication ${publication} add table ${list}`);
  const captured = (await publishedTables(database, names.publication))?.filter((table) => filter.hasTable(table));
  if (captured === undefined) throw new ConnectConfigError(`The publication ${names.publication} was dropped.`);
  return captured;
}

/** Whether the publication has each table from its creation on. */
export async function hasAllTables(database: Postgres, publication: string): Promise<boolean> {
  const query = 'select 1 from pg_publication where pubname = $1 and puballtables';
  return (await database.query(query, [publication])).length > 0;
}

/** The captured tables of a running source's publication. Adds new ones, unless there are `problems` with them. */
export async function republish(
  database: Postgres,
  names: Names,
  filter: Filter,
): Promise<{ tables: TableName[]; problems: string }> {
  const published = (await publishedTables(database, names.publication)) ?? [];
  const tables = published.filter((table) => filter.hasTable(table));
  const missing = names.autocreate === 'filtered' ? await missingTables(database, filter, tables) : [];
  if (missing.length === 0) return { tables, problems: '' };
  const findings = await checkTables(database, names, filter, published);
  const problems = findings.flatMap(({ level, message }) => (level === 'error' ? message : [])).join('\n');
  if (problems !== '') return { tables, problems };
  const add = `alter publication ${database.quote(names.publication)} add table ${listOf(database, missing)}`;
  // A table that is locked or gone is looked at again later, so that the others do not wait.
  await database.query(`set local lock_timeout = ${publishLockMsMax}; ${add}`).catch((error: unknown) => {
    if (!['55P03', '42P01'].includes(codeOf(error))) throw error;
  });
  const now = (await publishedTables(database, names.publication)) ?? [];
  return { tables: now.filter((table) => filter.hasTable(table)), problems };
}

function listOf(database: Postgres, tables: readonly TableName[]): string {
  return tables.map((table) => `only ${quoteTable(database, table)}`).join();
}

async function missingTables(
  database: Postgres,
  filter: Filter,
  published: readonly TableName[] = [],
): Promise<TableName[]> {
  const known = new Set(published.map(({ schema, name }) => `${schema}\0${name}`));
  const tables = await database.tables(false);
  return tables.filter((table) => filter.hasTable(table) && !known.has(`${table.schema}\0${table.name}`));
}

async function checkTables(
  database: Postgres,
  { publication, autocreate }: Names,
  filter: Filter,
  published: readonly TableName[] | undefined,
): Promise<Finding[]> {
  const isAdded = (table: TableName): boolean =>
    !has(published, table) &&
    (autocreate === 'all_tables' ? published === undefined : filter.hasTable(table) && autocreate === 'filtered');
  const { scopes, findings: omissions } = await scopesOf(database, publication, filter);
  const isPublished = (table: TableName, column: string): boolean =>
    scopes.get(nameKeyOf(table))?.omitted.includes(column) === false;
  const findings = [...omissions, ...(await checkKinds(database, filter, isAdded, isPublished))];
  let count = 0;
  for (const [schema, name, mayRead, isOwner, hasIdentity, isLogged, hidesRows] of await database.query(tablesQuery)) {
    const table = { schema: String(schema), name: String(name) };
    const [shown, quoted] = [fullName(table), quoteTable(database, table)];
    const isCaptured = filter.hasTable(table);
    if (isAdded(table)) {
      if (isLogged !== 't' && isCaptured)
        findings.push(error(`${shown} is unlogged, so its changes cannot be read. Exclude it.`));
      // In a publication, such a table would refuse the application's own updates and deletes.
      else if (isLogged === 't' && hasIdentity !== 't')
        findings.push(
          error(
            `${shown} has no primary key as its replica identity. Add one, run ALTER TABLE ${quoted} REPLICA IDENTITY FULL, or leave the table out.`,
          ),
        );
      else if (isOwner !== 't')
        findings.push(
          error(`Only the owner of ${shown} may publish it. Let the owner add it to the publication ${publication}.`),
        );
    } else if (isCaptured && published !== undefined && !has(published, table))
      findings.push({
        level: 'warning',
        message: `${shown} is not in the publication ${publication}, so it is not read.`,
      });
    if (!isCaptured) continue;
    count++;
    const user = database.quote(database.address.user);
    if (mayRead !== 't')
      findings.push(error(`The user may not read ${shown}. Run GRANT SELECT ON ${quoted} TO ${user}.`));
    if (hidesRows === 't')
      findings.push({
        level: 'warning',
        message: `Row security may hide rows of ${shown} from the snapshot. Run ALTER ROLE ${user} BYPASSRLS.`,
      });
  }
  if (count > 0) return [...findings, { level: 'ok', message: `Captured tables: ${count}.` }];
  const level = autocreate === 'filtered' && published === undefined ? 'error' : 'warning';
  return [
    ...findings,
    { level, message: 'No table matches table.include.list. Write names with their schema, as in public.orders.' },
  ];
}

/** Undefined if the publication does not exist. */
export async function publishedTables(database: Postgres, publication: string): Promise<TableName[] | undefined> {
  if ((await database.query('select 1 from pg_publication where pubname = $1', [publication])).length === 0)
    return undefined;
  const query = `select schemaname, tablename, c.oid from pg_publication_tables join pg_namespace n on nspname = schemaname
    join pg_class c on relname = tablename and relnamespace = n.oid where pubname = $1 order by 1, 2`;
  return (await database.query(query, [publication])).map(([schema, name, id]) => ({
    schema: String(schema),
    name: String(name),
    id: Number(id),
  }));
}

function has(tables: readonly TableName[] | undefined, table: TableName): boolean {
  return tables?.some(({ schema, name }) => name === table.name && schema === table.schema) === true;
}

function error(message: string): Finding {
  return { level: 'error', message };
}
