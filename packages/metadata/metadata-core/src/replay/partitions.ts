import type { MetadataImage } from '../image.ts';
import type { RecordOf } from '../record.ts';

/**
 * Sets partitions of one topic. Ignored if the topic is unknown, or if a partition index would be skipped. Plans never
 * create such records.
 */
export function replayPartitionsSet(
  image: MetadataImage,
  records: readonly RecordOf<'partitionSet' | 'partitionReassigning'>[],
): MetadataImage {
  const topic = records[0] === undefined ? undefined : image.topics.get(records[0].topicId);
  if (topic === undefined) return image;
  const partitions = topic.partitions.slice();
  let { replicaCount } = image;
  for (const { index, state } of records) {
    if (index > partitions.length) continue;
    replicaCount += state.replicas.length - (partitions[index]?.replicas.length ?? 0);
    partitions[index] = state;
  }
  const partitionCount = image.partitionCount + partitions.length - topic.partitions.length;
  return { ...image, topics: image.topics.set(topic.id, { ...topic, partitions }), partitionCount, replicaCount };
}
