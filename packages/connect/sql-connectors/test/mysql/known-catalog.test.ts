/** The columns that the binary log of a newer MariaDB lacks. */
import { configOf } from '@ottla/connect';
import { expect, test } from 'vitest';
import type { CatalogTable } from '../../src/database.ts';
import { unloggedColumns } from '../../src/mysql/known-catalog.ts';
import { sqlPlugins } from '../../src/plugins.ts';
import type { ChangeConfig } from '../../src/settings.ts';
import { Filter } from '../../src/source/filter.ts';

const lines: CatalogTable = {
  schema: 'shop',
  name: 'lines',
  columns: [{ name: 'total', type: undefined, sqlType: 'int', isOptional: true, isGenerated: true }],
  key: [],
  uniqueKeys: [],
  from: 'shop.lines',
  logsOldRows: true,
};

function levelsOf(product: string, config: Readonly<Record<string, string>> = {}): string[] {
  const required = {
    'database.hostname': 'db',
    'database.user': 'app',
    'database.dbname': 'shop',
    'topic.prefix': 'db',
  };
  const filter = new Filter(configOf(sqlPlugins[0]!, { ...required, ...config }) as unknown as ChangeConfig);
  return unloggedColumns(product, lines, filter).map(({ level }) => level);
}

test('a generated column is refused from MariaDB 11 on, until it is excluded', () => {
  expect(levelsOf('MariaDB 11.8.2')).toEqual(['error']);
  expect(levelsOf('MariaDB 11.8.2', { 'column.exclude.list': 'shop.lines.total' })).toEqual([]);
  expect(levelsOf('MariaDB 10.11.19')).toEqual([]);
});
