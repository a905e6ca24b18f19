/** PostgreSQL does not log what DDL does to rows. So the source keeps the shape of each table, and compares it with the catalog. */

import type { JsonObject } from '@ottla/connect';
import { codeOf, nameKeyOf, quoteTable, type TableName } from '../database.ts';
import type { Review, Scope } from '../source/change-log.ts';
import { droppedColumns, returnedColumn } from '../source/dropped-columns.ts';
import type { Postgres } from './database.ts';

type Shape = {
  /** By number: the name, the transaction that changed the column last, and whether old rows have a value for it. */
  readonly columns: Readonly<Record<string, readonly [name: string, version: string, isFilled: boolean]>>;
  /** By the ids of the partitions, or of the table itself: their files. */
  readonly files: Readonly<Record<string, string>>;
  /** By the ids of the labels of its enums. */
  readonly labels: Readonly<Record<string, string>>;
  /** By the ids of the partitions: the transactions that attached them. */
  readonly links: Readonly<Record<string, string>>;
  /** The id of the entry that lists the table in the publication, or empty. */
  readonly listing: string;
  readonly dropped: readonly string[];
  readonly key: string;
  readonly id: number;
  readonly scope: string;
};

const shapesQuery = `select nspname, relname, json_build_object('id', c.oid::int8,
  'columns', (select coalesce(json_object_agg(attnum, json_build_array(attname, a.xmin::text, atthasmissing or exists (
      select from pg_partition_tree(c.oid) join pg_attribute part on part.attrelid = relid
      where part.attname = a.attname and part.atthasmissing)) order by attnum), '{}')
    from pg_attribute a where attrelid = c.oid and attnum > 0 and not attisdropped and attgenerated = ''),
  'files', (select coalesce(json_object_agg(oid, relfilenode::text order by oid), '{}') from pg_class
    where relkind = 'r' and oid = any(array(select relid::oid from pg_partition_tree(c.oid)) || c.oid)),
  'labels', (select coalesce(json_object_agg(oid, left(md5(enumlabel), 8) order by oid), '{}') from pg_enum where enumtypid in (
    select unnest(array[t.oid, typelem, typbasetype]) from pg_attribute join pg_type t on t.oid = atttypid where attrelid = c.oid)),
  'links', (select coalesce(json_object_agg(inhrelid, i.xmin::text order by inhrelid), '{}') from pg_inherits i
    where inhrelid in (select relid::oid from pg_partition_tree(c.oid) where level > 0)),
  'listing', coalesce((select r.oid::text from pg_publication_rel r join pg_publication p on p.oid = prpubid
    where prrelid = c.oid and pubname = $2), ''),
  'key', coalesce((select indkey::text from pg_index where indrelid = c.oid and (indisreplident or indisprimary)
    order by indisreplident desc limit 1), ''))
  from pg_class c join pg_namespace n on n.oid = relnamespace where c.oid = any($1)`;

interface Publication {
  readonly name: string;
  /** The captured ones. */
  readonly tables: readonly TableName[];
  readonly scopes: ReadonlyMap<string, Scope>;
}

export async function reviewShapes(
  database: Postgres,
  { name: publication, tables, scopes }: Publication,
  knownOf: (table: TableName) => JsonObject | undefined,
): Promise<Review[]> {
  const reviews: Review[] = [];
  for (const [schema, name, json] of await database.query(shapesQuery, [tables.map(({ id = 0 }) => id), publication])) {
    const table = { schema: String(schema), name: String(name) };
    const scope = JSON.stringify(scopes.get(nameKeyOf(table))?.condition ?? '');
    const [known, found] = [knownOf(table) as Shape | undefined, JSON.parse(String(json)) as Shape];
    const earlier = known?.id === found.id ? [...known.dropped, ...namesOf(known)] : [];
    const shape = { ...found, scope, dropped: droppedColumns(earlier, namesOf(found)) };
    if (JSON.stringify(known) !== JSON.stringify(shape))
      reviews.push({ table, shape, reason: known && (await reasonOf(database, table, known, shape)) });
  }
  return reviews;
}

async function reasonOf(database: Postgres, table: TableName, old: Shape, now: Shape): Promise<string | undefined> {
  const [files, columns] = [Object.entries(old.files), Object.entries(now.columns)];
  if (old.id !== now.id) return 'was dropped and created again';
  if (old.scope !== now.scope) return 'has another row filter in the publication';
  if (old.listing !== now.listing) return 'was out of the publication for a while, or is listed there in another way';
  if (Object.entries(old.links).some(([id, link]) => (now.links[id] ?? link) !== link))
    return 'has a partition that was detached for a while';
  if (files.some(([id]) => !(id in now.files))) return 'has lost the rows of a partition';
  for (const id of Object.keys(now.files))
    if (!(id in old.files) && (await hasOlderRows(database, id))) return 'has gained the rows of a partition';
  const isRewritten = files.some(([id, file]) => now.files[id] !== file);
  const isAltered = columns.some(([number, [, version]]) => old.columns[number]?.[1] !== version);
  // The log has the TRUNCATE of a whole table, but not that of one partition.
  if (isRewritten && !(String(now.id) in now.files)) return 'has a partition that was truncated or rewritten';
  const names = namesOf(old);
  const reason = [
    isRewritten && isAltered && 'was rewritten with new or converted values',
    returnedColumn(old.dropped, namesOf(now)),
    old.key !== now.key && 'has got another key',
    Object.entries(old.labels).some(([id, label]) => (now.labels[id] ?? label) !== label) &&
      'has an enum with a renamed value',
    ...columns.map(([number, [name, , isFilled]]) => {
      const [earlier] = old.columns[number] ?? [];
      if (earlier !== undefined) return earlier !== name && `has the renamed column ${name}`;
      return (isFilled || names.includes(name)) && `has got the column ${name} with a value for its existing rows`;
    }),
  ].find((one) => typeof one === 'string');
  return reason !== undefined && (await hasRow(database, quoteTable(database, table))) ? reason : undefined;
}

function namesOf({ columns }: Shape): string[] {
  return Object.values(columns).map(([name]) => name);
}

/** Whether a partition has rows that are older than its place in the table. */
async function hasOlderRows(database: Postgres, id: string): Promise<boolean> {
  const query = 'select inhrelid::regclass::text from pg_inherits where inhrelid = $1';
  const [[name] = []] = await database.query(query, [id]);
  const attached = `select min(age(xmin)) from pg_inherits where inhrelid in (select relid from pg_partition_ancestors(${Number(id)}))`;
  return name !== undefined && hasRow(database, `${String(name)} where age(xmin) >= (${attached})`);
}

/** A table that the user may not read, or that was just dropped, may have had one. */
function hasRow(database: Postgres, from: string): Promise<boolean> {
  return database.query(`select from ${from} limit 1`).then(
    (rows) => rows.length > 0,
    (error: unknown) => {
      if (!['42501', '42P01'].includes(codeOf(error))) throw error;
      return true;
    },
  );
}
