import { mirrorRules } from '@ottla/mirror';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { mirrorPlants } from '../mirror/plants.ts';
import { simulateMirror } from '../mirror/simulate-mirror.ts';
import { clusterRun } from './cluster-scenario.ts';
import type { Scenario } from './scenario.ts';

/** One cluster mirrors topics of another one, with faults in both, and promotes them. */
export const mirrorScenario: Scenario = {
  name: 'mirror',
  plants: Object.keys(mirrorPlants),
  seedsToFindPlant: clusterSeedsToFindPlant,
  run: async (seed, { plant = '', stopAtFirst = false, keepAll = false }) =>
    clusterRun(seed, await simulateMirror({ seed, stopAtFirst, keepAll }, { ...mirrorRules, ...mirrorPlants[plant] })),
};
