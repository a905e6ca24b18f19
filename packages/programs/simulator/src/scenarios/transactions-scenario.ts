import { simulateCluster } from '../cluster/simulate-cluster.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { findingSeeds, transactionPlants } from '../transactions/plants/plants.ts';
import { TransactionWorkload } from '../transactions/workload.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** The cluster and its faults, with transactions. */
export const transactionsScenario: Scenario = {
  name: 'transactions',
  plants: transactionPlants.map(({ name }) => name),
  seedsToFindPlant: clusterSeedsToFindPlant,
  findingSeeds,
  run: async (seed, { plant: name, stopAtFirst = false, keepAll = false }) => {
    const plant = transactionPlants.find((one) => one.name === name);
    const extension = new TransactionWorkload();
    return clusterRun(seed, await simulateCluster({ seed, plant, stopAtFirst, keepAll, extension }));
  },
};
