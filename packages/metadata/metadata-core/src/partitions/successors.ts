/**
 * Chooses which in-sync replicas take over from leaders that are out of service, so that the brokers lead similar numbers of partitions.
 * If the next replica in each list took over, one broker could inherit all partitions of a failed one. The choice is only a proposal:
 * `nextState` decides whether a replica may lead.
 */
import type { BrokerId } from '@ottla/base';
import type { MetadataImage } from '../image.ts';
import type { TopicState } from '../state/topic.ts';
import { candidatesOf, expectedLeader, type LeaderChoice, LeaderCounts, levelLeaders } from './leader-loads.ts';

/** The chosen leader of a partition. Undefined if it needs no new leader, or if there is nothing to choose. */
export type SuccessorOf = (topic: string, index: number) => BrokerId | undefined;

/** Evens out each topic first, because topics differ in their load, and then the totals. Leaders in service keep their partitions. */
export function chooseSuccessors(image: MetadataImage, inService: ReadonlySet<BrokerId>): SuccessorOf {
  const totals = new LeaderCounts();
  const byTopic = new Map<string, ReadonlyMap<number, LeaderChoice>>();
  for (const topic of image.topics.values()) {
    const open = openChoices(topic, inService, new LeaderCounts(totals));
    if (open.size > 0) byTopic.set(topic.name, open);
  }
  const topics = [...byTopic.values()].map((open) => [...open.values()]);
  for (const choices of topics) spreadTopic(choices, totals);
  // Even out the totals only as far as the topics stay even. Leader balancing does the rest later, and can choose among all partitions.
  levelLeaders(topics.flat(), totals, { limit: totals.limitFor(inService.size), sparesTopics: true });
  return (topic, index) => byTopic.get(topic)?.get(index)?.leader;
}

/** Counts the leaders that are certain, and returns the other partitions by their index. Those are not counted yet. */
function openChoices(
  { partitions }: TopicState,
  inService: ReadonlySet<BrokerId>,
  topicCounts: LeaderCounts,
): ReadonlyMap<number, LeaderChoice> {
  const open = new Map<number, LeaderChoice>();
  for (const [index, state] of partitions.entries()) {
    const expected = expectedLeader(state, inService);
    if (expected !== undefined) {
      topicCounts.add(expected, 1);
      continue;
    }
    const candidates = candidatesOf(state, inService);
    const [first] = candidates;
    if (first === undefined || state.comparison !== undefined) continue;
    // A move lists the replicas that remain first, and one of them should lead.
    if (candidates.length === 1 || state.reassignment !== undefined) topicCounts.add(first, 1);
    else open.set(index, { state, candidates, topicCounts, leader: first });
  }
  return open;
}

/** Each partition goes to the candidate with the fewest leaders in its topic, and then in total. Among equals, the earlier replica wins. */
function spreadTopic(choices: readonly LeaderChoice[], totals: LeaderCounts): void {
  for (const choice of choices) {
    const { candidates, topicCounts } = choice;
    const compare = (one: BrokerId, other: BrokerId): number =>
      topicCounts.of(one) - topicCounts.of(other) || totals.of(one) - totals.of(other);
    choice.leader = candidates.reduce((best, id) => (compare(id, best) < 0 ? id : best));
    topicCounts.add(choice.leader, 1);
  }
  const [first] = choices;
  if (first !== undefined && choices.length > 1) levelLeaders(choices, first.topicCounts, { limit: 1 });
}
