import { expect, test } from 'vitest';
import { LoadQueue } from '../../src/coordinators/load-queue.ts';
import { coordinatorsLoadedAtOnceMax } from '../../src/limits.ts';

test('a few coordinators load at a time, in order, and one that fails gives its slot to the next', async () => {
  const queue = new LoadQueue();
  const begun: number[] = [];
  const ends: ((error?: Error) => void)[] = [];
  const loads = Array.from({ length: 10 }, (_, index) =>
    queue.run(() => {
      begun.push(index);
      return new Promise<number>((resolve, reject) => {
        ends.push((error) => (error === undefined ? resolve(index) : reject(error)));
      });
    }),
  );
  expect(begun).toHaveLength(coordinatorsLoadedAtOnceMax);

  ends[1]?.(new Error('damaged'));
  await expect(loads[1]).rejects.toThrow('damaged');
  await expect.poll(() => begun).toHaveLength(coordinatorsLoadedAtOnceMax + 1);
  for (let index = 0; index < loads.length; index += 1) {
    await expect.poll(() => begun.length).toBeGreaterThan(index);
    ends[index]?.();
  }

  expect(begun).toEqual([...loads.keys()]);
  expect(await Promise.all(loads.filter((_, index) => index !== 1))).toEqual([0, 2, 3, 4, 5, 6, 7, 8, 9]);
});
