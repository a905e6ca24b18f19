/** Applies the start of a new `Generation`: after a restore from a copy, it discards the state that may be outdated. */
import type { ProducerId } from '@ottla/base';
import { hasCapability } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import { leaderEpochsPerGeneration } from '../limits.ts';
import type { RecordOf } from '../record.ts';
import { atRevision, type CoordinationState, noCoordination, withKey } from '../state/coordination-state.ts';
import { leadership } from '../state/partition.ts';
import { isRestoring } from '../state/topic.ts';
import { lifeInGeneration } from '../state/topic-life.ts';
import { isInternalTopic } from '../state/topic-name.ts';
import { pausedMirrors } from './mirrors.ts';

/**
 * Drops all sessions with their keys and candidates. Partition logs may be newer than the restored metadata. They refuse a leader epoch
 * below their own, and treat the first batch of a known producer id as a duplicate. So leader epochs and producer ids
 * also continue above all earlier ones.
 */
export function replayGenerationBegun(image: MetadataImage, record: RecordOf<'generationBegun'>): MetadataImage {
  const { generation, revision } = record;
  if (generation <= image.generation.number) return image;
  let coordination: CoordinationState = atRevision(noCoordination, image.coordination.revision);
  for (const key of image.coordination.keys.values())
    if (key.session === undefined) coordination = withKey(coordination, key);
  return {
    ...withLaterEpochs(withNewLives(image, revision)),
    brokers: withoutMarks(image.brokers),
    // The revision is computed from the time. A cluster never allocates more producer ids than revisions.
    nextProducerId: Math.max(image.nextProducerId, revision) as ProducerId,
    // The bucket may have objects that this metadata does not know, so nothing may be deleted until it is claimed again.
    bucket: image.bucket.owner === '' ? image.bucket : { ...image.bucket, owner: '' },
    links: pausedMirrors(image),
    standby: image.standby && { ...image.standby, generation: revision },
    coordination: atRevision(coordination, revision),
    generation: { number: generation, due: Math.max(generation, image.generation.due) },
  };
}

/**
 * Forgets how far the logs of each broker had come (`DirectoryMark`). The nodes were copied one after another, so the earlier copies would
 * count as outdated. The operator has chosen these copies, and partitions must not wait for replicas that may never return.
 */
function withoutMarks(brokers: MetadataImage['brokers']): MetadataImage['brokers'] {
  let result = brokers;
  for (const { mark, ...broker } of brokers.values()) if (mark !== undefined) result = result.set(broker.id, broker);
  return result;
}

/**
 * Gives the topics new incarnations (`TopicLife`), because they will reuse offsets. Internal topics keep theirs. So does a topic that a
 * mirror or a restore still fills, because that writes the same records at the same offsets again.
 */
function withNewLives(image: MetadataImage, revision: number): MetadataImage {
  if (!hasCapability(image, 'topicLives')) return image;
  let { topics } = image;
  // A seal blocks writes during the restore of a topic. It is dropped, because a cluster without a bucket would never remove it.
  for (const { seal: _, ...topic } of image.topics.values()) {
    const isFilled = isRestoring(topic) || (topic.mirror !== undefined && topic.mirror.phase !== 'promoted');
    const keepsLife = isFilled || isInternalTopic(topic.name);
    topics = topics.set(topic.id, keepsLife ? topic : { ...topic, life: lifeInGeneration(topic, revision) });
  }
  return { ...image, topics };
}

function withLaterEpochs(image: MetadataImage): MetadataImage {
  let { topics } = image;
  for (const topic of image.topics.values()) {
    const partitions = topic.partitions.map((state) => ({
      ...state,
      ...leadership(state.leader, state.leaderEpoch + leaderEpochsPerGeneration),
      partitionEpoch: state.partitionEpoch + 1,
    }));
    topics = topics.set(topic.id, { ...topic, partitions });
  }
  return { ...image, topics };
}

export function replayGenerationReached(image: MetadataImage, record: RecordOf<'generationReached'>): MetadataImage {
  return { ...image, generation: { number: record.generation, due: record.due } };
}
