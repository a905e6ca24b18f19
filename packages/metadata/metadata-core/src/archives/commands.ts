import type { BrokerId, ProtocolOutcome, TopicId } from '@ottla/base';
import type { TopicRestoreAdvanced } from '../records/archives.ts';
import type { ArchivePointer, BucketState } from '../state/archive.ts';
import type { RestoreSource, TopicSeal } from '../state/topic.ts';
import type { LifeAtPoint } from '../state/topic-life.ts';
import type { NewTopic } from '../topics/commands.ts';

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

/** Creates a topic that is closed to clients until its leaders have filled it from a backup point. */
export interface BeginTopicRestore {
  readonly kind: 'beginTopicRestore';
  readonly topic: NewTopic;
  /** A topic that is deleted in the same step, so that no client can create the name in between. */
  readonly replacedId: TopicId | undefined;
  readonly source: RestoreSource;
  /** Missing below the feature level of lives. */
  readonly sourceLife?: LifeAtPoint | undefined;
  /** The seal that the replaced topic must still have, and its ends under that seal. */
  readonly sealed?: SealedEnds | undefined;
  /** See `TopicRestore`. */
  readonly coordinators: readonly number[];
}

export interface SealedEnds {
  readonly sealId: string;
  /** By partition. */
  readonly endOffsets: readonly number[];
}

/** Sets this seal if the topic has none, or removes it if the topic has it. */
export interface SealTopic {
  readonly kind: 'sealTopic';
  readonly topicId: TopicId;
  readonly seal: TopicSeal;
  readonly isSealed: boolean;
}

/** Reports a step whose records are committed. So it also counts if it comes from a deposed leader. */
export interface AdvanceTopicRestore extends Omit<TopicRestoreAdvanced, 'kind'> {
  readonly kind: 'advanceTopicRestore';
}

export interface ArchiveReply {
  readonly outcome: ProtocolOutcome;
}
