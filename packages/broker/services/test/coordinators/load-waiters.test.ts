/** Requests that wait for the load of a coordinator proceed once, and never wait without end. */

import { Deadlines } from '@ottla/partitions';
import { VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { LoadWaiters } from '../../src/coordinators/load-waiters.ts';

test('a request proceeds at the end of its load, or after the time limit, unless it is cancelled', async () => {
  const time = new VirtualTime();
  const waiters = new LoadWaiters({ clock: time.clock, deadlines: new Deadlines(time) }, 1_000);
  const proceeded: string[] = [];
  waiters.add(1, () => void proceeded.push('loaded'));
  waiters.add(2, () => void proceeded.push('late'));
  const cancel = waiters.add(1, () => void proceeded.push('cancelled'));
  cancel();

  waiters.loadEnded(1);
  expect(proceeded).toEqual(['loaded']);
  await time.advance(1_100);
  waiters.loadEnded(2);

  expect(proceeded).toEqual(['loaded', 'late']);
});

test('no request waits in a broker that is stopping', () => {
  const time = new VirtualTime();
  const waiters = new LoadWaiters({ clock: time.clock, deadlines: new Deadlines(time) }, 1_000);
  const proceeded: string[] = [];
  waiters.add(1, () => void proceeded.push('earlier'));

  waiters.endAll();
  waiters.add(1, () => void proceeded.push('later'));

  expect(proceeded).toEqual(['earlier', 'later']);
});

test('a request that is cancelled while an earlier one proceeds does not proceed', () => {
  const time = new VirtualTime();
  const waiters = new LoadWaiters({ clock: time.clock, deadlines: new Deadlines(time) }, 1_000);
  const proceeded: string[] = [];
  let cancel = (): void => undefined;
  waiters.add(1, () => {
    proceeded.push('first');
    cancel();
  });
  cancel = waiters.add(1, () => void proceeded.push('cancelled'));

  waiters.loadEnded(1);

  expect(proceeded).toEqual(['first']);
});
