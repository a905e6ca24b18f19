/** A worker stops before each of its writes in turn, and another one takes over. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Queue, StepQueue, type StepQueueOptions } from '../../src/index.ts';
import { advance, connection, settle, sleep, stop } from '../virtual-queues.ts';
import { FrozenProcess } from './frozen-process.ts';
import { startWithSteps, stepQueueOf } from './step-queues.ts';

beforeEach(() => startWithSteps(1, { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000' }));
afterEach(stop);

const options: StepQueueOptions = { attempts: 1, lockDuration: '1s', keep: { completed: '1h' } };

class Application {
  /** The steps that have run although the journal had their results. */
  readonly repeated: string[] = [];
  readonly childIds = new Set<string>();
  readonly queue = stepQueueOf(options);

  /** Starts the workers of one process, and returns the function that closes them. */
  start(process?: FrozenProcess): () => Promise<unknown> {
    const common = { ...connection(), ...(process && { platform: process.platform }) };
    const runs = new StepQueue<string>('runs', { ...common, ...options });
    const parts = new Queue<string>('parts', { ...common, lockDuration: '1s', maxStalls: 5 });
    const quiet = { onError: (): void => undefined };
    parts.work((job) => this.childIds.add(job.id) && job.data, quiet);
    runs.work(async (job) => {
      const step = (name: string, failures = 0): Promise<string> =>
        job.step(name, ({ attempt }) => this.#runStep(job.id, name, attempt <= failures), { backoff: { delay: 50 } });
      return [
        await step('charge'),
        await step('flaky', 1),
        (await job.waitFor('approved')).value,
        await job.children('parts', parts, [{ data: 'x' }, { data: 'y' }]),
        await job.sleep('nap', 50).then(() => step('ship')),
      ];
    }, quiet);
    return () => Promise.all([runs.close(0), parts.close(0)]);
  }

  async #runStep(id: string, name: string, fails: boolean): Promise<string> {
    const steps = (await this.queue.getJob(id))?.steps ?? [];
    if (steps.some((step) => step.name === name && step.state === 'completed')) this.repeated.push(`${name} of ${id}`);
    if (fails) throw new Error('busy');
    return name;
  }

  async run(): Promise<unknown> {
    const id = await this.queue.add('');
    await sleep(300);
    await this.queue.signal(id, 'approved', 'yes');
    return this.queue.result(id, { timeout: '2m' });
  }
}

test.each([
  ['is killed', undefined],
  ['pauses until its job has ended', 'end'],
  ['pauses until another worker has the job', 2_200],
] as const)('no run is lost, no stored step repeated and no child added twice if a worker %s', async (_, pause) => {
  const application = new Application();
  const stops: string[] = [];
  for (let writes = 0; ; writes += 1) {
    const process = new FrozenProcess(writes);
    const closers = [application.start(process)];
    let isOver = false as boolean;
    const takeOver = async (): Promise<void> => {
      while (!isOver && process.stoppedAt === undefined) await sleep(20);
      if (isOver) return;
      closers.push(application.start());
      if (typeof pause === 'number') await sleep(pause).then(() => process.continue());
    };

    const [result] = await settle(Promise.all([application.run().finally(() => (isOver = true)), takeOver()]));
    await advance(200);
    const { stoppedAt } = process;
    const isDead = pause === undefined && stoppedAt !== undefined;
    if (!isDead) process.continue();
    await advance(200);
    await settle(Promise.all(closers.slice(isDead ? 1 : 0).map((close) => close())));

    expect(result, `before write ${writes}`).toEqual(['charge', 'flaky', 'yes', ['x', 'y'], 'ship']);
    expect([application.repeated, application.childIds.size]).toEqual([[], 2 * (writes + 1)]);
    if (stoppedAt === undefined) break;
    stops.push(stoppedAt);
  }
  expect(stops.length).toBeGreaterThan(30);
  expect(stops).toEqual(expect.arrayContaining(['Work', 'AppendToKeys', 'Transact', 'Produce', 'ChangeJob']));
});

test('a step with one attempt that fails starts once, before whichever write its worker is killed', async () => {
  const queue = stepQueueOf(options);
  const starts: string[] = [];
  const work = (process?: FrozenProcess) =>
    new StepQueue<string>('runs', { ...connection(), ...options, ...(process && { platform: process.platform }) }).work(
      (job) => job.step('post', () => Promise.reject(new Error(`failure ${starts.push(job.id)}`)), { attempts: 1 }),
      { onError: () => undefined },
    );
  for (let writes = 0, isKilled = true; isKilled; writes += 1) {
    const process = new FrozenProcess(writes);
    work(process);
    const id = await settle(queue.add(''));
    await advance(1_000);
    isKilled = process.stoppedAt !== undefined;
    process.kill();

    const worker = work();
    await expect(settle(queue.result(id, { timeout: '1m' }))).rejects.toThrow('step post has failed');
    await settle(worker.close());
  }

  expect(starts).toEqual([...new Set(starts)]);
  expect(starts.length).toBeGreaterThan(2);
});
