import { createPluginContext, type SourcePosition } from '@ottla/connect';
import { expect, test } from 'vitest';
import { Watch } from '../../src/source/watch.ts';

const table = { schema: 's', name: "it's" };

function started(
  heals: boolean,
  positions: SourcePosition[] = [],
): { watch: Watch; stored: SourcePosition[]; shown: string[] } {
  const stored: SourcePosition[] = [];
  const shown: string[] = [];
  const context = { ...createPluginContext({ warned: (all) => void shown.splice(0, Infinity, ...all) }), positions };
  const store = (position: SourcePosition): void => void stored.splice(0, 1, position);
  return { watch: new Watch('db', { context, heals, store, filter: { hasTable: () => true } }), stored, shown };
}

test('a warning outlasts a restart, and causes a copy once the source heals', () => {
  const first = started(false);
  first.watch.differs(table, 'was truncated');

  const second = started(true, first.stored);

  expect(second.shown).toEqual([
    "s.it's was truncated, which its topic does not show. Run: ottla connect snapshot test 's.it'\\''s'",
  ]);
  expect([[...first.watch.dueTables], [...second.watch.dueTables]]).toEqual([[], [table]]);
});

test('a warning of version 0.4 causes a copy too', () => {
  const offset = { warning: 's.t was truncated, which its topic does not show. Run: …' };

  const { watch } = started(true, [{ partition: { server: 'db', schema: 's', watched: table.name }, offset }]);

  expect(watch.isDue(table)).toBe(true);
});

test('the end of a warning leaves no position', () => {
  const { watch, stored, shown } = started(true);
  watch.differs(table, 'was truncated');

  watch.setWarning(table, undefined);

  expect([shown, stored[0]?.offset, watch.isDue(table)]).toEqual([[], null, false]);
});

test('keys of another writer cause no copy, and a later migration does not forget them', () => {
  const { watch, stored } = started(true);
  watch.hasSurplus(table, 3);
  expect(watch.isDue(table)).toBe(false);

  watch.differs(table, 'has got a column');

  expect(started(true, stored).watch.isShared(table)).toBe(true);
});

test('a reason that recurs neither causes a copy nor cancels one', () => {
  const { watch } = started(true);
  watch.differs(table, 'has a generated column', true);
  expect(watch.isDue(table)).toBe(false);

  watch.differs(table, 'was truncated');
  watch.differs(table, 'has a generated column', true);

  expect(watch.isDue(table)).toBe(true);
});

test('a name without a schema must be unique', () => {
  const { watch } = started(false);
  for (const [schema = '', name = ''] of [
    ['a', 't'],
    ['b', 't'],
    ['a', 'u'],
  ])
    watch.setShape({ schema, name }, {});

  expect(['t', 'b.t', 'u', 'b.u'].map((name) => watch.find(name)?.schema)).toEqual([undefined, 'b', 'a', undefined]);
});
