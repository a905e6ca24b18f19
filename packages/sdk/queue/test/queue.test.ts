/** Deliveries, retries, delays and schedules. */
import { Consumer } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { defineTopic } from '@ottla/schemas';
import { afterEach, expect, test } from 'vitest';
import { Queue, RejectJobError, serdes } from '../src/index.ts';
import {
  admin,
  advance,
  cluster,
  collect,
  connection,
  endOffset,
  kept,
  nowMs,
  queueOf,
  setConfig,
  settle,
  sleep,
  start,
  stop,
} from './virtual-queues.ts';

const dayMs = 86_400_000;

afterEach(stop);

test('jobs from before the first worker are delivered, once each, to several workers', async () => {
  await start();
  const queue = queueOf();
  const names = Array.from({ length: 3_000 }, (_, index) => `job ${index}`);
  await settle(queue.addMany(names.map((data) => ({ data }))));
  expect(await settle(queue.describe())).toMatchObject({ ready: 3_000, workers: 0 });

  const [first, second] = [collect(queue, () => sleep(1), 10), collect(queueOf(), () => sleep(1), 10)];
  await advance(2_000);

  expect([...first, ...second].sort()).toEqual(names.map((name) => `${name}#1`).sort());
  expect(Math.min(first.length, second.length)).toBeGreaterThan(500);
  expect(await settle(queue.describe())).toMatchObject({ ready: 0, active: 0, workers: 2 });
});

test('a failing job backs off, holds back its key only, becomes a dead letter, and is redriven to its group alone', async () => {
  await start();
  const queue = queueOf({ attempts: 3, backoff: { delay: '1s', jitter: 0 } });
  for (const [data, key] of [
    ['bad', 'a'],
    ['next', 'a'],
    ['free', 'b'],
    ['invalid', 'c'],
  ])
    await settle(queue.add(data!, { key }));
  const times: number[] = [];
  let isBroken = true;
  const other = collect(queueOf({ group: 'audit' }));
  const seen = collect(queue, ({ data }) => {
    if (data === 'invalid' && isBroken) throw new RejectJobError('no such address');
    if (data === 'bad' && isBroken) throw new Error(`attempt ${times.push(nowMs())} failed`);
  });
  await advance(5_000);

  expect(seen).toEqual(['bad#1', 'free#1', 'invalid#1', 'bad#2', 'bad#3', 'next#1']);
  expect([times[1]! - times[0]!, times[2]! - times[1]!].map((ms) => Math.floor(ms / 100))).toEqual([10, 20]);
  const letters: unknown[] = [];
  collect(queueOf({}, 'dlq.jobs'), ({ data, key, headers }) =>
    letters.push([data, key, headers['__dlq.errors.cause'], headers['__dlq.errors.message']]),
  );
  await advance(1_000);
  expect(letters).toEqual([
    ['invalid', 'c', 'rejected', 'no such address'],
    ['bad', 'a', 'failed', 'attempt 3 failed'],
  ]);

  isBroken = false;
  expect([await settle(queue.redrive('0-3')), await settle(queue.redrive())]).toEqual([1, 1]);
  await advance(1_000);
  expect(seen.slice(6)).toEqual(['invalid#1', 'bad#1']);
  expect(other).toHaveLength(4);
});

test('a delayed job comes at its time after a failover, while ordinary consumers see it at once (FAULT-213)', async () => {
  await start(3);
  const queue = queueOf({ partitions: 3 });
  const lateMs: number[] = [];
  collect(queue, ({ data }) => lateMs.push(nowMs() - Number(data)));
  await settle(
    queue.addMany(['a', 'b', 'c', 'd', 'e', 'f'].map((key) => ({ key, data: String(nowMs() + 30_000), delay: '30s' }))),
  );
  const consumer = kept(new Consumer({ ...connection(), groupId: 'plain', autoOffsetReset: 'earliest' }));
  consumer.subscribe(['jobs']);
  expect((await settle(consumer.poll(5_000))).length).toBeGreaterThan(0);

  await cluster.kill(0);
  await advance(32_000);

  expect(lateMs.map((ms) => ms >= 0 && ms < 100)).toEqual(Array(6).fill(true));
});

