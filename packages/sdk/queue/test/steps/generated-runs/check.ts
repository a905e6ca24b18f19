/** Draws the runs of a seed, plays them, and checks them. */
import { createSeededRandomness } from '@ottla/testing';
import { play, type Trace } from './on-ottla.ts';
import { findingsOf } from './rules.ts';
import { drawScenario, type Run, type Scenario, shrink, textOf } from './scenarios.ts';

/** Throws with the code of the smallest program that breaks the same rule. */
export async function checkSeed(seed: number, runCount: number): Promise<void> {
  const scenario = drawScenario(createSeededRandomness(seed), runCount);
  const [failure] = await failuresOf(scenario);
  if (failure !== undefined) throw new Error(await reportOf(scenario, failure));
}

interface Failure {
  readonly run: Run;
  readonly finding: string;
}

export async function failuresOf(scenario: Scenario): Promise<Failure[]> {
  const { traces, outages } = await play(scenario);
  const failures: Failure[] = [];
  for (const [index, run] of scenario.runs.entries())
    for (const finding of await findingsOf(run, traces[index] as Trace, outages)) failures.push({ run, finding });
  return failures;
}

export async function reportOf(scenario: Scenario, failure: Failure): Promise<string> {
  let smallest = failure;
  const fails = async (smaller: Scenario): Promise<boolean> => {
    const same = (await failuresOf(smaller)).find(
      ({ finding }) => finding.split(':')[0] === failure.finding.split(':')[0],
    );
    smallest = same ?? smallest;
    return same !== undefined;
  };
  const alone = { ...scenario, runs: [failure.run] };
  const shrunk = await shrink((await fails(alone)) ? alone : scenario, fails);
  const others = shrunk.runs.length > 1 ? `\n// beside ${shrunk.runs.length - 1} other runs` : '';
  return `${smallest.finding}\n\n${textOf(shrunk, smallest.run)}${others}\n`;
}
