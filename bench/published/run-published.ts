/** `--published`: measures one set after the other. Each has its own process, so a crash or a leftover server cannot affect the next. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../test-e2e/support/processes.ts';
import { asError } from '../lib/as-error.ts';
import { makeFolder } from '../lib/cleanup.ts';
import type { BenchOptions } from '../lib/options.ts';
import { currentCommit } from '../report/commit.ts';
import { readSection, sectionOf, storeSection, writeDocuments } from '../report/documents.ts';
import type { BenchRun } from '../report/result.ts';
import { commandOf, type PublishedSet, publishedSets } from '../report/sets.ts';
import { missingRows } from '../report/summary.ts';
import { prepare } from './needs.ts';

/** Returns the exit code. */
export async function runPublished(options: BenchOptions): Promise<number> {
  const chosen = choose(options.names);
  const due = chosen.filter((set) => !(options.resume && isStored(set)));
  if (options.resume) console.log(`${chosen.length - due.length} of ${chosen.length} sets are stored for this commit`);
  const missing = await prepare(due.flatMap(({ needs }) => needs));
  const startedMs = performance.now();
  const failures: string[] = [];
  for (const [index, set] of due.entries()) {
    const minutes = Math.ceil(due.slice(index).reduce((sum, { seconds }) => sum + seconds, 0) / 60);
    console.log(
      `\n# ${set.name}, set ${index + 1} of ${due.length}${options.quick ? '' : `, about ${minutes} min left`}`,
    );
    try {
      const reasons = set.needs.flatMap((need) => missing.get(need) ?? []);
      if (reasons.length > 0) throw new Error(reasons.join('; '));
      await measure(set, options);
    } catch (error) {
      failures.push(`FAIL ${set.name}: ${asError(error).message}`);
      console.error(failures.at(-1));
    }
  }
  const tookMinutes = ((performance.now() - startedMs) / 60_000).toFixed(1);
  console.log(`\nmeasured ${due.length - failures.length} of ${due.length} sets in ${tookMinutes} min`);
  if (failures.length === 0) return 0;
  console.error(failures.join('\n'));
  if (options.writeDocs)
    console.error('These sets keep their earlier figures. With --resume, the command leaves out the stored sets.');
  return 1;
}

function choose(names: readonly string[]): readonly PublishedSet[] {
  const known = publishedSets.map(({ name }) => name);
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0)
    throw new Error(`there is no published set ${unknown.join(', ')}: one of ${known.join(', ')}`);
  return publishedSets.filter(({ name }) => names.length === 0 || names.includes(name));
}

function isStored(set: PublishedSet): boolean {
  const section = readSection(set.name);
  return section?.command === commandOf(set) && section.commit === currentCommit() && missingRows(section).length === 0;
}

async function measure(set: PublishedSet, { quick, writeDocs }: BenchOptions): Promise<void> {
  const run = await runInProcess([...set.scenario, ...(quick ? ['--quick'] : set.sizes)], 3 * set.seconds + 120);
  const section = sectionOf(set, run);
  // Cold servers may not sustain the rates of a quick run, which then has no ratios.
  if (quick && section.skipped.length > 0) return;
  const lacking = [...section.skipped, ...missingRows(section)];
  if (lacking.length > 0) throw new Error(`its result is incomplete: ${lacking.join('; ')}`);
  if (!writeDocs) return;
  storeSection(
    section,
    run.scenarios.flatMap(({ result }) => result.figures),
  );
  writeDocuments();
  console.log(`stored bench/figures/${set.name}.json`);
}

async function runInProcess(parameters: readonly string[], secondsMax: number): Promise<BenchRun> {
  const file = join(makeFolder('result'), 'run.json');
  const child = spawn(
    process.execPath,
    ['--import', 'tsx', join(root, 'bench', 'run.ts'), ...parameters, '--json', file],
    {
      cwd: root,
      stdio: ['ignore', 'inherit', 'inherit'],
      timeout: 1000 * secondsMax,
    },
  );
  // Unlike SIGKILL, this lets the child end its servers.
  const interrupt = (): void => void child.kill('SIGTERM');
  process.once('exit', interrupt);
  await once(child, 'exit').finally(() => process.off('exit', interrupt));
  if (child.killed) throw new Error(`it has not ended within ${secondsMax} s`);
  if (child.exitCode !== 0)
    throw new Error(`its process ended with ${child.signalCode ?? child.exitCode}; its output has the reason`);
  return JSON.parse(readFileSync(file, 'utf8')) as BenchRun;
}
