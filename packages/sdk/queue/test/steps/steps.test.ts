import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { RejectJobError, RetryLaterError, StepFailedError, type StepHandler } from '../../src/index.ts';
import { admin, advance, nowMs, settle, sleep, stop } from '../virtual-queues.ts';
import { FrozenProcess } from './frozen-process.ts';
import { begin, dayMs, hourMs, range, run, skip, startWithSteps, stepQueueOf, working } from './step-queues.ts';

beforeEach(() => startWithSteps());
afterEach(stop);

describe('a replay', () => {
  test('runs no stored step again, and a sleep uses no attempt and no slot', async () => {
    const ran: string[] = [];
    const { queue, errors } = working(
      async (job) => {
        const paid = await job.step('pay', () => ran.push(`pay ${job.data}`));
        await job.sleep('cool-off', '3d');
        await job.step('ship', () => ran.push(`ship ${job.data}`));
        return [paid, job.attempt];
      },
      { attempts: 1 },
    );
    const ids = [await begin(queue, 'a'), await begin(queue, 'b')];
    await skip(3 * dayMs - hourMs);
    expect(ran).toEqual(['pay a', 'pay b']);

    await skip(hourMs);

    expect(await settle(Promise.all(ids.map((id) => queue.result(id))))).toEqual([
      [1, 1],
      [2, 1],
    ]);
    expect([ran, errors]).toEqual([['pay a', 'pay b', 'ship a', 'ship b'], []]);
  });

  test('hands over the outcomes of parallel steps in their first order', async () => {
    const orders: number[][] = [];
    const { queue } = working(async (job) => {
      const order: number[] = [];
      const branch = async (ms: number): Promise<void> => {
        order.push(await job.step(`first ${ms}`, () => sleep(ms).then(() => ms)));
        order.push(await job.step(`second ${ms}`, () => sleep(ms).then(() => -ms)));
      };
      await Promise.all([500, 100, 300].map(branch));
      orders.push(order);
      await job.sleep('replay', '5s');
    });

    await run(queue, '');

    expect(orders).toEqual(range(2).map(() => [100, -100, 300, 500, -300, -500]));
  });

  test('gives the first run the same decoded value as a later one', async () => {
    const seen: unknown[] = [];
    const { queue } = working(async (job) => {
      seen.push(await job.step('a', () => ({ at: new Date(0), gone: undefined, list: [undefined], mean: Number.NaN })));
      seen.push(await job.step('b', (): unknown => undefined));
      await job.sleep('replay', '5s');
    });

    await run(queue, '');

    const decoded = { at: '1970-01-01T00:00:00.000Z', list: [undefined], mean: Number.NaN };
    expect(seen).toStrictEqual([decoded, undefined, decoded, undefined]);
  });

  test('does not show a wait to catch or finally, and waits only after running steps have ended', async () => {
    const events: string[] = [];
    const { queue } = working(async (job) => {
      try {
        await Promise.all([
          job.sleep('long', '1h'),
          job.step('slow', () => sleep(1_000).then(() => events.push('slow'))),
        ]);
      } catch {
        events.push('catch');
      } finally {
        events.push('finally');
      }
    });
    await begin(queue, '');
    expect(events).toEqual(['slow']);

    await skip(hourMs);

    expect(events).toEqual(['slow', 'finally']);
  });

  test('lets a sleep win a race against a step that still runs', async () => {
    const winners: unknown[] = [];
    const { queue } = working(async (job) => {
      winners.push(
        await Promise.race([job.step('slow', () => sleep(9_000).then(() => 'step')), job.sleep('limit', '1s')]),
      );
      await job.sleep('replay', '1m');
    });

    await run(queue, '');

    expect(winners).toEqual([undefined, undefined]);
  });

  test('keeps the end of a sleep if the job is promoted', async () => {
    const endMs = nowMs() + dayMs;
    const { queue } = working((job) => job.sleep('until', new Date(endMs)));
    const id = await begin(queue, '');

    await settle(queue.promote(id));
    await advance(2_000);

    const job = await settle(queue.getJob(id));
    expect(job).toMatchObject({ state: 'delayed', attempts: 0, steps: [{ until: new Date(Math.ceil(endMs)) }] });
  });

  test('does not find the steps of an earlier topic with the same name', async () => {
    const keys: string[] = [];
    for (const data of ['old', 'new']) {
      const { queue } = working((job) => job.step('a', ({ idempotencyKey }) => keys.push(idempotencyKey) && job.data));
      expect(await run(queue, data)).toBe(data);
      await settle(queue.close());
      await settle(admin.deleteTopics(['runs']));
      await advance(2_000);
    }
    expect(new Set(keys).size).toBe(2);
  });
});

