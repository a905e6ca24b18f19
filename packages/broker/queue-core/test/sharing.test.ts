/** The turns of keys in a fair queue, and the limit on the active records of a whole topic. */
import { expect, it } from 'vitest';
import type { QueueRules } from '../src/index.ts';
import { Rig } from './rig.ts';

/** A fair queue with a record for each of these keys; `-` is a record without a key. */
function fairRig(keys: string, rules: Partial<QueueRules> = {}): Rig {
  const rig = new Rig({ isFair: true, ...rules });
  add(rig, keys);
  return rig;
}

function add(rig: Rig, keys: string): void {
  for (const key of keys) rig.append(1, key === '-' ? {} : { key: Number(key) });
}

/** Takes and accepts records one by one, and returns their keys. */
function work(rig: Rig, count = Infinity): string {
  let keys = '';
  while (keys.length < count) {
    const [offset] = rig.take(1, 1);
    if (offset === undefined) break;
    keys += String(rig.log[offset]?.key ?? '-');
    rig.report(1, 'accept', [offset]);
  }
  return keys;
}

it.each([false, true])('keys take turns, and records without a key share one, with ordersByKey %s', (ordersByKey) => {
  expect(work(fairRig('111---223', { ordersByKey }))).toBe('1-231-21-');
});

it('a key that returns joins at the back, without credit for the time that it was idle', () => {
  const rig = fairRig('31111122222');
  expect(work(rig, 5)).toBe('31212');

  add(rig, '333');

  expect(work(rig)).toBe('123123123');
});

it('a key at its limit is skipped, and gets one turn per round afterwards', () => {
  const rig = fairRig('111122222333', { keyConcurrency: 1 });
  const held = rig.take(2, 1);
  expect(work(rig, 4)).toBe('2323');

  rig.report(2, 'accept', held);

  expect(work(rig)).toMatch(/^2?3?1[23]{1,2}12?1$/);
});

it('priorities come before turns', () => {
  const rig = fairRig('1122', { readsOptions: true });
  rig.append(2, { key: 3, options: { priority: 1 } });

  expect(work(rig)).toBe('331212');
});

it('the retries of one key do not hold up the first deliveries of another', () => {
  const rig = fairRig('1111');
  rig.report(1, 'retry', rig.take(1));
  add(rig, '22');

  expect(work(rig)).toBe('121211');
});

it('cancelled records cost their key no turn, and do not count as the oldest ready one', () => {
  const rig = fairRig('2221111');
  rig.read();

  for (const offset of [0, 3, 4, 5]) rig.queue.jobs.cancel(offset);

  expect(rig.queue.oldestReady.offset).toBe(1);
  expect(work(rig)).toBe('212');
});

it('the newest key is served although each delivery is cut after its lowest offset', () => {
  const rig = fairRig('1111122222333334');
  const delivered: number[] = [];

  for (let round = 0; round < 4; round += 1) {
    const [first = -1, ...cut] = rig.take(1, 4);
    rig.report(1, 'putBack', cut);
    delivered.push(first);
  }

  expect(delivered).toEqual([0, 5, 10, 15]);
});

it('a new leader finds the keys behind a backlog, also in a group without options', () => {
  const rig = fairRig(`${'1'.repeat(1_000)}22`, { locksMax: 10, readsDelays: false });
  expect(work(rig, 2)).toBe('12');
  rig.store();

  rig.failOver();

  expect(work(rig, 3)).toBe('121');
});

it.each([
  { activeMax: 10, shares: [4, 3, 3] },
  { activeMax: 3, shares: [1, 1, 1] },
  { activeMax: 1, shares: [1, 0, 0] },
])('three partitions share a limit of $activeMax', ({ activeMax, shares }) => {
  const taken = [0, 1, 2].map((partition) => {
    const rig = Object.assign(new Rig({ activeMax }), { partition, partitionCount: 3 });
    rig.failOver();
    rig.append(20);
    return rig.take(1).length;
  });

  expect(taken).toEqual(shares);
});

it('the records of a lost worker and of the last leader count until their locks end', () => {
  const rig = new Rig({ activeMax: 3 });
  rig.append(20);
  rig.take(1, 2);
  rig.queue.abandon(1, 'lost', rig.now);
  expect(rig.take(2)).toEqual([2]);
  rig.store();

  rig.failOver();
  rig.nowMs += 29_000;

  expect(rig.take(3)).toEqual([]);
  expect(rig.queue.jobs.status(3).waitsFor).toBe('locks');
  rig.nowMs += 1_000;
  expect(rig.take(3)).toHaveLength(3);
});

it('records that wait for a rate limit take up no slot, also at the next leader', () => {
  const rig = new Rig({ activeMax: 2, keyRate: { max: 1, windowMs: 60_000 } });
  add(rig, '1111');
  expect(work(rig)).toBe('1');
  rig.store();

  rig.failOver();
  add(rig, '234');

  expect(rig.take(1)).toEqual([4, 5]);
});
