/** Timeouts, cancellations and promotions of runs. */
import { RetryLaterError } from '@ottla/client-core';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Queue, StepContext, StepFailedError, StepHandler, StepJob, StepQueue } from '../../src/index.ts';
import { admin, advance, connection, endOffset, nowMs, queueOf, settle, sleep, stop } from '../virtual-queues.ts';
import { FrozenProcess } from './frozen-process.ts';
import { begin, dayMs, range, run, startWithSteps, stepQueueOf, working } from './step-queues.ts';

beforeEach(() => startWithSteps());
afterEach(stop);

const untilAborted = (signal: AbortSignal): Promise<never> =>
  new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error)));

test('a timeout aborts and fails an attempt, and catch sees the code of each error in a replay', async () => {
  const signals: AbortSignal[] = [];
  const { queue } = working(
    async (job) => {
      const outcomes = await Promise.allSettled([
        job.step('hung', ({ signal }) => signals.push(signal) && new Promise(() => undefined), { timeout: '1s' }),
        job.step('declined', () => Promise.reject(Object.assign(new Error('no'), { code: 402 }))),
      ]);
      await job.sleep('replay', '1s');
      return outcomes.map((outcome) => outcome.status === 'rejected' && (outcome.reason as StepFailedError).code);
    },
    {},
    { stepDefaults: { attempts: 2, backoff: { delay: 0 } } },
  );

  expect(await run(queue, '')).toEqual(['timedOut', 402]);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true]);
});

test('start adds its jobs once, and does not wait for them', async () => {
  const mails = queueOf();
  const { queue } = working(async (job) => {
    const ids = await job.start('mail', mails, [{ data: 'welcome' }]);
    await job.sleep('replay', '1s');
    return ids;
  });

  expect([await run(queue, ''), await endOffset('jobs')]).toEqual([['0-0'], 2]);
});

test('a sleep takes a date with an offset, and names the days of one that is too far away', async () => {
  const { queue } = working((job) => job.sleep('until', job.data));
  const id = await begin(queue, '2024-01-02T09:00:00+02:00');

  expect(await settle(queue.getJob(id))).toMatchObject({ steps: [{ until: new Date('2024-01-02T07:00Z') }] });
  await expect(run(queue, new Date(nowMs() + 400 * dayMs).toISOString())).rejects.toThrow(
    'in 400 days, and the limit is 366 days',
  );
  await expect(run(queue, '2023-02-29T09:00Z')).rejects.toThrow('the calendar has no such day');
  expect(await settle(queue.getJob(await begin(queue, '2024-02-29T23:30-05:00')))).toMatchObject({ state: 'delayed' });
  await expect(run(queue, '2024-01-02T09:00')).rejects.toThrow('it needs a time and an offset');
});

test('promote ends the backoff of a step, and a list shows what a job waits for', async () => {
  const { queue } = working(async (job) => {
    await job.step('pay', ({ attempt }) => attempt === 1 && Promise.reject(new Error('busy')), {
      backoff: { delay: '1h' },
    });
    await job.waitFor('approved');
  });
  const id = await begin(queue, '');

  expect(await settle(queue.promote(id))).toBe(true);
  await advance(2_000);

  const { jobs } = await settle(queue.listJobs('delayed'));
  expect(jobs).toMatchObject([{ waitsInSteps: 'the signal approved', until: undefined, checkpoint: undefined }]);
  expect(await settle(queue.promote(id))).toBe(false);
});

test('promoting all jobs ends each backoff, and does not count a job that continues to wait', async () => {
  const { queue } = working((job) =>
    job.data === 'sleeps'
      ? job.sleep('nap', '7d')
      : job.step('pay', ({ attempt }) => attempt === 1 && Promise.reject(new Error('busy')), {
          backoff: { delay: '1h' },
        }),
  );
  await begin(queue, 'sleeps');
  await begin(queue, 'retries');

  expect(await settle(queue.promote({ state: 'delayed' }))).toBe(1);
  await advance(2_000);

  expect(await settle(queue.counts())).toMatchObject({ delayed: 1 });
});