test('a backlog of delayed jobs is loaded in parts after a restart, and none comes early', async () => {
  await start();
  const queue = queueOf();
  await settle(
    queue.addMany(Array.from({ length: 30_000 }, (_, index) => ({ data: '', delay: index < 29_999 ? '2h' : '1h' }))),
  );
  const seen = collect(queue);
  await advance(1_000);

  await cluster.restart(0);
  await advance(2_000);
  expect(await settle(queue.describe())).toMatchObject({ delayed: 30_000, ready: 0 });
  await cluster.clock.jump(3_600_000);

  expect(seen).toEqual(['#1']);
});

test('a long job keeps its lock, also while the nodes restart one by one', async () => {
  await start(3);
  const queue = queueOf({ lockDuration: '10s', orderByKey: false });
  await settle(queue.add('long'));
  let signal: AbortSignal | undefined;
  const seen = collect(
    queue,
    (job) => {
      ({ signal } = job);
      return sleep(60_000);
    },
    2,
  );
  await advance(15_000);

  for (const [index, node] of cluster.nodes.entries()) {
    await node.stop();
    await cluster.restart(index);
    await advance(5_000);
  }
  await advance(45_000);

  expect([seen, signal?.aborted]).toEqual([['long#1'], false]);
  expect(await settle(queue.describe())).toMatchObject({ ready: 0, active: 0, delayed: 0 });
});

test('the signal is aborted when the lock cannot be renewed', async () => {
  await start();
  const queue = queueOf({ lockDuration: '5s' });
  await settle(queue.add('long'));
  const ends: number[] = [];
  const seen = collect(
    queue,
    ({ signal }) => new Promise((resolve) => signal.addEventListener('abort', () => resolve(ends.push(nowMs())))),
  );
  await advance(1_000);
  const pausedMs = nowMs();

  cluster.pause(0);
  await advance(10_000);
  cluster.resume(0);
  await advance(15_000);

  // The last renewal was up to 350 ms before the pause, and its lock lasts 5,000 ms and a grace period of 1,500.
  expect(ends[0]! - pausedMs).toBeLessThan(6_000);
  expect(seen).toEqual(['long#1', 'long#2']);
});

test('jobs do not wait behind a slow one, and close returns those that have not begun', async () => {
  await start();
  const queue = queueOf();
  await settle(queue.addMany(Array.from({ length: 200 }, (_, index) => ({ data: String(index) }))));
  const first = collect(queue, ({ data }) => (data === '100' ? sleep(10_000) : undefined));
  await advance(1_000);
  const second = collect(queueOf());
  await advance(1_000);
  expect([first.length, second.length, second.every((one) => one.endsWith('#1'))]).toEqual([101, 99, true]);

  await settle(queue.close(100));
  await advance(2_000);

  expect(second.at(-1)).toBe('100#1');
});

test('a job of a transaction exists only after the commit', async () => {
  await start(1, { 'transaction.state.log.num.partitions': '1' });
  const queue = queueOf();
  const producer = kept(new Producer({ ...connection(), transactionalId: 'app' }));
  const seen = collect(queue);

  for (const end of ['abort', 'commit'] as const) {
    const transaction = await settle(producer.beginTransaction());
    await settle(queue.add(end, { transaction }));
    await advance(500);
    expect(seen).toEqual([]);
    expect(await settle(queue.describe())).toMatchObject({ ready: 0, uncommitted: 1 });
    await settle(transaction[end]());
  }
  await advance(500);

  expect(seen).toEqual(['commit#1']);
  expect(await settle(queue.describe())).toMatchObject({ lost: 0 });
});

test('a typed topic gives jobs their types, and a job that breaks them becomes a dead letter at once', async () => {
  await start();
  const queue = kept(new Queue(defineTopic('jobs', { key: serdes.string, value: serdes.int32 }), connection()));
  await settle(queueOf().add('no number'));
  await settle(queue.add(41));
  const seen: (number | null)[] = [];

  queue.work(({ data }) => seen.push(data));
  await advance(1_000);

  expect(seen).toEqual([41]);
  expect(await settle(queue.describe())).toMatchObject({ dead: 1, delayed: 0 });
});

