/** What a handler and the hooks of its worker can tell about a job. */
import { afterEach, expect, test } from 'vitest';
import { type Job, RejectJobError, RetryLaterError } from '../src/index.ts';
import { advance, cluster, nowMs, queueOf, settle, sleep, start, stop } from './virtual-queues.ts';

afterEach(stop);

test('onError can tell each way in which a job dies from a retry and from a result that is not kept', async () => {
  await start();
  const queue = queueOf({ attempts: 2, keep: { completed: '1h' } });
  await settle(queue.addMany(['rejected', 'no retry', 'failing'].map((data) => ({ data }))));
  await settle(queue.add('large result', { attempts: 1 }));
  const errors: unknown[] = [];

  queue.work(
    ({ data }) => {
      if (data === 'large result') return 'x'.repeat(70_000);
      throw data === 'rejected' ? new RejectJobError('no') : new Error('no');
    },
    {
      backoffStrategy: (_attempt, _error, job) => (job.data === 'no retry' ? -1 : 1_000),
      onError: (_error, job) => errors.push([job?.data, job?.isDead]),
    },
  );
  await advance(5_000);

  expect(errors).toEqual([
    ['rejected', true],
    ['no retry', true],
    ['failing', false],
    ['large result', false],
    ['failing', true],
  ]);
  expect(await settle(queue.counts())).toMatchObject({ dead: 3, completed: 1 });
});

test('a job whose only attempt is interrupted by close is dead for onError', async () => {
  await start();
  const queue = queueOf({ attempts: 1 });
  await settle(queue.add('long'));
  const deaths: unknown[] = [];
  const worker = queue.work(() => sleep(60_000), { onError: (_error, job) => deaths.push(job?.isDead) });
  await advance(2_000);

  await settle(worker.close(100));

  expect(deaths).toEqual([true]);
});

test('onCompleted gets each stored completion once, and its error does not affect the job', async () => {
  await start();
  const queue = queueOf({ keep: { completed: '1h' } }).withResult<number>();
  await settle(queue.addMany(['a', 'bad', 'cancelled', 'four'].map((data) => ({ data }))));
  const completed: unknown[] = [];
  const handler = async ({ data, id }: Job<string>): Promise<number> => {
    if (data === 'bad') throw new RejectJobError('no');
    if (data === 'cancelled') await queue.cancel(id, { active: true }).then(() => sleep(500));
    return data.length;
  };

  queue.work(handler, {
    onCompleted: async (job, result) => {
      completed.push([job.data, result, (await queue.getJob(job.id))?.state]);
      throw new Error('the hook fails');
    },
  });
  await advance(60_000);

  expect(completed).toEqual([
    ['a', 1, 'completed'],
    ['four', 4, 'completed'],
  ]);
});

test('onCompleted is not called if the cluster does not confirm the completion', async () => {
  await start();
  const queue = queueOf();
  await settle(queue.add('a'));
  const calls: string[] = [];
  const worker = queue.work(() => sleep(20_000), {
    onCompleted: () => calls.push('completed'),
    onError: (error, job) => job && calls.push(String(error)),
  });
  await advance(2_000);

  await cluster.kill(0);
  await settle(worker.close());

  expect(calls).toEqual([expect.stringContaining('may run again')]);
});

test.each([
  [2_000, ['a', 'b']],
  [60_000, []],
])('close waits within its timeout for an onCompleted of %i ms', async (hookMs, expected) => {
  await start();
  const queue = queueOf();
  await settle(queue.addMany([{ data: 'a' }, { data: 'b' }]));
  const done: string[] = [];
  const worker = queue.workInBatches(() => sleep(3_000), {
    size: 2,
    onCompleted: ({ data }) => sleep(hookMs).then(() => done.push(data)),
  });
  await advance(2_000);
  const startMs = nowMs();

  await settle(worker.close('8s'));

  expect(done).toEqual(expected);
  expect(nowMs() - startMs).toBeLessThanOrEqual(Math.min(hookMs + 3_000, 8_500));
});

test('a handler that sees its worker close hands its job to the next deployment, also with one attempt', async () => {
  await start();
  const queue = queueOf({ attempts: 1 });
  await settle(queue.add('import'));
  const pages: number[] = [];
  const handler = async (job: Job<string>): Promise<void> => {
    for (let page = Number(job.checkpoint ?? 0); page < 20; page += 1) {
      if (job.isWorkerClosing) throw new RetryLaterError(0);
      await sleep(1_000);
      pages.push(page);
      await job.saveCheckpoint(page + 1);
    }
  };

  for (let deployment = 0; deployment < 8; deployment += 1) {
    const worker = queue.work(handler);
    await advance(3_500);
    const startMs = nowMs();
    await settle(worker.close());
    expect(nowMs() - startMs).toBeLessThan(2_000);
  }

  expect(pages).toEqual(Array.from({ length: 20 }, (_, page) => page));
  expect(await settle(queue.counts())).toMatchObject({ ready: 0, dead: 0 });
});

test('a handler sees the priority of its job', async () => {
  await start();
  const queue = queueOf();
  await settle(queue.addMany([{ data: '' }, { data: '', priority: 'urgent' }]));
  const seen: unknown[] = [];

  queue.work(({ priority }) => seen.push(priority));
  await advance(2_000);

  expect(seen).toEqual(['urgent', 'normal']);
});

test('slow calls of onCompleted hold up the worker instead of piling up', async () => {
  await start();
  const queue = queueOf();
  await settle(queue.addMany(Array.from({ length: 300 }, () => ({ data: '' }))));
  let calls = 0;
  const onCompleted = (): Promise<void> => {
    calls += 1;
    return sleep(10_000);
  };

  queue.work(() => sleep(5), { onCompleted });

  await advance(9_000);
  expect(calls).toBeLessThan(120);
  await advance(30_000);
  expect(calls).toBe(300);
});

test('a handler that returns the results of calls without results completes with nulls', async () => {
  await start();
  const queue = queueOf({ keep: { completed: '1h' } });
  queue.work(() => Promise.all([sleep(1), sleep(2)]));

  expect(await settle(queue.result(await settle(queue.add('mail'))))).toEqual([null, null]);
});