/** A queue whose requests about single jobs and their journals are counted by method. */
function countingQueue(): { operator: StepQueue<string>; requests: Record<string, number> } {
  const { platform } = connection();
  const requests: Record<string, number> = {};
  const count = ({ path }: { readonly path: string }): void => {
    const name = path.slice(path.lastIndexOf('/') + 1);
    if (['GetJob', 'ChangeJob', 'ReadKey'].includes(name)) requests[name] = (requests[name] ?? 0) + 1;
  };
  const channel: typeof platform.rpc.channel = (options) => {
    const real = platform.rpc.channel(options);
    return {
      close: () => real.close(),
      unary: (method, request, call) => {
        count(method);
        return real.unary(method, request, call);
      },
      open: (method, handler, call) => {
        const stream = real.open(method, handler, call);
        const write = stream.write.bind(stream);
        stream.write = (message, released) => {
          count(method);
          return write(message, released);
        };
        return stream;
      },
    };
  };
  return { operator: stepQueueOf({ platform: { ...platform, rpc: { ...platform.rpc, channel } } }), requests };
}

describe('a change of 60 waiting jobs', () => {
  let deliveries = 0;
  beforeEach(async () => {
    const { queue } = working((job) => {
      deliveries += 1;
      return job.data === 'sleeps' ? job.sleep('nap', '7d') : job.waitFor('approved');
    });
    await settle(queue.addMany(range(60).map((index) => ({ data: index < 40 ? 'sleeps' : 'waits' }))));
    await advance(5_000);
    deliveries = 0;
  });

  test('by promote reads each journal and each awaited inbox once, and wakes no job', async () => {
    const { operator, requests } = countingQueue();

    expect(await settle(operator.promote({ state: 'delayed' }))).toBe(0);
    await advance(2_000);

    expect({ ...requests, deliveries }).toEqual({ ReadKey: 60 + 20, deliveries: 0 });
  });

  test('by drain looks no job up again', async () => {
    const { operator, requests } = countingQueue();

    expect(await settle(operator.drain({ delayed: true }))).toBe(60);

    expect(requests).toEqual({ ChangeJob: 60, ReadKey: 60 + 20 });
  });
});

test.each(['after a race', 'before its sleep', 'before its waitFor'])(
  'promoting all jobs ends a delay that a handler has asked for %s, although a wait is open',
  async (when) => {
    let deliveries = 0;
    const { queue } = working(async (job) => {
      deliveries += 1;
      const isPostponing = deliveries === 2;
      if (isPostponing && when !== 'after a race') throw new RetryLaterError('1h');
      const first = when === 'before its waitFor' ? job.waitFor('go') : job.sleep('short', '5s');
      await Promise.race([first, job.sleep('long', '7d')]);
      if (isPostponing) throw new RetryLaterError('1h');
    });
    const id = await begin(queue, '');
    if (when === 'before its waitFor') await settle(queue.signal(id, 'go'));
    await advance(10_000);
    expect(deliveries).toBe(2);

    await settle(queue.promote({ state: 'delayed' }));
    await advance(2_000);

    expect(await settle(queue.getJob(id))).toMatchObject({ state: 'completed' });
  },
);

test('an option whose loss would skip a refund or repeat a signal is refused', async () => {
  const { queue } = working((job) => job.waitFor('approved'));
  const id = await begin(queue, '');

  await expect(settle(queue.cancel(id, { cleanup: true } as never))).rejects.toThrow('has done nothing');
  await expect(settle(queue.drain({ delayed: true, cleanUp: true } as never))).rejects.toThrow('has done nothing');
  await expect(settle(queue.signal(id, 'approved', 1, { ID: 'a' } as never))).rejects.toThrow('has done nothing');
});

test('a promotion that comes just after the end of a backoff does not repeat the step', async () => {
  const attempts: number[] = [];
  const { queue } = working((job) =>
    job.step('pay', ({ attempt }) => (attempts.push(attempt) === 1 ? Promise.reject(new Error('busy')) : sleep(800)), {
      backoff: { delay: '5s' },
    }),
  );
  const id = await begin(queue, '');
  const process = new FrozenProcess(Infinity);
  const operator = stepQueueOf({ platform: process.platform });
  await settle(operator.getJob(id));
  process.stopAfter(0);
  const promoting = operator.promote(id);
  while (attempts.length < 2) await advance(100);

  process.continue();
  await settle(Promise.all([promoting, queue.result(id)]));

  expect(attempts).toEqual([1, 2]);
});

test('a job that dies twice keeps its own error, and does not blame an optional step', async () => {
  const { queue } = working(
    async (job) => {
      await job.step('hint', () => Promise.reject(new Error('no hint')), { attempts: 1 }).catch(() => undefined);
      await job.step('pay', () => 1);
      throw new Error('no template');
    },
    { attempts: 1 },
  );
  const id = await begin(queue, '');

  await settle(queue.redrive(id));
  await advance(2_000);

  const error = (await settle(queue.getJob(id)))?.error;
  expect(error).toMatch(/^no template/);
  expect(error).not.toContain('add a new job');
});