test('a deposed leader delivers nothing, and its workers move on', async () => {
  await start(3);
  const queue = queueOf({ partitions: 1 });
  await settle(queue.add('first'));
  const seen = collect(queue);
  await advance(1_000);
  await settle(queue.add('delayed', { delay: '3s' }));
  const [topic] = await settle(admin.describeTopics(['jobs']));

  cluster.partition([cluster.nodes.findIndex(({ nodeId }) => nodeId === topic?.partitions[0]?.leaderId)]);
  await advance(40_000);
  cluster.heal();
  await advance(40_000);

  expect(seen.map((one) => one.split('#')[0])).toEqual(['first', 'delayed']);
  expect(await settle(queue.describe())).toMatchObject({ ready: 0, active: 0, delayed: 0 });
});

test('a paused queue delivers nothing, and doctor names a job that waits long', async () => {
  await start();
  const queue = queueOf();
  await settle(queue.add('x'));
  await settle(queue.pause());
  const seen = collect(queue);
  await cluster.clock.jump(16 * 60_000);

  const findings = await settle(admin.diagnose());
  expect(findings.filter(({ check }) => check === 'queues')).toMatchObject([
    { level: 'warning', remedy: expect.stringContaining('queue resume jobs') },
  ]);
  expect(seen).toEqual([]);
  await settle(queue.resume());
  await advance(100);
  expect(seen).toEqual(['x#1']);
});

test('a job with a delay of 30 days outlasts the default retention, which deletes it when it is done', async () => {
  await start();
  const queue = queueOf();
  const startOffset = async (): Promise<number | undefined> =>
    (await settle(admin.listOffsets([{ topic: 'jobs', partition: 0 }], 'earliest')))[0]?.offset;
  await settle(queue.add('later', { delay: '30d' }));
  const seen = collect(queue);
  await advance(1_000);

  await cluster.clock.jump(29 * dayMs);
  await advance(11 * 60_000);
  expect([seen, await startOffset()]).toEqual([[], 0]);
  await cluster.clock.jump(dayMs);
  await advance(11 * 60_000);

  expect([seen, await startOffset()]).toEqual([['later#1'], 1]);
});

test('a delay beyond the retention of another topic is refused, until the topic keeps unfinished records', async () => {
  await start();
  await settle(admin.createTopics([{ name: 'jobs', configs: { 'retention.ms': String(7 * dayMs) } }]));
  const queue = queueOf();

  await expect(settle(queue.add('x', { delay: '8d' }))).rejects.toThrow('set retention.keep.unfinished=true');
  await expect(queue.add('x', { delay: '400d' })).rejects.toThrow('delay is');
  await expect(queue.add('x', { lifo: true } as never)).rejects.toThrow('no option "lifo"');
  await expect(queue.add('x', { at: Math.floor(nowMs() / 1_000) + 60 })).rejects.toThrow('looks like seconds');
  await expect(queue.add(Promise.resolve('x') as never)).rejects.toThrow('await it first');
  await expect(queue.schedule('a', { cron: '@daily', tz: 'UTC' } as never, '')).rejects.toThrow('timeZone');
  await expect(settle(queueOf({}, 'jbos').describe())).rejects.toThrow('there is no queue');
  expect(() => queueOf({ backoff: { delayMs: 5 } as never })).toThrow('no option "delayMs"');
  await setConfig('jobs', 'retention.keep.unfinished', 'true');

  expect(await settle(queue.add('x', { delay: '8d' }))).toBe('0-0');
});

