import { simulateCluster } from '../cluster/simulate-cluster.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { schemaPlants } from '../schemas/plants.ts';
import { SchemaWorkload } from '../schemas/workload.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** The cluster and its faults, with the schema registry. */
export const schemasScenario: Scenario = {
  name: 'schemas',
  plants: schemaPlants.map(({ name }) => name),
  seedsToFindPlant: clusterSeedsToFindPlant,
  findingSeeds: new Map(schemaPlants.map(({ name, seed }) => [name, seed])),
  run: async (seed, { plant: name, stopAtFirst = false, keepAll = false }) => {
    const extension = new SchemaWorkload(schemaPlants.find((one) => one.name === name));
    return clusterRun(seed, await simulateCluster({ seed, stopAtFirst, keepAll, extension }));
  },
};
