import { simulateCluster } from '../cluster/simulate-cluster.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { tierFindingSeeds, tierPlants } from '../tiers/plants.ts';
import { TiersWorkload } from '../tiers/workload.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** Transactions on tiered topics with a backup, in a bucket that is slow, fails and loses responses. */
export const tiersScenario: Scenario = {
  name: 'tiers',
  plants: tierPlants.map(({ name }) => name),
  seedsToFindPlant: clusterSeedsToFindPlant,
  findingSeeds: tierFindingSeeds,
  run: async (seed, { plant: name, stopAtFirst = false, keepAll = false }) => {
    const extension = new TiersWorkload(tierPlants.find((one) => one.name === name)?.rules);
    return clusterRun(seed, await simulateCluster({ seed, stopAtFirst, keepAll, extension }));
  },
};
