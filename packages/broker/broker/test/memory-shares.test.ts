import { expect, test } from 'vitest';
import { parkedRequestBytes } from '../src/limits.ts';
import { memoryShares } from '../src/memory-shares.ts';

test.each([64, 512, 777, 4_096])('all shares together fit into %i MiB', (mebibytes) => {
  const { parkedRequests, ...shares } = memoryShares(mebibytes * 2 ** 20);

  const sumBytes = Object.values(shares).reduce((sum, bytes) => sum + bytes, parkedRequests * parkedRequestBytes);

  expect(sumBytes).toBeLessThanOrEqual(mebibytes * 2 ** 20);
});
