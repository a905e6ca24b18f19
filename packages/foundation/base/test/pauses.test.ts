import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { backoffMs, doubledMs, type Timers, wait } from '../src/index.ts';

function manualTimers(): Pick<Timers, 'after'> & { readonly pending: Set<() => void> } {
  const pending = new Set<() => void>();
  const after: Timers['after'] = (_delayMs, fire) => {
    pending.add(fire);
    return { cancel: () => void pending.delete(fire) };
  };
  return { pending, after };
}

test('a pause doubles up to its maximum, also after thousands of failures', () => {
  expect([1, 2, 3, 4, 5_000].map((step) => doubledMs(100, 500, step))).toEqual([100, 200, 400, 500, 500]);
  expect(doubledMs(0, 500, 5_000)).toBe(0);
});

test('the longest pause still has jitter, which only shortens it by default', () => {
  expect([0, 0.5, 1].map((chance) => backoffMs({ firstMs: 100, maxMs: 400 }, 9, chance))).toEqual([200, 300, 400]);
});

test('an abort ends all sleeps of a signal, which has one listener for them', async () => {
  const timers = manualTimers();
  const stop = new AbortController();
  const sleeps = Array.from({ length: 50 }, () => wait(timers, 1_000, stop.signal));
  expect(getEventListeners(stop.signal, 'abort')).toHaveLength(1);

  stop.abort();
  await Promise.all([...sleeps, wait(timers, 1_000, stop.signal)]);

  expect(timers.pending.size).toBe(0);
});

test('a sleep that ends leaves no listener at its signal', async () => {
  const timers = manualTimers();
  const { signal } = new AbortController();
  const sleep = wait(timers, 1_000, signal);

  for (const fire of timers.pending) fire();
  await sleep;

  expect(getEventListeners(signal, 'abort')).toEqual([]);
});
