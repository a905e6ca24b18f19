import { Producer } from '@ottla/producer';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Queue, RejectJobError } from '../../src/index.ts';
import { runIdOf } from '../../src/records/step-values.ts';
import { admin, advance, connection, endOffset, kept, queueOf, settle, sleep, stop } from '../virtual-queues.ts';
import { begin, hourMs, range, run, skip, startWithSteps, stepQueueOf, working } from './step-queues.ts';

beforeEach(() => startWithSteps());
afterEach(stop);

const quiet = { onError: (): void => undefined };
const jobsOf = <Data>(all: Data[]): { data: Data }[] => all.map((data) => ({ data }));
function wordsOf(outcome: PromiseSettledResult<unknown>): unknown {
  if (outcome.status === 'rejected') return (outcome.reason as Error).message;
  try {
    JSON.stringify(outcome.value);
    return outcome.value;
  } catch (error) {
    return (error as Error).message;
  }
}

test('the results of children come in their order, from a queue without steps or kept results', async () => {
  const parts = queueOf();
  parts.work((job) => sleep(Number(job.data)).then(() => job.data), { concurrency: 3 });
  const { queue } = working(async (job) => [
    await job.children('parts', parts, jobsOf(['900', '100', '500'])),
    await job.children('none', parts, []),
  ]);
  const id = await settle(queue.add(''));

  expect(await settle(queue.result(id, { timeout: '5s' }))).toEqual([['900', '100', '500'], []]);
  expect(await endOffset('jobs')).toBe(4);
});

test('one slot is enough for a whole tree', async () => {
  const queue = stepQueueOf<number>().withResult<number>();
  queue.work(async (job) => {
    if (job.data === 0) return 1;
    const sizes = await job.children('branches', queue, jobsOf(range(3).map(() => job.data - 1)));
    return sizes.reduce((sum, size) => sum + size);
  });

  expect(await run(queue, 3)).toBe(27);
});

test('1,000 results of 20 kB from batches reach their parent, which starts only a few times', async () => {
  const parts = queueOf();
  parts.workInBatches((jobs) => jobs.map((job) => job.complete(job.data.padEnd(20_000))), { size: 100 });
  let starts = 0;
  const { queue } = working(async (job) => {
    starts += 1;
    const results = await job.children('all', parts.withResult<string>(), jobsOf(range(1_000).map(String)));
    return results.filter((result, index) => result.length === 20_000 && Number(result) === index).length;
  });

  expect(await run(queue, '')).toBe(1_000);
  expect(starts).toBeLessThan(4);
});

test('a failed child fails its parent when all have ended, and a redrive of both continues', async () => {
  let isBroken = true;
  const parts = queueOf({ attempts: 2 });
  parts.work(async (job) => {
    await sleep(500);
    if (isBroken && job.data === 'bad') throw new Error('no stock');
    return job.data;
  }, quiet);
  const { queue } = working((job) => job.children('parts', parts, jobsOf(['bad', 'good'])));
  await expect(run(queue, '')).rejects.toThrow('step parts has failed: job 0-0 of jobs: no stock');
  await advance(2_000);

  isBroken = false;
  await settle(Promise.all([parts.redrive(), queue.redrive()]));

  expect(await settle(queue.result('0-0'))).toEqual(['bad', 'good']);
});

test('allSettled gives each outcome, also of children that cannot report', async () => {
  const parts = queueOf({ keep: { completed: '1d' }, attempts: 1 });
  const handlers: Record<string, () => unknown> = {
    rejected: () => Promise.reject(new RejectJobError('no stock')),
    large: () => ['x'.repeat(899_998)],
    slow: () => sleep(5_000),
    original: () => sleep(3_000).then(() => 'of the original'),
  };
  parts.work((job) => handlers[job.data]?.(), { ...quiet, concurrency: 5 });
  await settle(parts.add('original', { customId: 'once' }));
  const children = [
    ...jobsOf(['rejected', 'large']),
    { data: 'slow', timeout: '1s' },
    { data: 'duplicate', customId: 'once' },
    { data: 'cancelled', customId: 'later', delay: '9d' },
  ];
  const { queue } = working(async (job) =>
    (await job.children('parts', parts, children, { allSettled: true })).map(wordsOf),
  );
  const id = await begin(queue, '');

  await settle(parts.cancel('later'));

  expect(await settle(queue.result(id, { timeout: '30s' }))).toEqual([
    'no stock',
    expect.stringContaining('its JSON has 900002 bytes, and the limit is 900000'),
    'the attempt has taken longer than its timeout of 1000 ms',
    'of the original',
    'it was cancelled',
  ]);
});

