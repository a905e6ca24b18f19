import { electionPlants } from '../elections/plants.ts';
import { simulateElections } from '../elections/simulate-elections.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** Outages in which any replicas lose power or files, with settings from every source. */
export const electionsScenario: Scenario = {
  name: 'elections',
  plants: electionPlants.map(({ name }) => name),
  seedsToFindPlant: clusterSeedsToFindPlant,
  run: async (seed, { plant: name, stopAtFirst = false, keepAll = false }) => {
    const plant = electionPlants.find((one) => one.name === name);
    return clusterRun(seed, await simulateElections({ seed, plant, story: plant?.story, stopAtFirst, keepAll }));
  },
};
