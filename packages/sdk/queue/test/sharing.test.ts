/** `maxActive` and `fair`, with several workers. */
import { afterEach, expect, test } from 'vitest';
import type { Job, QueueOptions } from '../src/index.ts';
import { admin, advance, cluster, collect, queueOf, settle, sleep, start, stop } from './virtual-queues.ts';

const jobsOf = (length: number): { data: string }[] => Array.from({ length }, (_, index) => ({ data: String(index) }));

afterEach(stop);

/** A handler that takes this long, and the most calls that have run at once since the last reading. */
function gauge(handlerMs: number): { handler: () => Promise<void>; takePeak: () => number } {
  let running = 0;
  let peak = 0;
  return {
    handler: async () => {
      running += 1;
      peak = Math.max(peak, running);
      await sleep(handlerMs);
      running -= 1;
    },
    takePeak: () => {
      const result = peak;
      peak = 0;
      return result;
    },
  };
}

test('maxActive limits all workers together, and changes while they run', async () => {
  await start();
  const { handler, takePeak } = gauge(200);
  const queues = [0, 1, 2].map(() => queueOf({ maxActive: 4 }));
  await settle(queueOf().addMany(jobsOf(500)));
  for (const queue of queues) collect(queue, handler, 5);
  const peakAfter = async (change: Promise<unknown>): Promise<number> => {
    await settle(change);
    await advance(500);
    takePeak();
    await advance(500);
    return takePeak();
  };

  expect(await peakAfter(sleep(0))).toBe(4);
  expect(await peakAfter(queues[0]!.setMaxActive(9))).toBe(9);
  expect(await peakAfter(queueOf().setMaxActive(1))).toBe(1);
  // Neither the first lookup of another client, nor a further worker of the one that has changed it, restores the option.
  collect(queues[0]!, handler, 5);
  expect(await peakAfter(queues[1]!.getJob('0-0'))).toBe(1);
  expect(await peakAfter(queueOf().setMaxActive(false))).toBe(20);
});

test('setMaxActive right after work replaces the option', async () => {
  await start();
  const queue = queueOf({ maxActive: 4 });
  const { handler, takePeak } = gauge(200);
  collect(queue, handler, 5);

  await settle(queue.setMaxActive(2));
  await settle(queue.addMany(jobsOf(50)));
  await advance(2_000);

  expect(takePeak()).toBe(2);
});

test('workers with fast handlers do not hoard the slots of maxActive', async () => {
  await start();
  const queue = queueOf({ maxActive: 4 });
  await settle(queue.addMany(jobsOf(1_000)));
  const { handler, takePeak } = gauge(15);
  const first = collect(queue, handler);
  await advance(500);
  const seen = [first, ...[1, 2, 3].map(() => collect(queue, handler))];
  await advance(500);
  takePeak();
  for (const jobs of seen) jobs.length = 0;

  await advance(1_000);

  expect(takePeak()).toBe(4);
  for (const { length } of seen) expect(length).toBeGreaterThan(40);
});

test('maxActive holds for several partitions through a change of leader, and loses no slot', async () => {
  await start(3);
  const queue = queueOf({ maxActive: 7, partitions: 3, orderByKey: false });
  await settle(queue.addMany(jobsOf(600).map((job) => ({ ...job, key: job.data }))));
  const { handler, takePeak } = gauge(2_000);
  collect(queue, handler, 10);
  collect(queue, handler, 10);
  await advance(1_000);

  await cluster.kill(0);
  await advance(20_000);

  expect(takePeak()).toBe(7);
  await advance(3_000);
  expect(takePeak()).toBe(7);
});

test('a maxActive below the number of partitions is rejected, or reported if partitions are added', async () => {
  await start(1, { 'num.partitions': '3' });
  await expect(settle(queueOf({}, 'wide').setMaxActive(2))).rejects.toThrow('raise it to at least 3');
  await expect(settle(queueOf({ maxActive: 2 }, 'other').setMaxActive(0))).rejects.toThrow('maxActive is 0');
  const errors: string[] = [];
  queueOf({ maxActive: 2 }, 'wide').work(() => undefined, { onError: (error) => errors.push(String(error)) });
  await advance(1_000);
  expect(errors.splice(0)).toEqual([expect.stringContaining('raise it to at least 3')]);

  const queue = queueOf({ maxActive: 1, orderByKey: false });
  const seen: string[] = [];
  const problems: string[] = [];
  queue.work(({ data }) => seen.push(data), { onError: (error) => problems.push(String(error)) });
  await advance(6_000);
  expect(problems).toEqual([]);
  await settle(admin.createPartitions('jobs', 2));
  await settle(queueOf().addMany(jobsOf(20).map((job) => ({ ...job, key: job.data }))));
  await advance(6_000);
  expect(problems[0]).toContain('Raise it to at least 2');
  expect(seen.length).toBeLessThan(20);

  await settle(queue.setMaxActive(2));
  await advance(1_000);

  expect(seen).toHaveLength(20);
});

test.each<{ workers: number; concurrency: number; handlerMs?: number; options: QueueOptions }>([
  { workers: 1, concurrency: 10, options: { orderByKey: false } },
  { workers: 4, concurrency: 5, options: {} },
  { workers: 3, concurrency: 10, handlerMs: 1, options: {} },
  { workers: 3, concurrency: 10, handlerMs: 1, options: { orderByKey: false } },
  { workers: 4, concurrency: 5, options: { orderByKey: false, partitions: 3 } },
  { workers: 4, concurrency: 5, options: { keyConcurrency: 2, maxActive: 12 } },
])(
  'behind 250 tenants with 20 jobs each, a new one starts within two rounds, with $workers workers and $options',
  async ({ workers, concurrency, handlerMs = 10, options }) => {
    await start();
    const queue = queueOf({ ...options, fair: true });
    await settle(queue.addMany(jobsOf(5_000).map((job, index) => ({ ...job, key: `t${Math.floor(index / 20)}` }))));
    const started: (string | null)[] = [];
    const handler = ({ key }: Job<string>): Promise<void> => {
      started.push(key);
      return sleep(handlerMs);
    };
    for (let worker = 0; worker < workers; worker += 1) queue.work(handler, { concurrency });
    while (started.length < 1_000) await advance(handlerMs);

    await settle(queue.add('first', { key: 'new' }));
    const addedAt = started.length;
    while (!started.includes('new')) await advance(handlerMs);

    expect(started.indexOf('new') - addedAt).toBeLessThan(2 * 250);
  },
);
