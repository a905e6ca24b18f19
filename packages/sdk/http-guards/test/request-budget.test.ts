import type { Timers } from '@ottla/base';
import { expect, it } from 'vitest';
import { httpTurnMsMax } from '../src/limits.ts';
import { RequestBudget } from '../src/request-budget.ts';

/** A budget of 10 whose works end when the test says so, with timers that run when the test says so. */
function rig() {
  const timers = new Set<{ readonly ms: number; run(): void }>();
  const after = (ms: number, run: () => void) => {
    const timer = { ms, run };
    timers.add(timer);
    return { cancel: () => void timers.delete(timer) };
  };
  const ends = new Map<string, () => void>();
  const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  return {
    budget: new RequestBudget(10, { after } as unknown as Timers),
    work: (name: string) => () => new Promise<void>((resolve) => void ends.set(name, resolve)),
    begun: () => settled().then(() => [...ends.keys()].join(' ')),
    end: (name: string) => ends.get(name)!(),
    pass: (ms: number) => [...timers].find((timer) => timer.ms === ms)!.run(),
  };
}

it('starts work in its order, large work alone, and work that needs nothing at once', async () => {
  const { budget, work, begun, end } = rig();

  for (const [name, amount] of Object.entries({ a: 6, large: 99, b: 1, free: 0 })) void budget.with(amount, work(name));

  expect(await begun()).toBe('free a');
  end('a');
  expect(await begun()).toBe('free a large');
  end('large');
  expect(await begun()).toBe('free a large b');
});

it('refuses work that has waited too long, and starts what fits behind it', async () => {
  const { budget, work, begun, pass } = rig();
  void budget.with(6, work('a'));
  const late = budget.with(6, work('late'));
  void budget.with(1, work('b'));
  expect(await begun()).toBe('a');

  pass(httpTurnMsMax);

  await expect(late).rejects.toMatchObject({ status: 503 });
  expect(await begun()).toBe('a b');
});

it('lets brief work pass one that turns out to be slow', async () => {
  const { budget, work, begun, end, pass } = rig();
  void budget.with(9, work('a'));
  const slow = budget.briefly(5, work('slow'));
  void budget.briefly(5, work('b'));
  expect(await begun()).toBe('a slow');

  pass(5);

  expect(await begun()).toBe('a slow b');
  end('slow');
  await slow;
});