test.each([
  ['before it stores a result', 1, ['paused a', 'other a', 'other b']],
  ['between two steps', Infinity, ['paused a', 'other b']],
] as const)('a worker that pauses beyond its lock %s starts no further step', async (_, writes, expected) => {
  const ran: string[] = [];
  const process = new FrozenProcess(writes);
  const handlerOf =
    (worker: string): StepHandler<string> =>
    async (job) => {
      await job.step('a', () => ran.push(`${worker} a`));
      if (worker === 'paused') await process.stop();
      await job.step('b', () => ran.push(`${worker} b`));
      return worker;
    };
  const queue = stepQueueOf({ lockDuration: '1s', attempts: 1 });
  stepQueueOf({ platform: process.platform }).work(handlerOf('paused'), { onError: () => undefined });
  const id = await begin(queue, '');
  queue.work(handlerOf('other'));
  expect(await settle(queue.result(id))).toBe('other');

  process.continue();
  await advance(2_000);

  expect(ran).toEqual(expected);
  expect((await settle(queue.getJob(id)))?.steps.map(({ result }) => result)).toEqual([ran.length - 1, ran.length]);
});

describe('a step that throws', () => {
  test('has its own attempts with one idempotency key, so a long job does not use up its own', async () => {
    const keys = new Set<string>();
    const { queue, errors } = working(
      async (job) => {
        for (const index of range(10))
          await job.step(`flaky ${index}`, ({ attempt, idempotencyKey }) => {
            keys.add(idempotencyKey);
            if (attempt < 3) throw new Error('busy');
          });
        return job.attempt;
      },
      { attempts: 1 },
    );

    expect(await run(queue, '')).toBe(1);
    expect([keys.size, errors.length, errors[0]]).toEqual([10, 20, 'step flaky 0 has failed: busy']);
  });

  test('uses no attempt for a RetryLaterError, and none after a RejectJobError', async () => {
    const attempts: number[] = [];
    const { queue } = working((job) =>
      job.step('poll', ({ attempt }) => {
        throw attempts.push(attempt) < 5 ? new RetryLaterError('10s') : new RejectJobError('gone');
      }),
    );

    await expect(run(queue, '')).rejects.toThrow('step poll has failed: gone');
    expect(attempts).toEqual([1, 1, 1, 1, 1]);
  });

  test('reaches catch with the same error in each replay', async () => {
    const caught: unknown[] = [];
    let calls = 0;
    const { queue } = working(async (job) => {
      await job
        .step('ship', () => Promise.reject(new RangeError(`no stock ${++calls}`)), { attempts: 2 })
        .catch((error: unknown) => {
          const { step, cause } = error as StepFailedError;
          caught.push([error instanceof StepFailedError, step, String(cause)]);
        });
      await job.sleep('replay', '5s');
    });

    await run(queue, '');

    expect(caught).toEqual(range(2).map(() => [true, 'ship', 'RangeError: no stock 2']));
  });

  test.each([
    ['escapes', 'shipped'],
    ['is wrapped', 'shipped'],
    ['is replaced', 'shipped'],
    ['is collected', 'shipped'],
    ['is refunded', 'a redrive does not repeat step ship, because the handler has called refund after its failure'],
  ])('and whose error %s has this outcome after a redrive: %s', async (data, outcome) => {
    let isBroken = true;
    const ran: string[] = [];
    const ship = (): Promise<string> => (isBroken ? Promise.reject(new Error('no stock')) : Promise.resolve('shipped'));
    const { queue } = working(
      async (job) => {
        await job.step('pay', () => ran.push('pay'));
        try {
          return await job.step('ship', ship, { attempts: 1 });
        } catch (cause) {
          if (data === 'is refunded') await job.step('refund', () => ran.push('refund'));
          if (data === 'is replaced') throw new RejectJobError('cannot ship');
          if (data === 'is collected') throw new AggregateError([cause]);
          throw data === 'is wrapped' ? new RejectJobError('cannot ship', { cause }) : cause;
        }
      },
      { attempts: 1 },
    );
    const id = await begin(queue, data);
    expect(await settle(queue.getJob(id))).toMatchObject({ state: 'dead', attempts: 1 });

    isBroken = false;
    await settle(queue.redrive(id));
    await advance(2_000);

    expect(await settle(queue.result(id).catch((error: unknown) => (error as Error).message))).toContain(outcome);
    expect(ran).toEqual(data === 'is refunded' ? ['pay', 'refund'] : ['pay']);
  });
});

