/** Nothing of a deleted queue stays, and a job with a long delay need not keep finished jobs on disk. */
import { queueRisks } from '@ottla/admin';
import { jobIdOf } from '@ottla/base';
import { Producer } from '@ottla/producer';
import { afterEach, expect, test } from 'vitest';
import type { Queue } from '../src/index.ts';
import { oldJobs } from '../src/requeue.ts';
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
  start,
  stop,
} from './virtual-queues.ts';

const topicNames = async (): Promise<string[]> => (await settle(admin.listTopics())).map(({ name }) => name);

afterEach(stop);

test.each(['delete', 'group and topics'])(
  'a new queue with the name of a paused one runs its jobs (%s)',
  async (how) => {
    await start();
    const queue = queueOf({ attempts: 1 });
    const worker = queue.work(() => undefined);
    await settle(queue.schedule('hourly', { every: '1h' }, 'tick'));
    await advance(1_000);
    await settle(queue.pause());
    await settle(queue.add('old'));
    expect(await settle(admin.queues.delete('jobs', { validateOnly: true }))).toMatchObject({
      workers: 1,
      deletedTopics: ['jobs', 'dlq.jobs'],
    });
    await expect(settle(queue.delete())).rejects.toThrow('stop its workers first');
    await settle(worker.close());

    if (how === 'delete') expect(await settle(queue.delete())).toMatchObject({ unfinishedJobs: 1, keptTopics: [] });
    else await settle(admin.deleteTopics(['jobs', 'dlq.jobs']).then(() => admin.deleteGroups(['jobs'])));

    const configs = await settle(admin.describeConfigs({ type: 'group', name: 'jobs' }));
    expect(configs.filter(({ source }) => source === 'group')).toEqual([]);
    expect([await topicNames(), await settle(admin.schedules.list())]).toEqual([[], []]);
    const next = queueOf();
    const seen = collect(next);
    await settle(next.add('new'));
    await advance(2_000);
    expect(seen).toEqual(['new#1']);
  },
);

test('delete keeps topics that others use, and rejects a consumer group and the id of a job', async () => {
  await start();
  const queue = queueOf();
  const id = await settle(queue.add('job'));
  await settle(admin.queues.create('audit', 'jobs'));
  const reasonOf = async (group: string, validateOnly = false) =>
    (await settle(admin.queues.delete(group, { validateOnly }))).keptTopics[0]?.reason;

  await expect(queue.delete(id as never)).rejects.toThrow('cancel(id)');
  await expect(queue.delete({ id } as never)).rejects.toThrow('cancel(id)');
  expect(await reasonOf('jobs', true)).toBe('queue audit uses it');
  expect(await reasonOf('audit')).toBe('it is not named after the group');
  await settle(admin.setGroupOffsets('reader', [{ topic: 'jobs', partition: 0, offset: 0 }]));
  await expect(reasonOf('reader')).rejects.toThrow('not a queue');
  expect(await reasonOf('jobs')).toBe('consumer group reader uses it');

  await expect(reasonOf('jobs')).rejects.toMatchObject({ kafkaError: 'GROUP_ID_NOT_FOUND' });
  expect(await topicNames()).toEqual(['jobs']);
});

test('delete finds the dead letters of a group whose name is no topic name, and keeps them for a namesake', async () => {
  await start();
  const workers = ['mail:eu', 'mail/eu'].map((group, index) =>
    queueOf({ group }, `jobs-${index}`).work(() => undefined),
  );
  await advance(1_000);
  await settle(Promise.all(workers.map((worker) => worker.close())));

  expect((await settle(admin.queues.delete('mail:eu'))).deletedTopics).toEqual([]);
  expect((await settle(admin.queues.delete('mail/eu'))).deletedTopics).toEqual(['dlq.mail-eu']);

  expect(await topicNames()).toEqual(['jobs-0', 'jobs-1']);
});

