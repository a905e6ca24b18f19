/** A kind of simulation that the command can run, one run per seed. */

import type { Violation } from '../checkers/violation.ts';
import type { ClusterSimulationResult } from '../cluster/simulate-cluster.ts';
import type { RunOptions, RunOutcome } from '../run-control.ts';
import type { SimulationResult } from '../simulation.ts';
import type { Plant } from '../world/plant.ts';

export interface ScenarioOptions extends Omit<RunOptions, 'seed'> {
  /** The name of a planted bug. */
  readonly plant?: string | undefined;
}

export interface ScenarioRun {
  readonly seed: number;
  readonly hash: string;
  readonly violations: readonly Violation[];
  /** A short summary of the run. */
  readonly summary: string;
  /** The summary as JSON fields. */
  readonly figures: object;
  /** The last lines of the timeline, the oldest first. */
  readonly lines: (count: number) => readonly string[];
}

export type NamedPlant = Pick<Plant, 'name' | 'seed'>;

export interface Scenario {
  readonly name: string;
  /** Its planted bugs: deliberate mistakes that a run can switch on, and must then find. */
  readonly plants: readonly NamedPlant[];
  /** The number of seeds in which each of them must be found. */
  readonly seedsToFindPlant?: number;
  run(seed: number, options: ScenarioOptions): Promise<ScenarioRun>;
}

export type Simulate<Planted, Result> = (options: RunOptions & { plant: Planted | undefined }) => Promise<Result>;

/** A scenario whose runs have a timeline. All fields of their result beside the outcome are figures. */
export function scenarioOf<Planted extends NamedPlant, Result extends RunOutcome>(
  name: string,
  plants: readonly Planted[],
  simulate: Simulate<Planted, Result>,
  summarize: (result: Result) => string,
): Scenario {
  const run: Scenario['run'] = async (seed, options) => {
    const result = await simulate({ ...options, seed, plant: plants.find((one) => one.name === options.plant) });
    const { timeline, hash, violations, ...figures } = result;
    return { seed, hash, violations, figures, summary: summarize(result), lines: (count) => timeline.last(count) };
  };
  return { name, plants, run };
}

export function virtualSeconds({ virtualMs }: { readonly virtualMs: number }): string {
  return `${(virtualMs / 1000).toFixed(1)} virtual s`;
}

export function trafficText(result: SimulationResult | ClusterSimulationResult): string {
  const { acknowledgedRecords, polledRecords, starts } = result;
  return `${virtualSeconds(result)}, ${acknowledgedRecords} acknowledged, ${polledRecords} polled, ${starts} starts`;
}
