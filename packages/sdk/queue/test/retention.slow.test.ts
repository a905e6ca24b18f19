/** Jobs and dead letters on topics that the queue has not created, or that are created again. */
import { queueRisks } from '@ottla/admin';
import { afterEach, expect, test } from 'vitest';
import { type Job, type Queue, RejectJobError, RetryLaterError } from '../src/index.ts';
import { admin, advance, cluster, collect, nowMs, queueOf, setConfig, settle, start, stop } from './virtual-queues.ts';

const dayMs = 86_400_000;
const remediesOf = async (queue: Queue<string>) =>
  queueRisks(await settle(queue.describe())).map(({ remedy }) => remedy);

async function passDays(days: number): Promise<void> {
  await cluster.clock.jump(days * dayMs);
  await advance(11 * 60_000);
}

function handle({ data, timestamp }: Job<string>): void {
  if (data === 'bad') throw new RejectJobError('no');
  if (nowMs() < timestamp + dayMs) throw new RetryLaterError('30d');
}

afterEach(stop);

test.each([
  [['jobs'], {}],
  [['jobs', 'dlq.jobs'], {}],
  [['jobs', 'dlq.jobs'], { 'retention.bytes': '-1' }],
])('a postponed job and a dead letter outlast the default retention of %j with %j', async (names, more) => {
  await start();
  await settle(
    admin.createTopics(
      names.map((name) => ({ name, configs: { 'errors.deadletterqueue.group.enable': 'true', ...more } })),
    ),
  );
  const queue = queueOf();
  await settle(queue.addMany([{ data: 'later' }, { data: 'bad' }]));
  const seen = collect(queue, handle);
  await advance(2_000);

  await passDays(16);
  await passDays(15);

  expect(seen).toEqual(['later#1', 'bad#1', 'later#1']);
  expect(await settle(admin.listOffsets([{ topic: 'dlq.jobs', partition: 0 }], 'earliest'))).toMatchObject([
    { offset: 0 },
  ]);
  expect(await remediesOf(queue)).toEqual([]);
});

test('a chosen retention stays, the worker and doctor name the risk, and their advice saves the job', async () => {
  await start();
  await settle(admin.createTopics([{ name: 'jobs', configs: { 'retention.ms': String(7 * dayMs) } }]));
  const queue = queueOf({ keepResults: '7d' });
  const id = await settle(queue.add('later'));
  expect(await settle(queue.getJob(id))).toMatchObject({ state: 'ready' });
  expect(await remediesOf(queue)).toEqual([]);
  const errors: string[] = [];
  queue.work(handle, { onError: (error) => errors.push(String(error)) });
  await advance(2_000);
  await settle(
    admin.alterConfigs({ type: 'topic', name: 'dlq.jobs' }, [{ name: 'retention.ms', operation: 'delete' }]),
  );

  const advice: unknown = expect.stringContaining('topic jobs retention.keep.unfinished=true');
  expect(errors).toEqual([advice]);
  expect(await remediesOf(queue)).toEqual([advice, expect.stringContaining('topic dlq.jobs retention.ms=-1')]);
  await setConfig('jobs', 'retention.keep.unfinished', 'true');
  await setConfig('dlq.jobs', 'retention.ms', '-1');
  expect(await remediesOf(queue)).toEqual([]);
  await passDays(16);
  await passDays(15);

  expect(await settle(queue.getJob(id))).toMatchObject({ state: 'completed' });
});

test.each([false, true])(
  'after a topic is created again, no wait and no id gets another job (uniqueIds: %s)',
  async (uniqueIds) => {
    await start();
    const old = await settle(queueOf({ keepResults: '1h', uniqueIds }).add('ada'));
    const waiting = queueOf().result('0-0').catch(String);
    await advance(1_000);

    await settle(admin.deleteTopics(['jobs']));
    const queue = queueOf({ uniqueIds });
    const id = await settle(queue.add('bob'));
    expect(await settle(queue.cancel(old))).toBe(false);
    collect(queue, (job) => job.id);

    expect(await settle(queue.result(id))).toBe(id);
    await expect(settle(queue.result(old))).rejects.toThrow('created again');
    expect(await settle(waiting)).toContain('created again');
  },
);
