/** Each option that a queue accepts has its effect. */
import { messageOf } from '@ottla/base';
import type { Transaction } from '@ottla/producer';
import { afterEach, expect, test } from 'vitest';
import {
  type Backoff,
  type Job,
  type QueueOptions,
  RejectJobError,
  RetryLaterError,
  type ScheduleTimes,
  type WorkOptions,
} from '../src/index.ts';
import { admin, advance, collect, nowMs, queueOf, settle, sleep, start, stop } from './virtual-queues.ts';

afterEach(stop);

test('the job options of addMany apply to each job that has none of its own', async () => {
  await start();
  const queue = queueOf();
  const jobs: Job<string>[] = [];
  const seen = collect(queue, (job) => jobs.push(job));
  const own = { data: 'own', at: nowMs(), name: 'other', headers: { b: '2' } };

  await settle(
    queue.addMany([{ data: 'plain', delay: undefined }, own], { delay: '5s', name: 'mail', headers: { a: '1' } }),
  );
  await advance(2_000);
  expect(seen).toEqual(['own#1']);
  await advance(4_000);

  expect(jobs).toMatchObject([
    { name: 'other', headers: { a: '1', b: '2' } },
    { name: 'mail', headers: { a: '1' } },
  ]);
  await expect(queue.addMany([own], { customId: 'one' } as never)).rejects.toThrow('give each job its own');
});

test('keyConcurrency of false or 1 turns the order of keys on again', async () => {
  await start();
  const orders: unknown[] = [];

  for (const keyConcurrency of [3, false, 3, 1] as const) {
    const queue = queueOf({ keyConcurrency });
    collect(queue);
    await advance(1_000);
    orders.push((await settle(queue.describe())).ordersByKey);
  }

  expect(orders).toEqual([false, true, false, true]);
});

test.each([0, 1_000])(
  'a queue does not overwrite the options of another one in its group (%i ms later)',
  async (ms) => {
    await start();
    const errors: string[] = [];
    const work = (name: string, options: QueueOptions) => {
      const queue = queueOf({ group: 'shop', ...options }, name);
      return queue.work(() => undefined, { onError: (error) => errors.push(messageOf(error)) });
    };

    work('orders', { attempts: 7 });
    await advance(ms);
    work('pings', { attempts: 1 });
    await advance(2_000);

    expect(errors).toEqual([expect.stringContaining('give each queue its own group')]);
    const [, value = ''] = /ottla config set group shop share.delivery.count.limit=(\d)/.exec(errors[0] ?? '') ?? [];
    const change = { name: 'share.delivery.count.limit', operation: 'set', value } as const;
    await settle(admin.alterConfigs({ type: 'group', name: 'shop' }, [change]));
    await advance(6_000);
    expect([errors.length, (await settle(admin.queues.describe('shop')))[0]?.workers]).toEqual([1, 2]);
  },
);

test('the first add to a topic does not overwrite the options of another queue in its group', async () => {
  await start();
  collect(queueOf({ group: 'shop' }, 'orders'));
  await advance(1_000);

  await settle(queueOf({ group: 'shop', deadLetterTopic: false }, 'pings').add('ping'));

  expect(await settle(admin.queues.describeTopic('shop', 'orders'))).toMatchObject({ deadLetterTopic: 'dlq.shop' });
});

test('a job with the id of a cancelled running job runs when that handler has stopped', async () => {
  await start();
  const queue = queueOf();
  await settle(queue.add('old', { customId: 'report' }));
  const seen = collect(queue, () => sleep(4_000), 2);
  await advance(1_000);

  await settle(queue.cancel('report', { active: true }));
  await settle(queue.addMany(['new', 'duplicate'].map((data) => ({ data, customId: 'report' }))));
  await advance(1_000);
  expect(seen).toEqual(['old#1']);
  await advance(8_000);

  expect(seen).toEqual(['old#1', 'new#1']);
});

test('a job takes headers from a Map or from another job, but not the id of that job', async () => {
  await start();
  const queue = queueOf();
  const jobs: Job<string>[] = [];
  collect(queue, (job) => jobs.push(job) === 1 && queue.add('next', { headers: job.headers }).then(() => sleep(100)));

  await settle(queue.add('first', { customId: 'order-7', headers: new Map([['tenant', 'ada']]) }));
  await advance(2_000);

  expect(jobs.map(({ customId, headers }) => [customId, headers['tenant']])).toEqual([
    ['order-7', 'ada'],
    [undefined, 'ada'],
  ]);
});

test('the options of a job apply although it has the headers of a dead letter', async () => {
  await start();
  const queue = queueOf();

  const id = await settle(queue.add('again', { customId: 'replay', headers: { '__dlq.errors.topic': 'jobs' } }));

  expect(await settle(queue.getJob('replay'))).toMatchObject({ id });
});