test('each run of a schedule is written once while leaders die, and missed runs become one (FAULT-214)', async () => {
  await start(3);
  const queue = queueOf();
  const runs: number[][] = [];
  collect(queue, ({ headers }) =>
    runs.push([Number(headers['ottla-planned-at']), Number(headers['ottla-missed-runs'])]),
  );
  const firstMs = (await settle(queue.schedule('tick', { every: '2s' }, 'tick'))).getTime();
  await advance(500);
  expect((await settle(queue.schedule('tick', { every: '2s' }, 'tock'))).getTime()).toBe(firstMs);

  for (const index of [0, 1, 2]) {
    await cluster.kill(index);
    await advance(12_000);
    await cluster.restart(index);
    await advance(6_000);
  }
  await cluster.clock.jump(60_000);
  await advance(10_000);
  expect(await settle(queue.unschedule('tick'))).toBe(true);

  let plannedMs = firstMs - 2_000;
  for (const [atMs, missed = 0] of runs) expect(atMs).toBe((plannedMs += 2_000 * (1 + missed)));
  expect(nowMs() - plannedMs).toBeLessThan(3_000);
  expect(runs.some(([, missed = 0]) => missed >= 29)).toBe(true);
  await expect(settle(queue.schedule('bad', { cron: '61 * * * *' }, ''))).rejects.toThrow('cron expression');
  await expect(settle(queue.schedule('bad', { cron: '0 * * * *', timeZone: 'Berlin' }, ''))).rejects.toThrow(
    'time zone',
  );
});

test('doctor names jobs that another topic has deleted unfinished', async () => {
  await start();
  await settle(admin.createTopics([{ name: 'jobs', configs: { 'retention.ms': String(7 * dayMs) } }]));
  const queue = queueOf();
  await settle(queue.add('never', { delay: '6d' }));
  const worker = queue.work(() => undefined);
  await advance(1_000);
  await settle(worker.close());

  await cluster.clock.jump(8 * dayMs);
  await advance(11 * 60_000);

  const findings = (await settle(admin.diagnose())).filter(({ check }) => check === 'queues');
  expect(findings).toMatchObject([{ found: expect.stringContaining('has lost 1 unfinished record') }]);
  await cluster.clock.jump(7 * dayMs);
  await cluster.restart(0);
  await advance(5_000);
  expect((await settle(admin.diagnose())).filter(({ check }) => check === 'queues')).toMatchObject([{ level: 'ok' }]);
  expect(await settle(queue.describe())).toMatchObject({ lost: 1 });
});

test('a run that compaction has removed is not written again after a restart (FAULT-214)', async () => {
  await start(1, { 'log.cleaner.backoff.ms': '1000' });
  const configs = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' };
  await settle(admin.createTopics([{ name: 'jobs', configs }]));
  const [queue, producer] = [queueOf(), kept(new Producer(connection()))];
  const schedule = { topic: 'jobs', name: 'daily', cron: '@daily', value: '"planned"' };
  await expect(settle(queue.add('x', { key: 'state' }))).rejects.toThrow('is compacted');
  await expect(settle(admin.schedules.put(schedule))).rejects.toThrow('needs a key');
  await settle(admin.schedules.put({ ...schedule, key: 'state' }));
  await cluster.clock.jump(dayMs);
  for (const key of ['state', 'other']) {
    await settle(producer.send({ topic: 'jobs', key, value: '"manual"' }));
    await advance(5_000);
  }

  await cluster.restart(0);
  const seen = collect(queue);
  await advance(5_000);

  expect(seen).toEqual(['manual#1', 'manual#1']);
  expect(await settle(queue.describe())).toMatchObject({ lost: 1 });
  expect(await settle(queue.schedules())).toMatchObject([{ lastRun: expect.any(Date) }]);
});

test('a job has the data of the moment of its call', async () => {
  await start();
  const queue = kept(new Queue<{ to: string }>('jobs', connection()));
  const data = { to: 'ada' };
  const jobs = [{ data }];

  const adding = queue.addMany(jobs);
  jobs.length = 0;
  data.to = 'bob';
  await settle(adding);

  expect(await settle(new Promise((resolve) => queue.work((job) => resolve(job.data))))).toEqual({ to: 'ada' });
});

test('also without order, the job of a silent worker stays locked for the whole time after a restart', async () => {
  await start();
  const queue = queueOf({ orderByKey: false, lockDuration: '20s' });
  await settle(queue.add('long'));
  collect(queue, () => new Promise(() => undefined));
  await advance(1_000);
  await cluster.kill(0);
  await settle(queue.close(0));

  await cluster.restart(0);
  const seen = collect(queueOf());
  await advance(18_000);
  expect(seen).toEqual([]);
  await advance(10_000);

  expect(seen).toEqual(['long#2']);
});

