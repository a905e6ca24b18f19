import { expect, test } from 'vitest';
import { budgetBytesOf, MemoryBudget } from '../src/memory-budget.ts';

test('a container bounds the budget, also if the heap is larger', () => {
  expect([undefined, 0, 2 ** 64, 512].map((containerBytes) => budgetBytesOf(4096, containerBytes))).toEqual([
    1024, 1024, 1024, 64,
  ]);
});

test('a second task halves the share, until it ends or fails', async () => {
  const budget = new MemoryBudget(1024);

  await budget.during(async () => {
    expect(await budget.during(async () => budget.share.bufferBytes)).toBe(256);
    await expect(budget.during(() => Promise.reject(new Error('failed')))).rejects.toThrow();
    expect(budget.share.bufferBytes).toBe(512);
  });
});
