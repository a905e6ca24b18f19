/** Reports captured tables and columns that the source cannot read fully, or is not tested with. `columnType` lists the known types. */
import { type CatalogTable, columnsNamed, fullName } from '../database.ts';
import { verifyAdvice } from '../source/change-log.ts';
import type { Filter } from '../source/filter.ts';
import type { Refusal } from '../source/refusals.ts';
import { type MySql, systemDatabases, tableKinds } from './database.ts';
import { MySqlAccess } from './table-access.ts';

const knownEngines = ['InnoDB', 'MyISAM', 'Aria'];
const tablesQuery = 'select table_schema, table_name, table_type, engine from information_schema.tables order by 1, 2';

/** Returns the errors and warnings. If `follows` is false, the source only takes a snapshot, so problems of the log are left out. */
export async function unknownInCatalog(database: MySql, filter: Filter, follows: boolean): Promise<Refusal[]> {
  const warnings: string[] = [];
  const refusals: Refusal[] = [];
  const access = new MySqlAccess(database);
  for (const [schema, name, kind = null, engine] of await database.query(tablesQuery)) {
    const table = { schema: String(schema), name: String(name) };
    if (systemDatabases.includes(table.schema) || !filter.hasTable(table)) continue;
    const shown = fullName(table);
    if (!tableKinds.includes(kind)) {
      // A view has no rows of its own, so it is missed only if a pattern has asked for it.
      if (kind !== 'VIEW' || filter.isNamed(table))
        warnings.push(
          `${shown} is a ${String(kind).toLowerCase()}, which a snapshot does not read. ${kind === 'VIEW' ? 'Poll it with sql-source, and add' : 'Add'} it to table.exclude.list.`,
        );
      continue;
    }
    if (follows && !knownEngines.includes(String(engine)))
      warnings.push(`${shown} has the engine ${String(engine)}, whose changes the log may lack. ${verifyAdvice}`);
    if (await access.hidesColumns(table))
      warnings.push(
        `The user may read only some columns of ${shown}. Snapshots lack the others, while the log has all. Grant it SELECT on the table, and leave columns out with column.exclude.list.`,
      );
    const described = await database.describe(table);
    if (described !== undefined) warnings.push(...warningsOf(described, filter, follows));
    if (described !== undefined && follows) refusals.push(...unloggedColumns(database.product, described, filter));
    if (described !== undefined && follows && isVersionedByTransaction(described))
      refusals.push({
        level: 'error',
        message: `${shown} is versioned by transaction ids, so the log has no rows of it. Add it to table.exclude.list.`,
        damagesTopic: true,
      });
  }
  return [...refusals, ...warnings.map((message) => ({ level: 'warning', message }) as const)];
}

function isVersionedByTransaction(table: CatalogTable): boolean {
  return columnsNamed(table, [table.rowEnd ?? ''])[0]?.sqlType.startsWith('bigint') === true;
}

/** MariaDB 10.11 logs generated columns, and 11.8 leaves them out. The columns of system versioning stay. */
export function unloggedColumns(product: string, table: CatalogTable, filter: Filter): Refusal[] {
  if (!/^MariaDB (?!10\.)/.test(product)) return [];
  return table.columns.flatMap(({ name, isGenerated, sqlType }) => {
    const isPeriod = table.rowEnd !== undefined && sqlType === 'timestamp(6)';
    if (!isGenerated || isPeriod || !filter.hasColumn(table, name)) return [];
    const message = `${fullName(table)}.${name} is generated, and this version of MariaDB may leave it out of its log. Changes then have null there. Generate it in the copy too, and add it to column.exclude.list.`;
    return { level: 'error', message, damagesTopic: true } as const;
  });
}

function warningsOf(table: CatalogTable, filter: Filter, follows: boolean): string[] {
  const shown = fullName(table);
  const warnings = table.columns.flatMap(({ name, type, sqlType }) => {
    if (type === undefined && filter.hasColumn(table, name))
      return `${shown}.${name} is left out, because it is a ${sqlType}. If it should be, add it to column.exclude.list.`;
    if (follows && /\([1-6]\).*mariadb-5\.3/.test(sqlType))
      return `${shown}.${name} has an old format, which stops the source at the first change. Run ALTER TABLE ${table.from} FORCE.`;
    return [];
  });
  if (!follows) return warnings;
  return table.key.length === 0 ? [...warnings, ...filter.keyless(table)] : warnings;
}