async function startWithDenial(
  operation: 'delete' | 'describe',
  resourceType: 'topic' | 'group',
  resourceName: string,
): Promise<void> {
  await start(1, { 'super.users': 'User:admin', 'allow.everyone.if.no.acl.found': 'true' });
  const worker = queueOf().work(() => undefined);
  await advance(1_000);
  await settle(worker.close());
  const rule = { principal: 'User:ANONYMOUS', resourceType, resourceName };
  // The right to delete on the cluster would cover all topics.
  const onCluster = { ...rule, resourceType: 'cluster', resourceName: 'kafka-cluster' } as const;
  await settle(
    admin.acls.create([
      { ...onCluster, operation: 'all' },
      { ...onCluster, operation: 'delete', permission: 'deny' },
      { ...rule, operation: 'all' },
      { ...rule, operation, permission: 'deny' },
    ]),
  );
}

test.each([
  ['topic', 'jobs', 'topic jobs'],
  ['group', 'jobs', 'group jobs'],
  ['topic', 'dlq.jobs', 'ottla topic delete dlq.jobs'],
] as const)('the dead letters stay if the deletion of %s %s is denied', async (type, name, message) => {
  await startWithDenial('delete', type, name);

  await expect(settle(admin.queues.delete('jobs'))).rejects.toThrow(message);

  expect(await topicNames()).toContain('dlq.jobs');
});

test('delete names a topic that is hidden from the user, and one that the queue no longer uses', async () => {
  await startWithDenial('describe', 'topic', 'dlq.jobs');
  const { keptTopics } = await settle(admin.queues.delete('jobs', { validateOnly: true }));
  expect(keptTopics).toEqual([{ topic: 'dlq.jobs', reason: 'you may not see whether it exists' }]);
  await settle(admin.acls.delete([{}]));
  await settle(admin.deleteTopics(['jobs']));

  const deletion = await settle(admin.queues.delete('jobs'));

  expect(deletion.keptTopics).toEqual([{ topic: 'dlq.jobs', reason: 'the queue does not use it now' }]);
});

test('configs without a group, and a group without a topic, are leftovers', async () => {
  await start();
  for (const name of ['jobs', 'no-topic']) await settle(queueOf({}, name).add('job'));
  await settle(admin.deleteTopics(['no-topic']));
  await settle(admin.queues.pause('no-group'));

  const leftovers = await settle(admin.queues.leftovers());
  for (const group of leftovers) await settle(admin.queues.delete(group));

  expect([leftovers, await settle(admin.queues.leftovers())]).toEqual([['no-group', 'no-topic'], []]);
});

test.each([
  ['retention.ms', '1048576', '5000'],
  ['retention.ms', '1073741824', '5000'],
  ['retention.bytes', '1048576', '100000'],
])('doctor names a long delay, and requeue lets %s free segments of %s bytes', async (config, bytes, value) => {
  await start(1, { 'log.retention.check.interval.ms': '1000' });
  const queue = queueOf();
  const renewal = { customId: 'renewal', deduplicateFor: '366d' } as const;
  await settle(
    queue.addMany(
      [
        { data: 'plain', key: 'ada' },
        { data: 'with id', ...renewal },
      ],
      { delay: '365d' },
    ),
  );
  await setConfig('jobs', 'segment.bytes', bytes);
  await setConfig('jobs', config, value);
  const seen = collect(queue);
  for (let index = 0; index < 30; index += 1) await settle(queue.add('x'.repeat(100_000)));
  await advance(8_000);
  const waiting = async () =>
    (await settle(queue.listJobs('delayed'))).jobs.map(({ data, key, until }) => [data, key, until]);
  const before = await waiting();
  expect(queueRisks(await settle(queue.describe()))).toMatchObject([
    { found: expect.stringMatching(/keeps 3 MiB .* 0-0$/) },
  ]);

  expect(await settle(queue.requeue({ validateOnly: true }))).toEqual([{ id: '0-0' }, { id: '0-1' }]);
  expect(await settle(queue.requeue())).toEqual([
    { id: '0-0', newId: '0-32' },
    { id: '0-1', newId: '0-33' },
  ]);
  await advance(8_000);

  const [earliest] = await settle(admin.listOffsets([{ topic: 'jobs', partition: 0 }], 'earliest'));
  expect(earliest?.offset).toBeGreaterThan(20);
  expect([await waiting(), queueRisks(await settle(queue.describe()))]).toEqual([before, []]);
  await cluster.clock.jump(365 * 86_400_000);
  await advance(10_000);
  await settle(queue.add('duplicate', renewal));
  await advance(1_000);
  expect(seen.slice(30)).toEqual(['plain#1', 'with id#1']);
});

