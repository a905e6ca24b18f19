/** What a publication leaves out of its tables. A snapshot leaves out the same. */
import type { Finding } from '@ottla/connect';
import { fullName, nameKeyOf } from '../database.ts';
import type { Scope } from '../source/change-log.ts';
import type { Filter } from '../source/filter.ts';
import type { Postgres } from './database.ts';

/** The filter and the omitted columns of each table. Before version 15, the view has no filters and no columns. */
const scopesQuery = `select schemaname, tablename, entry ->> 'rowfilter', (
    select json_agg(json_build_array(attname, attgenerated <> '') order by attnum) from pg_attribute
    where attrelid = (select oid from pg_class where relname = tablename and relnamespace = (select oid from pg_namespace where nspname = schemaname))
      and attnum > 0 and not attisdropped
      and (attgenerated <> '' and current_setting('server_version_num')::int < 180000 or not entry -> 'attnames' ? attname::text))
  from (select schemaname, tablename, to_jsonb(p) entry from pg_publication_tables p where pubname = $1 offset 0) entries order by 1, 2`;
const operationsQuery =
  'select pubinsert, pubupdate, pubdelete, pubtruncate, pubviaroot from pg_publication where pubname = $1';

export interface Scopes {
  /** By `nameKeyOf`. */
  readonly scopes: ReadonlyMap<string, Scope>;
  readonly findings: readonly Finding[];
}

/** Reads each captured table's scope (its row filter and omitted columns), and warns about the changes that the publication leaves out. */
export async function scopesOf(database: Postgres, publication: string, filter: Filter): Promise<Scopes> {
  const [scopes, warnings] = [new Map<string, Scope>(), [] as string[]];
  const alter = `ALTER PUBLICATION ${database.quote(publication)} SET`;
  const [flags] = await database.query(operationsQuery, [publication]);
  const missing = ['INSERT', 'UPDATE', 'DELETE', 'TRUNCATE'].filter((_, index) => flags?.[index] === 'f');
  if (missing.length > 0)
    warnings.push(
      `The publication ${publication} leaves out ${missing.join(' and ')}. Run ${alter} (publish = 'insert, update, delete, truncate').`,
    );
  const partitioned = (await database.query(partitionedQuery)).map(([schema, name]) => ({
    schema: String(schema),
    name: String(name),
  }));
  for (const table of flags?.[4] === 'f' ? partitioned.filter((one) => filter.hasTable(one)) : [])
    warnings.push(
      `The publication ${publication} has the changes of ${fullName(table)} only under the names of its partitions. Run ${alter} (publish_via_partition_root = true).`,
    );
  for (const [schema, name, condition, columns] of await database.query(scopesQuery, [publication])) {
    const table = { schema: String(schema), name: String(name) };
    if (!filter.hasTable(table)) continue;
    const all = JSON.parse(String(columns ?? '[]')) as [name: string, isGenerated: boolean][];
    const omitted = all.map(([column]) => column);
    scopes.set(nameKeyOf(table), { condition: condition === null ? undefined : String(condition), omitted });
    const subject = `The publication ${publication}`;
    if (condition !== null)
      warnings.push(`${subject} has only the rows of ${fullName(table)} with ${String(condition)}.`);
    for (const [column] of all.filter(([one, isGenerated]) => filter.hasColumn(table, one) && !isGenerated))
      warnings.push(`${subject} leaves out ${fullName(table)}.${column}. If it should, add it to column.exclude.list.`);
  }
  return { scopes, findings: warnings.map((message) => ({ level: 'warning', message })) };
}

const partitionedQuery = `select nspname, relname from pg_class join pg_namespace n on n.oid = relnamespace
  where relkind = 'p' and not relispartition order by 1, 2`;
