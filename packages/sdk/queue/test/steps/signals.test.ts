import { afterEach, beforeEach, expect, test } from 'vitest';
import { advance, settle, sleep, stop } from '../virtual-queues.ts';
import { FrozenProcess } from './frozen-process.ts';
import { begin, dayMs, hourMs, range, skip, startWithSteps, stepQueueOf, working } from './step-queues.ts';

beforeEach(() => startWithSteps());
afterEach(stop);

test('signals that come before their waits are kept in order, and an id drops a repeated one', async () => {
  const queue = stepQueueOf();
  await settle(queue.add('', { customId: 'a' }));
  for (const number of [1, 1, 2, 3])
    expect(await settle(queue.signal('a', 'n', number, { id: `${number}` }))).toBe(true);

  queue.work(async (job) => {
    const signals = await Promise.all(
      range(4).map((index) => job.waitFor(`${index}`, { signals: ['n'], timeout: '1s' })),
    );
    return signals.map((signal) => signal?.value ?? 'none');
  });

  expect(await settle(queue.result('a'))).toEqual([1, 2, 3, 'none']);
  expect(await settle(Promise.all([queue.signal('a', 'n'), queue.signal('unknown', 'n')]))).toEqual([false, false]);
});

test('no wake-up is lost, at whichever moment of the parking the signal comes', async () => {
  const { queue, errors } = working<number>(async (job) => (await job.waitFor('go')).value, {}, { concurrency: 100 });
  await advance(2_000);
  const race = async (number: number): Promise<unknown> => {
    await sleep(30 * number);
    const id = await queue.add(number);
    await sleep(number / 2);
    await queue.signal(id, 'go', number);
    return queue.result(id, { timeout: '5s' });
  };

  expect(await settle(Promise.all(range(80).map(race)))).toEqual(range(80));
  expect(errors).toEqual([]);
});

test('a signal wakes a job that has had its last check of the inbox, and is not postponed yet', async () => {
  const sender = stepQueueOf();
  for (let writes = 1; writes <= 4; writes += 1) {
    const process = new FrozenProcess(writes);
    const worker = stepQueueOf({ platform: process.platform }).work((job) => job.waitFor('go'));
    const id = await begin(sender, '');
    expect(process.stoppedAt).toBeDefined();

    const sending = sender.signal(id, 'go');
    await advance(500);
    process.continue();

    await settle(sending);
    expect(await settle(sender.result(id, { timeout: '2s' }))).toEqual({ name: 'go' });
    await settle(worker.close());
  }
});

test('a wait that has timed out stays so, and the late signal goes to the next wait', async () => {
  const seen: unknown[] = [];
  const { queue } = working(async (job) => {
    seen.push(await job.waitFor('first', { signals: ['go'], timeout: '1h' }));
    await job.sleep('nap', '1d');
    return job.waitFor('second', { signals: ['go'] });
  });
  const id = await begin(queue, '');
  await skip(hourMs);

  await settle(queue.signal(id, 'go', 7));
  await skip(dayMs);

  expect(await settle(queue.result(id))).toEqual({ name: 'go', value: 7 });
  expect(seen).toEqual([undefined, undefined]);
});

test('the time of the signal decides against the timeout, also if no worker runs at the deadline', async () => {
  const queue = stepQueueOf();
  const deploy = () => queue.work(async (job) => (await job.waitFor('go', { timeout: '1h' })) !== undefined);
  const worker = deploy();
  const [early, late] = [await begin(queue, ''), await begin(queue, '')];
  await settle(worker.close());

  await settle(queue.signal(early, 'go'));
  await skip(2 * hourMs);
  await settle(queue.signal(late, 'go'));
  deploy();

  expect(await settle(Promise.all([queue.result(early), queue.result(late)]))).toEqual([true, false]);
});

test('one of several signals ends a wait, and other signals do not wake the job', async () => {
  let starts = 0;
  const { queue } = working((job) => {
    starts += 1;
    return job.waitFor('answer', { signals: ['yes', 'no'] });
  });
  const id = await begin(queue, '');

  await settle(queue.signal(id, 'other'));
  await advance(2_000);
  await settle(queue.signal(id, 'no', { by: 'ada' }));

  expect(await settle(queue.result(id, { timeout: '5s' }))).toEqual({ name: 'no', value: { by: 'ada' } });
  expect(starts).toBe(2);
});

test('a signal reaches a job while one of its steps runs', async () => {
  const events: string[] = [];
  const { queue } = working((job) =>
    Promise.all([
      job.step('slow', () => sleep(20_000).then(() => events.push('step'))),
      job.waitFor('stop').then(() => events.push('signal')),
    ]),
  );
  const id = await begin(queue, '');

  await settle(queue.signal(id, 'stop'));

  await settle(queue.result(id));
  expect(events).toEqual(['signal', 'step']);
});

test('a signal for the id of a duplicate reaches the job that waits', async () => {
  const { queue } = working(async (job) => (await job.waitFor('go')).value);
  const id = await begin(queue, '', 'order-7');
  const duplicate = await begin(queue, '', 'order-7');

  expect([duplicate === id, await settle(queue.signal(duplicate, 'go', 7))]).toEqual([false, true]);
  expect(await settle(queue.result(id, { timeout: '5s' }))).toBe(7);
});
