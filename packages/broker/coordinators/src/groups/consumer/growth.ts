/**
 * Which partitions were added while a group read their topic. Its members begin them with the first record, also those that joined
 * after the addition.
 */
import type { TopicId } from '@ottla/base';
import type { TopicsView } from '../topics-view.ts';
import type { ConsumerGroup, Reading } from './consumer-group.ts';

/** The topics that the group reads now, each with the partition count that it had when the group began to read it. */
export function readingNow(group: ConsumerGroup, topics: TopicsView): Reading {
  const before = group.reading ?? readingOfTargets(group);
  // A topic that was subscribed to but not yet read has been created since then, so all of its partitions count as added.
  const expected = new Set(before.names);
  for (const expression of before.expressions)
    for (const name of group.matches.get(expression)?.topics ?? []) expected.add(name);
  const sizes = new Map<TopicId, number>();
  for (const member of group.members) {
    for (const name of group.topicsOf(member)) {
      const topic = topics.find(name);
      if (topic !== undefined)
        sizes.set(topic.id, before.sizes.get(topic.id) ?? (expected.has(name) ? 0 : topic.partitions));
    }
  }
  const details = [...group.members].map((member) => member.details);
  return {
    sizes,
    names: new Set(details.flatMap((one) => one.topics)),
    expressions: new Set(details.map(({ regex }) => regex)),
  };
}

/**
 * After a load, the last target assignment has all partitions that the topics had at its time. Those that were added before it then count as
 * old, also if no member has committed their start yet.
 */
function readingOfTargets(group: ConsumerGroup): Reading {
  const sizes = new Map<TopicId, number>();
  for (const { id } of group.members)
    for (const [topicId, partitions] of group.target(id))
      for (const partition of partitions) sizes.set(topicId, Math.max(sizes.get(topicId) ?? 0, partition + 1));
  return { sizes, names: new Set(), expressions: new Set() };
}
