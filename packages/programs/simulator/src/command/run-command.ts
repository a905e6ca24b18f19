/**
 * Runs the `simulate` command. It runs seeds, or searches for a seed that exposes a planted bug (a *plant*: a deliberate bug that the
 * checks must find), and prints the results as text or JSON.
 */
import type { Violation } from '../checkers/violation.ts';
import { reportedLines, seedsToFindPlant as seedsByDefault } from '../limits.ts';
import type { NamedPlant, Scenario, ScenarioRun } from '../scenarios/scenario.ts';
import { findScenario, scenarios } from '../scenarios/scenarios.ts';
import type { SimulateArguments } from './arguments.ts';

/** The functions that the command needs from its process. */
export interface CommandContext {
  readonly print: (line: string) => void;
  readonly nowMs: () => number;
  /** Unhandled rejections since the last call. */
  readonly takeUnhandledRejections: () => readonly string[];
  /** Runs the simulator with these flags in a child process, for `--workers`. Returns its exit code and its output lines. */
  readonly elsewhere: (
    flags: readonly string[],
  ) => Promise<{ readonly code: number; readonly lines: readonly string[] }>;
}

/** Returns the exit code: 0; 1 after a violation, or if a planted bug was not found; 2 for an unknown name. */
export async function runCommand(wanted: SimulateArguments, context: CommandContext): Promise<number> {
  const scenario = findScenario(wanted.scenario);
  if (scenario === undefined) return reportUnknown(`scenario ${wanted.scenario}`, scenarios, context);
  const plants = scenario.plants.filter(({ name }) => wanted.plant === 'all' || wanted.plant === name);
  if (wanted.plant !== undefined && wanted.plant !== 'all' && plants.length === 0)
    return reportUnknown(`planted bug ${wanted.plant}`, scenario.plants, context);
  if (wanted.workers > 1) return runInWorkers(wanted, plants, context);
  // Without a planted bug, or with one bug and one seed, run the seeds as given. Otherwise search for a seed that finds the bug.
  if (wanted.plant === undefined || (wanted.plant !== 'all' && wanted.seedFirst === wanted.seedLast))
    return runSeeds(scenario, wanted, context);
  let code = 0;
  for (const plant of plants) if (!(await searchForPlant(scenario, plant, wanted, context))) code = 1;
  return code;
}

function reportUnknown(what: string, known: readonly { readonly name: string }[], context: CommandContext): number {
  context.print(`there is no ${what}; there are: ${known.map(({ name }) => name).join(', ')}`);
  return 2;
}

/** Ranges of seeds per worker. More ranges keep all workers busy until the end, but each range starts a process. */
const sharesPerWorker = 8;

/** Runs child processes, `workers` at a time. Each gets a range of seeds or one planted bug. Prints their output in order. */
async function runInWorkers(
  wanted: SimulateArguments,
  plants: readonly NamedPlant[],
  context: CommandContext,
): Promise<number> {
  const startedMs = context.nowMs();
  const shares =
    plants.length > 0
      ? plants.map(({ name }) => ['--plant', name, '--seeds', searchRangeOf(wanted)])
      : seedShares(wanted);
  const results: { readonly code: number; readonly lines: readonly string[] }[] = [];
  const formatFlags = wanted.json ? ['--json'] : [];
  let next = 0;
  let printed = 0;
  const work = async (): Promise<void> => {
    for (let share = shares[next]; share !== undefined; share = shares[next]) {
      const at = next;
      next += 1;
      results[at] = await context.elsewhere(['--scenario', wanted.scenario, ...share, ...formatFlags]);
      for (let one = results[printed]; one !== undefined; one = results[printed]) {
        for (const line of one.lines) if (!isSummaryLine(line)) context.print(line);
        printed += 1;
      }
    }
  };
  await Promise.all(Array.from({ length: wanted.workers }, work));
  const code = Math.max(0, ...results.map((one) => one.code));
  const seconds = ((context.nowMs() - startedMs) / 1000).toFixed(1);
  if (!wanted.json && plants.length === 0)
    context.print(`${countOf(wanted)} seeds in ${seconds} s, ${code === 0 ? 'no violation' : 'violations, see above'}`);
  return code;
}

/** Splits the seeds into ranges, and returns the `--seeds` flag of each. */
function seedShares(wanted: SimulateArguments): string[][] {
  const { seedFirst, seedLast, workers } = wanted;
  const seeds = Math.ceil(countOf(wanted) / (workers * sharesPerWorker));
  const shares: string[][] = [];
  for (let first = seedFirst; first <= seedLast; first += seeds)
    shares.push(['--seeds', `${first}-${Math.min(seedLast, first + seeds - 1)}`]);
  return shares;
}

