/** When the worker polls a source, and how soon and how often it commits. The clock is virtual. */
import { wait } from '@ottla/base';
import { platformOf } from '@ottla/client-core';
import { defineSource } from '@ottla/connect';
import { startCluster } from '@ottla/node';
import { expect, test } from 'vitest';
import { pipelineOf } from '../src/config/pipeline.ts';
import { createRuntime } from '../src/runtime.ts';
import { runSource } from '../src/tasks/source-run.ts';
import { TaskRun } from '../src/tasks/task-run.ts';

const nothing = (): void => undefined;
const events = { running: nothing, moved: nothing, skipped: nothing, usesTopic: nothing, warned: nothing };

/** Runs a source for a second after its warm-up. Each poll waits `waitMs`, and then returns `count` records. */
async function observe(waitMs: number, count: number) {
  const pollTimes: number[] = [];
  const commits: { readonly atMs: number; readonly delayMs: number }[] = [];
  const plugin = defineSource({
    name: 'paced',
    doc: 'Waits in each poll.',
    settings: {},
    start: (_config, { clock, sleep }) => ({
      poll: async () => {
        pollTimes.push(clock.monotonicMs());
        if (waitMs > 0) await sleep(waitMs);
        if (count === 0) return { records: [] };
        const readMs = clock.monotonicMs();
        return {
          records: Array.from({ length: count }, (_, value) => ({ topic: 'numbers', value })),
          committed: () => void commits.push({ atMs: clock.monotonicMs(), delayMs: clock.monotonicMs() - readMs }),
        };
      },
    }),
  });
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual' });
  const client = await cluster.clock.settle(cluster.connect());
  const runtime = createRuntime({ client: { client }, plugins: [plugin] });
  const pipeline = pipelineOf({ name: 'paced', 'connector.class': 'paced' }, runtime);
  const stop = new AbortController();
  const run = new TaskRun({ runtime, pipeline, task: 0, stopping: stop.signal, events });
  const { clock, timers } = platformOf(runtime.client);
  Object.assign(run.context, { clock, timers, sleep: (delayMs: number) => wait(timers, delayMs, run.context.signal) });
  const running = run.perform(() => runSource(run, plugin));
  await cluster.clock.advance(2_000);
  pollTimes.length = 0;
  commits.length = 0;
  await cluster.clock.advance(1_000);
  const seen = {
    polls: pollTimes.length,
    transactions: new Set(commits.map(({ atMs }) => atMs)).size,
    delayMsMax: Math.max(...commits.map(({ delayMs }) => delayMs)),
  };
  stop.abort();
  await cluster.clock.settle(running.finally(() => runtime.close()));
  return seen;
}

test('an idle source is polled 50 times a second at most, and the wait inside its poll counts as the pause', async () => {
  expect(await observe(0, 0)).toMatchObject({ polls: 50, transactions: 0 });
  expect(await observe(25, 0)).toMatchObject({ polls: 40, transactions: 0 });
});

test('each of 100 changes a second is committed before the next one', async () => {
  const { transactions, delayMsMax } = await observe(10, 1);

  expect(transactions).toBeGreaterThanOrEqual(99);
  expect(delayMsMax).toBeLessThan(10);
});

test('1,000 changes a second share 40 transactions', async () => {
  const { polls, transactions } = await observe(2, 2);

  expect(polls).toBeGreaterThanOrEqual(499);
  expect(transactions).toBeLessThanOrEqual(41);
});
