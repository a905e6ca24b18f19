/** Very many jobs with steps sleep in one partition, which has room for the checkpoints of only a part of them. */
import { Admin } from '@ottla/admin';
import { defaultClientPlatform } from '@ottla/client-core';
import { StepQueue } from '@ottla/queue';
import { expect } from 'vitest';
import type { SingleNode } from '../../support/cluster/single-node.ts';
import { sized } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { until } from '../../support/wait.ts';

const jobsPerCall = 5_000;
/** All runs must begin their sleep within it. Then the clock of the worker skips it, and the jobs are promoted. */
const sleepMs = 1_800_000;

test('very many runs sleep at once, outlast a crash of the node, and then finish', async ({ startNode }) => {
  const count = sized(200_000, 10_000);
  const node = await startNode({ env: { NODE_OPTIONS: '--max-old-space-size=256' } });
  let skippedMs = 0;
  const real = defaultClientPlatform();
  const clock = { ...real.clock, wallMs: () => real.clock.wallMs() + skippedMs };
  const platform = { ...real, clock };
  await using runs = new StepQueue<number>('runs', { bootstrapServers: node.bootstrap(), partitions: 1, platform });
  // How often each step of each run has begun.
  const before = new Uint8Array(count);
  const after = new Uint8Array(count);
  const problems: string[] = [];
  const untilAsleep = async (sleeping: number, sinceMs: number): Promise<string> => {
    const isReached = async (): Promise<boolean> => {
      expect(problems.slice(0, 5)).toEqual([]);
      const counts = await runs.describe().catch(() => undefined);
      return counts?.delayed === sleeping && counts.ready + counts.active + counts.dead === 0;
    };
    await until(`${sleeping} runs sleep, and all others have finished`, isReached, sleepMs / 2);
    return `${((performance.now() - sinceMs) / 1_000).toFixed(1)} s: ${await memoryOf(node)}`;
  };
  runs.work(
    async (job) => {
      const run = job.data;
      const stored = await job.step('before', () => {
        before[run]! += 1;
        return run;
      });
      await job.sleep('nap', sleepMs);
      await job.step('after', () => void (after[run]! += 1));
      if (stored !== run || skippedMs === 0) problems.push(`run ${run} is early, or has got the result of ${stored}`);
    },
    { concurrency: 500, onError: (error, job) => job && problems.push(String(error)) },
  );

  const addedMs = performance.now();
  for (let added = 0; added < count; added += jobsPerCall) {
    const length = Math.min(jobsPerCall, count - added);
    await runs.addMany(Array.from({ length }, (_, index) => ({ data: added + index })));
  }
  console.log(`${count} runs sleep after ${await untilAsleep(count, addedMs)}`);

  await node.kill();
  const killedMs = performance.now();
  await node.start();
  console.log(`the killed node knows all of them after ${await untilAsleep(count, killedMs)}`);

  skippedMs = sleepMs;
  const wokenMs = performance.now();
  // The node's clock has not moved. This call wakes all jobs at once, as its timers would; the queue's own `promote` reads each journal.
  await using admin = new Admin({ bootstrapServers: node.bootstrap() });
  expect(await admin.queues.jobs('runs', 'runs').promote({ state: 'delayed' })).toBe(count);
  console.log(`all have finished after ${await untilAsleep(0, wokenMs)}`);
  expect([before, after].map((step) => step.filter((times) => times === 1).length)).toEqual([count, count]);
});

async function memoryOf(node: SingleNode): Promise<string> {
  const metrics = await (await fetch(`http://${node.at('http')}/metrics`)).text();
  const queueBytes = Number(/^ottla_queue_memory_bytes (\S+)$/m.exec(metrics)?.[1]);
  const sizes = [queueBytes, node.process.residentBytes(), process.memoryUsage.rss()];
  const [queues, resident, worker] = sizes.map((bytes) => Math.round(bytes / 2 ** 20));
  return `the node has ${resident} MiB resident with ${queues} MiB for queues, and the worker ${worker} MiB`;
}