test('a child that is cancelled without keep.completed fails its parent with the remedy', async () => {
  const parts = queueOf();
  const { queue } = working((job) => job.children('parts', parts, [{ data: '', delay: '9d' }]));
  const id = await begin(queue, '');
  await skip(5 * hourMs);

  await settle(parts.cancel('0-0'));
  await skip(hourMs);

  await expect(settle(queue.result(id, { timeout: '1s' }))).rejects.toThrow(
    'Give queue jobs the option keep.completed',
  );
});

test('neither another group nor a job with the headers of a child reports for it', async () => {
  const parts = queueOf();
  const audit = kept(new Queue('jobs', { ...connection(), group: 'audit' }));
  audit.work(() => 'audit');
  parts.work(
    async (job) => {
      if (job.data === 'copy') return 'copy';
      await parts.add('copy', { headers: job.headers });
      return sleep(3_000).then(() => 'own');
    },
    { concurrency: 2 },
  );
  const { queue } = working((job) => job.children('parts', parts, jobsOf([''])));

  expect(await run(queue, '')).toEqual(['own']);
});

test('a forged header of a child sends no signal', async () => {
  const parts = queueOf();
  const done: string[] = [];
  parts.work((job) => void done.push(job.id));
  const { queue } = working((job) => job.waitFor('approved'));
  const id = await begin(queue, '');
  const runId = runIdOf(await settle(admin.queues.jobs('runs', 'runs').life()), id);
  const headers = { 'ottla-parent': JSON.stringify(['runs', runId, 'signal approved', 'jobs']) };

  await settle(kept(new Producer(connection())).send({ topic: 'jobs', value: '""', headers }));
  await advance(3_000);

  expect([done.length, (await settle(queue.getJob(id)))?.state]).toEqual([1, 'delayed']);
});

/** Infrastructure code creates topics, and the queue's group comes only with its first worker. */
async function parentOfQueueWithoutGroup() {
  await settle(admin.createTopics([{ name: 'jobs', partitions: 1 }]));
  const parts = queueOf();
  const { queue } = working((job) => job.children('parts', parts, jobsOf(['a', 'b'])));
  const id = await settle(queue.add(''));
  await advance(60_000);
  return { parts, queue, id };
}

test('a parent waits for the first worker of a queue whose topic exists already', async () => {
  const { parts, queue, id } = await parentOfQueueWithoutGroup();

  parts.work((job) => job.data);

  expect(await settle(queue.result(id))).toEqual(['a', 'b']);
});

test('a cancellation reaches children whose queue has had no worker yet', async () => {
  const { parts, queue, id } = await parentOfQueueWithoutGroup();
  const handled: unknown[] = [];

  expect(await settle(queue.cancel(id))).toBe(true);
  parts.work((job) => void handled.push(job.data));
  await settle(parts.add('later'));
  await advance(10_000);

  expect(handled).toEqual(['later']);
});

test('a parent fails once the queue of its children is deleted', async () => {
  const { queue, id } = await parentOfQueueWithoutGroup();

  await settle(admin.deleteTopics(['jobs']));

  await expect(settle(queue.result(id))).rejects.toThrow('job 0-0 of jobs: its queue was deleted');
});

test('after the group of its children is deleted, a parent gets their results from the next worker', async () => {
  const parts = queueOf();
  const { queue } = working((job) => job.children('parts', parts, jobsOf(['a', 'b'])));
  const id = await begin(queue, '');

  await settle(admin.deleteGroups(['jobs']));
  await advance(30_000);
  queueOf().work((job) => job.data);

  expect(await settle(queue.result(id))).toEqual(['a', 'b']);
});
