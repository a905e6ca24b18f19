/** Runs one application through a list of operations, in a world of its own. */
import { messageOf } from '@ottla/base';
import type { Postgres } from '../../support/programs/postgres.ts';
import type { Application } from './application.ts';
import type { Operation } from './operations/operation.ts';
import { Trial } from './trial.ts';
import { Site } from './world/site.ts';
import type { Version } from './world/version.ts';
import { World } from './world/world.ts';

/** `live`: the application runs during the operation. `behind`: it is stopped, and gets inputs before and after the operation. */
export const modes = ['live', 'behind'] as const;

export interface Case {
  readonly application: Application;
  readonly steps: readonly { readonly operation: Operation; readonly mode: (typeof modes)[number] }[];
  readonly nodes: number;
  readonly seed: number;
}

export interface CaseResult {
  /** The names of the advice that was followed. */
  readonly followed: readonly string[];
  readonly problem: string | undefined;
  readonly timeline: readonly string[];
}

/** `version` is that with which the cluster begins. */
export async function runCase(
  { application, steps, nodes, seed }: Case,
  version: Version,
  database: Postgres | undefined,
): Promise<CaseResult> {
  const world = new World(seed, database !== undefined && application.holdsTime !== true);
  const settings = Object.fromEntries(steps.flatMap(({ operation }) => Object.entries(operation.settings ?? {})));
  const site = new Site(world, 'first', settings, nodes);
  site.version = version;
  const trial = new Trial(site, application, database);
  const followed: string[] = [];
  const run = async (): Promise<void> => {
    await site.start();
    await trial.install();
    for (const [index, step] of steps.entries()) followed.push(...(await runStep(trial, step, `step${index + 1}`)));
  };
  const problem = await world.run(run().finally(() => trial.uninstall())).then(() => undefined, messageOf);
  return { followed, problem, timeline: world.timeline };
}

async function runStep(trial: Trial, { operation, mode }: Case['steps'][number], label: string): Promise<string[]> {
  trial.world.note(`== ${operation.name}, ${mode}`);
  const fallBehind = async (): Promise<void> => {
    if (mode === 'behind') await trial.writeBacklog();
  };
  await operation.run(trial, { topic: trial.application[operation.target ?? 'topic'] ?? '', label, begin: fallBehind });
  await trial.followUrgentAdvice();
  await fallBehind();
  await trial.work();
  await trial.stop();
  await trial.work();
  return trial.takeFollowed();
}
