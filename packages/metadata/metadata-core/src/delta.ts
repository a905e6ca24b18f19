/**
 * The difference between two images, for publishers. Each entry contains the state after the change, so the old image
 * and the delta give the new image. A snapshot is a delta from the empty image.
 */
import type { BrokerEpoch, BrokerId, PartitionIndex, ProducerId, TopicId } from '@ottla/base';
import type { MapChange } from './collections/persistent-map.ts';
import { applyCoordinationDelta, type CoordinationDelta, coordinationDelta } from './coordination/delta.ts';
import type { RevisionChanges } from './coordination/follow.ts';
import type { ClusterState } from './features/cluster.ts';
import type { MetadataImage } from './image.ts';
import type { Acl } from './state/acl.ts';
import type { ArchivePointer, BucketState } from './state/archive.ts';
import type { BrokerRegistration } from './state/broker.ts';
import { type ConfigResource, configKey, type ResourceConfig, resourceOfKey } from './state/config-resource.ts';
import type { ScramCredential } from './state/credential.ts';
import type { DeletedTopics } from './state/deleted-topics.ts';
import type { Generation } from './state/generation.ts';
import type { MirrorState } from './state/mirror.ts';
import type { PartitionState } from './state/partition.ts';
import type { ClientQuota } from './state/quota-entity.ts';
import type { RegistryState } from './state/registry.ts';
import type { RequestNames } from './state/request-names.ts';
import type { TopicState } from './state/topic.ts';
import { foldTopicName } from './state/topic-name.ts';

export interface MetadataDelta {
  /** Undefined if the state of the cluster itself has not changed. */
  readonly cluster: ClusterState | undefined;
  readonly brokers: readonly BrokerChange[];
  /** New topics with all their partitions. A topic that was deleted and created again has a new id. */
  readonly topicsCreated: readonly TopicState[];
  /**
   * The last state of deleted topics. Handle them before the created ones, because a new topic may have the same name.
   */
  readonly topicsDeleted: readonly TopicState[];
  /** The ids of all remembered deletions, also of topics that the old image lacks; undefined if there is no new one. */
  readonly deletedTopics: DeletedTopics | undefined;
  /** Existing topics with changed or additional partitions. */
  readonly topicsChanged: readonly TopicState[];
  /** Every partition that was created, changed or deleted, also those of created and deleted topics. */
  readonly partitions: readonly PartitionChange[];
  readonly configs: readonly ConfigChange[];
  readonly quotas: readonly QuotaChange[];
  readonly nextBrokerEpoch: BrokerEpoch | undefined;
  readonly nextProducerId: ProducerId | undefined;
  readonly features: readonly MapChange<string, number>[];
  /** Sessions, keys and candidates: the state before and after. Undefined when none differ. */
  readonly coordination: CoordinationDelta | undefined;
  /**
   * The changes of each revision between the two images, in order and without a gap. Empty if they are unknown, for
   * example after a snapshot. Watches then have to read the whole state again.
   */
  readonly revisions: readonly RevisionChanges[];
  /** By `aclKey`. */
  readonly acls: readonly MapChange<string, Acl>[];
  /** By `credentialKey`. */
  readonly credentials: readonly MapChange<string, ScramCredential>[];
  /** All stored request ids with their replies; undefined if there is no new one. */
  readonly requests: RequestNames | undefined;
  readonly generation: Generation | undefined;
  /** The whole schema registry; undefined if it has not changed. */
  readonly registry: RegistryState | undefined;
  /** By `archiveKey`. */
  readonly archives: readonly MapChange<string, ArchivePointer>[];
  readonly bucket: BucketState | undefined;
  readonly links: readonly MapChange<string, MirrorState>[];
  readonly standby: Readonly<Record<'before' | 'after', MetadataImage['standby']>> | undefined;
}

export interface BrokerChange {
  readonly id: BrokerId;
  readonly before: BrokerRegistration | undefined;
  readonly after: BrokerRegistration | undefined;
}

export interface PartitionChange {
  readonly topicId: TopicId;
  readonly topicName: string;
  readonly index: PartitionIndex;
  readonly before: PartitionState | undefined;
  readonly after: PartitionState | undefined;
}

export interface ConfigChange {
  readonly resource: ConfigResource;
  readonly before: ResourceConfig | undefined;
  readonly after: ResourceConfig | undefined;
}

/** By `quotaKey`. */
export interface QuotaChange {
  readonly key: string;
  readonly before: ClientQuota | undefined;
  readonly after: ClientQuota | undefined;
}

/**
 * Computes the delta between two images. The time depends on the size of the difference, not of the images. `revisions`
 * are all changes that `replayFollowing` has collected between them.
 */
