/**
 * PostgreSQL 18 rejects each UPDATE and DELETE of a published table if its replica identity has a generated column that the publication
 * lacks. `REPLICA IDENTITY FULL` has all columns. A publication can have the stored ones, but never the virtual ones.
 */
import { codeOf, fullName, nameKeyOf, quoteTable, type TableName } from '../database.ts';
import type { Filter } from '../source/filter.ts';
import type { Refusal } from '../source/refusals.ts';
import type { Postgres } from './database.ts';

interface Publication {
  readonly publication: string;
  readonly autocreate: string;
}

export interface GeneratedColumn {
  readonly table: TableName;
  readonly name: string;
  readonly isVirtual: boolean;
  readonly isKey: boolean;
  /** Whether the table, or one of its partitions, has `REPLICA IDENTITY FULL`. */
  readonly logsOldRows: boolean;
}

/** Whether the publication has stored columns. With `soon`, the source will create or alter it to that end. */
export type StoredColumns = 'published' | 'soon' | 'omitted';

export const storedColumnsOption = 'publish_generated_columns = stored';

const columnsQuery = `select nspname, relname, attname, attgenerated = 'v',
  exists (select from pg_index where indrelid = c.oid and (indisprimary or indisreplident) and attnum = any(indkey)),
  case when relkind = 'r' then relreplident = 'f' else exists (
    select from pg_class part where part.relispartition and part.relreplident = 'f' and pg_partition_root(part.oid) = c.oid) end
  from pg_class c join pg_namespace n on n.oid = relnamespace join pg_attribute on attrelid = c.oid
  where relkind in ('r', 'p') and not relispartition and relpersistence <> 't' and attgenerated <> '' and not attisdropped order by 1, 2, 3`;

export function canPublishStoredColumns({ product }: Postgres): boolean {
  return !/^PostgreSQL 1[3-7]\b/.test(product);
}

export async function generatedColumns(database: Postgres): Promise<GeneratedColumn[]> {
  return (await database.query(columnsQuery)).map(([schema, table, name, isVirtual, isKey, logsOldRows]) => ({
    table: { schema: String(schema), name: String(table) },
    name: String(name),
    isVirtual: isVirtual === 't',
    isKey: isKey === 't',
    logsOldRows: logsOldRows === 't',
  }));
}

export async function storedColumnsOf(database: Postgres, names: Publication): Promise<StoredColumns> {
  if (!canPublishStoredColumns(database)) return 'omitted';
  const query = "select pubgencols = 's', pg_has_role(pubowner, 'usage') from pg_publication where pubname = $1";
  const [[isPublished, isOwner] = ['f', 't']] = await database.query(query, [names.publication]);
  if (isPublished === 't') return 'published';
  return isOwner === 't' && names.autocreate !== 'disabled' ? 'soon' : 'omitted';
}

/** The finding for a column that makes its table reject writes once that is published. */
export function blockedWrites(
  database: Postgres,
  { table, name, isVirtual, isKey, logsOldRows }: GeneratedColumn,
  publication: string,
): Refusal | undefined {
  if (!canPublishStoredColumns(database) || !(isKey || logsOldRows)) return undefined;
  const effect = `In a publication that lacks this column, ${fullName(table)} rejects the application's UPDATE and DELETE.`;
  const message = isVirtual
    ? `${fullName(table)}.${name} is a virtual generated column, which no publication can have, and a part of REPLICA IDENTITY FULL. ${effect} Make the column STORED, or use a primary key with REPLICA IDENTITY DEFAULT, also in each partition.`
    : `${fullName(table)}.${name} is generated, and a part of the replica identity. ${effect} Run ALTER PUBLICATION ${database.quote(publication)} SET (${storedColumnsOption}).`;
  return { level: 'error', message, subject: table };
}

/**
 * Keeps the tables of an existing publication writable, after a migration or an upgrade of the server. `added` are the tables that are
 * about to join it. Returns false if a lock was in the way.
 */
export async function keepWritable(
  database: Postgres,
  names: Publication,
  filter: Filter,
  { published, added }: Record<'published' | 'added', readonly TableName[]>,
): Promise<boolean> {
  if (!canPublishStoredColumns(database) || names.autocreate === 'disabled') return true;
  const tables = new Set([...published, ...added].map(nameKeyOf));
  const columns = (await generatedColumns(database)).filter(({ table }) => tables.has(nameKeyOf(table)));
  const alter = `alter publication ${database.quote(names.publication)}`;
  // A change of the publication makes the source copy all tables again, so it waits for the first column that needs it.
  if (columns.some(({ isVirtual }) => !isVirtual) && (await storedColumnsOf(database, names)) === 'soon')
    await database.query(`${alter} set (${storedColumnsOption})`);
  let isComplete = true;
  for (const { table, isVirtual, logsOldRows } of columns) {
    if (!isVirtual || !logsOldRows || !filter.hasTable(table)) continue;
    await database.query(`${alter} drop table only ${quoteTable(database, table)}`).catch((error: unknown) => {
      // The table is gone, the publication does not list it by name, or has another owner. The check then reports the column.
      if (codeOf(error) === '55P03') isComplete = false;
      else if (!['42P01', '42704', '55000', '42501'].includes(codeOf(error))) throw error;
    });
  }
  return isComplete;
}
