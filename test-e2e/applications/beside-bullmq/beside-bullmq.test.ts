/** One test program runs on BullMQ with Redis and on `ottla/queue`. Both must have the outcome that each case states. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { runInThisContext } from 'node:vm';
import { Queue } from '@ottla/queue';
import { expect, onTestFinished } from 'vitest';
import { guideBlocks } from '../../support/guide-blocks.ts';
import { endWithUs, gatherOutput } from '../../support/node-process.ts';
import { freePort } from '../../support/ports.ts';
import { installBullMq, loadBullMq } from '../../support/programs/bullmq.ts';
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

const test = testWithNode().extend<{ redisPort: Found<number> }>({
  redisPort: [
    async ({}, use) => {
      const program = await findProgram('redis-server', 'redis-server');
      if ('missing' in program) return use(program);
      const port = await freePort();
      const redis = spawn(program.found, ['--bind', '127.0.0.1', '--port', String(port), '--save', '']);
      endWithUs(redis);
      const printed = gatherOutput(redis);
      const ended = once(redis, 'close');
      try {
        await until('Redis accepts connections', () => printed().includes('Ready to accept connections'), waitMsMax);
        await use({ found: port });
      } finally {
        redis.kill('SIGKILL');
        await ended;
      }
    },
    { scope: 'file' },
  ],
});

for (const [index, [name, one]] of Object.entries({ ...equalCases, ...differingCases, ...lifecycleCases }).entries())
  test(name, async ({ need, node, redisPort }) => {
    const port = need(redisPort);
    const theirs = await outcomeOf(one, bullMqAdapter(await loadBullMq(), port), `case-${index}`);
    const ours = await outcomeOf(one, ottlaAdapter(node.bootstrap()), `case-${index}`);

    expect.soft(theirs, 'the outcome of BullMQ').toStrictEqual(one.outcomeOfBullMq ?? one.outcome);
    expect(ours, 'the outcome of Ottla').toStrictEqual(one.outcome);
  });

test('the loop of the guide moves the remaining jobs, with their order and due time', async ({
  need,
  node,
  redisPort,
}) => {
  const port = need(redisPort);
  const old = bullMqAdapter(await loadBullMq(), port)('mail');
  onTestFinished(async () => {
    await old.close();
  });
  const mail = new Queue<string>('mail', { bootstrapServers: node.bootstrap() });
  onTestFinished(() => mail.close());
  for (const data of ['first', 'second', 'third']) await old.add(data);
  await old.add('prioritized', { priority: 'low' });
  const delayed = await old.get(await old.add('tomorrow', { delay: 86_400_000 }));

  const loop = guideBlocks('from-bullmq.md', 'js').find((block) => block.includes('getJobs')) ?? '';
  const body = loop
    .replace(/^import (.*) from (.*);$/gm, 'const $1 = require($2);')
    .replace('6379', String(port))
    .replace('localhost', '127.0.0.1');
  const run = runInThisContext(`async (require, mail) => { ${body} }`);
  await run(createRequire(join(await installBullMq(), 'package.json')), mail);

  const { jobs: ready } = await mail.listJobs('ready');
  const { jobs: waiting } = await mail.listJobs('delayed');
  expect(ready.map(({ data }) => data)).toEqual(['first', 'second', 'third', 'prioritized']);
  expect(waiting.map(({ data, until }) => [data, until?.getTime()])).toEqual([['tomorrow', delayed?.dueMs]]);
  expect([...(await old.list('ready')), ...(await old.list('delayed'))]).toEqual([]);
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
