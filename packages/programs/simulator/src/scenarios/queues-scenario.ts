import { simulateCluster } from '../cluster/simulate-cluster.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { QueueWorkload } from '../queues/workload.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** The cluster and its faults, with a queue and a schedule. */
export const queuesScenario: Scenario = {
  name: 'queues',
  plants: [],
  seedsToFindPlant: clusterSeedsToFindPlant,
  findingSeeds: new Map(),
  run: async (seed, { stopAtFirst = false, keepAll = false }) =>
    clusterRun(seed, await simulateCluster({ seed, stopAtFirst, keepAll, extension: new QueueWorkload() })),
};
