import { simulateCluster } from '../cluster/simulate-cluster.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { transferPlants } from '../transfers/plants.ts';
import { TransfersWorkload } from '../transfers/workload.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** Transactions with the events of two accounts and a job. */
export const transfersScenario: Scenario = {
  name: 'transfers',
  plants: transferPlants.map(({ name }) => name),
  findingSeeds: new Map(transferPlants.map(({ name, seed }) => [name, seed])),
  seedsToFindPlant: clusterSeedsToFindPlant,
  run: async (seed, { plant: name, stopAtFirst = false, keepAll = false }) => {
    const plant = transferPlants.find((one) => one.name === name);
    const extension = new TransfersWorkload();
    return clusterRun(seed, await simulateCluster({ seed, plant, stopAtFirst, keepAll, extension }));
  },
};
