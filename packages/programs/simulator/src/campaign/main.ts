/** `npm run campaign`: all scenarios and generated tests on fresh seeds. It runs in the root of the repository. */
import { execFileSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { campaignHangMs, campaignProgressMs, campaignSeedsPerProcess, scaleSeedMs } from '../limits.ts';
import { scenarios } from '../scenarios/scenarios.ts';
import { Campaign, type Subject } from './campaign.ts';
import { SeedProcess } from './seed-process.ts';

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const git = (...flags: string[]): string => execFileSync('git', flags, { encoding: 'utf8' }).trim();
const workerFlags = ['--max-semi-space-size=64', fileURLToPath(new URL('worker.js', import.meta.url))];
const processes: { readonly child: SeedProcess; seeds: number }[] = [];

const scenarioSubject = (name: string): Subject => ({
  name,
  commandOf: (seed) => `npm run simulate -- --scenario ${name} --seed ${seed} --trace`,
  run: (seed, worker) => {
    let own = processes[worker];
    if (own?.seeds === campaignSeedsPerProcess) own.child.kill();
    if (own === undefined || !SeedProcess.running.has(own.child))
      own = processes[worker] = { child: new SeedProcess(workerFlags, 'crash'), seeds: 0 };
    own.seeds += 1;
    return own.child.result(campaignHangMs, { name, seed });
  },
});

/** 100 nodes share one heap. Without the last flag, V8 collects all of it again and again. */
const scaleFlags = (seed: number): string[] => [
  ...['--max-old-space-size=8192', '--max-semi-space-size=256', '--external-memory-accounted-in-global-limit'],
  ...['packages/programs/simulator/dist/main.js', '--scenario', 'scale', '--seed', String(seed)],
];
const scale: Subject = {
  name: 'scale',
  startsAfterMs: scaleSeedMs,
  commandOf: (seed) => `node ${scaleFlags(seed).join(' ')}`,
  run: (seed) => new SeedProcess(scaleFlags(seed), 'run').result(12 * scaleSeedMs),
};

/** The test files that draw random cases, found by the helpers that they use. The seed selects the file, and then its cases. */
const files = git('grep', '-lE', "withSeeds|seedsOfRun|'fast-check'", '--', 'packages/*.test.ts').split('\n');
const fileOf = (seed: number): string => files[seed % files.length] ?? '';
const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--mode=built', '--maxWorkers=1', '--bail=1'];
const testSubject = (name: string, fileFor: (seed: number) => string): Subject => ({
  name,
  commandOf: (seed) => `OTTLA_SEED=${seed} npm run test:all -- ${fileFor(seed)}`,
  run: (seed) =>
    new SeedProcess([...vitest, fileFor(seed)], fileFor(seed), { OTTLA_SEED: `${seed}` }).result(campaignHangMs),
});

const all = [
  ...scenarios.map(({ name }) => (name === 'scale' ? scale : scenarioSubject(name))),
  testSubject('tests', fileOf),
  testSubject('joins', () => 'packages/sdk/streams/test/drawn-joins'),
  testSubject('workflows', () => 'packages/sdk/queue/test/steps/generated-runs.search.test.ts'),
];
const text = { type: 'string' } as const;
const options = { minutes: text, seeds: text, workers: text, only: text };
const { values, positionals } = parseArgs({ strict: false, options });
const defaults = { seeds: Infinity, minutes: 'seeds' in values ? Infinity : 10, workers: availableParallelism() };
const { only = all.map(({ name }) => name).join(), ...numbers } = { ...defaults, ...values };
const names = new Set(String(only).split(/, */));
const subjects = all.filter(({ name }) => names.has(name));
const isValid = ([name, value]: [string, unknown]): boolean => name in defaults && Number(String(value)) >= 1;
if (subjects.length < names.size || positionals.length > 0 || !Object.entries(numbers).every(isValid)) {
  print(`usage: campaign [--minutes N] [--seeds N] [--workers N] [--only ${all.map(({ name }) => name).join()}]`);
  process.exit('help' in values ? 0 : 2);
}

const campaign = new Campaign(subjects, {
  commit: git('describe', '--always', '--dirty', '--exclude=*'),
  workers: Number(numbers.workers),
  durationMs: Number(numbers.minutes) * 60_000,
  seedsMax: Number(numbers.seeds),
  drawSeed: () => randomInt(2 ** 31),
  nowMs: () => performance.now(),
  print,
});
setInterval(() => print(campaign.progress()), campaignProgressMs);
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'].map((name) => new Promise((resolve) => process.on(name, resolve)));
await Promise.race([campaign.run(), ...signals]);
for (const child of SeedProcess.running) child.kill();
print(campaign.report());
process.exit(campaign.hasFailed ? 1 : 0);