/** The `--seeds` value for a child that searches for a planted bug. It has at least two seeds, or the child would run just one. */
function searchRangeOf({ seedFirst, seedLast }: SimulateArguments): string {
  return `${seedFirst}-${Math.max(seedLast, seedFirst + 1)}`;
}

function countOf({ seedFirst, seedLast }: SimulateArguments): number {
  return seedLast - seedFirst + 1;
}

function isSummaryLine(line: string): boolean {
  return / seeds in [\d.]+ s, /.test(line);
}

async function runSeeds(scenario: Scenario, wanted: SimulateArguments, context: CommandContext): Promise<number> {
  const startedMs = context.nowMs();
  const failed: number[] = [];
  for (let seed = wanted.seedFirst; seed <= wanted.seedLast; seed += 1) {
    const result = await runOne(scenario, seed, wanted, context);
    if (result.violations.length > 0) failed.push(seed);
  }
  const seconds = ((context.nowMs() - startedMs) / 1000).toFixed(1);
  const verdict = failed.length === 0 ? 'no violation' : `violations in ${failed.length}: ${failed.join(' ')}`;
  if (!wanted.json) context.print(`${countOf(wanted)} seeds in ${seconds} s, ${verdict}`);
  return failed.length === 0 ? 0 : 1;
}

/** Runs one seed and prints its result. Unhandled rejections count as violations. */
async function runOne(
  scenario: Scenario,
  seed: number,
  wanted: SimulateArguments,
  context: CommandContext,
): Promise<ScenarioRun> {
  const { plant, trace: keepAll } = wanted;
  const result = await scenario.run(seed, { keepAll, plant });
  const unhandledRejections = context
    .takeUnhandledRejections()
    .map((message): Violation => ({ invariant: 'unhandled-rejection', message }));
  const whole = { ...result, violations: [...result.violations, ...unhandledRejections] };
  const { hash, violations, figures } = whole;
  if (keepAll) for (const line of result.lines(Number.MAX_SAFE_INTEGER)) context.print(line);
  if (wanted.json) context.print(JSON.stringify({ ...figures, seed, hash, violations }));
  else for (const line of describeRun(scenario, whole, wanted)) context.print(line);
  return whole;
}

/** Tries seeds until one exposes the planted bug, starting with the seed known to do so. Returns whether one did. */
async function searchForPlant(
  scenario: Scenario,
  { name: plant, seed: knownSeed }: NamedPlant,
  wanted: SimulateArguments,
  context: CommandContext,
): Promise<boolean> {
  const { seedsToFindPlant = seedsByDefault } = scenario;
  const range = Array.from({ length: seedsToFindPlant }, (_, index) => wanted.seedFirst + index);
  for (const seed of new Set([knownSeed ?? wanted.seedFirst, ...range])) {
    const { violations } = await scenario.run(seed, { plant, stopAtFirst: true });
    const unhandledRejections = context.takeUnhandledRejections();
    const [first] = violations;
    if (first === undefined && unhandledRejections.length === 0) continue;
    const how = first === undefined ? 'unhandled-rejection' : `${first.invariant}: ${first.message}`;
    context.print(`planted bug ${plant} found by seed ${seed}: ${how.slice(0, 300)}`);
    return true;
  }
  context.print(`planted bug ${plant} was not found in ${seedsToFindPlant} seeds`);
  return false;
}

/** The output about one run: one line without violations, otherwise a report. */
function describeRun(scenario: Scenario, result: ScenarioRun, wanted: SimulateArguments): readonly string[] {
  const { seed, hash, violations, summary } = result;
  const head = `seed ${seed} ${hash} ${violations.length === 0 ? 'ok' : 'VIOLATED'} ${summary}`;
  if (violations.length === 0) return [head];
  const tail = wanted.trace
    ? []
    : ['', `the last ${reportedLines} lines of the timeline:`, ...result.lines(reportedLines)];
  const which = scenario.name === 'node' ? '' : `--scenario ${scenario.name} `;
  const again = `npm run simulate -- ${which}--seed ${seed}${wanted.plant === undefined ? '' : ` --plant ${wanted.plant}`}`;
  return [
    head,
    ...violations.slice(0, 10).map(({ invariant, message }) => `  ${invariant}: ${message}`),
    ...(violations.length > 10 ? [`  and ${violations.length - 10} more`] : []),
    ...tail,
    '',
    `repeat it with: ${again} --trace`,
  ];
}