test('requeue keeps the order of a key, and gives no copies to another group', async () => {
  await start();
  const queue = queueOf();
  collect(queue);
  await settle(queue.addMany([{ data: 'first', delay: '365d' }, { data: 'second' }], { key: 'ada' }));
  await settle(queue.addMany(['a', 'b', 'c'].map((data) => ({ data }))));
  await setConfig('jobs', 'retention.ms', '1000');
  await advance(2_000);

  expect(await settle(queue.requeue())).toEqual([{ id: '0-0', keptBecause: expect.stringContaining('job 0-1') }]);
  await settle(admin.queues.create('audit', 'jobs'));
  await expect(settle(queue.requeue())).rejects.toThrow('another group');
});

/** The delayed job 0-0 with the key "ada" keeps expired records on disk. */
async function pinnedQueue(delay: '1m' | '365d'): Promise<Queue<string>> {
  await start(1, { 'transaction.state.log.num.partitions': '1' });
  const queue = queueOf();
  collect(queue);
  await settle(queue.addMany([{ data: 'first', key: 'ada', delay }, { data: 'a' }, { data: 'b' }, { data: 'c' }]));
  await setConfig('jobs', 'retention.ms', '1000');
  await advance(2_000);
  expect((await settle(queue.describe())).partitions[0]?.pinned?.jobId).toBe('0-0');
  return queue;
}

test('requeue refuses a compacted topic, until its policy is changed', async () => {
  const queue = await pinnedQueue('365d');
  await setConfig('jobs', 'cleanup.policy', 'compact,delete');
  await advance(1_000);

  await expect(settle(queue.requeue())).rejects.toThrow('"ottla config set topic jobs cleanup.policy=delete"');
  await setConfig('jobs', 'cleanup.policy', 'delete');
  await advance(1_000);

  expect(await settle(queue.requeue())).toEqual([{ id: '0-0', newId: '0-4' }]);
});

test('requeue stops after a refused batch, and writes nothing if the oldest job is at a limit', async () => {
  const queue = await pinnedQueue('1m');
  await settle(
    queue.addMany(
      Array.from({ length: 14 }, () => ({ data: 'soon' })),
      { delay: '1m' },
    ),
  );
  await settle(queue.add('often', { delay: '365d' }));
  const life = await settle(admin.queues.jobs('jobs', 'jobs').life());
  const producer = kept(new Producer(connection()));
  const dueMs = String(Math.ceil(nowMs()) + 1e9);
  const copies = Array.from({ length: 400 }, (_, index) => {
    const headers = { 'ottla-copy-of': `${jobIdOf(life, 0, 18 + index, true)} ${dueMs}`, 'ottla-deliver-at': dueMs };
    return producer.send({ topic: 'jobs', value: '"often"', headers });
  });
  await settle(Promise.all(copies));
  await settle(queue.addMany([{ data: 'next', delay: '365d' }, { data: 'd' }, { data: 'e' }, { data: 'f' }]));
  await advance(2_000);

  expect((await settle(queue.requeue())).slice(15)).toEqual([
    { id: '0-418', keptBecause: expect.stringContaining('dropped its copy') },
    { id: '0-419', keptBecause: expect.stringContaining('the jobs before it') },
  ]);
  await advance(60_000);
  for (const validateOnly of [true, false])
    await expect(settle(queue.requeue({ validateOnly }))).rejects.toThrow('(movesPerJobMax); cancel it');
  expect(await endOffset('jobs')).toBe(424);
  const described = await settle(queue.describe());
  const partitions = described.partitions.map((one) => ({ ...one, pinned: { ...one.pinned!, bytes: 2 ** 30 } }));
  expect(queueRisks({ ...described, partitions })[0]?.remedy).toContain('movesPerJobMax');

  await settle(queue.cancel('0-418'));
  expect(await settle(queue.requeue())).toEqual([{ id: '0-419', newId: '0-424' }]);
});

