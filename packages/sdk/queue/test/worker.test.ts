/** Workers in everyday trouble: deploys, odd errors, handlers that block, and nodes that are down. */
import { type Logger, silentLogger } from '@ottla/base';
import { afterEach, expect, test } from 'vitest';
import { RejectJobError } from '../src/index.ts';
import { admin, advance, cluster, collect, nowMs, queueOf, settle, sleep, start, stop } from './virtual-queues.ts';

const jobsOf = (length: number): { data: string }[] => Array.from({ length }, (_, index) => ({ data: String(index) }));
const forever = (): Promise<void> => new Promise(() => undefined);
const loggerInto = (events: string[]): Logger => ({ ...silentLogger, warn: (event) => void events.push(event) });

afterEach(stop);

test('idle workers take turns, and share a burst', async () => {
  await start();
  const queue = queueOf();
  const seen = [0, 1, 2, 3].map(() => collect(queue, () => sleep(100), 10));
  await advance(1_000);

  for (const { data } of jobsOf(100)) await settle(queue.add(data).then(() => sleep(15)));
  await advance(1_000);
  expect(seen.map(({ length }) => length)).toEqual([25, 25, 25, 25]);
  await settle(queue.addMany(jobsOf(8)));
  await advance(1_000);

  expect(seen.map(({ length }) => length)).toEqual([27, 27, 27, 27]);
});

test('deploys during a long job use none of its attempts', async () => {
  await start();
  await settle(queueOf().add('long'));

  for (let deploy = 0; deploy < 7; deploy += 1) {
    const queue = queueOf();
    const seen = collect(queue, forever);
    await advance(500);
    await settle(queue.close(100));
    expect(seen).toEqual(['long#1']);
  }
});

test('handlers that block for longer than a lock together run once each', async () => {
  await start();
  // Only the worker's clock can move during a handler.
  let blockedMs = 0;
  const { clock } = cluster.clientPlatform;
  const blocking = { wallMs: () => clock.wallMs(), monotonicMs: () => clock.monotonicMs() + blockedMs };
  const queue = queueOf({ platform: { ...cluster.clientPlatform, clock: blocking } });
  await settle(queue.addMany(jobsOf(10)));
  const beganMs = new Set<number>();

  const block = (): void => {
    beganMs.add(nowMs());
    blockedMs += 4_000;
  };
  const seen = collect(queue, block, 10);
  await advance(2_000);

  expect(seen).toEqual(jobsOf(10).map(({ data }) => `${data}#1`));
  expect(beganMs.size).toBe(10);
});

test('whatever a handler or onError throws fails only that attempt, with a readable cause', async () => {
  await start();
  class InvalidAddress extends RejectJobError {
    override readonly name = 'InvalidAddress';
  }
  const circle: Record<string, unknown> = {};
  circle['self'] = circle;
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  const cases: [unknown, string][] = [
    [new InvalidAddress('no street'), '1 no street'],
    [undefined, '2 undefined was thrown'],
    [Object.assign(Object.create(null), { status: 503 }), '2 {"status":503}'],
    [circle, '2 an object with self was thrown'],
    [proxy, '2 a value without a readable message was thrown'],
    [Object.assign(new TypeError('x'), { message: 5 }), '2 TypeError'],
    [new Error('fetch failed', { cause: new Error('ECONNREFUSED') }), '2 fetch failed: ECONNREFUSED'],
  ];
  const events: string[] = [];
  const queue = queueOf({ attempts: 2, backoff: { delay: 0 }, logger: loggerInto(events) });
  await settle(queue.addMany(jobsOf(cases.length)));

  const fail = (thrown: unknown): never => {
    throw thrown;
  };
  queue.work(({ data }) => fail(cases[Number(data)]?.[0]), { onError: (error) => sleep(1).then(() => fail(error)) });
  await advance(1_000);

  const letters: string[] = [];
  collect(queueOf({}, 'dlq.jobs'), ({ data, headers }) => {
    letters[Number(data)] = `${headers['__dlq.errors.delivery.count']} ${headers['__dlq.errors.message']}`;
  });
  await advance(1_000);
  expect(letters).toEqual(cases.map(([, letter]) => letter));
  expect(events).toEqual(Array(13).fill('queue.on_error.failed'));
});

test.each(['kill', 'pause'] as const)('add and close end in time after a %s of the node', async (fault) => {
  await start();
  const queue = queueOf({ addTimeout: '5s' });
  collect(queue, forever);
  await settle(queue.add('running'));
  await advance(500);
  await cluster[fault](0);

  for (const adder of [queue, queueOf({ addTimeout: '5s' })]) {
    const beganMs = nowMs();
    await expect(settle(adder.add('refused'))).rejects.toThrow('jobs');
    expect(nowMs() - beganMs).toBeLessThanOrEqual(6_000);
  }
  const adding = queue.add('cut off').catch(() => 'rejected');
  const closedMs = nowMs();
  await settle(queue.close(1_000));

  expect(nowMs() - closedMs).toBeLessThan(1_510);
  expect(await settle(adding)).toBe('rejected');
  if (fault === 'pause') cluster.resume(0);
});

