import { expect, test } from 'vitest';
import { countWhile } from '../src/count-while.ts';

test('it finds the first index that fails the test, and tests no index beyond the length', () => {
  for (let length = 0; length <= 9; length += 1)
    for (let count = 0; count <= length; count += 1) {
      const passes = (index: number): boolean => {
        expect(index).toBeLessThan(length);
        return index < count;
      };
      expect(countWhile(length, passes)).toBe(count);
    }
});
