/** Each option that a queue accepts has its effect. */
import { messageOf } from '@ottla/base';
import { afterEach, expect, test } from 'vitest';
import { type Job, type QueueOptions, RejectJobError } from '../src/index.ts';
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
