import type { ErrorCode } from '@ottla/base';
import type { TopicReference } from '@ottla/metadata-core';

/** The requested offset. `latest` depends on the isolation level of the request. */
export type OffsetQuestion =
  | { readonly kind: 'earliest' }
  | { readonly kind: 'latest' }
  /** The end of the last tombstone that compaction has removed. Only a compacted topic has one. */
  | { readonly kind: 'removedTombstonesEnd' }
  /** The first record with this timestamp or a later one. */
  | { readonly kind: 'timestamp'; readonly timestampMs: number }
  | { readonly kind: 'maxTimestamp' }
  /** The first record at this offset or a later one. */
  | { readonly kind: 'offset'; readonly offset: number }
  /** The first offset on the leader's disk. */
  | { readonly kind: 'earliestLocal' }
  /** The last offset in tiered storage, and the one after it. Both are -1 if the partition has no tiered records. */
  | { readonly kind: 'lastUploaded' | 'firstNotUploaded' };

/** A partition that this broker must lead. */
export interface PartitionQuery {
  readonly topic: TopicReference;
  readonly partition: number;
  /** -1 skips the check. */
  readonly currentLeaderEpoch: number;
}

/** A question about one partition. */
export interface OffsetsPartition extends PartitionQuery {
  readonly at: OffsetQuestion;
}

/** The result for one partition. The offset is -1 if there is no such record. */
export interface ListOffsetResult {
  readonly error: ErrorCode;
  readonly offset: number;
  readonly timestampMs: number;
  readonly leaderEpoch: number;
}

/** The leader epoch whose end offset is requested. */
export interface EpochEndQuery extends PartitionQuery {
  readonly leaderEpoch: number;
}

/** The end of the requested leader epoch. The epoch and the offset are -1 if they are unknown. */
export interface EpochEndResult {
  readonly error: ErrorCode;
  readonly leaderEpoch: number;
  readonly endOffset: number;
}

/** Deletes the records before an offset. -1: all records up to the high watermark. */
export interface DeleteRecordsPartition {
  readonly topic: TopicReference;
  readonly partition: number;
  readonly beforeOffset: number;
}

/** The log start offset after the deletion; -1 on failure. */
export interface DeletedRecords {
  readonly error: ErrorCode;
  readonly logStartOffset: number;
}
