/**
 * Applies the records of `records/topics.ts` to the metadata image. Each node replays the same committed records, and cannot reject one.
 * So a record that does not fit, such as a seal for a topic that does not exist, leaves the image as it is.
 */
import type { TopicId } from '@ottla/base';
import type { MetadataImage } from '../image.ts';
import type { RecordOf } from '../record.ts';
import { archiveKey } from '../state/archive.ts';
import { ConfigResourceType, configKey } from '../state/config-resource.ts';
import { withDeleted } from '../state/deleted-topics.ts';
import type { TopicRestore, TopicState } from '../state/topic.ts';
import { foldTopicName } from '../state/topic-name.ts';

/** Adds a topic. Ignored if its id or name exists. The leader checks that before it writes the record. */
export function replayTopicCreated(image: MetadataImage, record: RecordOf<'topicCreated'>): MetadataImage {
  const { topicId, name, replicationSource } = record;
  if (image.topics.has(topicId) || image.topicIds.has(name)) return image;
  return {
    ...image,
    topics: image.topics.set(topicId, {
      id: topicId,
      name,
      partitions: [],
      ...(replicationSource && { replicationSource }),
    }),
    topicIds: image.topicIds.set(name, topicId),
    topicNamesFolded: image.topicNamesFolded.set(foldTopicName(name), name),
  };
}

/**
 * Deletes a topic with its partitions and configs. It remembers the id, so that a broker that was down learns that it may delete the
 * topic's logs. A snapshot stores the remembered ids as such records too, so the topic may be missing from the image.
 */
export function replayTopicDeleted(image: MetadataImage, record: RecordOf<'topicDeleted'>): MetadataImage {
  const topic = image.topics.get(record.topicId);
  const deletedTopics = withDeleted(image.deletedTopics, record.topicId, record.name);
  if (topic === undefined) return deletedTopics === image.deletedTopics ? image : { ...image, deletedTopics };
  return {
    ...image,
    deletedTopics,
    archives: topic.partitions.reduce((left, _, index) => left.delete(archiveKey(topic.id, index)), image.archives),
    topics: image.topics.delete(topic.id),
    topicIds: image.topicIds.delete(topic.name),
    topicNamesFolded: image.topicNamesFolded.delete(foldTopicName(topic.name)),
    partitionCount: image.partitionCount - topic.partitions.length,
    replicaCount: topic.partitions.reduce((count, { replicas }) => count - replicas.length, image.replicaCount),
    configs: image.configs.delete(configKey({ type: ConfigResourceType.topic, name: topic.name })),
  };
}

export function replayReplicationChosen(image: MetadataImage, record: RecordOf<'replicationChosen'>): MetadataImage {
  return withTopic(image, record.topicId, { replicationSource: 'chosen' });
}

/** Sets the incarnation of a topic. */
export function replayTopicLife(image: MetadataImage, { topicId, life }: RecordOf<'topicLifeSet'>): MetadataImage {
  return withTopic(image, topicId, { life });
}

/** Sets or removes the seal, which stops the writes to a topic that a restore is about to replace. */
export function replayTopicSeal(image: MetadataImage, { topicId, seal }: RecordOf<'topicSealSet'>): MetadataImage {
  const topic = image.topics.get(topicId);
  if (topic === undefined) return image;
  const { seal: _, ...unsealed } = topic;
  return { ...image, topics: image.topics.set(topicId, seal === undefined ? unsealed : { ...unsealed, seal }) };
}

export function replayRestoreSet(image: MetadataImage, record: RecordOf<'topicRestoreSet'>): MetadataImage {
  const { kind: _, topicId, replaced, ...steps } = record;
  return withTopic(image, topicId, { restore: { ...steps, ...(replaced && { replaced }) } });
}

export function replayRestoreAdvanced(image: MetadataImage, record: RecordOf<'topicRestoreAdvanced'>): MetadataImage {
  const before = image.topics.get(record.topicId)?.restore;
  return before === undefined ? image : withTopic(image, record.topicId, { restore: advanced(before, record) });
}

function withTopic(image: MetadataImage, topicId: TopicId, change: Partial<TopicState>): MetadataImage {
  const topic = image.topics.get(topicId);
  return topic === undefined ? image : { ...image, topics: image.topics.set(topicId, { ...topic, ...change }) };
}

function advanced(before: TopicRestore, { list, partition, counts }: RecordOf<'topicRestoreAdvanced'>): TopicRestore {
  return {
    ...before,
    [list]: before[list].filter((pending) => pending !== partition),
    counts: {
      offsets: before.counts.offsets + counts.offsets,
      markers: before.counts.markers + counts.markers,
      groups: before.counts.groups + counts.groups,
      skippedGroups: before.counts.skippedGroups + counts.skippedGroups,
    },
  };
}
