/** The aligned timers of `@ottla/base`, which has no virtual time to test them with. */
import { alignedTimers, repeat, SharedTimers } from '@ottla/base';
import { expect, it } from 'vitest';
import { sharedTimerTasksPerTurnMax } from '../../base/src/limits.ts';
import { VirtualTime } from '../src/index.ts';

it('checks that begin at different times run at the same moments', async () => {
  const time = new VirtualTime();
  const moments = new Set<number>();
  for (const periodMs of [1000, 500, 1000]) {
    await time.advance(70);
    repeat(alignedTimers(time.timers, time.clock), periodMs, () => void moments.add(time.elapsedMs));
  }

  await time.runUntil(2000);

  expect([...moments]).toEqual([500, 1000, 1500, 2000]);
});

it('a shared timer runs all its tasks but the cancelled ones, and lets other events pass between many', async () => {
  const time = new VirtualTime();
  const shared = new SharedTimers(time.timers, time.clock);
  const ran: (number | 'other')[] = [];
  const numbers = Array.from({ length: sharedTimerTasksPerTurnMax + 2 }, (_, index) => index);
  const timers = numbers.map((number) => shared.aligned(1000, () => ran.push(number)));
  time.timers.after(1000, () => {
    ran.push('other');
    timers.at(-1)?.cancel();
  });

  await time.advance(5000);

  expect(ran).toEqual([...numbers.slice(0, -2), 'other', sharedTimerTasksPerTurnMax]);
});

it('a shared timer ends with its last task, and a later task for that time gets a new one', async () => {
  const time = new VirtualTime();
  const shared = new SharedTimers(time.timers, time.clock);
  const ran: string[] = [];
  const first = shared.at(100, () => ran.push('first'));
  first.cancel();
  expect(await time.step()).toBe(false);

  shared.at(100, () => ran.push('second'));
  first.cancel();
  await time.advance(100);

  expect(ran).toEqual(['second']);
});

it('a task that throws does not take the other tasks of its timer with it', async () => {
  const time = new VirtualTime();
  const shared = new SharedTimers(time.timers, time.clock);
  const ran: string[] = [];
  shared.at(100, () => {
    throw new Error('a bug');
  });
  shared.at(100, () => ran.push('second'));

  await expect(time.advance(100)).rejects.toThrow('a bug');
  await time.advance(1);

  expect(ran).toEqual(['second']);
});
