/** Lists of partitions, which several requests group by topic. */
import type { PartitionName } from '@ottla/metadata-core';

/** The items by their topics, in the order in which the topics first occur. */
export function byTopic<Item extends PartitionName>(items: readonly Item[]): readonly (readonly [string, Item[]])[] {
  return [...Map.groupBy(items, ({ topic }) => topic)];
}
