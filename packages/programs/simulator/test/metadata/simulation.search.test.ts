/**
 * A cluster of metadata nodes, from a seed. The long test over many seeds is `npm run simulate -- --scenario
 * metadata`.
 */
import { expect, it } from 'vitest';
import { metadataPlants } from '../../src/metadata/plants.ts';
import { simulateMetadata } from '../../src/metadata/simulate-metadata.ts';
import { findScenario } from '../../src/scenarios/scenarios.ts';

it('is the same for the same seed, and finds no violation', async () => {
  const [one, other] = [await simulateMetadata({ seed: 2 }), await simulateMetadata({ seed: 2 })];

  expect(one.violations).toEqual([]);
  expect(one.responded).toBeGreaterThan(100);
  expect(other.hash).toBe(one.hash);
}, 120_000);

it('restored copies fork a cluster only if it lacks generations in its terms and comparisons', async () => {
  const guarded = await findScenario('metadata-restores')!.run(6, {});
  const unguarded = await findScenario('metadata-restores')!.run(6, { plant: 'unguarded-restore' });

  expect(guarded.violations).toEqual([]);
  expect(unguarded.violations.map(({ invariant }) => invariant)).toContain('equal-states');
}, 120_000);

/** The number of seeds for these planted bugs. `--plant all` searches for all of them. */
const seedsMax = 12;

it.each([
  'read-without-read-index',
  'reply-before-commit',
  'speculative-replies',
  'entries-deleted-before-snapshot',
  'watch-resumes-too-late',
  'wiped-node-votes',
])(
  'finds the planted bug %s',
  async (name) => {
    const plant = metadataPlants.find((one) => one.name === name);
    let found = 0;
    for (let seed = 1; found === 0 && seed <= seedsMax; seed += 1)
      found = (await simulateMetadata({ seed, plant, stopAtFirst: true })).violations.length;

    expect(found, `not found in ${seedsMax} seeds`).toBeGreaterThan(0);
  },
  120_000,
);
