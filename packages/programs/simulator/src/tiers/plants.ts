/** Planted bugs in the rules of tiered storage. */
import { type TierRules, tierRules } from '@ottla/tiers';

export interface TierPlant {
  readonly name: string;
  readonly rules: TierRules;
  /** A seed that finds it, if the first seed does not. */
  readonly seed?: number;
}

const plant = (name: string, rules: Partial<TierRules>): TierPlant => ({ name, rules: { ...tierRules, ...rules } });

export const tierPlants: readonly TierPlant[] = [
  plant('deletes-before-upload', { deletableEnd: () => Infinity }),
  plant('deletes-open-transactions', { deletableEnd: ({ isTiered, endOffset }) => (isTiered ? endOffset : 0) }),
  { ...plant('sweeps-uploads-in-flight', { isAbandoned: () => true }), seed: 3 },
  plant('replica-without-history', { lacksHistory: () => false }),
  { ...plant('point-without-hold', { holdsForPoints: false }), seed: 98 },
];
