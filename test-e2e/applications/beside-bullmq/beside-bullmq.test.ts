/** One test program runs on BullMQ with Redis and on `ottla/queue`. Both must have the outcome that each case states. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { expect } from 'vitest';
import { endWithUs, gatherOutput } from '../../support/node-process.ts';
import { freePort } from '../../support/ports.ts';
import { loadBullMq } from '../../support/programs/bullmq.ts';
import { type Found, findProgram } from '../../support/requirements.ts';
import { testWithNode } from '../../support/test.ts';
import { until } from '../../support/wait.ts';
import type { OpenQueue } from './adapter.ts';
import { bullMqAdapter } from './bullmq-adapter.ts';
import { differingCases } from './differing-cases.ts';
import { equalCases } from './equal-cases.ts';
import { lifecycleCases } from './lifecycle-cases.ts';
import { ottlaAdapter } from './ottla-adapter.ts';
import { type Case, waitMsMax } from './steps.ts';

const test = testWithNode().extend<{ bullMq: Found<OpenQueue> }>({
  bullMq: [
    async ({}, use) => {
      const program = await findProgram('redis-server', 'redis-server');
      if ('missing' in program) return use(program);
      const bullmq = await loadBullMq();
      const port = await freePort();
      const redis = spawn(program.found, ['--bind', '127.0.0.1', '--port', String(port), '--save', '']);
      endWithUs(redis);
      const printed = gatherOutput(redis);
      const ended = once(redis, 'close');
      try {
        await until('Redis accepts connections', () => printed().includes('Ready to accept connections'), waitMsMax);
        await use({ found: bullMqAdapter(bullmq, port) });
      } finally {
        redis.kill('SIGKILL');
        await ended;
      }
    },
    { scope: 'file' },
  ],
});

for (const [index, [name, one]] of Object.entries({ ...equalCases, ...differingCases, ...lifecycleCases }).entries())
  test(name, async ({ need, node, bullMq }) => {
    const theirs = await outcomeOf(one, need(bullMq), `case-${index}`);
    const ours = await outcomeOf(one, ottlaAdapter(node.bootstrap()), `case-${index}`);

    expect.soft(theirs, 'the outcome of BullMQ').toStrictEqual(one.outcomeOfBullMq ?? one.outcome);
    expect(ours, 'the outcome of Ottla').toStrictEqual(one.outcome);
  });

async function outcomeOf({ run, settings }: Case, open: OpenQueue, name: string): Promise<unknown> {
  const clients = [open(name, settings), open(name, settings)] as const;
  const outcome = await Promise.race([
    run(...clients).catch(String),
    setTimeout(2 * waitMsMax, 'no end', { ref: false }),
  ]);
  await Promise.all(clients.map((client) => client.close()));
  return outcome;
}