test('requeue reports a job that is due soon, and those above its limit', async () => {
  const queue = await pinnedQueue('1m');
  expect(await settle(queue.requeue())).toEqual([{ id: '0-0', keptBecause: expect.stringContaining('due soon') }]);
  await settle(queue.addMany([{ data: 'd' }, { data: 'e' }, { data: 'f' }], { delay: '1d' }));
  const parts = { jobs: admin.queues.jobs('jobs', 'jobs'), platform: cluster.clientPlatform };

  const found = await settle(oldJobs(parts, { partition: 0, endOffset: 7 }, true, 2));

  expect(found.slice(1)).toEqual([
    { id: '0-4' },
    { id: '0-5', keptBecause: expect.stringContaining('the 2 jobs from') },
  ]);
});

test('the leader completes or drops a move whose caller has exited, and ignores the copy in another topic', async () => {
  const queue = await pinnedQueue('365d');
  const other = queueOf({}, 'other');
  await settle(other.add('unrelated', { key: 'ada', delay: '365d' }));
  const life = await settle(admin.queues.jobs('jobs', 'jobs').life());
  const producer = kept(new Producer(connection()));
  const delayedAfterCopy = async (target: Queue<string>, offset: number, delayMs = 1e9): Promise<string[]> => {
    const dueMs = Math.ceil(nowMs()) + delayMs;
    const headers = {
      'ottla-copy-of': `${jobIdOf(life, 0, offset, true)} ${dueMs}`,
      'ottla-deliver-at': String(dueMs),
    };
    await settle(producer.send({ topic: target.name, key: 'ada', value: '"first"', headers }));
    return (await settle(target.listJobs('delayed'))).jobs.map(({ id }) => id);
  };

  expect(await delayedAfterCopy(other, 0)).toEqual(['0-0', '0-1']);
  expect(await delayedAfterCopy(queue, 0)).toEqual(['0-4']);
  expect(await settle(queue.cancel('0-4'))).toBe(true);
  expect(await delayedAfterCopy(queue, 4)).toEqual([]);
  // Sent again after its time, the record is a new job.
  await settle(queue.pause());
  await delayedAfterCopy(queue, 4, -1_000);
  expect((await settle(queue.counts())).ready).toBe(1);
});

test('a job that inherits the headers of a moved one is a new job', async () => {
  const queue = await pinnedQueue('365d');
  await settle(queue.requeue());
  const moved = await settle(admin.queues.jobs('jobs', 'jobs').get('0-4'));
  const headers = (moved?.record?.headers ?? []).map(
    ({ key, value }) => [key, key === 'ottla-deliver-at' ? String(Math.ceil(nowMs()) + 1e9) : value] as const,
  );

  await settle(kept(new Producer(connection())).send({ topic: 'jobs', value: '"next"', headers }));

  expect((await settle(queue.listJobs('delayed'))).jobs.map(({ data }) => data)).toEqual(['first', 'next']);
});

test('of two calls of requeue at once, one moves the job', async () => {
  const queue = await pinnedQueue('365d');

  const results = await settle(Promise.all([queue.requeue(), queue.requeue()]));

  expect(results.flat().flatMap(({ newId }) => newId ?? [])).toEqual(['0-4']);
  expect((await settle(queue.counts())).delayed).toBe(1);
});

test('requeue keeps the order of a key whose next job is hidden by an open transaction', async () => {
  const queue = await pinnedQueue('365d');
  const transaction = await settle(kept(new Producer({ ...connection(), transactionalId: 'app' })).beginTransaction());
  await settle(queue.add('unrelated', { transaction }));
  await settle(queue.add('second', { key: 'ada' }));

  await expect(settle(queue.requeue())).rejects.toThrow('no job of jobs was moved');
  await settle(transaction.commit());

  expect(await settle(queue.requeue())).toEqual([{ id: '0-0', keptBecause: expect.stringContaining('job 0-5') }]);
});

test('the options of a queue that waits for its first worker are no leftovers', async () => {
  await start();
  await settle(admin.createTopics([{ name: 'jobs' }]));
  await settle(queueOf({ attempts: 1 }).add('job'));
  await settle(admin.queues.pause('jobs'));

  expect(await settle(admin.queues.leftovers())).toEqual([]);
});
