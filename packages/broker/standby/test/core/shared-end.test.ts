import { expect, test } from 'vitest';
import { afterComparison, startSearch } from '../../src/core/shared-end.ts';

/** Both logs have batches of three offsets, which are equal below `fork`. */
function searched(
  startOffset: number,
  endOffset: number,
  fork: number,
): { sharedEnd: number | undefined; comparisons: number } {
  let search = startSearch({ startOffset, endOffset }, { startOffset: 0, endOffset: 3000 });
  let comparisons = 0;
  for (; search.nextOffset !== undefined; comparisons += 1) {
    const batchEnd = search.nextOffset - (search.nextOffset % 3) + 3;
    search = afterComparison(search, batchEnd <= fork ? batchEnd : undefined);
  }
  return { sharedEnd: search.sharedEnd, comparisons };
}

test('the search finds every fork, in a logarithmic number of comparisons', () => {
  for (let fork = 3; fork <= 999; fork += 3) {
    const { sharedEnd, comparisons } = searched(0, 999, fork);

    expect(sharedEnd).toBe(fork);
    expect(comparisons).toBeLessThanOrEqual(11);
  }
});

test('equal logs need one comparison', () => {
  expect(searched(0, 999, 3000)).toEqual({ sharedEnd: 999, comparisons: 1 });
});

test('logs without an equal batch share nothing', () => {
  expect(searched(30, 999, 30).sharedEnd).toBeUndefined();
  expect(searched(3000, 3300, 3300)).toEqual({ sharedEnd: undefined, comparisons: 0 });
});
