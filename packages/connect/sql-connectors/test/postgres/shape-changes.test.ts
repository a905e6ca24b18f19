import { expect, test } from 'vitest';
import { changeOfRows, changeOfValues, type Shape } from '../../src/postgres/shape-changes.ts';

const id = ['id', '700', false] as const;
const ofOlderVersion: Shape = {
  id: 10,
  columns: { 1: id, 2: ['n', '700', false] },
  files: { 10: '10' },
  labels: { 5: 'a' },
  links: {},
  listing: '',
  dropped: [],
  key: '1',
  scope: '""',
};
const base: Shape = { ...ofOlderVersion, drops: 0, toast: 12, route: '600' };
const partitioned = { files: { 11: '11' }, links: { 11: '700' } };
const rewritten = { files: { 10: '20' } };
const withColumn = (isFilled: boolean): Partial<Shape> => ({
  columns: { ...base.columns, 4: ['new', '701', isFilled] },
});

function reasonOf(before: Partial<Shape>, change: Partial<Shape>): string | undefined {
  const old = { ...base, ...before };
  return changeOfRows(old, { ...old, ...change }) ?? changeOfValues(old, { ...old, ...change });
}

test.each<[string, Partial<Shape>, Partial<Shape>]>([
  ['a new column without a default', {}, withColumn(false)],
  ['a dropped column', {}, { columns: { 1: id }, drops: 1 }],
  ['SET NOT NULL', {}, { columns: { 1: id, 2: ['n', '701', false] } }],
  ['a new value of an enum', {}, { labels: { 5: 'a', 6: 'b' } }],
  ['VACUUM FULL', {}, rewritten],
  ['VACUUM FULL of a listed table without large values', { listing: '1', toast: 0 }, rewritten],
])('%s leaves the rows as they are', (_, before, change) => {
  expect(reasonOf(before, change)).toBeUndefined();
});

test.each<[string, Partial<Shape>, Partial<Shape>]>([
  ['created again', {}, { id: 11 }],
  ['row filter', {}, { scope: '"n > 1"' }],
  ['out of the publication', { listing: '1' }, { listing: '2' }],
  ['out of the publication', {}, { route: '601' }],
  ['unlogged', {}, { ...rewritten, toast: 22 }],
  ['unlogged', { toast: 0 }, rewritten],
  ['detached', partitioned, { links: { 11: '701' } }],
  ['lost the rows', partitioned, { files: {}, links: {} }],
  ['partition that was truncated', partitioned, { files: { 11: '21' } }],
  ['converted', { listing: '1' }, { ...rewritten, columns: { 1: id, 2: ['n', '701', false] } }],
  ['another key', {}, { key: '1 2' }],
  ['renamed value', {}, { labels: { 5: 'b' } }],
  ['renamed column m', {}, { columns: { 1: id, 2: ['m', '701', false] } }],
  ['value for its existing rows', {}, withColumn(true)],
  ['value for its existing rows', { generated: [4] }, withColumn(false)],
  ['was dropped and added again', { dropped: ['new'] }, withColumn(false)],
  ['may have been dropped and added again', {}, { ...withColumn(false), drops: 1 }],
])('a reason says "%s"', (words, before, change) => {
  expect(reasonOf(before, change)).toContain(words);
});

test('an upgrade alone is no change', () => {
  expect(changeOfRows(ofOlderVersion, base) ?? changeOfValues(ofOlderVersion, { ...base, drops: 3 })).toBeUndefined();
});