describe('a cancellation', () => {
  /** The root has the children 'child' and 'free'. That one is detached, and the other has a running 'grandchild'. */
  function tree(events: string[]): StepQueue<string> {
    const queue = stepQueueOf();
    const jobsOf = (data: string) => [{ data, customId: data }];
    queue.work(
      async (job) => {
        try {
          if (job.data === 'root')
            await Promise.all([
              job.children('a', queue, jobsOf('child')),
              job.children('b', queue, jobsOf('free'), { detached: true }),
            ]);
          else if (job.data === 'child') await job.children('a', queue, jobsOf('grandchild'));
          else if (job.data === 'free') await job.sleep('nap', '1d');
          else await job.step('work', ({ signal }) => untilAborted(signal));
        } catch (error) {
          await job.sleep('replay', '1s');
          await job.step('refund', () => events.push(job.data));
          throw error;
        }
      },
      { concurrency: 5, onError: (error) => events.push(String(error)) },
    );
    return queue;
  }

  test.each([
    [false, []],
    [true, ['child', 'grandchild', 'root']],
  ])('with cleanUp: %s reaches steps, children and theirs, but no detached one', async (cleanUp, refunds) => {
    const events: string[] = [];
    const queue = tree(events);
    await begin(queue, 'root', 'root');

    expect(await settle(queue.cancel('root', { cleanUp }))).toBe(true);
    await advance(10_000);

    const jobs = await settle(Promise.all(['root', 'child', 'grandchild', 'free'].map((id) => queue.getJob(id))));
    expect(jobs.map((job) => `${job?.state} ${job?.steps[0]?.state}`)).toEqual([
      ...Array<string>(3).fill('cancelled cancelled'),
      'delayed waiting',
    ]);
    expect(events.sort()).toEqual(refunds);
  });

  test('keeps a running child that has not heard of it from adding a grandchild', async () => {
    const parts = queueOf();
    const queue = stepQueueOf();
    const process = new FrozenProcess(Infinity);
    const frozen = stepQueueOf({ platform: process.platform }, 'branches');
    frozen.work(async (job) => {
      await job.step('pause', () => undefined).then(() => process.stop());
      await job.children('leaves', parts, [{ data: '' }]);
    });
    const branches = stepQueueOf({}, 'branches');
    queue.work((job) => job.children('branch', branches, [{ data: '' }]));
    const id = await begin(queue, '');

    await settle(queue.cancel(id));
    process.continue();
    await advance(3_000);

    expect([(await settle(branches.getJob('0-0')))?.state, (await settle(parts.counts())).ready]).toEqual([
      'cancelled',
      0,
    ]);
  });

  test('by drain reaches the children, and a call that cannot reach them is refused', async () => {
    const parts = queueOf();
    const { queue } = working((job) => job.children('parts', parts, [{ data: '' }]));
    await settle(queue.addMany(range(60).map(() => ({ data: '' }))));
    const id = await begin(queue, '');
    await advance(3_000);

    for (const other of [queueOf({}, 'runs'), admin.queues.jobs('runs', 'runs')]) {
      await expect(settle(other.cancel(id))).rejects.toThrow('would leave their children running');
      await expect(settle(other.drain({ delayed: true }))).rejects.toThrow('would leave their children running');
    }
    expect(await settle(admin.queues.jobs('runs', 'runs', { keepChildren: true }).cancel(id))).toBe(true);
    expect(await settle(queue.drain())).toBe(0);
    expect(await settle(queue.drain({ delayed: true }))).toBe(60);

    expect(await settle(parts.counts())).toMatchObject({ ready: 1 });
  });

  const failing = (): Promise<never> => Promise.reject(new Error('no stock'));
  type Undo = (context: StepContext) => Promise<unknown>;

  test.each<[string, (job: StepJob<string>, undo: Undo) => Promise<unknown>]>([
    [
      'after a failure',
      (job, undo) =>
        job.step('ship', failing, { attempts: 1 }).catch(async () => {
          await job.step('unlock', ({ signal }) => Promise.race([sleep(7_000), untilAborted(signal)]));
          await job.step('refund', undo, { attempts: 2, backoff: { delay: '3s' } });
        }),
    ],
    [
      'with cleanUp that has begun',
      (job, undo) =>
        job.step('use', () => 1).finally(() => job.step('release', undo, { cleanUp: true, backoff: { delay: '8s' } })),
    ],
    [
      'with cleanUp that has not begun',
      (job, undo) => job.step('use', () => sleep(3_000)).finally(() => job.step('release', undo, { cleanUp: true })),
    ],
  ])('lets a step %s run and retry, and stops the next call', async (_, work) => {
    const attempts: number[] = [];
    const undo: Undo = async ({ attempt }) => attempts.push(attempt) === 1 && failing();
    const { queue } = working((job) => work(job, undo).then(() => job.step('later', failing, { cleanUp: false })));
    const id = await begin(queue, '');

    expect(await settle(queue.cancel(id, { cleanUp: true }))).toBe(true);

    await expect(settle(queue.result(id))).rejects.toMatchObject({ state: 'cancelled' });
    expect(attempts).toEqual([1, 2]);
  });

  test.each<[string, StepHandler<string>, string, string]>([
    ['the handler returns', (job) => job.step('charge', () => sleep(3_000)), 'cancelled', 'has returned before the'],
    [
      'a step fails before the worker has noticed',
      (job) =>
        job
          .step('ship', () => sleep(3_000).then(failing), { attempts: 1 })
          .catch(() => job.step('refund', () => Promise.reject(new Error('it has run')))),
      'dead',
      'it has run',
    ],
    [
      'it stops a step in finally',
      (job) => job.step('use', () => 1).finally(() => job.step('release', failing, { backoff: { delay: '1h' } })),
      'cancelled',
      'has stopped its call release',
    ],
    [
      'it stops a wait before a refund',
      (job) => job.step('ship', failing, { attempts: 1 }).catch(() => job.sleep('before refund', '1h')),
      'dead',
      'has stopped its call before refund',
    ],
    [
      'it stops a wait in finally',
      (job) =>
        job.step('use', () => 1).finally(() => job.sleep('cool down', '1h').then(() => job.step('release', () => 1))),
      'cancelled',
      'has stopped its call cool down',
    ],
    [
      'it stops a wait in a nested finally',
      (job) =>
        job
          .step('use', () => 1)
          .finally(() => job.waitFor('drained').then(() => job.step('release', () => 1)))
          .finally(() => job.step('log', () => 1)),
      'cancelled',
      'has stopped its call drained',
    ],
    [
      'another call follows the stopped step',
      (job) =>
        job
          .step('use', () => 1)
          .finally(() => job.step('release', ({ signal }) => untilAborted(signal)))
          .finally(() => job.step('log', () => 1)),
      'cancelled',
      'has stopped its call release',
    ],
  ])('skips no clean-up in silence if %s', async (_, handler, state, words) => {
    const { queue, errors } = working(handler);
    const id = await begin(queue, '');

    expect(await settle(queue.cancel(id, { cleanUp: true }))).toBe(true);
    await advance(6_000);

    expect([(await settle(queue.getJob(id)))?.state, errors.join()]).toEqual([state, expect.stringContaining(words)]);
    expect(await settle(queue.cancel(id, { cleanUp: true }))).toBe(state === 'dead');
  });

  test.each<[string, (job: StepJob<string>, parts: Queue<string>) => Promise<unknown>]>([
    ['sleep', (job) => job.sleep('wait', '20s', { cleanUp: true })],
    ['waitFor', (job) => job.waitFor('wait', { cleanUp: true })],
    ['children', (job, parts) => job.children('wait', parts, [{ data: '', delay: '20s' }], { cleanUp: true })],
    ['start', (job, parts) => job.start('wait', parts, [{ data: '' }], { cleanUp: true })],
    ['closeSignals', (job) => job.closeSignals({ cleanUp: true })],
  ])('lets a %s with cleanUp in a nested finally end, whether it has begun or not', async (_, wait) => {
    const parts = queueOf();
    parts.work(() => undefined);
    const { queue, errors } = working(
      (job) =>
        job
          .step('use', () => sleep(job.data === 'begun' ? 0 : 8_000))
          .finally(() => wait(job, parts).then(() => job.step('release', () => 1, { cleanUp: true })))
          .finally(() => job.step('log', () => 1, { cleanUp: true }))
          .then(() => job.sleep('later', '1d', { cleanUp: false })),
      {},
      { concurrency: 2 },
    );
    const ids = [await begin(queue, 'begun'), await begin(queue, 'not begun')];

    await settle(Promise.all(ids.map((id) => queue.cancel(id, { cleanUp: true }))));
    await advance(10_000);
    await settle(Promise.all(ids.map((id) => queue.signal(id, 'wait'))));

    for (const id of ids) {
      await expect(settle(queue.result(id, { timeout: '1m' }))).rejects.toMatchObject({ state: 'cancelled' });
      const steps = (await settle(queue.getJob(id)))?.steps.map(({ state }) => state);
      expect(steps).toEqual(['completed', 'completed', 'completed', 'completed', 'cancelled']);
    }
    expect(errors).toEqual([]);
  });

  test('refuses a wait with cleanUp that no signal can end', async () => {
    const { queue } = working(async (job) => {
      await job.closeSignals();
      await Promise.all([job.sleep('nap', '1d'), job.waitFor('drained', { cleanUp: true })]);
    });
    const id = await begin(queue, '');

    await settle(queue.cancel(id, { cleanUp: true }));

    await expect(settle(queue.result(id, { timeout: '5s' }))).rejects.toThrow('step drained is refused');
  });

  test('ends a handler without try as cancelled, and its child too', async () => {
    const queue = stepQueueOf();
    const handler: StepHandler<string> = async (job) => {
      await job.step('first', () => 1);
      if (job.data === 'parent') await job.children('part', queue, [{ data: 'child', customId: 'child' }]);
      else await job.step('second', ({ signal }) => untilAborted(signal));
    };
    queue.work(handler, { concurrency: 2, onError: () => undefined });
    await begin(queue, 'parent', 'parent');

    await settle(queue.cancel('parent', { cleanUp: true }));

    for (const id of ['parent', 'child'])
      await expect(settle(queue.result(id))).rejects.toMatchObject({ state: 'cancelled' });
  });

  test('comes after an earlier signal that the worker has not read yet', async () => {
    const got: unknown[] = [];
    const { queue } = working((job) =>
      Promise.all([
        job.step('render', ({ signal }) => got.push('started') && untilAborted(signal), { cleanUp: false }),
        job.sleep('offset', 300).then(async () => got.push((await job.waitFor('paid')).name)),
      ]),
    );
    const id = await settle(queue.add(''));
    while (got.length === 0) await advance(10);
    // The worker reads the inbox after 4.3 s, and checks for a cancellation after 5 s.
    await advance(4_500);

    await settle(queue.signal(id, 'paid'));
    await advance(100);
    await settle(queue.cancel(id, { cleanUp: true }));

    await expect(settle(queue.result(id))).rejects.toMatchObject({ state: 'cancelled' });
    expect(got).toEqual(['started', 'paid']);
  });

  test('stops a step with cleanUp: false without a report, also after a failure', async () => {
    const { queue, errors } = working(async (job) => {
      await job.step('hint', failing, { attempts: 1 }).catch(() => undefined);
      await job.step('render', ({ signal }) => untilAborted(signal), { cleanUp: false });
    });
    const id = await begin(queue, '');

    await settle(queue.cancel(id, { cleanUp: true }));

    await expect(settle(queue.result(id))).rejects.toMatchObject({ state: 'cancelled' });
    expect(errors).toEqual([]);
  });

  test('gives the handler the result of a step that ignores it, and a failed refund leaves the job dead', async () => {
    const { queue } = working(async (job) => {
      const charge = await job.step('charge', () => sleep(9_000).then(() => 'ch_1'));
      await job.step('ship', () => 'shipped').catch(() => job.step('refund', () => Promise.reject(new Error(charge))));
    });
    const id = await begin(queue, '');

    await settle(queue.cancel(id, { cleanUp: true }));

    await expect(settle(queue.result(id))).rejects.toThrow('step refund has failed: ch_1');
  });
});

test('a job that has failed once shows its backoff, and then what its steps wait for', async () => {
  const { queue } = working(
    async (job) => {
      await job.waitFor('first');
      if (job.attempt === 1) throw new Error('a passing fault');
      await job.waitFor('second');
    },
    { backoff: { type: 'fixed', delay: '1m' } },
  );
  const id = await begin(queue, '');
  const shown = async (): Promise<unknown[]> => {
    const [listed] = (await settle(queue.listJobs('delayed'))).jobs;
    return [listed?.waitsFor, listed?.waitsInSteps, (await settle(queue.getJob(id)))?.waitsInSteps];
  };

  await settle(queue.signal(id, 'first'));
  await advance(5_000);
  expect(await shown()).toEqual(['backoff', undefined, undefined]);

  await advance(60_000);
  expect(await shown()).toEqual(['time', 'the signal second', 'the signal second']);
  expect(await settle(queue.promote(id))).toBe(false);
});
