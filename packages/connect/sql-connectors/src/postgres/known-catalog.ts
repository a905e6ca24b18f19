/** Warns about captured tables and column types that the source cannot read fully, or is not tested with. */

import { fullName, type TableName } from '../database.ts';
import { verifyAdvice } from '../source/change-log.ts';
import type { Filter } from '../source/filter.ts';
import type { Postgres } from './database.ts';

/** Enums, domains, composite types, ranges and arrays are known if their parts are. The last three come from extensions. */
const knownTypes = new Set(
  `bool int2 int4 int8 float4 float8 numeric money bytea bit varbit text varchar bpchar char name uuid xml json jsonb jsonpath
  date time timetz timestamp timestamptz interval inet cidr macaddr macaddr8 point line lseg box path polygon circle
  tsvector tsquery pg_lsn oid xid8 citext hstore ltree`.split(/\s+/),
);

/** Debezium's forms of these types have no room for all of a value. Inside a composite type or a range, they stay text. */
const losses: Readonly<Record<string, string>> = {
  interval:
    'becomes microseconds, with 30.4375 days in a month if interval.handling.mode is numeric. Without that setting, a value with months stops the source. To keep months and days, set interval.handling.mode to string.',
  timetz: 'is converted to UTC, and loses its zone.',
  varbit: 'loses the number of its leading zeros.',
  oid: 'is published as a number. If it refers to a large object, the content of that object is not read.',
};

const otherKinds: Readonly<Record<string, string>> = { v: 'a view', m: 'a materialized view', f: 'a foreign table' };

/** Indexes, sequences, TOAST tables and composite types have no rows of their own to copy. */
const relationsQuery = `select nspname, relname, c.oid, relkind, coalesce(amname, 'heap'), relispartition,
  exists (select from pg_index where indrelid = c.oid and (indisprimary or indisreplident)), relreplident,
  exists (select from pg_depend where objid = c.oid and classid = 'pg_class'::regclass and deptype = 'e')
  from pg_class c join pg_namespace n on n.oid = relnamespace left join pg_am am on am.oid = relam
  where relkind not in ('i', 'I', 'S', 't', 'c') and relpersistence <> 't' and nspname not in ('pg_catalog', 'information_schema') order by 1, 2`;

/** The base types of which each column consists, and whether they lie inside a value that stays text. */
const typesQuery = `with recursive parts (id, number, name, type, in_text) as (
    select attrelid, attnum, attname, atttypid, false from pg_attribute where attrelid = any($1) and attnum > 0 and not attisdropped
    union select id, number, name, part, in_text or t.typtype in ('c', 'r') from parts join pg_type t on t.oid = type
      cross join lateral unnest(array[t.typbasetype, case when t.typlen = -1 then t.typelem end]
        || array(select atttypid from pg_attribute where attrelid = t.typrelid and attnum > 0 and not attisdropped)
        || array(select rngsubtype from pg_range where rngtypid = t.oid)) part where part <> 0)
  select id, name, typname, in_text from parts join pg_type t on t.oid = type
  where typtype not in ('c', 'd', 'e', 'm', 'r') and not (typlen = -1 and typelem <> 0) order by id, number, typname`;

export async function unknownInCatalog(database: Postgres, filter: Filter): Promise<string[]> {
  const [warnings, tables] = [[] as string[], new Map<string, TableName>()];
  const [[encoding] = []] = await database.query("select current_setting('server_encoding')");
  if (encoding === 'SQL_ASCII')
    warnings.push('The database has the encoding SQL_ASCII. A text whose bytes are not UTF-8 stops the source.');
  for (const [schema, name, id, kind, method, isPartition, hasKey, identity, isOfExtension] of await database.query(
    relationsQuery,
  )) {
    const table = { schema: String(schema), name: String(name) };
    if (!filter.hasTable(table)) continue;
    const shown = fullName(table);
    if (kind !== 'r' && kind !== 'p') {
      // A view has no rows of its own, so it is missed only if a pattern has asked for it.
      if (isPartition === 'f' && isOfExtension === 'f' && (kind !== 'v' || filter.isNamed(table)))
        warnings.push(
          `${shown} is ${otherKinds[String(kind)] ?? `of the unknown kind ${String(kind)}`}, which the log lacks. Poll it with sql-source, and add it to table.exclude.list.`,
        );
      continue;
    }
    if (method !== 'heap')
      warnings.push(
        `${shown} has the access method ${String(method)}, whose changes the log may lack. ${verifyAdvice}`,
      );
    if (isPartition === 't') continue;
    tables.set(String(id), table);
    if (hasKey === 'f' && identity === 'f') warnings.push(...filter.keyless(table));
  }
  for (const [id, column, type, isInText] of await database.query(typesQuery, [[...tables.keys()]])) {
    const table = tables.get(String(id));
    if (table === undefined || !filter.hasColumn(table, String(column))) continue;
    const subject = `${fullName(table)}.${String(column)}`;
    if (!knownTypes.has(String(type)))
      warnings.push(
        `${subject} has the type ${String(type)}, which the source does not know. It is published as the server's text.`,
      );
    else if (
      isInText === 'f' &&
      Object.hasOwn(losses, String(type)) &&
      (type !== 'interval' || database.modes.interval !== 'string')
    )
      warnings.push(`${subject} ${losses[String(type)] ?? ''}`);
  }
  return warnings;
}
