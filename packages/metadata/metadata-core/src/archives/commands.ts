import type { BrokerId, ProtocolOutcome, TopicId } from '@ottla/base';
import type { ArchivePointer, BucketState } from '../state/archive.ts';

/** A command that only the current leader of a partition may give. */
export interface OfArchiveLeader {
  readonly topicId: TopicId;
  readonly partition: number;
  readonly brokerId: BrokerId;
  readonly leaderEpoch: number;
}

/** Replaces a pointer by one with the next version and the current era. */
export interface ChangeArchive extends OfArchiveLeader {
  readonly kind: 'changeArchive';
  readonly pointer: ArchivePointer;
}

/** Raises the start of a tiered partition. An upload in flight stays valid. */
export interface RaiseArchiveStart extends OfArchiveLeader {
  readonly kind: 'raiseArchiveStart';
  readonly startOffset: number;
}

/** Replaces the state of the bucket, if it still has `expectedVersion`. */
export interface ChangeBucket {
  readonly kind: 'changeBucket';
  readonly expectedVersion: number;
  readonly bucket: BucketState;
}

export interface ArchiveReply {
  readonly outcome: ProtocolOutcome;
}
