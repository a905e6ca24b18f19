/** What a failed job leaves behind, and the cancellation of a running one. */
import { once } from 'node:events';
import { type LogFields, silentLogger } from '@ottla/base';
import { afterEach, expect, expectTypeOf, test } from 'vitest';
import type { Job } from '../src/index.ts';
import { admin, advance, cluster, collect, nowMs, queueOf, settle, sleep, start, stop } from './virtual-queues.ts';

afterEach(stop);

function renderInvoice({ attempt }: Job<string>): never {
  throw new TypeError(`no total in attempt ${attempt}`, { cause: new RangeError('the order is empty') });
}

async function firstLetter(): Promise<{ data: unknown; headers: Readonly<Record<string, string>> }> {
  const reader = queueOf({ group: 'reader', deadLetterTopic: false }, 'dlq.jobs');
  return settle(new Promise((resolve) => void reader.work(resolve)));
}

async function killLeader(): Promise<void> {
  const [topic] = await settle(admin.describeTopics(['jobs']));
  await settle(cluster.kill(Number(topic?.partitions[0]?.leaderId) - 1));
}

test('a TypeError has its stack, causes, worker and earlier attempts in the log, getJob and the dead letter', async () => {
  await start(3);
  const logged: LogFields[] = [];
  const logger = { ...silentLogger, warn: (_: string, fields: LogFields = {}) => void logged.push(fields) };
  const options = { logger, attempts: 2, backoff: { delay: '20s', jitter: 0 }, partitions: 1 } as const;
  const [first, second] = [queueOf({ ...options, clientId: 'first' }), queueOf({ ...options, clientId: 'second' })];
  const id = await settle(first.add('invoice'));
  const beganMs = nowMs();
  const worker = first.work(renderInvoice);
  await advance(1_000);
  await settle(worker.close());
  await killLeader();
  second.work(renderInvoice);
  await advance(40_000);

  const job = await settle(second.getJob(id));
  const { headers } = await firstLetter();

  const stack = expect.stringMatching(
    /^TypeError: no total in attempt 2\n +at .*renderInvoice[^]*\nCaused by: RangeError/,
  );
  const failures = ['first', 'second'].map((name, index) => ({
    attempt: index + 1,
    worker: name,
    error: `no total in attempt ${index + 1}: the order is empty`,
  }));
  expect(job).toMatchObject({ state: 'dead', stack, failures });
  expect(Number(job?.failures?.[0]?.at) - beganMs).toBeLessThan(1_000);
  expect(Number(job?.failures?.[1]?.at) - beganMs).toBeGreaterThan(20_000);
  expect(headers).toMatchObject({ '__dlq.errors.stack': stack, '__dlq.errors.worker': 'second' });
  // The header has no start times.
  const inHeader = job?.failures?.map((failure) => ({ ...failure, startedAt: undefined }));
  expect(headers['__dlq.errors.failures']).toBe(JSON.stringify(inHeader));
  expect(logged.findLast((fields) => 'job' in fields)).toMatchObject({
    attempt: 2,
    worker: 'second',
    stack,
    earlier: [`attempt 1 at ${job?.failures?.[0]?.at.toISOString()} on first: ${failures[0]?.error}`],
  });
});

test('a dead letter that would be too large keeps its job, and reports that it has no stack trace', async () => {
  await start();
  const configs = { 'errors.deadletterqueue.group.enable': 'true', 'max.message.bytes': '2000' };
  await settle(admin.createTopics([{ name: 'dlq.jobs', partitions: 1, configs }]));
  const queue = queueOf({ attempts: 1 });
  const data = 'x'.repeat(1_500);
  await settle(queue.add(data));
  queue.work(renderInvoice);

  expect(await firstLetter()).toMatchObject({ data, headers: { '__dlq.errors.failures.omitted': 'too-large' } });
});

