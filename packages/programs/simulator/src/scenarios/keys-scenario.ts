import { simulateCluster } from '../cluster/simulate-cluster.ts';
import { keyPlants } from '../keys/plants.ts';
import { KeysWorkload } from '../keys/workload.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** Conditional appends and reads by key, on a tiered and a compacted topic. */
export const keysScenario: Scenario = {
  name: 'keys',
  plants: keyPlants.map(({ name }) => name),
  findingSeeds: new Map(keyPlants.map(({ name, seed }) => [name, seed])),
  seedsToFindPlant: clusterSeedsToFindPlant,
  run: async (seed, { plant: name, stopAtFirst = false, keepAll = false }) => {
    const plant = keyPlants.find((one) => one.name === name);
    const extension = new KeysWorkload(plant?.tamper);
    return clusterRun(seed, await simulateCluster({ seed, plant, stopAtFirst, keepAll, extension }));
  },
};
