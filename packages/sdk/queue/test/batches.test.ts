/** `workInBatches` and `untilEmpty`. */
import { Producer } from '@ottla/producer';
import { afterEach, expect, test } from 'vitest';
import { type BatchJob, type Job, type QueueOptions, RejectJobError } from '../src/index.ts';
import {
  admin,
  advance,
  cluster,
  connection,
  kept,
  nowMs,
  queueOf,
  settle,
  sleep,
  start,
  stop,
} from './virtual-queues.ts';

const jobsOf = (length: number): { data: string }[] => Array.from({ length }, (_, index) => ({ data: String(index) }));
const textOf = (jobs: readonly Job<string>[]): string =>
  jobs.map(({ data, attempt }) => `${data}#${attempt}`).join(' ');

afterEach(stop);

test.each([1, 5])(
  'with %i attempts, a batch starts when it is full, or after a wait that outlasts its locks',
  async (attempts) => {
    await start();
    const queue = queueOf({ attempts, lockDuration: '1s' });
    await settle(queue.addMany(jobsOf(4)));
    const seen: string[] = [];

    queue.workInBatches((jobs) => seen.push(textOf(jobs)), { size: 3, maxWait: '5s' });
    await advance(4_500);
    await settle(queue.add('late'));
    expect(seen).toEqual(['0#1 1#1 2#1']);
    await advance(1_000);

    expect(seen).toEqual(['0#1 1#1 2#1', '3#1 late#1']);
  },
);

test.each<[string, (job: BatchJob<string>) => unknown]>([
  [
    'a later complete',
    (job) => {
      job.fail(new Error('failed'));
      job.complete('done');
    },
  ],
  ['Promise.allSettled', () => Promise.allSettled([Promise.reject(new Error('failed'))])],
  ['Promise.allSettled with a reason that is no Error', () => [{ status: 'rejected', reason: 'failed' }]],
])('%s does not hide a failure', async (_, handle) => {
  await start();
  const queue = queueOf({ attempts: 1 });
  await settle(queue.addMany(jobsOf(1)));

  queue.workInBatches(([job]) => handle(job!), { size: 1, onError: () => undefined });
  await advance(2_000);

  expect(await settle(queue.getJob('0-0'))).toMatchObject({ state: 'dead', error: 'failed' });
});

test('each job of a batch has its own outcome, and an unreadable one fails alone', async () => {
  await start();
  const queue = queueOf({ attempts: 2, backoff: { delay: 0 }, keepResults: '1h' });
  await settle(queue.addMany(jobsOf(4)));
  await settle(kept(new Producer(connection())).send({ topic: 'jobs', value: 'no JSON' }));
  const seen: string[] = [];
  const errors: string[] = [];
  let last: BatchJob<string> | undefined;
  const handler = (jobs: BatchJob<string>[]): void => {
    [last] = jobs;
    jobs.find(({ data }) => data === '0')?.complete('zero');
    jobs.find(({ data }) => data === '1')?.fail(new RejectJobError('rejected'));
    jobs.find(({ data }) => data === '2')?.fail(new Error('failed'));
    if (seen.push(textOf(jobs)) === 1) throw new Error('the rest');
  };

  queue.workInBatches(handler, { size: 5, onError: (error) => errors.push(String(error)) });
  await advance(2_000);
  last?.fail(new Error('too late'));

  expect(seen).toEqual(['0#1 1#1 2#1 3#1', '2#2 3#2']);
  expect(await settle(Promise.all(jobsOf(5).map(({ data }) => queue.getJob(`0-${data}`))))).toMatchObject([
    { state: 'completed', result: 'zero' },
    { state: 'dead', error: 'rejected' },
    { state: 'dead', error: 'failed' },
    { state: 'completed' },
    { state: 'dead' },
  ]);
  expect(errors.at(-1)).toContain('fail has no effect on job 0-2');
});

