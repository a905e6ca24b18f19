/** The pauses between the attempts of all clients and nodes. `scripts/tidy.mjs` refuses a second formula. */
import type { Randomness } from '../ports/randomness.ts';

/** The factors of a pause for the lowest and the highest random number. */
export type Jitter = readonly [number, number];

/** Kafka's jitter for `retry.backoff.ms` (KIP-580). */
export const clientJitter: Jitter = [0.8, 1.2];

/** The default jitter. It never lengthens a pause, because failover times rely on `maxMs` as an upper bound. */
const nodeJitter: Jitter = [0.5, 1];

export interface BackoffRule {
  /** The pause after the first failure, before the jitter. */
  readonly firstMs: number;
  /** The longest pause, before the jitter. */
  readonly maxMs: number;
  /** Default: from half of the pause to all of it. */
  readonly jitter?: Jitter;
}

/** The pause after `failures` in a row, from 1. `chance` is from `chanceOf`, so that those who failed together do not retry together. */
export function backoffMs(
  { firstMs, maxMs, jitter = nodeJitter }: BackoffRule,
  failures: number,
  chance: number,
): number {
  const [from, to] = jitter;
  return doubledMs(firstMs, maxMs, failures) * (from + (to - from) * chance);
}

/** `firstMs` in step 1, and twice as much in each further step, up to `maxMs`. It has no jitter, as a timeout or a penalty needs it. */
export function doubledMs(firstMs: number, maxMs: number, step: number): number {
  // Without the bound, step 1,025 would multiply by Infinity, which is NaN for a `firstMs` of 0.
  return Math.min(maxMs, firstMs * 2 ** Math.min(step - 1, 64));
}

/** A random number from 0 (inclusive) to 1 (exclusive). */
export function chanceOf(randomness: Pick<Randomness, 'uint32'>): number {
  return randomness.uint32() / 2 ** 32;
}
