/**
 * The fourth goal: the brokers differ by at most one replica of each topic, because topics differ in their load. Each move lowers
 * the sum of the squares of these numbers, so the moves end.
 */
import type { Draft } from './draft.ts';
import {
  type BrokerLoad,
  countIn,
  type Layout,
  leadersIn,
  type PartitionPlacement,
  type Steps,
  type TopicPlacement,
} from './layout.ts';
import { cheapest, hasRoom, isAtRest, keepsRacks } from './rules.ts';

export function* evenTopics(draft: Draft): Steps {
  const { receivers, topicPlacements } = draft.layout;
  for (const topicPlacement of topicPlacements) {
    if (draft.isFull) return;
    const counts =
      topicPlacement.partitions.length > 1 ? receivers.map((broker) => countIn(topicPlacement, broker)) : [0];
    if (Math.max(...counts) - Math.min(...counts) > 1) yield* evenTopic(draft, topicPlacement);
    yield counts.length;
  }
}

/** Moves replicas of one topic from the brokers with the most to those with the fewest. `failed` has the pairs without such a move. */
function* evenTopic(draft: Draft, topicPlacement: TopicPlacement): Steps {
  const { layout } = draft;
  const byBroker = new Map<BrokerLoad, PartitionPlacement[]>(layout.receivers.map((broker) => [broker, []]));
  for (const partition of topicPlacement.partitions)
    for (const broker of partition.brokers) byBroker.get(broker)?.push(partition);
  yield topicPlacement.partitions.length;
  const failed = new Set<string>();
  while (!draft.isFull) {
    const pair = widestPair(layout, topicPlacement, failed);
    if (pair === undefined) return;
    const { from, to } = pair;
    const [ofSource = [], ofTarget = []] = [byBroker.get(from), byBroker.get(to)];
    const candidates = ofSource.filter((partition) => isAtRest(layout, partition) && keepsRacks(partition, from, to));
    // Moves of this size also even out the bytes of the topic.
    const wantedBytes =
      (bytesOf(ofSource, from) - bytesOf(ofTarget, to)) / (countIn(topicPlacement, from) - countIn(topicPlacement, to));
    const isLeaderWanted = wantsLeader(topicPlacement, from, to);
    const partition = cheapest(candidates, (one) =>
      hasRoom(layout, to, one)
        ? [Number((one.brokers[0] === from) !== isLeaderWanted), Math.abs(one.usualBytes - wantedBytes)]
        : undefined,
    );
    if (partition === undefined) {
      failed.add(`${from.id} ${to.id}`);
      if (candidates.length > 0 && to.disk !== undefined) draft.block('noRoom', { reason: 'topic', broker: to });
    } else {
      draft.add({ partition, from, to, reason: 'topic' });
      ofTarget.push(partition);
    }
    yield ofSource.length + ofTarget.length + layout.receivers.length;
  }
}

/** The broker with the fewest replicas that can still get one, and that with the most. Among equals, one on the same host saves the network. */
function widestPair(
  { receivers }: Layout,
  topicPlacement: TopicPlacement,
  failed: ReadonlySet<string>,
): { readonly from: BrokerLoad; readonly to: BrokerLoad } | undefined {
  const rising = receivers.toSorted(
    (one, other) => countIn(topicPlacement, one) - countIn(topicPlacement, other) || one.load - other.load,
  );
  for (const to of rising) {
    const sources = rising.filter(
      (broker) =>
        countIn(topicPlacement, broker) - countIn(topicPlacement, to) > 1 && !failed.has(`${broker.id} ${to.id}`),
    );
    const fullest = sources.at(-1);
    if (fullest === undefined) continue;
    const sibling = sources.findLast(({ hostId }) => hostId === to.hostId);
    const isEqual = sibling !== undefined && countIn(topicPlacement, fullest) - countIn(topicPlacement, sibling) <= 1;
    return { from: isEqual ? sibling : fullest, to };
  }
  return undefined;
}

function bytesOf(partitions: readonly PartitionPlacement[], broker: BrokerLoad): number {
  return partitions.reduce((sum, { brokers, usualBytes }) => (brokers.includes(broker) ? sum + usualBytes : sum), 0);
}

/** Whether the moved replica should be a preferred leader. A new broker gets its share of the leaders in this way. */
function wantsLeader(topicPlacement: TopicPlacement, from: BrokerLoad, to: BrokerLoad): boolean {
  const more = leadersIn(topicPlacement, from) - leadersIn(topicPlacement, to);
  return more > 1 || (more === 1 && from.leaders - to.leaders > 1);
}