describe('a deployment', () => {
  test('runs an added step, and ignores a removed one', async () => {
    const queue = stepQueueOf();
    const ran: string[] = [];
    const deploy = (names: string[]) =>
      queue.work(async (job) => {
        for (const name of names) await job.step(name, () => ran.push(name));
        await job.sleep('wait', '1m');
      });
    const first = deploy(['removed', 'kept']);
    const id = await begin(queue, '');
    await settle(first.close());

    deploy(['added', 'kept']);

    await settle(queue.result(id));
    expect(ran).toEqual(['removed', 'kept', 'added']);
  });

  test('tells a job the version that began it, and keeps older workers away from newer jobs', async () => {
    const queue = stepQueueOf({ attempts: 1 });
    const deploy = (version: number) =>
      queue.work((job) => job.waitFor('go').then(() => `begun by ${job.version}, ended by ${version}`), { version });
    const ids: string[] = [];
    for (const version of [1, 2]) {
      const worker = deploy(version);
      ids.push(await begin(queue, ''));
      await settle(worker.close());
    }
    const [older = '', newer = ''] = ids;

    const outdated = deploy(1);
    await settle(queue.signal(newer, 'go'));
    await advance(30_000);
    await settle(outdated.close());
    deploy(2);
    await settle(queue.signal(older, 'go'));

    expect(await settle(Promise.all(ids.map((id) => queue.result(id))))).toEqual([
      'begun by 1, ended by 2',
      'begun by 2, ended by 2',
    ]);
  });

  test('lets a closing worker end its step, and leaves the next one to another worker', async () => {
    const queue = stepQueueOf({ attempts: 1 });
    const ran: string[] = [];
    const deploy = (worker: string) =>
      queue.work(async (job) => {
        for (const name of ['a', 'b']) await job.step(name, () => sleep(5_000).then(() => ran.push(worker + name)));
      });
    const first = deploy('1');
    const id = await begin(queue, '');

    await settle(first.close());
    deploy('2');

    await settle(queue.result(id));
    expect(ran).toEqual(['1a', '2b']);
  });
});

test('getJob shows the steps, and what the job waits for', async () => {
  const children = stepQueueOf<number>({}, 'parts');
  children.work((job) => job.data);
  const { queue } = working(async (job) => {
    await job.step('pay', ({ attempt }) => (attempt === 1 ? Promise.reject(new Error('busy')) : 7), {
      backoff: { delay: 0 },
    });
    await job.waitFor('early', { timeout: 0 });
    await Promise.all([
      job.waitFor('answer', { signals: ['yes', 'no'], timeout: '3d' }),
      job.children('parts', children, [{ data: 1 }, { data: 2, delay: '1d' }]),
      job.step('ship', () => Promise.reject(new Error('no stock')), { backoff: { delay: '1h' } }),
      job.sleep('nap', '2h'),
    ]);
  });
  await begin(queue, 'tea', 'order-7');

  const job = await settle(queue.getJob('order-7'));

  const byName = Object.fromEntries(job?.steps.map((step) => [step.name, step]) ?? []);
  expect(job).toMatchObject({ state: 'delayed', data: 'tea', version: 1, checkpoint: undefined });
  expect(byName).toMatchObject({
    pay: { kind: 'step', state: 'completed', attempts: 2, result: 7 },
    early: { kind: 'waitFor', state: 'timedOut' },
    answer: { state: 'waiting', signals: ['yes', 'no'] },
    parts: { state: 'waiting', children: { queue: 'parts', ids: ['0-0', '0-1'], ended: 1 } },
    ship: { state: 'waiting', attempts: 1, error: 'no stock' },
    nap: { kind: 'sleep', state: 'waiting' },
  });
  expect(Number(byName['answer']?.until) - Number(byName['answer']?.startedAt)).toBe(3 * dayMs);
  expect(job?.waitsInSteps).toBe(
    'the signal yes or no, and the end of the sleep nap, and the next attempt of step ship, and 1 more',
  );
  expect(await settle(admin.queues.describeTopic('runs', 'runs'))).toMatchObject({ hasSteps: true });
});
