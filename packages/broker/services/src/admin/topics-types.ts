import type { ErrorCode, ProtocolOutcome, TopicId, TopicLife } from '@ottla/base';

/** The result of the automatic creation of a topic. */
export interface OnDemandOutcome extends ProtocolOutcome {
  /** Whether the topic was created, and not by an earlier request. */
  readonly isNew: boolean;
}

/** A topic in the form that clients see. After an error, the other fields only repeat the request. */
export interface TopicDescription {
  readonly outcome: ProtocolOutcome;
  /** Undefined if the request contained an unknown id. */
  readonly name: string | undefined;
  readonly topicId: TopicId;
  /** The topic's incarnation after a restore. Missing if the topic is still in its first one. */
  readonly life?: TopicLife | undefined;
  readonly internal: boolean;
  readonly partitions: readonly PartitionDescription[];
}

/** A partition in the form that clients see. */
export interface PartitionDescription {
  /** NONE or LEADER_NOT_AVAILABLE. The other fields are valid in both cases. */
  readonly error: ErrorCode;
  readonly index: number;
  /** -1 if there is no leader. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly offlineReplicas: readonly number[];
  readonly eligibleLeaders: readonly number[];
  /** During an election in which the replicas report their logs: those that have not reported yet. */
  readonly awaitedReplicas?: readonly number[];
}

/** The offsets and the size of a partition that this broker stores. */
export interface PartitionStorage {
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  readonly sizeBytes: number;
}

export interface LogDirectoryDescription {
  readonly error: ErrorCode;
  readonly path: string;
  readonly topics: readonly {
    readonly name: string;
    readonly partitions: readonly { readonly index: number; readonly sizeBytes: number; readonly lagOffsets: number }[];
  }[];
  /** -1 if unknown. */
  readonly freeBytes: number;
  /** The size of the volume; -1 when unknown. */
  readonly volumeBytes: number;
}