export function deltaBetween(
  before: MetadataImage,
  after: MetadataImage,
  revisions: readonly RevisionChanges[] = [],
): MetadataDelta {
  const topics = before.topics.changesTo(after.topics);
  return {
    cluster: before.cluster === after.cluster ? undefined : after.cluster,
    brokers: before.brokers.changesTo(after.brokers).map(({ key, ...change }) => ({ id: key, ...change })),
    topicsCreated: topics.flatMap((change) => (change.before === undefined ? present(change.after) : [])),
    topicsDeleted: topics.flatMap((change) => (change.after === undefined ? present(change.before) : [])),
    deletedTopics: before.deletedTopics === after.deletedTopics ? undefined : after.deletedTopics,
    topicsChanged: topics.flatMap((change) => (change.before === undefined ? [] : present(change.after))),
    partitions: topics.flatMap((change) => partitionChanges(change.before, change.after)),
    configs: before.configs
      .changesTo(after.configs)
      .map(({ key, ...change }) => ({ resource: resourceOfKey(key), ...change })),
    quotas: before.quotas.changesTo(after.quotas),
    nextBrokerEpoch: before.nextBrokerEpoch === after.nextBrokerEpoch ? undefined : after.nextBrokerEpoch,
    nextProducerId: before.nextProducerId === after.nextProducerId ? undefined : after.nextProducerId,
    features: before.features.changesTo(after.features),
    coordination: coordinationDelta(before.coordination, after.coordination),
    revisions,
    acls: before.acls.changesTo(after.acls),
    credentials: before.credentials.changesTo(after.credentials),
    requests: before.requests === after.requests ? undefined : after.requests,
    generation: before.generation === after.generation ? undefined : after.generation,
    registry: before.registry === after.registry ? undefined : after.registry,
    archives: before.archives.changesTo(after.archives),
    bucket: before.bucket === after.bucket ? undefined : after.bucket,
    links: before.links.changesTo(after.links),
    standby: before.standby === after.standby ? undefined : { before: before.standby, after: after.standby },
  };
}

/** Applies a delta to the old image, for callers without the records. */
export function applyDelta(image: MetadataImage, delta: MetadataDelta): MetadataImage {
  let { topics, topicIds, topicNamesFolded, partitionCount, replicaCount } = image;
  for (const topic of delta.topicsDeleted) {
    topics = topics.delete(topic.id);
    topicIds = topicIds.delete(topic.name);
    topicNamesFolded = topicNamesFolded.delete(foldTopicName(topic.name));
  }
  for (const topic of [...delta.topicsCreated, ...delta.topicsChanged]) {
    topics = topics.set(topic.id, topic);
    topicIds = topicIds.set(topic.name, topic.id);
    topicNamesFolded = topicNamesFolded.set(foldTopicName(topic.name), topic.name);
  }
  for (const { before, after } of delta.partitions) {
    partitionCount += (after === undefined ? 0 : 1) - (before === undefined ? 0 : 1);
    replicaCount += (after?.replicas.length ?? 0) - (before?.replicas.length ?? 0);
  }
  return {
    cluster: delta.cluster ?? image.cluster,
    brokers: applied(image.brokers, delta.brokers, ({ id }) => id),
    nextBrokerEpoch: delta.nextBrokerEpoch ?? image.nextBrokerEpoch,
    topics,
    topicIds,
    topicNamesFolded,
    deletedTopics: delta.deletedTopics ?? image.deletedTopics,
    partitionCount,
    replicaCount,
    configs: applied(image.configs, delta.configs, ({ resource }) => configKey(resource)),
    quotas: applied(image.quotas, delta.quotas, keyOf),
    nextProducerId: delta.nextProducerId ?? image.nextProducerId,
    features: applied(image.features, delta.features, keyOf),
    coordination: applyCoordinationDelta(image.coordination, delta.coordination),
    acls: applied(image.acls, delta.acls, keyOf),
    credentials: applied(image.credentials, delta.credentials, keyOf),
    requests: delta.requests ?? image.requests,
    generation: delta.generation ?? image.generation,
    registry: delta.registry ?? image.registry,
    archives: applied(image.archives, delta.archives, keyOf),
    bucket: delta.bucket ?? image.bucket,
    links: applied(image.links, delta.links, keyOf),
    standby: delta.standby === undefined ? image.standby : delta.standby.after,
  };
}

/** Whether the delta contains no change. */
export function isEmptyDelta(delta: MetadataDelta): boolean {
  const lists = [
    delta.brokers,
    delta.topicsCreated,
    delta.topicsDeleted,
    delta.topicsChanged,
    delta.configs,
    delta.quotas,
    delta.features,
    delta.acls,
    delta.credentials,
    delta.archives,
    delta.links,
  ];
  const { cluster, nextBrokerEpoch, nextProducerId, coordination, requests, generation } = delta;
  const single =
    cluster ?? nextBrokerEpoch ?? nextProducerId ?? coordination ?? requests ?? generation ?? delta.registry;
  return (
    (single ?? delta.deletedTopics ?? delta.bucket ?? delta.standby) === undefined &&
    lists.every((list) => list.length === 0)
  );
}

/** The methods of a map that `applyDelta` needs. */
interface Changeable<Key, Value, Self> {
  set(key: Key, value: Value): Self;
  delete(key: Key): Self;
}

function applied<
  Key,
  Value,
  Self extends Changeable<Key, Value, Self>,
  Change extends { readonly after: Value | undefined },
>(map: Self, changes: readonly Change[], key: (change: Change) => Key): Self {
  let next = map;
  for (const change of changes)
    next = change.after === undefined ? next.delete(key(change)) : next.set(key(change), change.after);
  return next;
}

function keyOf<Key>(change: { readonly key: Key }): Key {
  return change.key;
}

function present(topic: TopicState | undefined): TopicState[] {
  return topic === undefined ? [] : [topic];
}

function partitionChanges(before: TopicState | undefined, after: TopicState | undefined): PartitionChange[] {
  const topic = after ?? before;
  if (topic === undefined) return [];
  const count = Math.max(before?.partitions.length ?? 0, after?.partitions.length ?? 0);
  const changes: PartitionChange[] = [];
  for (let index = 0; index < count; index += 1) {
    const old = before?.partitions[index];
    const next = after?.partitions[index];
    if (old === next) continue;
    changes.push({
      topicId: topic.id,
      topicName: topic.name,
      index: index as PartitionIndex,
      before: old,
      after: next,
    });
  }
  return changes;
}
