/** Checks a source's settings against the real tables and columns: topic clashes, unusable keys and masks, and unused patterns. */

import { columnsNamed, type Database, fullName, type TableName } from '../database.ts';
import type { Filter } from './filter.ts';
import type { Refusal } from './refusals.ts';

export async function checkNames(database: Database, filter: Filter): Promise<Refusal[]> {
  const tables = (await database.tables(false)).filter((table) => filter.hasTable(table));
  const errors: string[] = [];
  const warnings = filter.ineffective(tables);
  const columns: string[] = [];
  for (const name of filter.changesColumns ? tables : []) {
    const table = await database.describe(name);
    if (table === undefined) continue;
    const key = filter.keyOf(table);
    columns.push(...table.columns.map((column) => `${fullName(table)}.${column.name}`));
    if (key !== table.key && !table.uniqueKeys.some((unique) => unique.every((part) => key.includes(part))))
      warnings.push(
        `message.key.columns of ${fullName(table)} have no unique index. Rows with equal values are one row in a copy, and ottla connect snapshot is slow.`,
      );
    for (const column of key.filter((one) => key !== table.key && columnsNamed(table, [one])[0]?.type === undefined))
      errors.push(`message.key.columns names ${column}, which the events of ${fullName(table)} do not have.`);
    for (const { name: column, type } of table.columns)
      if (
        filter.maskOf(table, column) !== undefined &&
        (key.includes(column) || type?.schema.type !== 'string' || type.schema.name)
      )
        errors.push(`${fullName(table)}.${column} cannot be masked or cut, because it is in the key or no plain text.`);
    if (key.every((column) => table.key.includes(column)) || table.logsOldRows) continue;
    errors.push(
      `The log lacks the old values of message.key.columns. Run ALTER TABLE ${fullName(table)} REPLICA IDENTITY FULL.`,
    );
  }
  return [
    ...clashesOf(tables, (table) => filter.topicOf(table), renamingAdvice),
    ...errors.map((message) => ({ level: 'error', message }) as const),
    ...[...warnings, ...filter.unusedMasks(columns), ...filter.unusedPatterns(columns)].map(
      (message) => ({ level: 'warning', message }) as const,
    ),
  ];
}

export const renamingAdvice = 'Set topic.name.adjustment.mode to unicode, or exclude one.';

/** An error for each table whose topic is that of an earlier one. */
export function clashesOf(
  tables: readonly TableName[],
  topicOf: (table: TableName) => string,
  advice: string,
): Refusal[] {
  const owners = new Map<string, TableName>();
  return tables.flatMap((table) => {
    const topic = topicOf(table);
    const owner = owners.getOrInsert(topic, table);
    if (owner.schema === table.schema && owner.name === table.name) return [];
    const message = `${fullName(owner)} and ${fullName(table)} have the same topic, ${topic}. ${advice}`;
    return { level: 'error', message };
  });
}
