import { expect, test } from 'vitest';
import { cachedShapesMax } from '../../src/limits.ts';
import { LostFields } from '../../src/sink/lost-fields.ts';

test.each([
  ['later in the partition', { offset: 6 }, 100, ['old']],
  ['later in another partition', { partition: 1, offset: 0 }, 101, ['old']],
  ['read again', { offset: 4 }, 100, []],
  ['from a partition that is behind', { partition: 1, offset: 9 }, 99, []],
  ['from another topic', { topic: 'other', offset: 6 }, 101, []],
])('only a later record of the topic can lose a field: %s', (_kind, change, timestamp, expected) => {
  const origin = { topic: 'items', partition: 0, offset: 5 };
  const fields = new LostFields();
  fields.add('items', ['id', 'old'], { origin, timestamp: 100 });

  expect(fields.add('items', ['id', 'added'], { origin: { ...origin, ...change }, timestamp })).toEqual(expected);
});

test('the tables of earlier days leave room for that of today', () => {
  const fields = new LostFields();
  const recordAt = (offset: number) => ({ origin: { topic: 'events', partition: 0, offset }, timestamp: offset });
  for (let day = 0; day < cachedShapesMax; day += 1) fields.add(`day_${day}`, ['id'], recordAt(0));

  fields.add('today', ['id', 'name'], recordAt(1));

  expect(fields.add('today', ['id'], recordAt(2))).toEqual(['name']);
});
