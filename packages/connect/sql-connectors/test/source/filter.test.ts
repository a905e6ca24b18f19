import { createHash } from 'node:crypto';
import { configOf, type RawConfig } from '@ottla/connect';
import { expect, test } from 'vitest';
import { sqlPlugins } from '../../src/plugins.ts';
import type { ChangeConfig } from '../../src/settings.ts';
import { Filter } from '../../src/source/filter.ts';

const required = { 'database.hostname': 'h', 'database.user': 'u', 'database.dbname': 'd', 'topic.prefix': 'db' };
const filterOf = (config: RawConfig): Filter =>
  new Filter(configOf(sqlPlugins[0]!, { ...required, ...config }) as unknown as ChangeConfig);
const named = (name: string): { schema: string; name: string } => ({ schema: 's', name });

test('a pattern matches whole names in any case, and an exclusion wins', () => {
  const filter = filterOf({ 'table.include.list': 's\\.orders,s.log_.*', 'table.exclude.list': '.*_old' });

  const captured = ['orders', 'ORDERS', 'orders2', 'log_1', 'log_old'].filter((name) => filter.hasTable(named(name)));

  expect(captured).toEqual(['orders', 'ORDERS', 'log_1']);
  expect(filter.ineffective([named('orders')])).toEqual(['No table matches s.log_.* in table.include.list.']);
});

test('the offsets of a sink are never captured', () => {
  expect(filterOf({}).hasTable(named('ottla_connect_offsets'))).toBe(false);
});

test('the mode unicode gives different names different topics', () => {
  const filter = filterOf({ 'topic.name.adjustment.mode': 'unicode' });

  expect(['a b', 'a_b', 'a_u0020b'].map((name) => filter.topicOf(named(name)))).toEqual([
    'db.s.a_u0020b',
    'db.s.a_b',
    'db.s.a_u005fu0020b',
  ]);
});

test.each([
  ['column.mask.with.3.chars', null, '***'],
  ['column.truncate.to.2.chars', 'a😀', 'a'],
  ['column.truncate.to.2.chars', null, null],
  ['column.mask.hash.v2.SHA-256.with.salt.x', 'ü', createHash('sha256').update('xü').digest('hex').slice(0, 8)],
])('%s turns %s into %s', (setting, text, masked) => {
  const column = { name: 'c', type: undefined, sqlType: 'varchar', isOptional: true, isGenerated: false, length: 8 };

  expect(filterOf({ [setting]: 's.t.c' }).maskOf(named('t'), 'c')?.(text, column)).toBe(masked);
});
