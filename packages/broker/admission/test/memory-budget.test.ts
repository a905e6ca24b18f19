import { expect, test } from 'vitest';
import { MemoryBudget } from '../src/memory-budget.ts';

test('waiting requests get memory in the order of their arrival', () => {
  const budget = new MemoryBudget(100);
  const served: string[] = [];
  budget.take(80, () => served.push('a'));
  budget.take(50, () => served.push('b'));
  budget.take(10, () => served.push('c'));

  expect(budget.tryTake(5)).toBe(false);
  budget.give(80);

  expect(served).toEqual(['a', 'b', 'c']);
  expect(budget.usedBytes).toBe(60);
});

test('a cancelled wait unblocks those behind it', () => {
  const budget = new MemoryBudget(100);
  const served: string[] = [];
  budget.take(80, () => served.push('a'));
  const leave = budget.take(50, () => served.push('b'));
  budget.take(10, () => served.push('c'));

  leave();

  expect(served).toEqual(['a', 'c']);
});

test('a request larger than the whole budget is served alone', () => {
  const budget = new MemoryBudget(100);
  const served: string[] = [];
  budget.take(1, () => served.push('a'));
  budget.take(500, () => served.push('b'));

  budget.give(1);

  expect(served).toEqual(['a', 'b']);
  expect(budget.takeUpTo(10)).toBe(0);
});

test('the reserve is granted in shares, and only on explicit request', () => {
  const budget = new MemoryBudget(1000, 200);

  const taken = [
    budget.takeUpTo(5000),
    budget.takeUpTo(1),
    budget.takeReserved(5000, 0.5),
    budget.takeReserved(30, 0.5),
  ];

  expect(taken).toEqual([800, 0, 100, 30]);
  expect(budget.tryTake(1)).toBe(false);
  budget.give(200);
  expect(budget.tryTake(1)).toBe(true);
});

test('only one request at a time can exceed the memory outside the reserve', () => {
  const budget = new MemoryBudget(1000, 200);
  budget.takeUpTo(800);

  expect([budget.tryExceed(300), budget.tryExceed(300)]).toEqual([true, false]);
  expect(budget.usedBytes).toBe(1100);
  budget.give(300);
  expect(budget.tryExceed(1)).toBe(true);
});

test('a request that waits for the reserve is served as soon as the reserve has enough, while others still wait', () => {
  const budget = new MemoryBudget(1000, 200);
  const called: string[] = [];
  budget.takeUpTo(800);
  const taken = budget.takeReserved(190, 1);
  budget.wait(100, () => called.push('ordinary'));
  budget.waitReserved(50, 0.5, () => called.push('reserve'));
  const leave = budget.waitReserved(50, 0.5, () => called.push('left'));

  expect(budget.hasReserved(50, 0.5)).toBe(false);
  leave();
  budget.give(taken);

  expect(called).toEqual(['reserve']);
  expect(budget.waiting).toBe(1);
});
