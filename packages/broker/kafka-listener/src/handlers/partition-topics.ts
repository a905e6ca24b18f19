/** Lists of partitions, which several requests group by topic. */
import type { PartitionName } from '@ottla/metadata-core';

/** The items by their topics, in the order in which the topics first occur. */
export function byTopic<Item extends PartitionName>(items: readonly Item[]): readonly (readonly [string, Item[]])[] {
  const topics = new Map<string, Item[]>();
  for (const item of items) {
    const others = topics.get(item.topic);
    if (others === undefined) topics.set(item.topic, [item]);
    else others.push(item);
  }
  return [...topics];
}
