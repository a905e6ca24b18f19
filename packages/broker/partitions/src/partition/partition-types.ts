import type { BrokerId, ErrorCode, Offset, PartitionIndex, TopicId } from '@ottla/base';
import type { AppendOptions, AppendOutcome, ArchiveFacts, PartitionLog } from '@ottla/log';
import type { MetadataAccess } from '@ottla/metadata-core';
import type { ReplicationRules, WaitId } from '@ottla/replication';
import type { Acks } from '../request-types.ts';
import type { TopicTraffic } from './topic-traffic.ts';
import type { RefusedWrite, Writer } from './write-rule.ts';

/** Receives the result of one append. */
export interface AppendWaiter {
  /** The batches have their offsets. `wait` is for `Partition.forget`; without it, no further call follows. */
  accepted?(slot: number, outcome: AcceptedWrite, wait: WaitId | undefined): void;
  /** The append has the durability that `acks` demands. */
  acknowledged(slot: number): void;
  /** The append failed, or its result is unknown. */
  rejected(slot: number, code: ErrorCode): void;
}

/** Waits for new records. */
export interface ReadWaiter {
  /**
   * About this many more bytes can be read; at least 1. `stableBytes` is the same for `readCommitted`: 0 while a transaction
   * holds the last stable offset back, and infinite when that has ended.
   */
  moreBytes(bytes: number, stableBytes: number): void;
  /** The leader, the epoch or the readable range changed, or the partition is closed. The reader must check again. */
  changed(): void;
}

/** The options of one append. `bufferRef` is its pooled memory, and `recordTimes` its timestamps if they were already read. */
export interface Write
  extends Partial<Pick<AppendOptions, 'bufferRef' | 'recordTimes' | 'keepsSequence' | 'gatherBytes' | 'arrivedMs'>> {
  /** Default: `client`. */
  readonly writer?: Writer;
  /** Default: `none`. */
  readonly acks?: Acks;
  /** Is not called after a refusal. A repeated batch may be acknowledged before `append` returns. */
  readonly waiter?: AppendWaiter | undefined;
  /** The index of this append in its request, which is passed back to the waiter. Default: 0. */
  readonly slot?: number;
}

export type WriteOutcome = AppendOutcome | RefusedWrite;

export type AcceptedWrite = Exclude<WriteOutcome, { kind: 'refused' }>;

/** The records of a partition as clients see them, in whichever tier they are. */
export type StoredRecords = Pick<
  PartitionLog,
  'startOffset' | 'read' | 'abortedTransactions' | 'offsetForTime' | 'offsetOfMaxTimestamp' | 'recordFrom'
>;

/** The part of a partition that is in tiered storage (the bucket). */
export interface PartitionTiers {
  /** Undefined if the partition is not tiered, so that clients see only its log. */
  readonly records: StoredRecords | undefined;
  /** What the bucket has, for retention. */
  readonly archive: ArchiveFacts;
  /** The end of the records in the bucket; undefined if clients can read none there. */
  readonly uploadedEndOffset: Offset | undefined;
  /** Why the leader must not append: the bucket may have other records at the next offsets. Undefined if it may. */
  readonly whyNoAppends: string | undefined;
  /** Why clients must not write, also if the partition is not tiered: another cluster has replaced this one. */
  readonly whyReplaced: string | undefined;
  /** Waits until this node knows all committed uploads. Rejects if the metadata has no leader. */
  learnUploads(): Promise<void>;
  /** Whether the log must get records or their history from the bucket before it takes this role. */
  lacksRecords(role: 'leader' | 'follower'): boolean;
  /** One attempt to get them. Never rejects; after a failure it resolves with a delay. */
  fetchRecords(role: 'leader' | 'follower'): Promise<void>;
  /** Precedes DeleteRecords on the leader. Rejects if the log must keep the records. */
  prepareDeletion(offset: Offset): Promise<void>;
}

/** The parts of the broker that a partition uses. */
export interface PartitionContext<Partition> {
  readonly nodeId: BrokerId;
  /** For the hosts of the replicas. Default: each broker is a host of its own. */
  readonly metadata?: Pick<MetadataAccess, 'image'>;
  /** Default: the volume has enough space. */
  readonly diskSpace?: { readonly refusal: string | undefined };
  /** Monotonic time. */
  readonly nowMs: () => number;
  /** The partition follows another broker, leads in another epoch, or is closed. */
  readonly roleChanged: (partition: Partition) => void;
  /**
   * Whether the metadata contains the registration of this process. Default: true. Before that, the leader epochs in the
   * metadata belong to an earlier process, which may have lost records that the followers have. New records would get
   * the same offsets and the same epoch, and the logs would differ unnoticed.
   */
  readonly isRegistered?: () => boolean;
  /**
   * False while this broker is cut off from the metadata. Default: true. Another broker may lead then, and an operator may have raised
   * `retention.ms`, so a leader applies no retention.
   */
  readonly hasCurrentMetadata?: () => boolean;
  /** The partition's tiered storage. The function or its result is undefined if the node has no bucket. */
  readonly tiersOf?: (partition: Partition) => PartitionTiers | undefined;
  /** Default: `replicationRules`. */
  readonly rules?: ReplicationRules | undefined;
}

/** The partition's identity and its log. */
export interface PartitionIdentity {
  readonly topicId: TopicId;
  readonly topicName: string;
  readonly index: PartitionIndex;
  readonly log: PartitionLog;
  /** The byte and message counters of the topic. */
  readonly traffic: TopicTraffic;
}
