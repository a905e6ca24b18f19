/** Lists of the newest jobs, and `drain` and `promote` by state. */
import { afterEach, expect, test } from 'vitest';
import { type ListableJobState, type Queue, RejectJobError } from '../src/index.ts';
import { advance, collect, nowMs, queueOf, settle, sleep, start, stop } from './virtual-queues.ts';

afterEach(stop);

async function newestPages(queue: Queue<string>, states: ListableJobState[], limit: number): Promise<unknown[][]> {
  const pages: unknown[][] = [];
  let cursor: string | undefined;
  do {
    const page = await settle(queue.listJobs(states, { newestFirst: true, limit, cursor }));
    pages.push(page.jobs.map(({ data }) => data?.slice(0, 10)));
    ({ cursor } = page);
  } while (cursor !== undefined);
  return pages;
}

test('the newest jobs of several states and partitions come first, each once, although most are in one partition', async () => {
  await start(3);
  const queue = queueOf({ partitions: 4, orderByKey: false });
  const added = Array.from({ length: 40 }, (_, index) => String(index));
  for (const [index, data] of added.entries()) {
    await settle(queue.add(data, { key: index % 5 === 0 ? data : 'hot', delay: index % 2 === 0 ? '1h' : undefined }));
    await advance(5);
  }

  const pages = await newestPages(queue, ['ready', 'delayed', 'completed'], 12);

  expect(pages.map(({ length }) => length)).toEqual([12, 12, 12, 4]);
  expect(pages.flat()).toEqual(added.toReversed());
  expect(await newestPages(queue, ['delayed'], 100)).toEqual([added.filter((_, at) => at % 2 === 0).reverse()]);
  expect((await settle(queue.listJobs(['ready', 'delayed']))).jobs).toHaveLength(40);
});

test('jobs that do not fit into one response are listed from the newest on', async () => {
  await start();
  const queue = queueOf();
  const added = Array.from({ length: 9 }, (_, index) => String(index));
  for (const data of added) await settle(queue.add(data, { headers: { large: 'x'.repeat(600_000) } }));

  const pages = await newestPages(queue, ['ready'], 100);

  expect([pages.length, pages.flat()]).toEqual([2, added.toReversed()]);
});

test('a job shows how long it waited, and how long each attempt ran', async () => {
  await start();
  const queue = queueOf({ attempts: 2, backoff: { delay: '5s', jitter: 0 } });
  const id = await settle(queue.add('slow'));
  await advance(20_000);
  collect(queue, async ({ attempt }) => {
    await sleep(10_000 * attempt);
    throw new Error('no');
  });
  await advance(2_000);
  const active = await settle(queue.getJob(id));
  await advance(60_000);

  const [job] = (await settle(queue.listJobs('dead', { newestFirst: true }))).jobs;

  const seconds = (from?: Date, to?: Date): number => Math.round((Number(to) - Number(from)) / 1_000);
  expect(seconds(active?.addedAt, active?.startedAt)).toBe(20);
  expect(seconds(job?.addedAt, job?.failures?.[0]?.startedAt)).toBe(20);
  expect(job?.failures?.map(({ startedAt, at }) => seconds(startedAt, at))).toEqual([10, 20]);
  expect(seconds(job?.startedAt, job?.finishedAt)).toBe(20);
  expect(Number(job?.finishedAt)).toBeLessThan(nowMs());
});

test('drain and promote change only the jobs in their states', async () => {
  await start();
  const queue = queueOf({ partitions: 2, keep: { completed: '1h' } });
  await settle(queue.addMany(['good', 'bad'].map((data) => ({ data }))));
  const worker = queue.work(({ data }) => data === 'bad' && Promise.reject(new RejectJobError('no')));
  await advance(2_000);
  await settle(worker.close());
  await settle(queue.addMany(['first', 'second', 'third'].map((data) => ({ data, key: 'k' }))));
  const addDelayed = () => settle(queue.addMany(['a', 'b'].map((data) => ({ data, delay: '1h' }))));
  await addDelayed();

  expect(await settle(queue.drain({ state: 'delayed' }))).toBe(2);
  expect(await settle(queue.drain({ state: 'ready' }))).toBe(1);
  expect(await settle(queue.counts())).toMatchObject({ ready: 1, blocked: 1, delayed: 0, dead: 1, completed: 1 });
  expect(await settle(queue.drain({ state: ['blocked', 'dead', 'completed'] }))).toBe(3);
  await addDelayed();
  expect(await settle(queue.promote({ state: 'delayed' }))).toBe(2);

  expect(await settle(queue.counts())).toMatchObject({ ready: 3, blocked: 0, delayed: 0, dead: 0, completed: 0 });
});

test('a wrong state or cursor is rejected, and changes nothing', async () => {
  await start();
  const queue = queueOf();
  await settle(queue.addMany([{ data: 'now' }, { data: 'later', delay: '1h' }]));
  const job = await settle(queue.getJob('0-1'));
  const calls: [() => Promise<unknown>, string][] = [
    [() => queue.drain({ state: 'active' as never }), 'it must be ready, delayed, blocked, dead, completed'],
    [() => queue.drain({ state: [] }), 'empty list'],
    [() => queue.drain({ state: 'dead', delayed: true }), 'either state or delayed'],
    [() => queue.drain({ states: ['dead'] } as never), 'states'],
    [() => queue.promote({ state: 'dead' as never }), 'it must be delayed'],
    [() => queue.promote(job as never), 'the id of a job'],
    [() => queue.listJobs('ready', { newestFirst: true, cursor: '0-1' }), 'that of the last page'],
    [() => queue.listJobs('ready', { newestFirst: true, cursor: 'n1.1' }), 'that of the last page'],
    [() => queue.listJobs('ready', { cursor: 'n1' }), 'that of the last page'],
  ];

  for (const [call, message] of calls) await expect(settle(call())).rejects.toThrow(message);

  expect(await settle(queue.counts())).toMatchObject({ ready: 1, delayed: 1 });
});
