/** A table as the log describes it. The message has the columns as they were at the change. The catalog adds what the message lacks. */
import type { CatalogTable, Column, Table } from '../database.ts';
import type { Values } from '../source/change-log.ts';
import { textType } from '../values/column-types.ts';
import type { Postgres } from './database.ts';
import type { Relation } from './pgoutput.ts';

export interface LoggedTable {
  table: Table;
  readonly relation: Relation;
  /** The table that has its name now, which may be another one. */
  readonly current: CatalogTable | undefined;
  /** The indexes of the arrays that the catalog lacks by now. Only their values tell whether they had several dimensions. */
  unknownArrays: readonly number[];
  /** Whether a change has used this description. That of a partition gets none, because its changes name the parent table. */
  hasChanges: boolean;
}

/** Builds the columns and the key from a relation message. Nullability, array dimensions and the key's order come from the catalog. */
export async function loggedTableOf(database: Postgres, relation: Relation): Promise<LoggedTable> {
  const current = await database.describe(relation);
  const own = current?.id === relation.id ? current : ((await describeById(database, relation.id)) ?? current);
  const newColumns = own?.columns.filter((one) => !relation.columns.some(({ name }) => name === one.name)) ?? [];
  const columns: Column[] = [];
  const unknownArrays: number[] = [];
  for (const { name, type: oid, modifier, isIdentity } of relation.columns) {
    const { type, sqlType, length } = await database.typeOf(oid, modifier);
    const known = own?.columns.find((column) => column.name === name);
    // A new column of the same type may be this one under another name.
    const declared = (known ? [known] : newColumns).find((column) => column.sqlType === sqlType);
    const isText = type.schema.type === 'array' && declared?.type?.schema.type === 'string';
    if (type.schema.type === 'array' && !isText && known?.sqlType !== sqlType) unknownArrays.push(columns.length);
    const isOptional = known?.isOptional ?? (!isIdentity || relation.identity === 'f');
    columns.push({
      name,
      type: isText ? textType() : type,
      sqlType,
      length,
      isOptional,
      isGenerated: known?.isGenerated === true,
    });
  }
  const identity = relation.columns.filter(({ isIdentity }) => isIdentity).map(({ name }) => name);
  const ownKey = own?.key ?? [];
  const lacksKey =
    identity.length === 0 && ownKey.length > 0 && ownKey.every((part) => columns.some(({ name }) => name === part));
  const key =
    'di'.includes(relation.identity) && !(lacksKey && (await hasDeferrableKey(database, relation.id)))
      ? identity.sort((one, other) => ownKey.indexOf(one) - ownKey.indexOf(other))
      : ownKey;
  const table = { schema: relation.schema, name: relation.name, id: relation.id, columns, key };
  return { table, relation, current, unknownArrays, hasChanges: false };
}

/** Publishes a column of `unknownArrays` as text from now on, if its value in this row has several dimensions. */
export function fitArrays(logged: LoggedTable, row: Values | undefined): void {
  const nested = logged.unknownArrays.filter((index) => /^(\[[^=]*=)?\{\{/.test(String(row?.[index])));
  if (nested.length === 0) return;
  const columns = logged.table.columns.map((one, index) =>
    nested.includes(index) ? { ...one, type: textType() } : one,
  );
  logged.table = { ...logged.table, columns };
  logged.unknownArrays = logged.unknownArrays.filter((index) => !nested.includes(index));
}

/** A deferrable primary key is no replica identity, so the log does not mark its columns. Snapshots still use it as the key. */
async function hasDeferrableKey(database: Postgres, id: number): Promise<boolean> {
  const query = 'select from pg_index where indrelid = $1 and indisprimary and not indimmediate';
  return (await database.query(query, [id])).length > 0;
}

export async function describeById(database: Postgres, id: number): Promise<CatalogTable | undefined> {
  const query = 'select nspname, relname from pg_class c join pg_namespace n on n.oid = relnamespace where c.oid = $1';
  const [row] = await database.query(query, [id]);
  return row && database.describe({ schema: String(row[0]), name: String(row[1]) });
}
