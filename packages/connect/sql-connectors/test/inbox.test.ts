/** When the reader of a database's log wakes up. */
import { VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { Inbox } from '../src/inbox.ts';
import { changeWaitMsMax, quietMsMax } from '../src/limits.ts';

/** The result of one `take`, while the items arrive at their times. Only `row` is a change. */
async function takeDuring(arrivals: Record<number, string>, untilFull = false) {
  const time = new VirtualTime();
  const inbox = new Inbox<string>({ pause: () => undefined, resume: () => undefined }, time.timers, 3);
  for (const [atMs, item] of Object.entries(arrivals))
    time.timers.after(Number(atMs), () =>
      item === 'error' ? inbox.fail(item) : inbox.push(item, 1, 1, item === 'row'),
    );
  const startMs = time.clock.monotonicMs();
  return time.settle(inbox.take(untilFull).then((items) => ({ items, afterMs: time.clock.monotonicMs() - startMs })));
}

test('a change is taken at once, also behind a keep-alive', async () => {
  expect(await takeDuring({ 1: 'keepAlive', 10: 'row' })).toEqual({ items: ['keepAlive', 'row'], afterMs: 10 });
});

test('items without a change are taken after a short wait, or when they fill the inbox', async () => {
  expect(await takeDuring({ 1: 'a', 5: 'b' })).toEqual({ items: ['a', 'b'], afterMs: 1 + changeWaitMsMax });
  expect(await takeDuring({ 1: 'a', 2: 'b', 3: 'c' })).toEqual({ items: ['a', 'b', 'c'], afterMs: 3 });
});

test('a failure ends the wait, and the items before it are returned', async () => {
  expect(await takeDuring({ 1: 'keepAlive', 2: 'error' })).toEqual({ items: ['keepAlive'], afterMs: 2 });
  await expect(takeDuring({ 2: 'error' })).rejects.toBe('error');
});

test('an idle reader sleeps, and a scan waits for a whole batch', async () => {
  expect(await takeDuring({})).toEqual({ items: [], afterMs: quietMsMax });
  expect(await takeDuring({ 1: 'row' }, true)).toEqual({ items: ['row'], afterMs: quietMsMax });
  expect(await takeDuring({ 1: 'row', 2: 'row', 9: 'row' }, true)).toMatchObject({ afterMs: 9 });
});