test('a deleted topic is created again with its configs', async () => {
  await start();
  const queue = queueOf();
  const seen = collect(queue);
  await settle(queue.add('first'));
  await advance(1_000);

  await settle(admin.deleteTopics(['jobs']));
  const deletedMs = nowMs();
  await expect(settle(queue.add('refused'))).rejects.toThrow('topic jobs was deleted');
  expect(nowMs() - deletedMs).toBeLessThan(3_000);
  await settle(queue.add('second', { delay: '8d' }));
  await advance(15_000);
  await cluster.clock.jump(8 * dayMs);

  expect(seen).toEqual(['first#1', 'second#1']);
});

test('the next leader writes the dead letters of the last one, also if no worker comes (FAULT-209)', async () => {
  await start(3);
  const queue = queueOf({ partitions: 1 });
  const worker = queue.work(() => Promise.reject(new RejectJobError('no')));
  await advance(1_000);
  await setConfig('dlq.jobs', 'errors.deadletterqueue.group.enable', 'false');
  await settle(queue.add('bad'));
  await advance(1_000);
  await settle(worker.close());
  const [topic] = await settle(admin.describeTopics(['jobs']));

  await cluster.kill(cluster.nodes.findIndex(({ nodeId }) => nodeId === topic?.partitions[0]?.leaderId));
  await advance(15_000);
  expect(await endOffset('dlq.jobs')).toBe(0);
  await setConfig('dlq.jobs', 'errors.deadletterqueue.group.enable', 'true');
  await advance(2_000);

  expect(await endOffset('dlq.jobs')).toBe(1);
});

test('a run that is not written yet survives a change of the key, and a run that cannot fit is refused', async () => {
  await start();
  const queue = queueOf({ partitions: 2 });
  const runs: unknown[] = [];
  collect(queue, ({ key, partition, headers }) => runs.push([key, partition, Number(headers['ottla-planned-at'])]));
  const plan = (key: string, data: string) => settle(queue.schedule('hourly', { every: '1h', key }, data));
  const firstMs = (await plan('a', 'x'.repeat(2_000))).getTime();
  await setConfig('jobs', 'max.message.bytes', '1000');
  await cluster.clock.jump(3_600_000);
  await advance(2_000);
  expect(runs).toEqual([]);

  await expect(plan('d', 'x'.repeat(2_000))).rejects.toThrow('raise its max.message.bytes');
  await plan('d', 'small');
  await advance(2_000);
  await cluster.clock.jump(3_600_000);
  await advance(2_000);

  expect(runs).toEqual([
    ['a', 0, firstMs],
    ['d', 1, firstMs + 3_600_000],
  ]);
});

test('schedules have a limit of runs per second, and one topic gets half of it', async () => {
  await start();
  await settle(admin.createTopics(['a', 'b', 'c'].map((name) => ({ name }))));
  const put = (topic: string, name: string, cron = '* * * * * *') => settle(admin.schedules.put({ topic, name, cron }));
  for (let count = 0; count < 50; count += 1) await put('a', `s${count}`);

  await expect(put('a', 'more')).rejects.toThrow('A topic has at most 50 runs of schedules per second');
  for (let count = 0; count < 50; count += 1) await put('b', `s${count}`);
  await expect(put('c', 'more')).rejects.toThrow('A cluster has at most 100 runs');
  await put('a', 's0', '0 0 29 2 *');
  await put('c', 'more', '*/2 * * * * *');
});

test('a schedule is set while the metadata has no leader, and an expression of EventBridge is refused with advice', async () => {
  await start(3);
  const queue = queueOf();
  await expect(settle(queue.schedule('noon', { cron: '0 12 * * ? *' }, ''))).rejects.toThrow('Write "0 12 * * ?"');
  for (const index of [0, 1]) await cluster.kill(index);

  const setting = queue.schedule('noon', { cron: '0 12 * * ?' }, '');
  await advance(15_000);
  await cluster.restart(0);

  expect((await settle(setting)).toISOString()).toContain('T12:00:00');
});
