import { forEachParallel } from '@ottla/base';
import { VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { pacedGet } from '../../src/sync/paced-get.ts';

/** Reads from a registry that serves `limit` requests in each second. */
async function read(count: number, limit: number): Promise<{ statuses: Set<number>; perSecond: number[] }> {
  const time = new VirtualTime();
  const perSecond: (number | undefined)[] = [];
  const statuses: number[] = [];
  const httpGet = async () => {
    const second = Math.floor(time.elapsedMs / 1000);
    perSecond[second] = (perSecond[second] ?? 0) + 1;
    return { status: perSecond[second] > limit ? 429 : 200, body: '', retryAfter: '3' };
  };
  const get = pacedGet({ httpGet, clock: time.clock, timers: time.timers }, 50);
  void forEachParallel(Array.from({ length: count }, String), 8, async (url) => {
    statuses.push((await get(url, { authorization: undefined, ca: undefined })).status);
  });
  expect(await time.runUntil(() => statuses.length === count, 600_000)).toBe(true);
  return { statuses: new Set(statuses), perSecond: Array.from(perSecond, (requests) => requests ?? 0) };
}

test('a registry with a limit of 75 requests a second gets 50', async () => {
  expect(await read(150, 75)).toEqual({ statuses: new Set([200]), perSecond: [50, 50, 50] });
});

test('after a refusal, all requests wait as told, and continue more slowly', async () => {
  expect(await read(90, 30)).toEqual({ statuses: new Set([200]), perSecond: [31, 0, 0, 10, 25, 25] });
});

test('a registry that refuses everything ends the reading', async () => {
  expect((await read(1, 0)).statuses).toEqual(new Set([429]));
});

test('a slowed reading tries the full rate again', async () => {
  expect(Math.max(...(await read(300, 30)).perSecond.slice(1))).toBe(31);
});