test('a schedule takes headers from a Map', async () => {
  await start();
  await settle(admin.createTopics([{ name: 'jobs' }]));
  const headers = new Map([['tenant', 'ada']]) as never;

  await settle(admin.schedules.put({ topic: 'jobs', name: 'hourly', everyMs: '1h', headers }));

  expect(await settle(admin.schedules.list())).toMatchObject([{ headers: { tenant: 'ada' } }]);
});

test.each([3, 17])('the dead letter of a job with %i MiB has its data', async (mebibytes) => {
  await start();
  await settle(admin.createTopics([{ name: 'jobs', configs: { 'max.message.bytes': '20000000' } }]));
  const queue = queueOf({ maxRequestSize: 20_000_000 });
  collect(queue, () => Promise.reject(new RejectJobError('no')));

  await settle(queue.add('x'.repeat(mebibytes * 2 ** 20)));
  await advance(3_000);

  const reader = queueOf({ group: 'reader', deadLetterTopic: false }, 'dlq.jobs');
  expect((await settle(reader.getJob('0-0')))?.data?.length).toBe(mebibytes * 2 ** 20);
});

test('maxDelay also limits the first backoff', async () => {
  await start();
  const queue = queueOf({ attempts: 2, backoff: { delay: '1h', maxDelay: 200 } });
  const seen = collect(queue, () => Promise.reject(new Error('no')));

  await settle(queue.add('job'));
  await advance(2_000);

  expect(seen).toEqual(['job#1', 'job#2']);
});

test.each(['2026-10', '1700000000000-1', 'order-7'])(
  'the job with the customId %s can be found and redriven',
  async (customId) => {
    await start();
    const queue = queueOf({ partitions: 2, attempts: 1, keepResults: '1h' });
    const seen = collect(queue, ({ data }) => (seen.length <= 2 ? Promise.reject(new Error('no')) : data));
    const id = await settle(queue.add('report', { customId }));
    await settle(queue.add('other'));
    await advance(2_000);

    expect(await settle(queue.getJob(customId))).toMatchObject({ id, state: 'dead' });
    expect([await settle(queue.redrive(customId)), await settle(queue.redrive('unknown'))]).toEqual([1, 0]);

    expect(await settle(queue.result(customId))).toBe('report');
    expect(await settle(queue.counts())).toMatchObject({ dead: 1 });
  },
);

test('the name of a schedule may have colons', async () => {
  await start();
  const queue = queueOf();
  const names: unknown[] = [];
  collect(queue, ({ name }) => names.push(name));

  await settle(queue.schedule('sync:tenant:7', { every: '5s', skipIfUnfinished: true }, 'run'));
  await advance(7_000);

  expect([names[0], await settle(queue.unschedule('sync:tenant:7'))]).toEqual(['sync:tenant:7', true]);
});

test('a negative delay counts as none', async () => {
  await start();
  const queue = queueOf();
  const seen = collect(queue, () => seen.length === 1 && Promise.reject(new RetryLaterError(-1)));

  await settle(queue.add('late', { delay: -5_000 }));
  await advance(1_000);

  expect(seen).toEqual(['late#1', 'late#1']);
  await expect(queue.add('', { delay: Number.NaN })).rejects.toThrow('delay is');
});

test('a job with its own delay takes neither debounce nor maxWait from addMany', async () => {
  await start();
  const queue = queueOf();
  const seen = collect(queue);

  await settle(queue.addMany([{ data: 'own', delay: 0 }], { debounce: '1h', maxWait: '2h' }));
  await advance(1_000);

  expect(seen).toEqual(['own#1']);
});

test('options may be undefined, and the types take the values that a queue returns', async () => {
  await start();
  const unset = <Options>(...names: (keyof Options)[]) =>
    Object.fromEntries(names.map((name) => [name, undefined])) as { [Name in keyof Options]?: undefined };
  const queue = queueOf({
    ...unset<Omit<QueueOptions, 'bootstrapServers' | 'platform'>>('group', 'attempts', 'rateLimit', 'clientId'),
    backoff: unset<Backoff>('type', 'delay', 'maxDelay', 'jitter'),
  });
  const within: { db: object } | { transaction: Transaction | undefined } = JSON.parse('{}');
  await settle(queue.add('first', { priority: 'low', customId: 'first' }));
  const { priority } = (await settle(queue.getJob('first')))!;

  await settle(queue.add('second', { priority, ...within }));
  await settle(queue.add('third', within));
  await settle(queue.schedule('daily', { ...unset<ScheduleTimes>('cron', 'timeZone', 'key'), every: '1d' }, ''));
  const seen: string[] = [];
  queue.workInBatches(
    ([job]) => {
      seen.push(job!.data);
      job!.complete();
    },
    { ...unset<WorkOptions>('concurrency', 'timeout', 'onError'), size: 1 },
  );
  await advance(2_000);

  expect([priority, seen.sort()]).toEqual(['low', ['first', 'second', 'third']]);
});
