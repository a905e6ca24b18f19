import { expect, test } from 'vitest';
import { recentEntriesMax } from '../src/limits.ts';
import { RecentMap } from '../src/recent-map.ts';

test('a full map drops the entry that was set longest ago, and setting an entry again renews it', () => {
  const map = new RecentMap<number>();
  for (let key = 0; key < recentEntriesMax; key += 1) map.set(`${key}`, key);

  map.set('0', 0);
  map.set('new', -1);

  expect(['0', '1', '2', 'new'].map((key) => map.get(key))).toEqual([0, undefined, 2, -1]);
});
