/**
 * The difference between two images, for publishers. It covers only the parts of an image that a publisher follows.
 * Each entry contains the state after the change. A snapshot is a delta from the empty image.
 */
import type { BrokerId, PartitionIndex, TopicId } from '@ottla/base';
import type { MapChange } from './collections/persistent-map.ts';
import { type CoordinationDelta, coordinationDelta } from './coordination/delta.ts';
import type { RevisionChanges } from './coordination/follow.ts';
import type { ClusterState } from './features/cluster.ts';
import type { MetadataImage } from './image.ts';
import type { Acl } from './state/acl.ts';
import type { BrokerRegistration } from './state/broker.ts';
import { type ConfigResource, type ResourceConfig, resourceOfKey } from './state/config-resource.ts';
import type { ScramCredential } from './state/credential.ts';
import type { DeletedTopics } from './state/deleted-topics.ts';
import type { MirrorState } from './state/mirror.ts';
import type { PartitionState } from './state/partition.ts';
import type { ClientQuota } from './state/quota-entity.ts';
import type { TopicState } from './state/topic.ts';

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
  /** By `quotaKey`. */
  readonly quotas: readonly MapChange<string, ClientQuota>[];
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
    coordination: coordinationDelta(before.coordination, after.coordination),
    revisions,
    acls: before.acls.changesTo(after.acls),
    credentials: before.credentials.changesTo(after.credentials),
    links: before.links.changesTo(after.links),
    standby: before.standby === after.standby ? undefined : { before: before.standby, after: after.standby },
  };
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
