/** Decides the offsets that a group gets in this cluster. */
import type { TopicId } from '@ottla/base';
import type { MirroredOffset } from '@ottla/rpc';

export interface SourceGroup {
  readonly groupId: string;
  readonly hasMembers: boolean;
  readonly offsets: readonly {
    readonly topic: string;
    readonly partition: number;
    /** -1 if the group has none. */
    readonly offset: number;
    readonly metadata: string;
  }[];
}

/** Offsets by `partitionKey`. One that is unknown is missing. */
export type PartitionOffsets = ReadonlyMap<string, number>;

/** Kafka's name of a partition, such as `orders-3`. */
export function partitionKey(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}

/**
 * A group at 90 gets 70 while the copy ends at 70. After a forced promotion, 90 would be out of range, or would skip the first 20 new
 * records. A later sync raises the offset.
 */
export function planOffsets(
  group: SourceGroup,
  copiedTopics: ReadonlyMap<string, TopicId>,
  copiedEnds: PartitionOffsets,
): MirroredOffset[] {
  return group.offsets.flatMap(({ topic, partition, offset, metadata }) => {
    const topicId = copiedTopics.get(topic);
    const endOffset = copiedEnds.get(partitionKey(topic, partition));
    if (topicId === undefined || endOffset === undefined || offset < 0) return [];
    return [{ topicId, partition, offset: Math.min(offset, endOffset), metadata }];
  });
}
