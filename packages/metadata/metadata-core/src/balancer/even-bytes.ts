/**
 * The last goal: the brokers have about the same bytes. No move makes a topic less even, and each one narrows the gap between two
 * brokers by a good part of what it copies. So the moves end, and sizes that vary a little cause none.
 */
import { loadGapShareMax, loadGapShareMoved, swapGapShareMin } from '../limits.ts';
import type { Draft, Move } from './draft.ts';
import {
  type BrokerLoad,
  countIn,
  type Layout,
  type PartitionPlacement,
  type Steps,
  type TopicPlacement,
} from './layout.ts';
import { cheapestInSteps, hasRoom, isAtRest, keepsRacks } from './rules.ts';

interface Pair {
  readonly heavy: BrokerLoad;
  readonly light: BrokerLoad;
  readonly gap: number;
}

/** Narrows the gap between a heavy and a light broker by one move or swap, until no pair can improve or the plan is full. */
export function* evenBytes(draft: Draft): Steps {
  const { layout } = draft;
  const failed = new Set<string>();
  while (!draft.isFull) {
    const pair = widestPair(layout, failed);
    if (pair === undefined) return;
    const { heavy, light } = pair;
    const group = (yield* singleMove(layout, pair)) ?? (yield* swap(layout, pair));
    if (group === undefined) failed.add(`${heavy.id} ${light.id}`);
    else draft.add(...group);
    yield layout.receivers.length;
  }
}

function widestPair({ receivers }: Layout, failed: ReadonlySet<string>): Pair | undefined {
  const rising = receivers.toSorted((one, other) => one.load - other.load);
  const tolerated = (loadGapShareMax * rising.reduce((sum, { load }) => sum + load, 0)) / rising.length;
  for (const light of rising) {
    const heavy = rising.findLast(({ id, load }) => load - light.load > tolerated && !failed.has(`${id} ${light.id}`));
    if (heavy !== undefined) return { heavy, light, gap: heavy.load - light.load };
  }
  return undefined;
}

function mayMove(layout: Layout, partition: PartitionPlacement, from: BrokerLoad, to: BrokerLoad): boolean {
  return keepsRacks(partition, from, to) && isAtRest(layout, partition) && hasRoom(layout, to, partition);
}

/** Small replicas move only to a broker with fewer. Otherwise one huge partition would drive all others from its broker. */
function* singleMove(layout: Layout, { heavy, light, gap }: Pair): Steps<readonly Move[] | undefined> {
  const weightMin = heavy.count > light.count + 1 ? 0 : Math.floor(heavy.load / heavy.count);
  const isLeaderWanted = heavy.leaders - light.leaders > 1;
  const partition = yield* cheapestInSteps(heavy.partitions, (one) => {
    const weight = layout.weightOf(one);
    if (weight < weightMin || weight > gap * loadGapShareMoved) return undefined;
    if (countIn(one.topicPlacement, heavy) <= countIn(one.topicPlacement, light) || !mayMove(layout, one, heavy, light))
      return undefined;
    return [Math.abs(weight - gap / 2), Number((one.brokers[0] === heavy) !== isLeaderWanted)];
  });
  return partition === undefined ? undefined : [{ partition, from: heavy, to: light, reason: 'bytes' }];
}

/** Exchanges a large and a small replica of one topic. Both are preferred leaders or neither is, so the leaders stay even. */
function* swap(layout: Layout, { heavy, light, gap }: Pair): Steps<readonly Move[] | undefined> {
  if (layout.input.settings.movesMax < 3) return undefined;
  const smallest = {
    leaders: new Map<TopicPlacement, PartitionPlacement>(),
    followers: new Map<TopicPlacement, PartitionPlacement>(),
  };
  const alike = ({ brokers }: PartitionPlacement, broker: BrokerLoad): Map<TopicPlacement, PartitionPlacement> =>
    brokers[0] === broker ? smallest.leaders : smallest.followers;
  for (const one of light.partitions) {
    const known = alike(one, light).get(one.topicPlacement);
    if ((known === undefined || one.usualBytes < known.usualBytes) && mayMove(layout, one, light, heavy))
      alike(one, light).set(one.topicPlacement, one);
    yield 1;
  }
  const large = yield* cheapestInSteps(heavy.partitions, (one) => {
    const { usualBytes: bytes = Number.POSITIVE_INFINITY } = alike(one, heavy).get(one.topicPlacement) ?? {};
    const shifted = one.usualBytes - bytes;
    const isWorthIt = shifted >= Math.max(bytes, gap * swapGapShareMin) && shifted <= gap * loadGapShareMoved;
    return isWorthIt && mayMove(layout, one, heavy, light) ? [Math.abs(shifted - gap / 2)] : undefined;
  });
  const small = large === undefined ? undefined : alike(large, heavy).get(large.topicPlacement);
  if (large === undefined || small === undefined) return undefined;
  return [
    { partition: large, from: heavy, to: light, reason: 'bytes' },
    { partition: small, from: light, to: heavy, reason: 'bytes' },
  ];
}
