/** From a seed: how the server and the connectors are set up around a history. */
import type { Config } from '../servers.ts';
import { healing, type Trial } from '../trial.ts';
import type { History } from './history.ts';

export interface Setup {
  /** Whether the source copies tables again by itself. Otherwise the run follows its advice. */
  readonly heals: boolean;
  /** Whether the source has only the rights that the guide lists. */
  readonly hasLeastRights: boolean;
  /** `filtered` is the source's own. The administrator makes the others. */
  readonly publication: 'filtered' | 'all tables' | 'schema' | 'listed' | 'none';
  /** The rows that a policy leaves to the source for a while. */
  readonly policy: string | undefined;
  /** Whether the sink connects through PgBouncer. */
  readonly isPooled: boolean;
  /** Whether the sink may change its tables. They fit already, so it must do them no harm. */
  readonly migrates: boolean;
  /** The partitions of the topics before and after they grow while the sink is behind. */
  readonly partitions: readonly [before: number, after: number] | undefined;
}

export async function drawSetup({ server }: Trial, history: History): Promise<Setup> {
  const { isPostgres } = server;
  const isOld =
    isPostgres && (await server.run("select where current_setting('server_version_num')::int < 150000")).length > 0;
  const hasLeastRights = history.below(3) > 0;
  const before = 1 + history.below(3);
  return {
    heals: history.below(3) > 0,
    hasLeastRights,
    publication: isPostgres ? history.pick(['filtered', 'all tables', isOld ? 'listed' : 'schema', 'listed']) : 'none',
    policy: isPostgres && hasLeastRights ? history.pick([undefined, 'false', "ctid < '(0,3)'"]) : undefined,
    isPooled: isPostgres && history.below(2) === 0,
    partitions: history.below(2) === 0 ? [before, before + 1 + history.below(3)] : undefined,
    migrates: history.below(2) === 0,
  };
}

/** The statements of the administrator, before the first table. The user and the publication have the name of the schema. */
export function statementsOf({ publication }: Setup): string {
  if (publication === 'none')
    return `create table TO.plain (id int) engine MyISAM; create user FROM@'127.0.0.1';
      grant select, lock tables on FROM.* to FROM@'127.0.0.1'; grant replication slave, replication client on *.* to FROM@'127.0.0.1'`;
  // A member of the owner's role may publish the tables, and is no superuser.
  if (publication === 'filtered') return 'create role FROM login replication in role postgres';
  const tables = { 'all tables': 'for all tables', schema: 'for tables in schema FROM', listed: '' }[publication];
  return `create role FROM login replication; grant usage on schema FROM to FROM;
    alter default privileges in schema FROM grant select on tables to FROM;
    create publication FROM ${tables} with (publish_via_partition_root = true)`;
}

/** What the administrator of a `listed` publication runs after each deployment. */
export const listNewTables = `do $$ declare name text; begin
  for name in select c.oid::regclass from pg_class c where relnamespace = 'FROM'::regnamespace and relkind in ('r', 'p') and not relispartition
    and c.oid not in (select relid from pg_get_publication_tables('FROM'))
  loop execute 'alter publication FROM add table ' || name; end loop; end $$`;

export function sourceConfigOf({ from }: Trial, { heals, hasLeastRights, publication }: Setup): Config {
  const mode = publication === 'filtered' ? 'filtered' : 'disabled';
  return {
    'snapshot.delete.max.percent': '100',
    ...(heals && healing),
    ...(hasLeastRights && { 'database.user': from }),
    ...(publication !== 'none' && { 'interval.handling.mode': 'numeric' }),
    ...(publication !== 'none' && { 'publication.name': from, 'publication.autocreate.mode': mode }),
  };
}
