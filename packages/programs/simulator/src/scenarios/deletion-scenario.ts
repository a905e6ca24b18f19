import { simulateCluster } from '../cluster/simulate-cluster.ts';
import { deletionPlants } from '../deletion/plants.ts';
import { DeletionWorkload } from '../deletion/workload.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** Retention, tiers, queues and compaction on nodes that are sick but alive. */
export const deletionScenario: Scenario = {
  name: 'deletion',
  plants: deletionPlants.map(({ name }) => name),
  seedsToFindPlant: clusterSeedsToFindPlant,
  run: async (seed, { plant: name, stopAtFirst = false, keepAll = false }) => {
    const plant = deletionPlants.find((one) => one.name === name);
    const extension = new DeletionWorkload(seed, plant);
    return clusterRun(seed, await simulateCluster({ seed, plant, stopAtFirst, keepAll, extension }));
  },
};
