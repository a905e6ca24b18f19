/**
 * A cluster of whole nodes, from a seed. The long test over many seeds is `npm run simulate -- --scenario cluster`, and the same with
 * `--plant all` finds all planted bugs.
 */
import { describe, expect, it } from 'vitest';
import { clusterPlants } from '../../src/cluster/plants/plants.ts';
import { simulateCluster } from '../../src/cluster/simulate-cluster.ts';

/** Planted bugs that a short run finds. The last one is FAULT-51. */
const plants = ['leader-alone-acknowledges', 'new-leader-commits-everything', 'deposed-leader-acknowledges'] as const;
/** If the known seed no longer finds the bug, these are tried. */
const otherSeeds = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

describe('a simulated cluster', () => {
  it('is the same for the same seed, and finds nothing wrong', async () => {
    const [one, other] = [await simulateCluster({ seed: 11 }), await simulateCluster({ seed: 11 })];

    expect(one.violations).toEqual([]);
    expect(one.acknowledgedRecords).toBeGreaterThan(50);
    expect(other.hash).toBe(one.hash);
  }, 120_000);

  it('has a seed for each planted bug', () => {
    expect(clusterPlants.filter(({ seed }) => seed === undefined)).toEqual([]);
  });

  it.each(plants)(
    'finds the planted bug %s',
    async (name) => {
      const plant = clusterPlants.find((one) => one.name === name);
      let found = false;
      for (const seed of [plant?.seed ?? 1, ...otherSeeds]) {
        const { violations } = await simulateCluster({ seed, plant, stopAtFirst: true });
        found = violations.length > 0;
        if (found) break;
      }

      expect(found).toBe(true);
    },
    120_000,
  );
});
