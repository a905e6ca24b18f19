/**
 * Detects migrations that change existing rows, which PostgreSQL does not log. The source stores each table's shape, a summary of its
 * catalog entries (see `Shape`), and compares it with the catalog.
 */

import type { Schema } from '@ottla/connect';
import { codeOf, nameKeyOf, quoteTable, type TableName } from '../database.ts';
import { reviewedTablesMax } from '../limits.ts';
import type { Review, Scope, Watched } from '../source/change-log.ts';
import { droppedColumns } from '../source/dropped-columns.ts';
import type { Postgres } from './database.ts';
import { canPublishStoredColumns } from './generated-columns.ts';
import { changeOfRows, changeOfValues, namesOf, type Shape } from './shape-changes.ts';

/** Whether a column is an ordinary one, or a generated one that the publication `p` has. */
const isLogged = (database: Postgres): string =>
  canPublishStoredColumns(database)
    ? `(attgenerated = '' or attgenerated = 's' and coalesce((select attnum = any(prattrs)
        from pg_publication_rel where prrelid = c.oid and prpubid = p.oid), p.pubgencols = 's'))`
    : "attgenerated = ''";
const ownColumns = 'pg_attribute a where attrelid = c.oid and attnum > 0 and not attisdropped';
const ownLabels = `pg_enum e where enumtypid = any(array(select unnest((select array[t.oid, typelem, typbasetype] from pg_type t where t.oid = atttypid))
  from pg_attribute where attrelid = c.oid and attnum > 0))`;
const schemaRoute = `(select s.xmin::text || ' ' || (select min(d.xmin::text) from pg_depend d
    where classid = 'pg_class'::regclass and objid = c.oid and refclassid = 'pg_namespace'::regclass)
  from pg_publication_namespace s where pnpubid = p.oid and pnnspid = c.relnamespace)`;

/**
 * Each subquery reads one catalog by an index. With joins, the planner may choose a scan for each table, which takes minutes for 3,000.
 * The partitions are not found with `pg_partition_tree`, which waits for their locks.
 */
const shapesQuery = (hasSchemas: boolean, logged: string): string => `select json_build_object('id', c.oid::int8,
  'columns', (select coalesce(json_object_agg(attnum, json_build_array(attname, a.xmin::text, atthasmissing or c.relkind = 'p' and exists (
      select from pg_attribute part where part.attrelid = any(parts) and part.attname = a.attname and part.atthasmissing)) order by attnum), '{}')
    from ${ownColumns} and ${logged}),
  'types', (select coalesce(json_object_agg(attnum, json_build_array(atttypid::int8, atttypmod) order by attnum), '{}') from ${ownColumns} and ${logged}),
  'generated', array(select attnum from pg_attribute where attrelid = c.oid and attnum > 0 and not ${logged} order by attnum),
  'drops', (select count(*) from pg_attribute where attrelid = c.oid and attnum > 0 and attisdropped),
  'files', (select coalesce(json_object_agg(oid, relfilenode::text order by oid), '{}') from pg_class where relkind = 'r' and oid = any(parts || c.oid)),
  'toast', c.reltoastrelid::int8,
  'labels', (select coalesce(json_object_agg(oid, left(md5(enumlabel), 8) order by oid), '{}') from ${ownLabels}),
  'links', (select coalesce(json_object_agg(inhrelid, i.xmin::text order by inhrelid), '{}') from pg_inherits i where inhrelid = any(parts)),
  'listing', coalesce((select r.oid::text from pg_publication_rel r where prrelid = c.oid and prpubid = p.oid), ''),
  'route', concat_ws(' ', p.xmin, ${hasSchemas ? schemaRoute : 'null'}),
  'key', coalesce((select indkey::text from pg_index where indrelid = c.oid and (indisreplident or indisprimary)
    order by indisreplident desc limit 1), ''))
  from pg_publication p, pg_class c, lateral (select case when c.relkind = 'p' then array(with recursive tree (id) as (
      select inhrelid from pg_inherits where inhparent = c.oid union all select inhrelid from tree join pg_inherits on inhparent = id)
    select id from tree) else '{}' end as parts offset 0) partitions
  where c.oid = any($1) and pubname = $2`;

/** Whether a table was rewritten, or else altered, since its creation. The row of the system column `ctid` has the creating transaction. */
const changedSinceCreationQuery = `select relfilenode not in (0, c.oid),
    exists (select from pg_attribute a where attrelid = c.oid and attnum > 0 and (atthasmissing or attisdropped or not a.xmin = birth.xmin))
    or exists (select from pg_index i where indrelid = c.oid and (indisprimary or indisreplident) and not i.xmin = birth.xmin)
    or exists (select from pg_type t where t.oid = reltype and not t.xmin = birth.xmin)
    or exists (select from ${ownLabels} and age(e.xmin) < age(birth.xmin))
  from pg_class c join pg_attribute birth on birth.attrelid = c.oid and birth.attname = 'ctid' where c.oid = $1`;

