import { expect, test } from 'vitest';
import { JobQueue } from '../../src/cluster/job-queue.ts';

test('FAULT-29: waiting for the current jobs does not include jobs that are added later', async () => {
  const turns: (() => void)[] = [];
  const queue = new JobQueue((task) => turns.push(task));
  const ends: (() => void)[] = [];
  const add = (): void => queue.add(() => new Promise((resolve) => ends.push(resolve)));
  let isThrough = false;
  let isIdle = false;
  for (let count = 0; count < 40; count += 1) add();
  void queue.whenThrough().then(() => {
    isThrough = true;
  });
  void queue.whenIdle().then(() => {
    isIdle = true;
  });
  add();

  for (let ended = 0; ended < 40; ended += 1) {
    expect(isThrough).toBe(false);
    ends.shift()?.();
    for (let turn = 0; turn < 4; turn += 1) await Promise.resolve();
    turns.shift()?.();
  }

  expect({ isThrough, isIdle, left: ends.length }).toEqual({ isThrough: true, isIdle: false, left: 1 });
});
