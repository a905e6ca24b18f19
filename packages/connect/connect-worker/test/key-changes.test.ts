import { expect, test } from 'vitest';
import { KeyChanges } from '../src/tasks/key-changes.ts';

test('records are split only where the keys of one table get another schema', () => {
  const changes = new KeyChanges();
  const keys = [
    ['a', 'int32'],
    ['b', 'string'],
    ['a', 'int32'],
    ['a', 'int64'],
    ['b', 'string'],
  ] as const;

  const records = keys.map(([topic, type]) => {
    const encoded = { topic: 'all', key: null, value: null };
    changes.add({ topic, keySchema: { type } }, encoded);
    return encoded;
  });

  expect(changes.split(records).map(({ length }) => length)).toEqual([3, 2]);
});
