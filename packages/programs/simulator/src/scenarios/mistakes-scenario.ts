import { clusterSeedsToFindPlant } from '../limits.ts';
import { mistakePlants } from '../mistakes/plants.ts';
import { simulateMistakes } from '../mistakes/simulate-mistakes.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** An operator clones, reverts, empties or fills the directory of one node, or starts it against another cluster. */
export const mistakesScenario: Scenario = {
  name: 'mistakes',
  plants: mistakePlants.map(({ name }) => name),
  seedsToFindPlant: clusterSeedsToFindPlant,
  run: async (seed, { plant: name, stopAtFirst = false, keepAll = false }) => {
    const plant = mistakePlants.find((one) => one.name === name);
    return clusterRun(seed, await simulateMistakes({ seed, plant, story: plant?.story, stopAtFirst, keepAll }));
  },
};
