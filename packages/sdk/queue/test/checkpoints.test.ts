import { WorkVerdict } from '@ottla/rpc';
import { afterEach, expect, test } from 'vitest';
import { type Job, type Queue, RetryLaterError } from '../src/index.ts';
import { cutting, has } from './cut-streams.ts';
import { advance, cluster, collect, queueOf, settle, sleep, start, stop } from './virtual-queues.ts';

const forever = (): Promise<void> => new Promise(() => undefined);

afterEach(stop);

/** Resolves with the next job, whose handler never ends. */
function hold(queue: Queue<string>): Promise<Job<string>> {
  return settle(
    new Promise((resolve) => {
      collect(queue, (job) => {
        resolve(job);
        return forever();
      });
    }),
  );
}

test('a checkpoint outlasts a failure, a postponement and a redrive', async () => {
  await start();
  const queue = queueOf({ attempts: 2 });
  const id = await settle(queue.add('job'));
  const read: unknown[] = [];

  collect(queue, async (job) => {
    await job.saveCheckpoint({ step: read.push(job.checkpoint) });
    if (read.length < 4) throw read.length === 1 ? new RetryLaterError(100) : new Error('broken');
  });
  await advance(3_000);
  expect(await settle(queue.getJob(id))).toMatchObject({ state: 'dead', checkpoint: { step: 3 } });
  await settle(queue.redrive(id));
  await advance(1_000);

  expect(read).toEqual([undefined, { step: 1 }, { step: 2 }, { step: 3 }]);
});

test('a checkpoint outlasts its worker and its node, and a worker without the lock saves none', async () => {
  await start();
  let isCutOff = false;
  const queue = queueOf({ lockDuration: '2s', ...cutting(() => isCutOff) });
  await settle(queue.add('job'));
  const first = await hold(queue);
  await settle(first.saveCheckpoint('é'.repeat(65_000)));

  isCutOff = true;
  await expect(settle(first.saveCheckpoint('unsent'))).rejects.toMatchObject({ outcome: 'unknown' });
  await expect(first.saveCheckpoint('late')).rejects.toThrow('lost its lock');
  await cluster.kill(0);
  await cluster.restart(0);

  expect((await hold(queueOf())).checkpoint).toBe('é'.repeat(65_000));
});

test.each([1, 2, 3])('the last of several checkpoints wins, if message %i is lost', async (lost) => {
  await start();
  let messages = 0;
  const queue = queueOf(cutting((one) => has(WorkVerdict.checkpoint)(one) && ++messages === lost));
  await settle(queue.add('job'));
  const read: unknown[] = [];

  collect(queue, async (job) => {
    if (job.attempt > 1) return read.push(job.checkpoint);
    await Promise.all([1, 2, 3].map((step) => sleep(step * 5).then(() => job.saveCheckpoint(step))));
    read.push(job.checkpoint);
    throw new Error('broken');
  });
  await advance(5_000);

  expect(read).toEqual([3, 3]);
});

test.each([
  { step: 1, state: 'completed' },
  { step: 0, state: 'dead' },
])('a job that outlasts untilEmpty and advances by $step ends as $state', async ({ step, state }) => {
  await start();
  const queue = queueOf({ attempts: 2, backoff: { delay: 0 }, keepResults: '1h' });
  const id = await settle(queue.add('long'));
  const handler = async (job: Job<string>): Promise<void> => {
    for (let done = Number(job.checkpoint ?? 0); done < 12; done += step) {
      await sleep(1_000);
      await job.saveCheckpoint(done + step);
    }
  };

  for (let invocation = 0; invocation < 5; invocation += 1)
    await settle(queue.work(handler).untilEmpty({ timeLimit: '5s' }));

  expect(await settle(queue.getJob(id))).toMatchObject({ state });
});

test('a value that is too long or no JSON is rejected, and the saved one stays', async () => {
  await start();
  const queue = queueOf();
  await settle(queue.add('job'));
  const job = await hold(queue);
  await settle(job.saveCheckpoint(1));

  await expect(job.saveCheckpoint('x'.repeat(65_536))).rejects.toThrow('the limit is 65536');
  await expect(job.saveCheckpoint(Number.NaN)).rejects.toThrow('the checkpoint of the job is not kept');

  expect(job.checkpoint).toBe(1);
});

test('a full partition refuses checkpoints until its dead jobs are removed', async () => {
  await start();
  const queue = queueOf({ attempts: 1, partitions: 1 });
  const save = (job: Job<string>): Promise<void> => job.saveCheckpoint('x'.repeat(65_000));
  await settle(queue.addMany(Array.from({ length: 128 }, () => ({ data: 'dead' }))));
  const worker = queue.work((job) => save(job).then(() => Promise.reject(new Error('broken'))), { concurrency: 20 });
  await settle(worker.untilEmpty());
  await settle(queue.add('job'));
  const job = await hold(queue);

  await expect(settle(save(job))).rejects.toThrow('remove dead jobs');
  await settle(queue.removeDead());
  await settle(save(job));
});
