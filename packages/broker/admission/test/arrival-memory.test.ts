/** FAULT-911: the memory of gRPC requests that are still arriving. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ArrivalMemory } from '../src/arrival-memory.ts';
import { FrameMemory } from '../src/frame-memory.ts';
import { MemoryBudget } from '../src/memory-budget.ts';

const mebibyte = 1024 * 1024;

test.each([
  [1, 48],
  [60, 4],
])('1,000 stalled requests of %i MiB get %i reservations, and delay no Kafka frame', (mebibytes, count) => {
  const budget = new MemoryBudget(192 * mebibyte);
  const arrivals = new ArrivalMemory(budget);
  const frames = new FrameMemory(budget);
  let granted = 0;

  for (let index = 0; index < 1_000; index += 1) arrivals.reserve(mebibytes * mebibyte, () => (granted += 1));

  expect(granted).toBe(count);
  expect([frames.isShort, frames.tryTake(mebibyte), frames.tryTake(100 * mebibyte)]).toEqual([false, true, true]);
});

test('a request waits while complete ones fill the request memory', () => {
  const budget = new MemoryBudget(192 * mebibyte);
  let isGranted = false;
  budget.charge(192 * mebibyte);

  new ArrivalMemory(budget).reserve(mebibyte, () => (isGranted = true));

  expect(isGranted).toBe(false);
  budget.give(mebibyte);
  expect([isGranted, budget.freeBytes]).toEqual([true, 0]);
});

test('reservations that end in any order and at any stage give all memory back', async () => {
  const requests = fc.array(fc.tuple(fc.integer({ min: 2, max: 100 }), fc.nat()), { maxLength: 30 });
  await fc.assert(
    fc.property(fc.integer({ min: 700, max: 1_000 }), requests, (usedBytes, sizes) => {
      const budget = new MemoryBudget(1_000);
      const arrivals = new ArrivalMemory(budget);
      budget.charge(usedBytes);
      const ends = sizes.map(([bytes]) => arrivals.reserve(bytes, () => undefined));

      for (const [, choice] of sizes) ends.splice(choice % ends.length, 1)[0]!();

      expect([budget.usedBytes, budget.waiting]).toEqual([usedBytes, 0]);
      budget.give(usedBytes);
      for (let count = 0; count < 5; count += 1) arrivals.reserve(50, () => undefined);
      expect(budget.usedBytes).toBe(250);
    }),
  );
});
