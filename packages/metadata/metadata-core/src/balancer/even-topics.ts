/**
 * The fourth goal: the brokers differ by at most one replica of each topic, because topics differ in their load. Each move lowers
 * the sum of the squares of these numbers, so the moves end.
 */
import type { Draft } from './draft.ts';
import { type BrokerLoad, countIn, type Layout, leadersIn, type Placed, type Spread, type Steps } from './layout.ts';
import { cheapest, hasRoom, isAtRest, keepsRacks } from './rules.ts';

export function* evenTopics(draft: Draft): Steps {
  const { receivers, spreads } = draft.layout;
  for (const spread of spreads) {
    if (draft.isFull) return;
    const counts = spread.partitions.length > 1 ? receivers.map((broker) => countIn(spread, broker)) : [0];
    if (Math.max(...counts) - Math.min(...counts) > 1) yield* evenTopic(draft, spread);
    yield counts.length;
  }
}

function* evenTopic(draft: Draft, spread: Spread): Steps {
  const { layout } = draft;
  const byBroker = new Map<BrokerLoad, Placed[]>(layout.receivers.map((broker) => [broker, []]));
  for (const placed of spread.partitions) for (const broker of placed.brokers) byBroker.get(broker)?.push(placed);
  yield spread.partitions.length;
  const failed = new Set<string>();
  while (!draft.isFull) {
    const pair = widestPair(layout, spread, failed);
    if (pair === undefined) return;
    const { from, to } = pair;
    const [ofSource = [], ofTarget = []] = [byBroker.get(from), byBroker.get(to)];
    const candidates = ofSource.filter((placed) => isAtRest(layout, placed) && keepsRacks(placed, from, to));
    // Moves of this size also even out the bytes of the topic.
    const wantedBytes =
      (bytesOf(ofSource, from) - bytesOf(ofTarget, to)) / (countIn(spread, from) - countIn(spread, to));
    const isLeaderWanted = wantsLeader(spread, from, to);
    const placed = cheapest(candidates, (one) =>
      hasRoom(layout, to, one)
        ? [Number((one.brokers[0] === from) !== isLeaderWanted), Math.abs(one.usualBytes - wantedBytes)]
        : undefined,
    );
    if (placed === undefined) {
      failed.add(`${from.id} ${to.id}`);
      if (candidates.length > 0 && to.disk !== undefined) draft.block('noRoom', { reason: 'topic', broker: to });
    } else {
      draft.add({ placed, from, to, reason: 'topic' });
      ofTarget.push(placed);
    }
    yield ofSource.length + ofTarget.length + layout.receivers.length;
  }
}

/** The broker with the fewest replicas that can still get one, and that with the most. Among equals, one on the same host saves the network. */
function widestPair(
  { receivers }: Layout,
  spread: Spread,
  failed: ReadonlySet<string>,
): { readonly from: BrokerLoad; readonly to: BrokerLoad } | undefined {
  const rising = receivers.toSorted(
    (one, other) => countIn(spread, one) - countIn(spread, other) || one.load - other.load,
  );
  for (const to of rising) {
    const sources = rising.filter(
      (broker) => countIn(spread, broker) - countIn(spread, to) > 1 && !failed.has(`${broker.id} ${to.id}`),
    );
    const fullest = sources.at(-1);
    if (fullest === undefined) continue;
    const sibling = sources.findLast(({ hostId }) => hostId === to.hostId);
    const isEqual = sibling !== undefined && countIn(spread, fullest) - countIn(spread, sibling) <= 1;
    return { from: isEqual ? sibling : fullest, to };
  }
  return undefined;
}

function bytesOf(partitions: readonly Placed[], broker: BrokerLoad): number {
  return partitions.reduce((sum, { brokers, usualBytes }) => (brokers.includes(broker) ? sum + usualBytes : sum), 0);
}

/** Whether the moved replica should be a preferred leader. A new broker gets its share of the leaders in this way. */
function wantsLeader(spread: Spread, from: BrokerLoad, to: BrokerLoad): boolean {
  const more = leadersIn(spread, from) - leadersIn(spread, to);
  return more > 1 || (more === 1 && from.leaders - to.leaders > 1);
}