test('cancel with active aborts the signal, and the next job of the key begins when the handler has stopped', async () => {
  await start();
  const queue = queueOf({ keepResults: '1h' });
  const [id = ''] = await settle(
    queue.addMany(
      ['slow', 'next'].map((data) => ({ data, key: 'a' })),
      { ids: true },
    ),
  );
  const seen: string[] = [];
  const handler = async ({ data, signal }: Job<string>): Promise<void> => {
    seen.push(data);
    if (data === 'next') return;
    await once(signal, 'abort');
    await sleep(1_000);
    seen.push(String(signal.reason));
    signal.throwIfAborted();
  };
  queue.work(handler, { concurrency: 2, onError: (error) => seen.push(`onError: ${String(error)}`) });
  await advance(500);

  expect(await settle(queue.cancel(id))).toBe(false);
  expect(await settle(queue.cancel(id, { active: true }))).toBe(true);
  expect(await settle(queue.getJob(id))).toMatchObject({ state: 'active', waitsFor: 'cancellation' });
  await advance(1_200);

  expect(seen).toEqual(['slow', `JobFailedError: job ${id} was cancelled`, 'next']);
  await expect(settle(queue.result(id))).rejects.toMatchObject({ state: 'cancelled' });
  expect(await settle(queue.cancel(id, { active: true }))).toBe(false);
});

test('a cancelled job ends as cancelled although its leader dies and its handler returns a result', async () => {
  await start(3);
  const queue = queueOf({ keepResults: '1h', partitions: 1 });
  const id = await settle(queue.add('deaf', { customId: 'report' }));
  const seen = collect(queue, () => sleep(25_000).then(() => 'done'));
  await advance(500);

  expect(await settle(queue.cancel('report', { active: true }))).toBe(true);
  await killLeader();
  await advance(30_000);

  expect(await settle(queue.getJob(id))).toMatchObject({ state: 'cancelled', result: undefined });
  expect(seen).toEqual(['deaf#1']);
});

test('completed jobs are listed in pages with their results, if the queue keeps them', async () => {
  await start();
  const queue = queueOf({ keepResults: '1h', partitions: 1 });
  await settle(queue.addMany(['a', 'b', 'c'].map((data) => ({ data }))));
  collect(queue, ({ data }) => data.toUpperCase());
  await advance(500);

  const first = await settle(queue.listJobs('completed', { limit: 2 }));
  const second = await settle(queue.listJobs('completed', { cursor: first.cursor }));

  expect([first, second].map(({ jobs }) => jobs.map(({ result }) => result))).toEqual([['A', 'B'], ['C']]);
  await expect(settle(queueOf({}, 'plain').listJobs('completed'))).rejects.toThrow('keepResults');
});

test('a declared result type applies to handlers, result, getJob and events', async () => {
  await start();
  const queue = queueOf({ keepResults: '1h' }).withResult<{ length: number }>();
  const lengths: (number | undefined)[] = [];
  await settle(queue.listen((event) => event.type === 'completed' && lengths.push(event.result?.length)));
  queue.work(({ data }) => Promise.resolve({ length: data.length }));
  const id = await settle(queue.add('four'));

  const result = await settle(queue.result(id));
  const job = await settle(queue.getJob(id));
  // The listener reads the results on a stream of its own, so its event can come after both calls.
  await advance(100);

  expectTypeOf(result).toEqualTypeOf<{ length: number }>();
  expectTypeOf<() => number>().not.toExtend<Parameters<typeof queue.work>[0]>();
  expect([result.length, job?.result?.length, lengths]).toEqual([4, 4, [4]]);
});

test('cancel knows the option active, and the errors of add name db', async () => {
  await start();
  const events: string[] = [];
  const queue = queueOf({ logger: { ...silentLogger, warn: (event: string) => void events.push(event) } });

  expect(await settle(queue.cancel(await settle(queue.add('a')), { active: true }))).toBe(true);

  expect(events).toEqual([]);
  await expect(queue.add('b', { database: 1 } as never)).rejects.toThrow(/the call is add\(data, .*, db, /);
  await expect(queue.add('b', { query: () => undefined } as never)).rejects.toThrow('pass it as { db }');
});

test('without renewals a handler keeps its lock for the whole lockDuration, and no longer', async () => {
  await start();
  const events: string[] = [];
  const logger = { ...silentLogger, warn: (event: string) => void events.push(event) };
  const queue = queueOf({ lockDuration: '20s', logger });
  await settle(queue.addMany([{ data: '19000' }, { data: '25000' }]));
  const change = { name: 'share.renew.acknowledge.enable', operation: 'set', value: 'false' } as const;
  await settle(admin.alterConfigs({ type: 'group', name: 'jobs' }, [change]));
  const aborted: Record<string, boolean> = {};

  collect(queue, (job) => sleep(Number(job.data)).then(() => (aborted[job.data] = job.signal.aborted)), 2);
  await advance(27_000);

  expect(aborted).toEqual({ 19000: false, 25000: true });
  expect(events.filter((event) => event === 'queue.renewal.disabled')).toHaveLength(1);
});
