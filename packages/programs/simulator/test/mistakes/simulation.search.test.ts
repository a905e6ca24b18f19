/** Each protection against a mistake keeps the records, and the simulator notices if it is taken away. */
import { expect, test } from 'vitest';
import { clusterSeedsToFindPlant } from '../../src/limits.ts';
import { mistakePlants } from '../../src/mistakes/plants.ts';
import { simulateMistakes } from '../../src/mistakes/simulate-mistakes.ts';

const seeds = Array.from({ length: clusterSeedsToFindPlant }, (_, index) => index + 1);

test.each(mistakePlants)(
  'a run fails with the planted bug $name, and passes without it',
  async (plant) => {
    const { story } = plant;
    let seed: number | undefined;
    for (const tried of seeds) {
      const { violations } = await simulateMistakes({ seed: tried, story, plant, stopAtFirst: true });
      if (!violations.some(({ invariant }) => invariant.startsWith('INV-COPY'))) continue;
      seed = tried;
      break;
    }

    expect(seed).toBeDefined();
    expect((await simulateMistakes({ seed: seed ?? 0, story })).violations).toEqual([]);
  },
  600_000,
);