interface Publication {
  readonly name: string;
  /** The captured tables of the publication. */
  readonly tables: readonly TableName[];
  readonly scopes: ReadonlyMap<string, Scope>;
}

/** Returns the tables whose shape is new or has changed, each with a `reason` if its rows may now differ from its topic. */
export async function reviewShapes(
  database: Postgres,
  { name: publication, tables, scopes }: Publication,
  watched: Watched,
): Promise<(Review & { readonly shape: Shape })[]> {
  const reviews = [];
  const query = shapesQuery(hasSchemaPublications(database), isLogged(database));
  for (let start = 0; start < tables.length; start += reviewedTablesMax) {
    const byId = new Map(tables.slice(start, start + reviewedTablesMax).map((table) => [table.id ?? 0, table]));
    for (const [json] of await database.query(query, [[...byId.keys()], publication])) {
      const found = JSON.parse(String(json)) as Shape;
      const table = byId.get(found.id);
      if (table === undefined) continue;
      const scope = JSON.stringify(scopes.get(nameKeyOf(table))?.condition ?? '');
      const known = watched.shapeOf(table) as Shape | undefined;
      const earlier = known?.id === found.id ? [...known.dropped, ...namesOf(known)] : [];
      const shape = { ...found, scope, dropped: droppedColumns(earlier, namesOf(found)) };
      if (JSON.stringify(known) === JSON.stringify(shape)) continue;
      const youth =
        known === undefined && watched.isYoung(table) ? await reasonWithoutEarlierShape(database, table) : undefined;
      reviews.push({ table, shape, reason: known ? await reasonOf(database, table, known, shape) : youth });
    }
  }
  return reviews;
}

export function hasSchemaPublications({ product }: Postgres): boolean {
  return !/^PostgreSQL 1[34]\b/.test(product);
}

async function reasonOf(database: Postgres, table: TableName, old: Shape, now: Shape): Promise<string | undefined> {
  const ofRows = changeOfRows(old, now);
  if (ofRows !== undefined) return ofRows;
  for (const [id, file] of Object.entries(now.files))
    if (!(id in old.files) && (file !== id || (await hasOlderRows(database, id))))
      return 'has gained the rows of a partition';
  const reason = changeOfValues(old, now) ?? (await changeOfForm(database, old, now));
  // The deletes that have emptied a table may have had its new key, so that the old keys stay in the topic.
  if (reason === undefined || keyOf(old) !== keyOf(now)) return reason;
  return (await hasRow(database, quoteTable(database, table))) ? reason : undefined;
}

function keyOf({ key, columns }: Shape): string {
  return JSON.stringify(key.split(' ').map((number) => columns[number]?.[0]));
}

/** Why a new table may differ from its topic. There is no stored shape to compare, so any change since its creation counts. */
async function reasonWithoutEarlierShape(database: Postgres, table: TableName): Promise<string | undefined> {
  const [[isRewritten, isAltered] = []] = await database.query(changedSinceCreationQuery, [table.id ?? 0]);
  const isChanged = isRewritten === 't' || (isAltered === 't' && (await hasRow(database, quoteTable(database, table))));
  return isChanged ? 'was altered soon after its creation, and may have got other values' : undefined;
}

/** Some types change without a rewrite. From `timestamp(3)` to `timestamp`, new events count microseconds and old ones milliseconds. */
async function changeOfForm(database: Postgres, old: Shape, now: Shape): Promise<string | undefined> {
  const nameOf = (schema: Schema): string =>
    schema.type === 'array' ? nameOf(schema.items) : (schema.name ?? schema.type);
  for (const [number, type] of Object.entries(now.types ?? {})) {
    const earlier = old.types?.[number] ?? type;
    if (earlier.join() === type.join()) continue;
    if (
      nameOf((await database.typeOf(...earlier)).type.schema) !== nameOf((await database.typeOf(...type)).type.schema)
    )
      return `has the column ${now.columns[number]?.[0] ?? ''}, whose values were converted to another form`;
  }
  return undefined;
}

/** Whether a partition has rows that are older than its attachment to the table. */
async function hasOlderRows(database: Postgres, id: string): Promise<boolean> {
  const query = 'select inhrelid::regclass::text from pg_inherits where inhrelid = $1';
  const [[name] = []] = await database.query(query, [id]);
  const attached = `select min(age(xmin)) from pg_inherits where inhrelid in (select relid from pg_partition_ancestors(${Number(id)}))`;
  return name !== undefined && hasRow(database, `${String(name)} where age(xmin) >= (${attached})`);
}

/** Whether `from` has a row. Assumes so if the query fails on a missing right, row security, a lock or a dropped table. */
function hasRow(database: Postgres, from: string): Promise<boolean> {
  return database.query(`select from ${from} limit 1`).then(
    (rows) => rows.length > 0,
    (error: unknown) => {
      if (!['42501', '42P01', '3F000', '55P03'].includes(codeOf(error))) throw error;
      return true;
    },
  );
}
