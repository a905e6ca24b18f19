/** The share of background work in the turns of the real event loop, with a clock that only the work advances. */
import { expect, test } from 'vitest';
import { backgroundStep, type Timers } from '../src/index.ts';

/** For each turn, the jobs that have made a step in it. */
async function turnsOf({ jobs = 1, steps = 100, stepMs = 0.25, foregroundMs = 0 }): Promise<number[][]> {
  let nowMs = 0;
  let due: (() => void)[] = [];
  const timers: Timers = {
    after: () => expect.unreachable(),
    soon: (task) => void due.push(task),
    next: (task) => process.nextTick(task),
  };
  const turns: number[][] = [[]];
  const work = async (job: number): Promise<void> => {
    for (let step = 0; step < steps; step += 1) {
      await backgroundStep({ clock: { monotonicMs: () => nowMs }, timers });
      nowMs += stepMs;
      turns.at(-1)?.push(job);
    }
  };
  for (let job = 0; job < jobs; job += 1) void work(job);
  while (due.length > 0) {
    await new Promise(setImmediate);
    nowMs += foregroundMs;
    turns.push([]);
    const tasks = due;
    due = [];
    for (const task of tasks) task();
  }
  expect(turns.flat()).toHaveLength(jobs * steps);
  return turns;
}

test('ten jobs take no more of a turn than one, and continue in rotation', async () => {
  const turns = await turnsOf({ jobs: 10 });

  expect(Math.max(...turns.slice(2).map(({ length }) => length))).toBe(2);
  expect(new Set(turns.slice(1, 12).flat()).size).toBe(10);
});

test('on a busy node, the background gets a quarter of the time of other work', async () => {
  expect((await turnsOf({ foregroundMs: 20 }))[2]).toHaveLength(20);
});

test('steps that take no time are bounded by their number', async () => {
  expect((await turnsOf({ stepMs: 0 })).map(({ length }) => length)).toEqual([64, 36, 0]);
});
