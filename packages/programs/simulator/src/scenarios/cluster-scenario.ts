import { clusterPlants, findClusterPlant, findingSeeds } from '../cluster/plants/plants.ts';
import { type ClusterSimulationResult, simulateCluster } from '../cluster/simulate-cluster.ts';
import { plannedChanges } from '../cluster/swarm.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import type { Scenario, ScenarioRun } from './scenario.ts';

/** One of so many seeds has only planned changes of leaders. */
const plannedEvery = 5;

/** Three whole nodes that replicate partitions. */
export const clusterScenario: Scenario = {
  name: 'cluster',
  plants: clusterPlants.map(({ name }) => name),
  seedsToFindPlant: clusterSeedsToFindPlant,
  findingSeeds,
  run: async (seed, { plant: name, stopAtFirst = false, keepAll = false }) => {
    const plant = name === undefined ? undefined : findClusterPlant(name);
    const swarm = plant === undefined && seed % plannedEvery === 0 ? plannedChanges : {};
    return clusterRun(seed, await simulateCluster({ seed, plant, swarm, stopAtFirst, keepAll }));
  },
};

/** The result of a run of the cluster, as the command prints it. */
export function clusterRun(seed: number, result: ClusterSimulationResult): ScenarioRun {
  const { timeline, hash, violations, ...figures } = result;
  const { virtualMs, acknowledgedRecords, polledRecords, starts, events } = figures;
  return {
    seed,
    hash,
    violations,
    figures,
    summary:
      `${(virtualMs / 1000).toFixed(1)} virtual s, ${acknowledgedRecords} acknowledged, ` +
      `${polledRecords} polled, ${starts} starts; ${textOf(events)}`,
    lines: (count) => timeline.last(count),
  };
}

function textOf(events: Readonly<Record<string, number>>): string {
  return Object.entries(events)
    .map(([event, count]) => `${event} ${count}`)
    .join(', ');
}
