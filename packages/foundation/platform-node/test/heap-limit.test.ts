import { expect, test } from 'vitest';
import { heapLimitBytes } from '../src/heap-limit.ts';

test.each([
  ['48 MiB', 304, '--max-old-space-size=256', 304],
  ['192 MiB', 448, '--max-old-space-size=256', 304],
  ['a repeated flag', 448, '--max-old-space-size=1024 --inspect --max_old_space_size=256', 304],
  ['no flag', 4144, '', 4144],
])('a large young generation gives no room for lasting state: %s', (_, limit, flags, counted) => {
  expect(heapLimitBytes(limit * 2 ** 20, flags)).toBe(counted * 2 ** 20);
});
