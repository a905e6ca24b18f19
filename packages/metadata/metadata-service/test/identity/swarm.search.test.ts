/** Bootstrap under crashes and lost disks (FAULT-27), and planted bugs that must be found. */

import type { KnownDirectories } from '@ottla/raft-node';
import { runsOneSeed, withSeeds } from '@ottla/testing';
import { expect, it } from 'vitest';
import { runSwarm, type SwarmResult } from './swarm.ts';

/** The number of seeds in which each planted bug must be found. */
const seedsMax = 200;

it('FAULT-27: two directories of one initial voter are never both bootstrapped', async () => {
  const results: SwarmResult[] = [];
  await withSeeds(150, async (seed) => {
    const result = await runSwarm(seed);
    results.push(result);
    expect(result.violation).toBeUndefined();
  });

  // The runs must contain the faults that they are to test.
  const seeds = results.length;
  if (runsOneSeed()) return;
  expect(results.filter(({ founded }) => founded > 0).length).toBeGreaterThan(seeds / 2);
  expect(results.filter(({ wipes }) => wipes > 0).length).toBeGreaterThan(seeds / 4);
  expect(results.filter(({ refused }) => refused > 0).length).toBeGreaterThan(seeds / 10);
}, 120_000);

const plants: readonly { readonly mistake: string; readonly memory: (memory: KnownDirectories) => KnownDirectories }[] =
  [
    {
      mistake: 'responds before the directory id is durable',
      memory: (memory) => {
        const hasty = new Map<number, string>();
        return {
          lost: memory.lost,
          directoryOf: (id) => hasty.get(id) ?? memory.directoryOf(id),
          remember: (id, directoryId) => {
            hasty.set(id, directoryId);
            memory.remember(id, directoryId).catch(() => undefined);
            return Promise.resolve();
          },
        };
      },
    },
    {
      mistake: 'loses the stored directory ids in a restart',
      memory: () => {
        const known = new Map<number, string>();
        return {
          lost: undefined,
          directoryOf: (id) => known.get(id),
          remember: async (id, directoryId) => void known.set(id, directoryId),
        };
      },
    },
    {
      mistake: 'stores the latest directory id instead of the first',
      memory: (memory) => ({
        lost: memory.lost,
        directoryOf: () => undefined,
        remember: (id, directoryId) => memory.remember(id, directoryId),
      }),
    },
  ];

it.each(plants)(
  'the planted bug that an initial voter $mistake is found',
  async ({ memory }) => {
    let violation: string | undefined;
    for (let seed = 1; seed <= seedsMax && violation === undefined; seed += 1)
      ({ violation } = await runSwarm(seed, { memory }));

    expect(violation, `not found in ${seedsMax} seeds`).toMatch(/^node \d bootstrapped/);
  },
  120_000,
);

it('the same seed has the same run', async () => {
  for (const seed of [1, 2, 3]) expect(await runSwarm(seed)).toEqual(await runSwarm(seed));
});
