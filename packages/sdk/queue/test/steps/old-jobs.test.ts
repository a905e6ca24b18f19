/** Jobs with steps that run for days, and when their journals are deleted. */
import { queueRisks } from '@ottla/admin';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { StepHandler } from '../../src/index.ts';
import { admin, advance, settle, stop } from '../virtual-queues.ts';
import {
  begin,
  dayMs,
  hourMs,
  journalRecords,
  range,
  skip,
  startWithSteps,
  stepQueueOf,
  workAfter,
  working,
} from './step-queues.ts';

beforeEach(() => startWithSteps(1, { 'log.retention.check.interval.ms': '2000' }));
afterEach(stop);

test('a job that has waited for days is not ready, and its age counts from its wake-up', async () => {
  const queue = stepQueueOf();
  const worker = queue.work((job) => (job.data === 'sleeps' ? job.sleep('nap', '73h') : job.waitFor('go')));
  const [waiting] = [await begin(queue, 'waits'), await begin(queue, 'sleeps')];
  await skip(3 * dayMs);
  const asleep = await settle(queue.describe());
  expect(asleep).toMatchObject({ ready: 0, active: 0, delayed: 2, oldestReadyMs: 0 });
  expect(queueRisks(asleep)).toEqual([]);
  await settle(worker.pause());

  await settle(queue.signal(waiting, 'go'));
  await advance(3_000);
  const signalled = await settle(queue.describe());
  await settle(queue.cancel(waiting));
  await skip(hourMs);
  const slept = await settle(queue.describe());

  for (const { ready, oldestReadyMs } of [signalled, slept]) expect([ready, oldestReadyMs < 15_000]).toEqual([1, true]);
});

test('hourly checks add nothing to the journal, and use no attempt', async () => {
  let starts = 0;
  const { queue } = working((job) => ++starts && job.waitFor('go'), { attempts: 1 });
  const id = await begin(queue, '');
  await advance(10_000);
  const records = await journalRecords();

  for (const _ of range(5)) await skip(hourMs);

  expect([starts, await journalRecords()]).toEqual([6, records]);
  expect(await settle(queue.getJob(id))).toMatchObject({ state: 'delayed', attempts: 0 });
});

test.each(['sleeps', 'dies'])(
  'a job that %s keeps its steps, and a large journal goes once it has ended',
  async (data) => {
    const queue = stepQueueOf({ keep: { completed: '1d', dead: '60d' } });
    let [payments, isBroken] = [0, data === 'dies'];
    const handler: StepHandler<string> = async (job) => {
      await Promise.all(range(2_000).map((index) => job.step(`pay ${index}`, () => ++payments)));
      if (data === 'sleeps') await job.sleep('nap', '35d');
      await job.step('ship', () => isBroken && Promise.reject(new Error('no stock')), { attempts: 1 });
    };
    const id = await settle(queue.add(data));
    for (const _ of range(4)) await workAfter(10, queue, handler);
    expect(await journalRecords()).toBeGreaterThan(2_000);

    isBroken = false;
    await settle(queue.redrive());
    await workAfter(10, queue, handler);
    expect([(await settle(queue.getJob(id)))?.state, payments]).toEqual(['completed', 2_000]);
    for (const _ of range(2)) await workAfter(10, queue, handler);

    expect(await journalRecords()).toBeLessThan(5);
  },
);

test('a journal outlives its queue by a week if the queue is created again, so that a restore finds the steps', async () => {
  const handler: StepHandler<string> = (job) => Promise.all(range(100).map((index) => job.step(`${index}`, () => 1)));
  const first = stepQueueOf();
  await settle(first.add(''));
  await workAfter(0, first, handler);
  await settle(first.close());
  await settle(admin.deleteTopics(['runs']));
  await advance(2_000);
  const queue = stepQueueOf();

  for (const days of [1, 6]) await workAfter(days, queue, handler);
  expect(await journalRecords()).toBeGreaterThan(100);
  await workAfter(2, queue, handler);

  expect(await journalRecords()).toBeLessThan(5);
});

test('deleting a queue deletes its journal, also if an earlier deletion has stopped after the jobs', async () => {
  for (const deletedTopics of [['runs', 'dlq.runs', 'runs.steps'], ['runs.steps']]) {
    const queue = stepQueueOf();
    const worker = queue.work((job) => job.sleep('nap', '1d'));
    await begin(queue, '');
    await settle(worker.close());
    if (!deletedTopics.includes('runs')) await settle(admin.deleteTopics(['runs', 'dlq.runs']));
    await advance(2_000);

    expect(await settle(queue.delete())).toEqual(expect.objectContaining({ deletedTopics, keptTopics: [] }));
    expect(await settle(admin.listTopics())).toEqual([]);
  }
});
