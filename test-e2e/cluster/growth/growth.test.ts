/** The steps of docs/operations/cluster.md with the installed package, while kcat, the SDK and a queue are at work. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ottlaVersion } from '@ottla/base';
import type * as clientPackage from '@ottla/client';
import { expect } from 'vitest';
import { endWithUs, gatherOutput } from '../../support/node-process.ts';
import { runToEnd } from '../../support/processes.ts';
import { findKcat } from '../../support/requirements.ts';
import { expectExit } from '../../support/test.ts';
import { sleep } from '../../support/wait.ts';
import { unexpectedWarnings } from '../../support/warnings.ts';
import { type Site, test } from './machines.ts';

type Sdk = typeof clientPackage;

test('one node grows to three in three commands, and each machine is replaced in two', async ({ site, need }) => {
  need(await findKcat());
  const sdk = await install(site);
  const a = await site.machine('127.0.0.2');
  const b = await site.machine();
  const c = await site.machine();
  await a.start('--host', a.host);
  expect(a.output()).toContain('has created a new cluster');
  const load = await startLoad(site, sdk);
  await load.progress();

  await Promise.all([b, c].map((machine) => machine.start('--join', a.peer)));
  await site.expectVoters(a, b, c);
  expect.soft(unexpectedWarnings([a, b, c].map((machine) => machine.output()).join('\n'))).toEqual([]);

  const members = new Set([a, b, c]);
  for (const lost of [a, b, c]) {
    await load.progress();
    const id = await site.idOf(lost);
    await lost.destroy();
    members.delete(lost);
    const others = [...members].map(({ peer }) => peer).join();
    // One of the new machines gets the address of the lost one.
    const replacement = lost === b ? b : await site.machine();
    replacement.launch('--join', others);
    await replacement.logs(lost === b ? /members readmit/ : /Ottla is ready/);
    await site.ottla('cluster', ...(lost === b ? ['members', 'readmit', id] : ['remove', id, '--execute']));
    await site.expectVoters(...members.add(replacement));
  }

  await load.progress();
  const { values, ran } = await load.stop();
  for (const topic of ['by-kcat', 'by-sdk']) expect(await site.read(topic)).toEqual(values);
  expect(ran).toEqual(values);
  await site.ottla('doctor');
  console.log(`${values.size} records of each producer were read, and as many jobs ran`);
});

async function install(site: Site): Promise<Sdk> {
  const { folder } = site;
  writeFileSync(join(folder, 'package.json'), '{}');
  expectExit(await runToEnd(['npm', 'pack', '--ignore-scripts', '--silent', '--pack-destination', folder]));
  const flags = ['--prefer-offline', '--no-audit', '--no-fund'];
  expectExit(await runToEnd(['npm', 'install', ...flags, `./ottla-${ottlaVersion}.tgz`], { cwd: folder }));
  site.program = join(folder, 'node_modules/.bin/ottla');
  return (await import(pathToFileURL(join(folder, 'node_modules/ottla/dist/client.js')).href)) as Sdk;
}

/** The clients list the first three machines, as the guide says, and all topics have the defaults. No write may fail. */
async function startLoad(site: Site, { connect }: Sdk) {
  const client = await connect({ bootstrapServers: site.servers('grpc', site.machines) });
  const queue = await client.queue<string>('jobs');
  const values = new Set<string>();
  const ran = new Set<string>();
  queue.work(({ data }) => void ran.add(data));
  const producer = await client.producer();
  const kcat = spawn('kcat', ['-P', '-E', '-b', site.servers('kafka', site.machines), '-t', 'by-kcat']);
  endWithUs(kcat);
  const output = gatherOutput(kcat);
  const stopping = new AbortController();
  const writing = (async () => {
    while (!stopping.signal.aborted) {
      // kcat reads its input in blocks of 1 KiB.
      const value = String(values.size).padEnd(200, '.');
      kcat.stdin.write(`${value}\n`);
      await Promise.all([producer.send({ topic: 'by-sdk', value }), queue.add(value), sleep(20)]);
      values.add(value);
    }
  })();
  return {
    progress: () => Promise.race([writing, expect.poll(() => ran.size).toBeGreaterThan(values.size + 50)]),
    stop: async () => {
      stopping.abort();
      await writing;
      kcat.stdin.end();
      expect((await once(kcat, 'close'))[0], output()).toBe(0);
      await expect.poll(() => ran.size).toBe(values.size);
      await client.close();
      return { values, ran };
    },
  };
}
