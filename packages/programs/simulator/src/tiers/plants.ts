/** Planted bugs in the rules of tiered storage. */
import { type TierRules, tierRules } from '@ottla/tiers';

interface TierPlant {
  readonly name: string;
  readonly rules: TierRules;
}

const plant = (name: string, rules: Partial<TierRules>): TierPlant => ({ name, rules: { ...tierRules, ...rules } });

export const tierPlants: readonly TierPlant[] = [
  plant('deletes-before-upload', { deletableEnd: () => Infinity }),
  plant('deletes-open-transactions', { deletableEnd: ({ isTiered, endOffset }) => (isTiered ? endOffset : 0) }),
  plant('sweeps-uploads-in-flight', { isAbandoned: () => true }),
  plant('replica-without-history', { lacksHistory: () => false }),
  plant('point-without-hold', { holdsForPoints: false }),
];

/** The seeds that find the bugs which the first seed does not find. */
export const tierFindingSeeds: ReadonlyMap<string, number> = new Map([
  ['sweeps-uploads-in-flight', 3],
  ['point-without-hold', 98],
]);
