/** Generated workflows on Ottla, beside a reference that never replays. `OTTLA_SEEDS=500` checks 20,000 programs. */
import { seedsOfRun } from '@ottla/testing';
import { expect, test } from 'vitest';
import { checkSeed } from './generated-runs/check.ts';

test.each(seedsOfRun(8))(
  '40 generated workflows keep the rules with seed %i',
  async (seed) => {
    await expect(checkSeed(seed, 40)).resolves.toBeUndefined();
  },
  600_000,
);