test.each<QueueOptions>([{}, { partitions: 3 }, { keyConcurrency: 2 }, { orderByKey: false, maxActive: 5 }])(
  'a batch does not wait for jobs that wait for it, with five keys and %o',
  async (options) => {
    await start();
    const queue = queueOf(options);
    await settle(queue.addMany(jobsOf(500).map((job, index) => ({ ...job, key: String(index % 5) }))));
    const sizes: number[] = [];

    queue.workInBatches((jobs) => sizes.push(jobs.length), { size: 100, maxWait: '1s' });
    await advance(3_000);

    expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(500);
    expect(sizes.length).toBeLessThan(120);
  },
);

test('a batch of keyed jobs waits if it holds up no job that is due', async () => {
  await start();
  const queue = queueOf();
  await settle(
    queue.addMany([
      { data: 'a', key: 'a' },
      { data: 'tomorrow', key: 'a', delay: '1d' },
    ]),
  );
  const seen: string[] = [];

  queue.workInBatches((jobs) => seen.push(textOf(jobs)), { size: 100, maxWait: '2s' });
  await advance(1_000);
  await settle(queue.add('b', { key: 'b' }));
  await advance(2_000);

  expect(seen).toEqual(['a#1 b#1']);
});

test.each([
  {
    allSettled: true,
    states: [
      { state: 'completed', result: 'got 0' },
      { state: 'dead', error: 'bad' },
      { state: 'completed', result: 'got 2' },
    ],
  },
  { allSettled: false, states: Array(3).fill({ state: 'dead', error: 'bad' }) },
])('with allSettled: $allSettled, a rejection fails its own job or the whole batch', async ({ allSettled, states }) => {
  await start();
  const queue = queueOf({ attempts: 1, keepResults: '1h' });
  await settle(queue.addMany(jobsOf(3)));
  const send = ({ data }: Job<string>): Promise<string> =>
    data === '1' ? Promise.reject(new Error('bad')) : Promise.resolve(`got ${data}`);

  queue.workInBatches((jobs) => Promise.allSettled(jobs.reverse().map(send)), { size: 3, allSettled });
  await advance(2_000);

  expect(await settle(Promise.all(jobsOf(3).map(({ data }) => queue.getJob(`0-${data}`))))).toMatchObject(states);
});

test.each<[string, (jobs: Job<string>[]) => unknown]>([
  ['nothing', () => undefined],
  ['Promise.all', (jobs) => Promise.all(jobs.map(({ data }) => Promise.resolve(data)))],
  ['too few outcomes', (jobs) => Promise.allSettled(jobs.slice(1).map(({ data }) => Promise.resolve(data)))],
])('with allSettled, a handler that returns %s fails its batch', async (_, handler) => {
  await start();
  const queue = queueOf({ attempts: 1 });
  await settle(queue.addMany(jobsOf(2)));

  queue.workInBatches(handler, { size: 2, allSettled: true });
  await advance(2_000);

  expect((await settle(queue.listJobs('dead'))).jobs).toMatchObject(
    Array(2).fill({ error: expect.stringContaining('one outcome for each of its 2 jobs') }),
  );
});

test('a handler that takes longer than maxWait gets full batches from a backlog', async () => {
  await start();
  const queue = queueOf({});
  await settle(queue.addMany(jobsOf(120)));
  const sizes: number[] = [];

  queue.workInBatches(
    (jobs) => {
      sizes.push(jobs.length);
      return sleep(200);
    },
    { size: 20 },
  );
  await advance(1_500);

  expect(sizes).toEqual([20, 20, 20, 20, 20, 20]);
});

test('concurrency and timeout apply to whole batches', async () => {
  await start();
  const queue = queueOf({ attempts: 1 });
  await settle(queue.addMany(jobsOf(20)));
  const signals: AbortSignal[] = [];

  queue.workInBatches((jobs) => sleep(1e6 + signals.push(...jobs.map(({ signal }) => signal))), {
    size: 3,
    concurrency: 2,
    timeout: '2s',
  });
  await advance(3_000);

  expect(signals.map(({ aborted }) => Number(aborted)).join('')).toBe('111111000000');
});

