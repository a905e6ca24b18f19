import { PendingTotal } from '@ottla/log';
import { VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { WriteBacklog } from '../src/write-backlog.ts';

test('producers pause above the memory of the write queues, and continue at half of it', async () => {
  const time = new VirtualTime();
  const pending = new PendingTotal(time.timers);
  const backlog = new WriteBacklog(pending, 1000);
  let resumed = 0;

  pending.add(1000);
  expect(backlog.isHigh).toBe(false);
  pending.add(1);
  expect(backlog.isHigh).toBe(true);

  backlog.whenLow(() => (resumed += 1));
  pending.add(-500);
  await time.advance(0);
  expect(resumed).toBe(0);
  pending.add(-1);
  await time.advance(0);
  expect(resumed).toBe(1);
  expect(backlog.isHigh).toBe(false);
});