test('a copy of a job has its fields, and more than 2,000 jobs run at once', async () => {
  await start();
  const queue = queueOf();
  await settle(queue.addMany(jobsOf(2_500)));
  const copies: unknown[] = [];

  collect(queue, (job) => sleep(10_000 + copies.push({ ...job })), 3_000);
  await advance(1_000);

  expect(copies).toHaveLength(2_500);
  expect(copies[0]).toMatchObject({
    id: '0-0',
    headers: {},
    timestamp: expect.any(Number),
    signal: { aborted: false },
  });
});

test('a process that only adds keeps the stored options, also if it creates the topic (FAULT-915)', async () => {
  await start();
  const events: string[] = [];
  const stored = { name: 'share.delivery.count.limit', operation: 'set', value: '2' } as const;
  await settle(admin.alterConfigs({ type: 'group', name: 'jobs' }, [stored]));

  await settle(queueOf({ attempts: 4, logger: loggerInto(events) }).add('first'));

  const seen = collect(queueOf(), () => Promise.reject(new Error('no')));
  await advance(30_000);
  expect([events, seen]).toEqual([['queue.option.ignored'], ['first#1', 'first#2']]);
});

test('a process that only adds stores its attempts, or warns if the group has others', async () => {
  await start();
  const events: string[] = [];
  await settle(queueOf().add('first'));

  await settle(queueOf({ attempts: 2, logger: loggerInto(events) }).addMany([]));
  expect(events).toEqual([]);
  await settle(queueOf({ attempts: 9, logger: loggerInto(events) }).addMany([]));

  const seen = collect(queueOf(), () => Promise.reject(new Error('no')));
  await advance(10_000);
  expect([events, seen]).toEqual([['queue.option.ignored'], ['first#1', 'first#2']]);
});

test('a worker warns if it replaces an option that was chosen for the group', async () => {
  await start();
  const events: string[] = [];

  for (const attempts of [2, 2, 9]) {
    queueOf({ attempts, logger: loggerInto(events) }).work(() => undefined);
    await advance(2_000);
  }

  expect(events).toEqual(['queue.option.replaced']);
});

test('one worker is paused and gets another concurrency, while a time limit ends its hung attempts', async () => {
  await start();
  const queue = queueOf({ attempts: 1 });
  await settle(queue.addMany(jobsOf(10)));
  const signals: AbortSignal[] = [];
  const worker = queue.work(({ signal }) => sleep(3_600_000 + signals.push(signal)), { timeout: '2s' });
  await advance(500);

  await settle(worker.pause());
  worker.concurrency = 3;
  await advance(1_000);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  worker.resume();
  await advance(500);

  expect(signals).toHaveLength(4);
  expect(await settle(queue.getJob('0-0'))).toMatchObject({
    state: 'dead',
    error: expect.stringContaining('timeout of 2000 ms'),
  });
});

test.each([
  ['ignores its signal is named', ['queue.job.failed', 'queue.handler.abandoned']],
  ['ends at its signal only fails', ['queue.job.failed']],
])('after a timeout, a handler that %s', async (kind, expected) => {
  await start();
  const events: string[] = [];
  const queue = queueOf({ attempts: 1, logger: loggerInto(events) });
  const aborted = (signal: AbortSignal): Promise<void> =>
    new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error('aborted'))));
  queue.work(({ signal }) => (kind.startsWith('ignores') ? forever() : aborted(signal)), { timeout: '2s' });

  await settle(queue.add('x'));
  await advance(5_000);

  expect(events).toEqual(expected);
});

test.each([
  ['different keys runs twice, and is named', ['a', 'b', 'c', 'd'], ['queue.duplicate.undetected'], 2],
  ['the same key runs once', ['a', 'a', 'a', 'a'], [], 1],
  ['no key runs once', [undefined, undefined], [], 1],
])('an id with %s', async (_name, keys, expected, runs) => {
  await start();
  const events: string[] = [];
  const queue = queueOf({ partitions: 2, logger: loggerInto(events) });

  for (const key of keys) await settle(queue.add('x', { customId: 'report', ...(key && { key }) }));
  const seen = collect(queue);
  await advance(3_000);

  expect([events, seen.length]).toEqual([expected, runs]);
});

test('a worker names partitions that are added to its topic, and ids that move cause no further warning', async () => {
  await start();
  const events: string[] = [];
  const queue = queueOf({ partitions: 2, logger: loggerInto(events) });
  const jobs = jobsOf(10).map(({ data }) => ({ data, customId: data }));
  collect(queue);
  await settle(queue.addMany(jobs));
  await advance(11_000);
  expect(events).toEqual([]);

  await settle(admin.createPartitions('jobs', 3));
  await advance(11_000);
  await settle(queue.addMany(jobs));

  expect(events).toEqual(['queue.partitions.added']);
});
