import { simulateCluster } from '../cluster/simulate-cluster.ts';
import { KeysWorkload } from '../keys/workload.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** Conditional appends and reads by key, on a tiered and a compacted topic. */
export const keysScenario: Scenario = {
  name: 'keys',
  plants: [],
  seedsToFindPlant: clusterSeedsToFindPlant,
  run: async (seed, { stopAtFirst = false, keepAll = false }) =>
    clusterRun(seed, await simulateCluster({ seed, stopAtFirst, keepAll, extension: new KeysWorkload() })),
};
