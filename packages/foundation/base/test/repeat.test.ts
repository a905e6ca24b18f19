import { expect, test } from 'vitest';
import { repeat, type Timer, untilWoken } from '../src/index.ts';

/** Timers that fire only when the test advances the time. */
class ManualTimers {
  readonly #pending = new Set<{ readonly delayMs: number; readonly fire: () => void }>();

  get delaysMs(): number[] {
    return [...this.#pending].map(({ delayMs }) => delayMs);
  }

  after(delayMs: number, fire: () => void): Timer {
    const timer = { delayMs, fire };
    this.#pending.add(timer);
    return { cancel: () => void this.#pending.delete(timer) };
  }

  fire(): void {
    const due = [...this.#pending];
    this.#pending.clear();
    for (const { fire } of due) fire();
  }
}

/** A repeater in the middle of a run. `endRun` lets that run return a pause. */
function runningRepeater(timers: ManualTimers): {
  repeater: ReturnType<typeof repeat>;
  endRun: (pauseMs: number) => Promise<unknown>;
} {
  let resolve: (pauseMs: number) => void = () => undefined;
  const run = new Promise<number>((settle) => (resolve = settle));
  const repeater = repeat(timers, 10, () => run);
  timers.fire();
  const endRun = (pauseMs: number): Promise<unknown> => {
    resolve(pauseMs);
    return run;
  };
  return { repeater, endRun };
}

test('work runs after each pause, until the stop', () => {
  const timers = new ManualTimers();
  let runs = 0;
  const repeater = repeat(timers, 10, () => void (runs += 1));

  timers.fire();
  timers.fire();
  expect([runs, timers.delaysMs]).toEqual([2, [10]]);

  repeater.stop();
  repeater.wake(1);
  repeater.reschedule(1);
  expect(timers.delaysMs).toEqual([]);
});

test('the pause that a run returns begins when the run has ended', async () => {
  const timers = new ManualTimers();
  const { endRun } = runningRepeater(timers);
  expect(timers.delaysMs).toEqual([]);

  await endRun(25);

  expect(timers.delaysMs).toEqual([25]);
});

test('a sleeping repeater has no timer, wake keeps a planned run, and reschedule replaces it', () => {
  const timers = new ManualTimers();
  const repeater = repeat(timers, untilWoken, () => undefined);
  expect(timers.delaysMs).toEqual([]);

  repeater.wake(5);
  repeater.wake(1);
  expect(timers.delaysMs).toEqual([5]);

  repeater.reschedule(7);
  expect(timers.delaysMs).toEqual([7]);

  timers.fire();
  expect(timers.delaysMs).toEqual([]);
});

test.each([
  ['wake', untilWoken, [3]],
  ['wake', 25, [25]],
  ['reschedule', 25, [3]],
  ['stop', 25, []],
] as const)('%s during a run that returns %d leaves the timers %j', async (call, pauseMs, delaysMs) => {
  const timers = new ManualTimers();
  const { repeater, endRun } = runningRepeater(timers);

  repeater[call](3);
  expect(timers.delaysMs).toEqual([]);
  await endRun(pauseMs);

  expect(timers.delaysMs).toEqual(delaysMs);
});

test('a run that throws reports its error, and is followed by the next one', () => {
  const timers = new ManualTimers();
  repeat(timers, 10, () => {
    throw new Error('a bug');
  });

  expect(() => timers.fire()).toThrow('a bug');

  expect(timers.delaysMs).toEqual([10]);
});
