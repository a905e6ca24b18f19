/** The metadata with which one node continues a cluster whose other nodes are lost: after a recovery, or from a saved snapshot. */
import type { BrokerId, PartitionIndex } from '@ottla/base';
import { uncordoned } from '../brokers/plan.ts';
import { topicConfigDeclarations } from '../configs/topic-configs.ts';
import { hasCapability, levelOf, metadataFeature } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import type { MetadataRecord } from '../record.ts';
import { replayAll } from '../replay.ts';
import { ConfigResourceType } from '../state/config-resource.ts';
import type { PartitionState } from '../state/partition.ts';
import type { TopicState } from '../state/topic.ts';
import { isInternalTopic } from '../state/topic-name.ts';
import { firstRevisionAt } from './plan.ts';

/**
 * No broker is registered, each partition with a replica on this host has only that one, and a new generation has begun. `further` has
 * the other brokers of the host.
 */
export function soleMemberImage(
  image: MetadataImage,
  self: BrokerId,
  nowMs: number,
  further: readonly BrokerId[] = [],
): MetadataImage {
  return replayAll(image, [
    ...withoutBrokers(image),
    ...[...image.topics.values()].flatMap((topic) => topicRecords(topic, [self, ...further], image.brokers.has(self))),
    ...generationRecords(image, nowMs),
  ]);
}

/** New partitions would get replicas on registered brokers. This node registers again when it starts, and must take them. */
function withoutBrokers(image: MetadataImage): readonly MetadataRecord[] {
  return [...image.brokers.values()].flatMap((broker): MetadataRecord[] => [
    { kind: 'brokerUnregistered', brokerId: broker.id, brokerEpoch: broker.epoch },
    ...uncordoned(image, broker),
  ]);
}

/**
 * A user's partition without a replica here stays without a leader, because its log may still be copied from another
 * disk. A partition of an internal topic starts empty, because its groups could not start otherwise.
 */
function topicRecords(
  topic: TopicState,
  host: readonly [BrokerId, ...BrokerId[]],
  isRegistered: boolean,
): readonly MetadataRecord[] {
  const { id: topicId, name, partitions } = topic;
  const isInternal = isInternalTopic(name);
  // This node was no broker, and may have only the role `metadata`. The first broker creates the topic again.
  if (isInternal && !isRegistered && !partitions.some((state) => keptReplica(state, host) !== undefined))
    return [{ kind: 'topicDeleted', topicId }];
  const records = partitions.flatMap((state, index): MetadataRecord[] => {
    const kept = keptReplica(state, host) ?? (isInternal ? host[0] : undefined);
    if (kept === undefined) return [];
    return [{ kind: 'partitionSet', topicId, index: index as PartitionIndex, state: soleReplica(state, kept) }];
  });
  if (!isInternal) return records;
  // Internal topics without this setting get their replicas back by themselves.
  const resource = { type: ConfigResourceType.topic, name };
  const { name: minIsr } = topicConfigDeclarations.minInsyncReplicas;
  return [...records, { kind: 'configSet', resource, name: minIsr, value: undefined }];
}

/** The host's most complete replica. During a move within the host there are two, and the new one may be nearly empty. */
function keptReplica(state: PartitionState, host: readonly BrokerId[]): BrokerId | undefined {
  const { leader, isr, eligibleLeaders, replicas, reassignment } = state;
  return [leader, ...isr, ...eligibleLeaders, ...(reassignment?.removing ?? []), ...replicas].find((id) =>
    host.includes(id),
  );
}

/** Makes `self` the only replica. If the lost ones stayed, `min.insync.replicas` would make the partition wait for them. */
function soleReplica({ isr, eligibleLeaders, ...state }: PartitionState, self: BrokerId): PartitionState {
  return {
    replicas: [self],
    isr: [self],
    eligibleLeaders: [],
    leader: self,
    leaderEpoch: state.leaderEpoch,
    partitionEpoch: state.partitionEpoch + 1,
    recovering: ![...isr, ...eligibleLeaders].includes(self),
  };
}

/**
 * The generation keeps its number, because the numbers belong to the setting `cluster.generation`. If this one took
 * number 1, the operator's first `--cluster-generation 1` would begin nothing. The only member runs this version, so the
 * cluster can have the level that supports generations.
 */
function generationRecords(image: MetadataImage, nowMs: number): readonly MetadataRecord[] {
  const { number } = image.generation;
  const level: MetadataRecord = { kind: 'featureLevelSet', name: metadataFeature, level: levelOf('generations') };
  return [
    ...(hasCapability(image, 'generations') ? [] : [level]),
    { kind: 'generationBegun', generation: number + 1, revision: firstRevisionAt(image, nowMs) },
    { kind: 'generationReached', generation: number, due: number },
  ];
}
