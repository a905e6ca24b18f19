import { simulateCluster } from '../cluster/simulate-cluster.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { findingSeeds, queuePlants } from '../queues/plants.ts';
import { QueueWorkload } from '../queues/workload.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** The cluster and its faults, with a queue and a schedule. */
export const queuesScenario: Scenario = {
  name: 'queues',
  plants: queuePlants.map(({ name }) => name),
  seedsToFindPlant: clusterSeedsToFindPlant,
  findingSeeds,
  run: async (seed, { plant: name, stopAtFirst = false, keepAll = false }) => {
    const plant = queuePlants.find((one) => one.name === name);
    const extension = new QueueWorkload({ orderByKey: seed % 4 !== 0 });
    return clusterRun(seed, await simulateCluster({ seed, plant, stopAtFirst, keepAll, extension }));
  },
};
