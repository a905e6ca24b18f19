import { expect, test } from 'vitest';
import { contentOf, schemaOf } from '../../src/sink/shapes.ts';

const origin = { topic: 't', partition: 0, offset: 0 };

test.each([
  ['a tombstone', null, 'd', null],
  ['an update', { op: 'u', source: {}, before: { id: 1 }, after: { id: 2 } }, 'u', { id: 2 }],
  ['a delete', { op: 'd', source: {}, before: { id: 1 }, after: null }, 'd', { id: 1 }],
  ['a row with the columns op and source', { op: 'd', source: 'web' }, '', { op: 'd', source: 'web' }],
])('the row of %s is found', (_name, value, op, row) => {
  expect(contentOf({ topic: 't', origin, value })).toMatchObject({ op, row });
});

test('rows without a schema share one only if they have the same names and types', () => {
  const rows = [{ a: 1 }, { a: 2.5 }, { a: '1' }, { a: null }, { a: 1, b: 1 }, { b: 1 }, { a: 3 }];

  const schemas = rows.map((row) => schemaOf(row, undefined));

  expect(schemas.map((one) => schemas.indexOf(one))).toEqual([0, 0, 2, 3, 4, 5, 0]);
});
