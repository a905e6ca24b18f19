/**
 * Whole runs: they are reproducible, have no violations, and find planted bugs. FAULT-67, FAULT-73, FAULT-86,
 * FAULT-174.
 */
import { withSeeds } from '@ottla/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { plants } from '../src/plants/plants.ts';
import { simulate } from '../src/simulation.ts';

/** Seeds that have found a bug. Each remains in this list. */
const pinnedSeeds: readonly number[] = [3, 5, 25];

/** The number of seeds for a planted bug here. `npm run simulate -- --plant all` uses 200. */
const seedsPerPlant = 20;

/** Seeds that find a bug soon. They come first, because many other seeds take seconds and find nothing. */
const quickSeeds: Readonly<Record<string, number>> = {
  'unsynced-offsets': 4,
  // Few seeds find this bug. If a change of timing makes this seed miss it, take a new seed from
  // `npm run simulate -- --plant skip-truncate --seeds 1-200`.
  'skip-truncate': 70,
  'no-duplicate-suppression': 4,
  'no-member-check': 4,
};

describe('a simulation', () => {
  it('is the same for the same seed', async () => {
    const first = await simulate({ seed: 8 });
    const second = await simulate({ seed: 8 });
    const other = await simulate({ seed: 9 });

    expect(second.hash).toBe(first.hash);
    expect(second.events).toBe(first.events);
    expect(other.hash).not.toBe(first.hash);
  });

  it('finds no violation in the node', async () => {
    await withSeeds(3, async (seed) => {
      expect((await simulate({ seed })).violations).toEqual([]);
    });
  });

  it.each(pinnedSeeds)('finds no violation with the formerly failing seed %i', async (seed) => {
    expect((await simulate({ seed })).violations).toEqual([]);
  });

  it.each(plants.map((plant) => [plant.name, plant] as const))('finds the planted bug %s', async (name, plant) => {
    const others = Array.from({ length: seedsPerPlant }, (_, index) => index + 1);
    // A failed assertion in the background ends a real node, so it finds the bug too.
    const rejections: unknown[] = [];
    const note = (error: unknown): void => void rejections.push(error);
    process.on('unhandledRejection', note);
    onTestFinished(() => void process.off('unhandledRejection', note));
    let found = false;
    for (const seed of [quickSeeds[name] ?? 1, ...others]) {
      found = (await simulate({ seed, plant, stopAtFirst: true })).violations.length + rejections.length > 0;
      if (found) break;
    }
    expect(found).toBe(true);
    expect(rejections.filter((error) => !String(error).includes('assertion failed'))).toEqual([]);
  });
});
