import { growthPlants } from '../growth/plants.ts';
import { simulateGrowth } from '../growth/simulate-growth.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** One node grows to three, which then move, are replaced, or start without their volumes. */
export const growthScenario: Scenario = {
  name: 'growth',
  plants: growthPlants.map(({ name }) => name),
  seedsToFindPlant: clusterSeedsToFindPlant,
  run: async (seed, { plant: name, stopAtFirst = false, keepAll = false }) => {
    const plant = growthPlants.find((one) => one.name === name);
    return clusterRun(seed, await simulateGrowth({ seed, plant, stopAtFirst, keepAll }));
  },
};
