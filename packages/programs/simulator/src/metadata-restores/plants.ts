/** Planted bugs of the runs with restored copies. Each takes away protections against a fork. */
import type { MetadataPlant } from '../metadata/plant.ts';
import { changedFollower } from '../metadata/plants.ts';

const withOldTerms: NonNullable<MetadataPlant['log']> = (log) =>
  changedFollower(log, () => ({ pendingGeneration: () => 0 }));

export const restorePlants: readonly MetadataPlant[] = [
  {
    name: 'generation-reuses-terms',
    mistake: 'restored voters continue with the terms of their copies',
    log: withOldTerms,
  },
  { name: 'no-comparison', mistake: 'a node serves without comparing its metadata', skipsComparison: true },
  {
    name: 'unguarded-restore',
    mistake: 'restored voters continue with the terms of their copies, and no node compares its metadata',
    log: withOldTerms,
    skipsComparison: true,
  },
];
