/** Finds captured tables and columns whose changes logical replication cannot deliver correctly. */

import { fullName, nameKeyOf, quoteTable, type TableName } from '../database.ts';
import type { Scope } from '../source/change-log.ts';
import type { Filter } from '../source/filter.ts';
import type { Refusal } from '../source/refusals.ts';
import type { Postgres } from './database.ts';
import { blockedWrites, generatedColumns, type StoredColumns } from './generated-columns.ts';

/** The condition that the table `c` has a replica identity. */
export const hasIdentity = `(c.relreplident = 'f' or exists (select from pg_index where indrelid = c.oid and indimmediate
  and (indisreplident or indisprimary and c.relreplident = 'd')))`;

const roots = `pg_class r join pg_namespace rn on rn.oid = r.relnamespace`;
const isRoot = `r.relkind in ('r', 'p') and not r.relispartition and r.relpersistence <> 't'`;
const leavesQuery = `select rn.nspname, r.relname, n.nspname, c.relname, ${hasIdentity}, r.relreplident = 'f' and c.relreplident <> 'f',
  c.relkind = 'f' or c.relpersistence <> 'p' from ${roots} cross join pg_partition_tree(r.oid) tree
  join pg_class c on c.oid = tree.relid join pg_namespace n on n.oid = c.relnamespace
  where ${isRoot} and r.relkind = 'p' and tree.isleaf order by 1, 2, 3, 4`;
const childrenQuery = `select rn.nspname, r.relname, n.nspname, c.relname from ${roots} join pg_inherits on inhparent = r.oid
  join pg_class c on c.oid = inhrelid join pg_namespace n on n.oid = c.relnamespace where r.relkind = 'r' order by 1, 2, 3, 4`;
const keysQuery = `select rn.nspname, r.relname, indisprimary is not null, indimmediate, r.relkind = 'p' from ${roots}
  left join pg_index on indrelid = r.oid and indisprimary where ${isRoot} and r.relreplident = 'f' order by 1, 2`;

/**
 * Reports unsuitable partitions, uncaptured child tables, and deferrable or missing primary keys. `isAdded` tells whether the source is
 * about to publish a table. A missing replica identity is then an error, because the application's updates would begin to fail.
 */
export async function checkKinds(
  database: Postgres,
  filter: Filter,
  { isAdded, isPublished }: Pick<Publication, 'isAdded' | 'isPublished'>,
): Promise<Refusal[]> {
  const findings: Refusal[] = [];
  const warn = (message: string): void => void findings.push({ level: 'warning', message });
  const rowsOf = async (query: string): Promise<[TableName, ...string[]][]> =>
    (await database.query(query)).map(([schema, name, ...rest]) => [
      { schema: String(schema), name: String(name) },
      ...rest.map(String),
    ]);
  const captured = async (query: string): Promise<[TableName, ...string[]][]> =>
    (await rowsOf(query)).filter(([table]) => filter.hasTable(table));
  for (const [root, schema = '', name = '', identified, isNarrower, isUnlogged] of await rowsOf(leavesQuery)) {
    if (!filter.hasTable(root) && !isAdded(root)) continue;
    const subject = `The partition ${schema}.${name} of ${fullName(root)}`;
    const alter = `ALTER TABLE ${quoteTable(database, { schema, name })} REPLICA IDENTITY FULL`;
    if (isUnlogged === 't')
      findings.push({
        level: filter.hasTable(root) ? 'error' : 'warning',
        message: `${subject} is unlogged or foreign, so its changes are not read. Make it an ordinary table, or exclude ${fullName(root)}.`,
        damagesTopic: filter.hasTable(root),
      });
    else if (identified !== 't')
      findings.push({
        level: isAdded(root) ? 'error' : 'warning',
        subject: root,
        message: `${subject} has no replica identity. In a publication, it refuses the application's UPDATE and DELETE. Add a primary key to ${fullName(root)}, or run ${alter}.`,
      });
    else if (isNarrower === 't')
      warn(`${subject} does not inherit REPLICA IDENTITY FULL, so its old rows have only the key. Run ${alter}.`);
  }
  for (const [parent, schema = '', name = ''] of await captured(childrenQuery))
    if (!filter.hasTable({ schema, name }))
      warn(
        `The rows of ${schema}.${name}, which inherits from ${fullName(parent)}, are not read. Add it to table.include.list.`,
      );
  for (const [table, hasKey, isImmediate, isPartitioned] of await captured(keysQuery))
    if (isImmediate === 'f')
      findings.push({
        level: 'error',
        message: `${fullName(table)} has a deferrable primary key. If one transaction gives a row the key of another, a copy loses a row. Make the key NOT DEFERRABLE, or leave the table out.`,
        subject: table,
        damagesTopic: isPublished(table),
      });
    else if (hasKey === 'f' && isPartitioned === 't')
      warn(
        `${fullName(table)} has no primary key. Give each new partition REPLICA IDENTITY FULL, or it refuses the application's UPDATE and DELETE.`,
      );
  return findings;
}

interface Publication {
  readonly name: string;
  readonly stored: StoredColumns;
  /** By `nameKeyOf`. */
  readonly scopes: ReadonlyMap<string, Scope>;
  readonly isPublished: (table: TableName) => boolean;
  /** Whether the source is about to add the table. */
  readonly isAdded: (table: TableName) => boolean;
}

/** Reports generated columns that the WAL lacks. That is an error if one is in the key or blocks the application's writes. */
export async function checkGeneratedColumns(
  database: Postgres,
  filter: Filter,
  publication: Publication,
): Promise<Refusal[]> {
  const { stored, scopes, isAdded, isPublished } = publication;
  const findings: Refusal[] = [];
  for (const column of await generatedColumns(database)) {
    const { table, name, isVirtual, isKey } = column;
    const isListed = scopes.get(nameKeyOf(table))?.omitted.includes(name) === false;
    if (isListed || (!isVirtual && (stored === 'soon' || (stored === 'published' && !scopes.has(nameKeyOf(table))))))
      continue;
    const blocked =
      isPublished(table) || isAdded(table) ? blockedWrites(database, column, publication.name) : undefined;
    const subject = `${fullName(table)}.${name} is generated, and the log lacks it.`;
    if (blocked !== undefined)
      findings.push(
        filter.hasTable(table) || isAdded(table) ? blocked : { level: 'warning', message: blocked.message },
      );
    else if (!filter.hasTable(table)) continue;
    else if (isKey)
      findings.push({
        level: 'error',
        message: `${subject} It is in the key, so exclude the table.`,
        subject: table,
        damagesTopic: isPublished(table),
      });
    else if (filter.hasColumn(table, name))
      findings.push({
        level: 'warning',
        message: `${subject} It is left out. Generate it in the copy too, and add it to column.exclude.list.`,
      });
  }
  return findings;
}
