/**
 * Evens out the numbers of replicas or leaders on brokers, one at a time. If broker 1 cannot pass one to broker 3 directly, it passes one
 * to broker 2, and broker 2 passes another to broker 3. A unit is one replica or one leadership.
 */
import type { BrokerId } from '@ottla/base';

/** A change of one partition, which shifts a replica or the preferred leadership between two brokers. */
export interface Step<Partition> {
  readonly partition: Partition;
  readonly from: BrokerId;
  readonly to: BrokerId;
}

/** The steps that shift one unit between two brokers; undefined if that is not permitted. */
export type Link<Partition> = (from: BrokerId, to: BrokerId) => readonly Step<Partition>[] | undefined;

export interface Levelling<Partition> {
  /** The brokers by their present count, the lowest first. */
  readonly ranked: () => readonly BrokerId[];
  readonly count: (id: BrokerId) => number;
  readonly link: Link<Partition>;
  readonly apply: (step: Step<Partition>) => void;
}

/**
 * Shifts units while a broker can pass one to a broker with at least two fewer. Each shift lowers the sum of the squared
 * counts, so this ends. Returns whether anything was shifted.
 */
export function levelCounts<Partition>({ ranked, count, link, apply }: Levelling<Partition>): boolean {
  const blocked = new Set<BrokerId>();
  for (let hasShifted = false; ;) {
    const brokers = ranked();
    const from = brokers.findLast((id) => !blocked.has(id));
    const [lowest] = brokers;
    if (from === undefined || lowest === undefined || count(from) - count(lowest) < 2) return hasShifted;
    const steps = findChain(from, (id) => count(id) <= count(from) - 2, brokers, link);
    if (steps === undefined) blocked.add(from);
    else hasShifted = true;
    steps?.forEach(apply);
  }
}

/**
 * Finds the shortest chain of steps from `start` to a broker that satisfies `isEnd`. The brokers inside a chain keep their counts. A chain
 * changes each partition at most once.
 */
export function findChain<Partition>(
  start: BrokerId,
  isEnd: (id: BrokerId) => boolean,
  brokers: readonly BrokerId[],
  link: Link<Partition>,
): readonly Step<Partition>[] | undefined {
  const reached = new Map<BrokerId, readonly Step<Partition>[]>([[start, []]]);
  for (const [from, before] of reached) {
    for (const to of brokers) {
      const steps = reached.has(to) ? undefined : link(from, to);
      if (steps === undefined || steps.some((step) => before.some(({ partition }) => partition === step.partition)))
        continue;
      if (isEnd(to)) return [...before, ...steps];
      reached.set(to, [...before, ...steps]);
    }
  }
  return undefined;
}

/**
 * Builds a `Link` from the first item that allows a shift. For each pair of brokers, the search continues at the item of its last result,
 * so many shifts read the items once. It misses an earlier item that a shift has made usable, so repeat with a new link.
 */
export function linkOver<Item, Partition>(
  items: readonly Item[],
  stepsOf: (item: Item, from: BrokerId, to: BrokerId) => readonly Step<Partition>[] | undefined,
): Link<Partition> {
  const positions = new Map<string, number>();
  return (from, to) => {
    const pair = `${from} ${to}`;
    for (let position = positions.get(pair) ?? 0; ; position += 1) {
      const item = items[position];
      const steps = item === undefined ? undefined : stepsOf(item, from, to);
      if (item !== undefined && steps === undefined) continue;
      positions.set(pair, position);
      return steps;
    }
  };
}
