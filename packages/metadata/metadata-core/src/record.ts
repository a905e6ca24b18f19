/**
 * The records of the metadata log. Only records change an image. A record contains the new state with all decisions
 * (ids, epochs, placement), so that replay needs neither a clock nor random numbers.
 */
import type { BrokerEpoch, BrokerId, PartitionIndex, ProducerId, TopicId } from '@ottla/base';
import type { FeatureLevelSet } from './features/feature.ts';
import type { AclSet, ProtectionsSet } from './records/acls.ts';
import type {
  ArchiveSet,
  BucketSet,
  TopicLifeSet,
  TopicRestoreAdvanced,
  TopicRestoreSet,
  TopicSealSet,
} from './records/archives.ts';
import type { CoordinationRecord } from './records/coordination.ts';
import type { CredentialDeleted, CredentialSet } from './records/credentials.ts';
import type { ChecksumReached, GenerationBegun, GenerationReached } from './records/generation.ts';
import type { MirrorRecord } from './records/mirrors.ts';
import type { RegistryRecord } from './records/schemas.ts';
import type { StandbyRecord } from './records/standby.ts';
import type { BrokerRegistration } from './state/broker.ts';
import type { ConfigResource } from './state/config-resource.ts';
import type { PartitionState } from './state/partition.ts';
import type { QuotaEntity } from './state/quota-entity.ts';
import type { RequestDone } from './state/request-names.ts';
import type { ReplicationSource } from './state/topic.ts';

export type MetadataRecord =
  | ClusterInitialised
  | BrokerRegistered
  | BrokerUnregistered
  | BrokerEpochsReserved
  | LeadershipsRenewed
  | LeadershipsSuspended
  | LeadershipsResumed
  | TopicCreated
  | ReplicationChosen
  | TopicDeleted
  | PartitionSet
  | PartitionReassigning
  | ConfigSet
  | ProducerIdsReserved
  | QuotaSet
  | FeatureLevelSet
  | CoordinationRecord
  | AclSet
  | ProtectionsSet
  | CredentialSet
  | CredentialDeleted
  | RegistryRecord
  | ArchiveSet
  | BucketSet
  | TopicLifeSet
  | TopicSealSet
  | TopicRestoreSet
  | TopicRestoreAdvanced
  | MirrorRecord
  | StandbyRecord
  | RequestDone
  | ChecksumReached
  | GenerationBegun
  | GenerationReached;

export interface ClusterInitialised {
  readonly kind: 'clusterInitialised';
  readonly clusterId: string;
  readonly metadataLevel: number;
  readonly bootstrapId?: string;
  readonly balancesByDefault?: true;
  /** Set if a version that replaces dead voters has created the cluster. */
  readonly replacesVotersByDefault?: true;
}

/** Adds or replaces a broker registration. */
export interface BrokerRegistered {
  readonly kind: 'brokerRegistered';
  readonly broker: BrokerRegistration;
}

export interface BrokerUnregistered {
  readonly kind: 'brokerUnregistered';
  readonly brokerId: BrokerId;
  readonly brokerEpoch: BrokerEpoch;
}

/** All later registrations get this epoch or a higher one. Only in snapshots. */
export interface BrokerEpochsReserved {
  readonly kind: 'brokerEpochsReserved';
  readonly nextBrokerEpoch: BrokerEpoch;
}

/**
 * Starts a new leader epoch in every partition that this broker leads. Its process has restarted, and may have lost
 * data that was not yet synced to disk. There is one record, whatever the number of partitions.
 */
export interface LeadershipsRenewed {
  readonly kind: 'leadershipsRenewed';
  readonly brokerId: BrokerId;
}

/**
 * Removes the leader of every partition that this broker leads as the only member of the ISR. There is one record,
 * whatever the number of partitions, so that a broker with very many partitions can be fenced.
 */
export interface LeadershipsSuspended {
  readonly kind: 'leadershipsSuspended';
  readonly brokerId: BrokerId;
}

/** Makes this broker the leader of every partition that has no leader and whose ISR contains only this broker. */
export interface LeadershipsResumed {
  readonly kind: 'leadershipsResumed';
  readonly brokerId: BrokerId;
}

/** Creates a topic without partitions. Records for the partitions follow. */
export interface TopicCreated {
  readonly kind: 'topicCreated';
  readonly topicId: TopicId;
  readonly name: string;
  readonly replicationSource?: ReplicationSource;
}

/** An operator has chosen the replication factor of a topic that had the default. */
export interface ReplicationChosen {
  readonly kind: 'replicationChosen';
  readonly topicId: TopicId;
}

/** Deletes a topic with its partitions and configs. */
export interface TopicDeleted {
  readonly kind: 'topicDeleted';
  readonly topicId: TopicId;
  /** Missing below the feature level of lives. */
  readonly name?: string;
}

/** The complete state of a partition: a new one with the next index of its topic, or an existing one. */
export interface PartitionSet {
  readonly kind: 'partitionSet';
  readonly topicId: TopicId;
  readonly index: PartitionIndex;
  readonly state: PartitionState;
}

/** As `PartitionSet`, for a partition whose replicas are being reassigned. Needs level 4 of `metadata.version`. */
export interface PartitionReassigning extends Omit<PartitionSet, 'kind'> {
  readonly kind: 'partitionReassigning';
}

/** Sets one config value of a resource; undefined deletes it. */
export interface ConfigSet {
  readonly kind: 'configSet';
  readonly resource: ConfigResource;
  readonly name: string;
  readonly value: string | undefined;
}

/** All later blocks of producer ids start at this id or a higher one. */
export interface ProducerIdsReserved {
  readonly kind: 'producerIdsReserved';
  readonly nextProducerId: ProducerId;
}

/** Sets one quota of an entity; undefined deletes it. */
export interface QuotaSet {
  readonly kind: 'quotaSet';
  readonly entity: QuotaEntity;
  readonly name: string;
  readonly value: number | undefined;
}
