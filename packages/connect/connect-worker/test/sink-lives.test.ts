import { expect, test } from 'vitest';
import { continuationOf } from '../src/tasks/sink-lives.ts';

/** `first` was replaced by `second` at offset 10, and that was undone. */
const life = {
  id: 'third',
  originId: 'first',
  continues: [
    { id: 'first', endOffsets: [25] },
    { id: 'second', endOffsets: [10] },
  ],
};

test.each([
  ['at the point continues exactly', { first: 25 }, 25, false],
  ['before the point keeps its offset', { first: 7 }, 7, false],
  ['beyond the point goes back to it', { first: 26 }, 25, true],
  ['of an unrelated topic begins again', { other: 5 }, 0, true],
  ['repeats no record after an undone restore', { first: 25, second: 40 }, 25, true],
])('a sink %s', (_name, offsets, offset, isStale) => {
  const earlier = Object.entries(offsets).map(([lifeId, next]) => ({ lifeId, partition: 0, offset: next }));

  expect(continuationOf(life, earlier)).toEqual({ offset, isStale });
});
