/** Signals, steps and children on three nodes, while the leader of a queue or of its journal fails. */
import { afterEach, expect, test } from 'vitest';
import type { StepJob, StepQueue } from '../../src/index.ts';
import { admin, cluster, nowMs, queueOf, settle, sleep, stop } from '../virtual-queues.ts';
import { range, startWithSteps, stepQueueOf } from './step-queues.ts';

const runCount = 30;
const childCount = 2;
const faultAtMs = 300;
/** Longer than the session of a node and the lock of a job. */
const outageMs = 15_000;
const options = { partitions: 1, lockDuration: '5s' } as const;

/** Each lasts until its result is called. */
const faults: Record<string, (node: number) => Promise<() => unknown> | (() => unknown)> = {
  killed: (node) => cluster.kill(node).then(() => () => cluster.restart(node)),
  frozen: (node) => {
    cluster.pause(node);
    return () => cluster.resume(node);
  },
  'cut off': (node) => {
    cluster.partition([node]);
    return () => cluster.heal();
  },
};

const cases = ['runs.steps', 'runs', 'children']
  .flatMap((topic) => Object.keys(faults).map((fault) => ({ topic, fault })))
  .map((one, index) => ({ ...one, seed: index + 1 }));

const sleepUpTo = (ms: number): Promise<void> => sleep(cluster.clientPlatform.randomness.uint32() % ms);

afterEach(stop);

test.each(cases)(
  'signals race a failover: the leader of $topic is $fault, seed $seed',
  async ({ topic, fault, seed }) => {
    await startWithSteps(3, {}, seed);
    const workers = new Workers();
    const queue = stepQueueOf<number>(options);
    const ids = await settle(
      queue.addMany(
        range(runCount).map((data) => ({ data })),
        { ids: true },
      ),
    );
    const waitsMs: number[] = [];
    const finish = async (id: string, run: number): Promise<unknown> => {
      for (const name of ['first', 'second']) {
        await sleepUpTo(1.5 * faultAtMs);
        waitsMs.push(await signalUntilStored(queue, id, `${name} of ${run}`));
      }
      // A job that has missed its wake-up checks only after an hour.
      return queue.result(id, { timeout: '2m' });
    };
    await settle(workers.start(queue, ids));

    const [results] = await settle(Promise.all([Promise.all(ids.map(finish)), disturb(topic, fault)]));

    expect(results).toEqual(
      range(runCount).map((run) => ({
        signals: [`first of ${run}`, `second of ${run}`, 'none'],
        children: range(childCount).map((child) => `child ${child} of ${run}`),
      })),
    );
    expect(workers.repeatedSteps).toEqual([]);
    expect(workers.children.size).toBe(runCount * childCount);
    expect([...workers.children].filter(([, jobIds]) => jobIds.size > 1)).toEqual([]);
    if (topic !== 'children') expect(Math.max(...waitsMs), 'a signal has met the failover').toBeGreaterThan(100);
  },
);

/** Two workers for the runs, and one for their children. */
class Workers {
  /** The steps that have begun again, or have had another result, after a handler had got theirs. */
  readonly repeatedSteps: string[] = [];
  /** The ids of the jobs with the data of each child. */
  readonly children = new Map<string, Set<string>>();
  readonly #stored = new Map<string, number>();
  #executions = 0;

  /** Resolves when the last run waits for its first signal. */
  async start(queue: StepQueue<number>, ids: readonly string[]): Promise<void> {
    const children = queueOf({ partitions: 1, lockDuration: 5_000 }, 'children');
    const settings = { concurrency: runCount / 2, onError: () => undefined };
    await children.addMany([]);
    children.work(({ id, data }) => {
      this.children.set(data, (this.children.get(data) ?? new Set<string>()).add(id));
      return data;
    }, settings);
    for (const _ of range(2))
      stepQueueOf<number>(options).work(async (job) => {
        await this.#step(job, 'before');
        const first = await job.waitFor('first', { signals: ['go'] });
        await this.#step(job, 'between');
        const jobs = range(childCount).map((child) => ({ data: `child ${child} of ${job.data}` }));
        const [outcomes, second] = await Promise.all([
          job.children('children', children, jobs),
          job.waitFor('second', { signals: ['go'] }),
        ]);
        await this.#step(job, 'after');
        // A signal that its sender has repeated must not count twice.
        const third = await job.waitFor('third', { signals: ['go'], timeout: '1s' });
        return { signals: [first.value, second.value, third?.value ?? 'none'], children: outcomes };
      }, settings);
    while ((await queue.getJob(ids.at(-1) ?? ''))?.waitsInSteps === undefined) await sleep(50);
  }

  async #step(job: StepJob<number>, name: string): Promise<void> {
    const step = `${name} of ${job.data}`;
    const execution = await job.step(name, async () => {
      if (this.#stored.has(step)) this.repeatedSteps.push(step);
      await sleepUpTo(50);
      return this.#executions++;
    });
    if ((this.#stored.get(step) ?? execution) !== execution) this.repeatedSteps.push(step);
    this.#stored.set(step, execution);
  }
}

/** Repeats the call after an error, as a webhook would. Resolves with the milliseconds that it took. */
async function signalUntilStored(queue: StepQueue<number>, jobId: string, value: string): Promise<number> {
  const startMs = nowMs();
  while ((await queue.signal(jobId, 'go', value, { id: value }).catch(() => 'failed')) === 'failed') await sleep(200);
  return nowMs() - startMs;
}

async function disturb(topic: string, fault: string): Promise<void> {
  const [described] = await admin.describeTopics([topic]);
  await sleep(faultAtMs);
  const end = await faults[fault]?.(Number(described?.partitions[0]?.leaderId) - 1);
  await sleep(outageMs);
  await end?.();
}