test.each([1, 5])(
  'with %i attempts, batches empty a queue of committed jobs in the order of their keys, through a failover',
  async (attempts) => {
    await start(3, { 'transaction.state.log.num.partitions': '1' });
    const queue = queueOf({ attempts, partitions: 3 });
    const producer = kept(new Producer({ ...connection(), transactionalId: 'adder' }));
    const aborted = await settle(producer.beginTransaction());
    await settle(queue.add('aborted', { transaction: aborted, key: '0' }).then(() => aborted.abort()));
    const jobs = jobsOf(120).map((job, index) => ({ ...job, key: String(index % 12) }));
    await settle(producer.transaction((transaction) => queue.addMany(jobs, { transaction })));
    const events: { key: string | null; text: string }[] = [];
    const handler = async (batch: Job<string>[]): Promise<void> => {
      for (const job of batch) events.push({ key: job.key, text: textOf([job]) });
      await sleep(100);
      for (const { key } of batch) events.push({ key, text: 'end' });
    };

    const [topic] = await settle(admin.describeTopics(['jobs']));
    expect(topic?.partitions.map(({ leaderId }) => leaderId)).toContain(1);

    const working = queue.workInBatches(handler, { size: 5, maxWait: '1h', concurrency: 2 }).untilEmpty();
    await advance(600);
    expect(events.length).toBeGreaterThan(0);
    await cluster.kill(0);

    expect(await settle(working)).toBe('empty');
    for (const { key } of jobs.slice(0, 12))
      expect(events.filter((one) => one.key === key).map(({ text }) => text)).toEqual(
        jobs.filter((one) => one.key === key).flatMap(({ data }) => [`${data}#1`, 'end']),
      );
    expect(await settle(queue.describe())).toMatchObject({ active: 0, dead: 0 });
  },
);

test('untilEmpty runs the jobs that handlers add, leaves delayed ones, and reports why it has stopped', async () => {
  await start();
  const queue = queueOf({ partitions: 2 });
  const seen: string[] = [];
  const work = () => queue.work(({ data }) => seen.push(data) < 3 && queue.add(`${data}+`));
  expect(await settle(work().untilEmpty())).toBe('empty');
  await settle(queue.addMany([{ data: 'now' }, { data: 'later', delay: '1h' }]));
  await settle(queue.pause());
  expect(await settle(work().untilEmpty())).toBe('paused');
  const closed = work();
  expect(await settle(Promise.all([closed.untilEmpty(), closed.close()]))).toContain('closed');
  await settle(queue.resume());

  expect(await settle(work().untilEmpty())).toBe('empty');

  expect(seen).toEqual(['now', 'now+', 'now++']);
  expect(await settle(queue.describe())).toMatchObject({ active: 0, delayed: 1, workers: 0 });
});

test.each([
  { handlerMs: 10, aborts: 0 },
  { handlerMs: 1_500, aborts: 0 },
  { handlerMs: 60_000, aborts: 1 },
])(
  'with handlers of $handlerMs ms, untilEmpty keeps its time limit and leaves no job locked',
  async ({ handlerMs, aborts }) => {
    await start();
    const queue = queueOf();
    await settle(queue.addMany(jobsOf(1_000)));
    const signals: AbortSignal[] = [];
    const beganMs = nowMs();
    const worker = queue.work(({ signal }) => {
      signals.push(signal);
      return sleep(handlerMs);
    });

    expect(await settle(worker.untilEmpty({ timeLimit: '5s' }))).toBe('timeLimit');

    expect(nowMs() - beganMs).toBeGreaterThan(3_000);
    expect(nowMs() - beganMs).toBeLessThan(5_000);
    expect(signals.filter(({ aborted }) => aborted)).toHaveLength(aborts);
    expect(await settle(queue.describe())).toMatchObject({ active: 0, dead: 0 });
    await advance(1_000);
    expect(await settle(queue.describe())).toMatchObject({ ready: 1_000 - signals.length + aborts });
  },
);

