/** A paused process continues as one of Node does. */
import { expect, test } from 'vitest';
import { Life, VirtualTime } from '../src/index.ts';

test('a timer that became due during a pause does not fire if an earlier event cancels it', async () => {
  const time = new VirtualTime();
  const life = new Life();
  const timers = life.timers(time.timers);
  const fired: string[] = [];
  const timeout = timers.after(20, () => fired.push('cancelled'));
  timers.after(10, () => timeout.cancel());
  timers.after(30, () => fired.push('kept'));

  life.pause();
  await time.advance(100);
  life.resume(time.timers);
  await time.advance(100);

  expect(fired).toEqual(['kept']);
});
