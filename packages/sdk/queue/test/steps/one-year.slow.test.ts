import { afterEach, beforeEach, expect, test } from 'vitest';
import { advance, settle, stop } from '../virtual-queues.ts';
import { dayMs, hourMs, journalRecords, range, skip, startWithSteps, stepQueueOf, workAfter } from './step-queues.ts';

beforeEach(() => startWithSteps(1, { 'log.retention.check.interval.ms': '2000' }));
afterEach(stop);

test('after a year of short runs, the journal has not grown', async () => {
  const queue = stepQueueOf({ keep: { completed: '1d' } });
  const sizes: number[] = [];
  for (const _ of range(26)) {
    await settle(queue.addMany(range(5).map(() => ({ data: '' }))));
    await workAfter(14, queue, (job) => Promise.all(range(4).map((index) => job.step(`${index}`, () => index))));
    sizes.push(await journalRecords());
  }

  expect(sizes[0]).toBe(21);
  expect(Math.max(...sizes.slice(3))).toBeLessThanOrEqual(Math.max(...sizes.slice(0, 3)));
  expect(sizes.at(-1)).toBeLessThan(50);
});

test('a worker that keeps running sweeps each hour', async () => {
  const queue = stepQueueOf({ keep: { completed: '1d' } });
  await settle(queue.add(''));
  queue.work((job) => Promise.all(range(10).map((index) => job.step(`${index}`, () => index))));
  await advance(20_000);
  await skip(3 * dayMs);
  await advance(hourMs - 60_000);
  expect(await journalRecords()).toBe(11);

  await advance(60_000);

  // Only the mark of this sweep is left.
  expect(await journalRecords()).toBe(1);
});
