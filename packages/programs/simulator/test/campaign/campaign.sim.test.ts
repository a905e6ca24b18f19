/** The campaign on fresh seeds. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { Campaign, type CampaignOptions, type Subject } from '../../src/campaign/campaign.ts';
import { SeedProcess } from '../../src/campaign/seed-process.ts';

interface Fake extends Pick<Subject, 'name' | 'startsAfterMs'> {
  readonly seedMs: number;
  readonly failing?: readonly number[];
}

/** Seeds count from 1. */
async function reportOf(fakes: readonly Fake[], options: Partial<CampaignOptions>): Promise<string> {
  let nowMs = 0;
  let lastSeed = 0;
  const subjects = fakes.map(
    ({ seedMs, failing = [], ...fake }): Subject => ({
      ...fake,
      commandOf: (seed) => `repeat ${seed}`,
      run: (seed) => {
        nowMs += seedMs;
        return Promise.resolve(failing.includes(seed) ? [{ invariant: `check-${seed % 2}`, message: 'lost' }] : []);
      },
    }),
  );
  const limits = { workers: 1, durationMs: Infinity, seedsMax: Infinity, ...options };
  const ports = { drawSeed: () => (lastSeed += 1), nowMs: () => nowMs, print: () => undefined };
  const campaign = new Campaign(subjects, { commit: 'abc', ...limits, ...ports });
  await campaign.run();
  return campaign.report();
}

test('each scenario gets the same time, and a very long seed starts only when its share is that large', async () => {
  const long = { name: 'long', seedMs: 60_000, startsAfterMs: 60_000 };
  const fakes = [{ name: 'quick', seedMs: 10 }, { name: 'slow', seedMs: 1000 }, long];

  expect(await reportOf(fakes, { durationMs: 20_000 })).toMatch(/quick +1000 seeds.*\nslow +10 seeds.*\nlong +0 seeds/);
  expect(await reportOf(fakes, { durationMs: 180_000 })).toMatch(/\nlong +1 seeds/);
});

test('it continues after failures, and groups them by check with the commit and the command', async () => {
  const report = await reportOf([{ name: 'a', seedMs: 1, failing: [1, 2, 3] }], { seedsMax: 5, workers: 2 });

  expect(report).toContain('a: check-1 (2)\n  at abc: repeat 1\n    lost\n  at abc: repeat 3\n');
  expect(report).toContain('a: check-0 (1)\n  at abc: repeat 2\n');
  expect(report).toMatch(/abc: 5 seeds in .*, 3 failed$/);
});

test('a process that crashes or hangs is a violation', async () => {
  const crashed = await new SeedProcess(['-e', 'throw new Error("broken")'], 'crash').result(60_000);
  const hung = await new SeedProcess(['-e', 'for (;;);'], 'crash').result(100);

  expect(crashed).toMatchObject([{ invariant: 'crash', message: expect.stringContaining('broken') }]);
  expect(hung).toMatchObject([{ invariant: 'hang' }]);
  expect(SeedProcess.running.size).toBe(0);
});

test('the command runs a real scenario, and rejects an unknown one', async () => {
  const run = async (only: string, ...more: string[]): Promise<readonly [unknown, string]> => {
    const main = fileURLToPath(new URL('../../dist/campaign/main.js', import.meta.url));
    const child = spawn(process.execPath, [main, '--only', only, '--seeds', '2', '--workers', '1', ...more]);
    const [[code], chunks] = await Promise.all([once(child, 'close'), child.stdout.toArray()]);
    return [code, chunks.join('')];
  };

  // The seeds are fresh, so their verdict must not decide this test.
  expect((await run('raft'))[1]).toMatch(/raft +2 seeds/);
  const refusal = [2, expect.stringContaining('usage: campaign')];
  expect([await run('nothing'), await run('raft', 'node'), await run('raft', '--minutes')]).toEqual([
    refusal,
    refusal,
    refusal,
  ]);
});

test('a worker that exits with 0 has not passed its seed', async () => {
  const worker = new SeedProcess(['--eval', "process.on('message', () => process.exit(0))"], 'crash');

  expect(await worker.result(60_000, { seed: 1 })).toMatchObject([{ invariant: 'crash' }]);
});