test('a job that is longer than the time limit uses up its attempts, and the jobs behind it run', async () => {
  await start();
  const queue = queueOf({ attempts: 2, backoff: { delay: 0 } });
  await settle(queue.addMany([{ data: 'long' }, { data: 'short' }]));
  const seen: string[] = [];
  const errors: string[] = [];
  const handler = (job: Job<string>): Promise<void> => {
    seen.push(textOf([job]));
    return sleep(job.data === 'long' ? 60_000 : 10);
  };

  for (let run = 0; run < 3; run += 1)
    await settle(
      queue.work(handler, { onError: (error) => errors.push(String(error)) }).untilEmpty({ timeLimit: '5s' }),
    );

  expect(seen).toEqual(['long#1', 'long#2', 'short#1']);
  expect(errors).toEqual(Array(2).fill(expect.stringContaining('the timeLimit of untilEmpty has ended the attempt')));
  expect(await settle(queue.getJob('0-0'))).toMatchObject({ state: 'dead' });
});

test('a job that has only started too late for the time limit keeps its attempt', async () => {
  await start();
  const queue = queueOf();
  await settle(queue.addMany([...jobsOf(6), { data: 'late' }]));
  const seen: string[] = [];
  const handler = (job: Job<string>): Promise<void> => {
    seen.push(textOf([job]));
    return sleep(job.data === 'late' ? 3_000 : 400);
  };

  expect(await settle(queue.work(handler).untilEmpty({ timeLimit: '5s' }))).toBe('timeLimit');
  await settle(queue.work(handler).untilEmpty({ timeLimit: '5s' }));

  expect(seen.slice(6)).toEqual(['late#1', 'late#1']);
  expect(await settle(queue.describe())).toMatchObject({ ready: 0, delayed: 0, active: 0, dead: 0 });
});

test('the first job of a worker keeps its attempt if it arrives just before the time limit', async () => {
  await start();
  const queue = queueOf();
  await settle(queue.add('elsewhere'));
  queue.work(() => sleep(60_000));
  await advance(500);
  const errors: unknown[] = [];
  const working = queue
    .work(() => sleep(3_000), { onError: (error) => errors.push(error) })
    .untilEmpty({ timeLimit: '10s' });
  await advance(8_000);

  const id = await settle(queue.add('late'));

  expect([await settle(working), errors]).toEqual(['timeLimit', []]);
  expect(await settle(queue.getJob(id))).toMatchObject({ state: 'ready', attempts: 0 });
});

test('untilEmpty rejects wrong options, and a cluster that is down', async () => {
  await start();
  const work = () => queueOf().work(() => undefined);
  await expect(settle(work().untilEmpty({ timeLimit: 50 }))).rejects.toThrow('timeLimit');
  await expect(settle(work().untilEmpty({ deadline: 1 } as object))).rejects.toThrow('its options are timeLimit');
  await cluster.kill(0);

  await expect(settle(work().untilEmpty({ timeLimit: '3s' }))).rejects.toMatchObject({ code: expect.any(String) });
  await expect(settle(work().untilEmpty())).rejects.toMatchObject({ code: expect.any(String) });
});

test.each(['timeout', 'timeLimit'])('jobs keep their own outcomes if the %s interrupts their batch', async (limit) => {
  await start();
  const queue = queueOf({ attempts: 1, keepResults: '1h' });
  await settle(queue.addMany(jobsOf(3)));
  const handler = ([first, second]: BatchJob<string>[]): Promise<void> => {
    first?.complete('sent');
    second?.fail(new Error('bounced'));
    return sleep(60_000);
  };

  const worker = queue.workInBatches(handler, { size: 3, timeout: limit === 'timeout' ? '1s' : '1h' });
  await settle(worker.untilEmpty({ timeLimit: '5s' }));
  await advance(1_000);

  expect(await settle(Promise.all(jobsOf(3).map(({ data }) => queue.getJob(`0-${data}`))))).toMatchObject([
    { state: 'completed', result: 'sent' },
    { state: 'dead', error: 'bounced' },
    { state: 'dead' },
  ]);
});
