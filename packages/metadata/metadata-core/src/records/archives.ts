import type { TopicId, TopicLife } from '@ottla/base';
import type { ArchivePointer, BucketState } from '../state/archive.ts';
import type { RestoreCounts, TopicRestore, TopicSeal } from '../state/topic.ts';

export interface ArchiveSet {
  readonly kind: 'archiveSet';
  readonly topicId: TopicId;
  readonly partition: number;
  readonly pointer: ArchivePointer;
}

export interface BucketSet {
  readonly kind: 'bucketSet';
  readonly bucket: BucketState;
}

export interface TopicRestoreSet {
  readonly kind: 'topicRestoreSet';
  readonly topicId: TopicId;
  readonly restore: TopicRestore;
}

/** One step of a restore is finished. */
export interface TopicRestoreAdvanced {
  readonly kind: 'topicRestoreAdvanced';
  readonly topicId: TopicId;
  /** The list of `TopicRestore` that has the step. */
  readonly list: 'coordinators' | 'partitions';
  readonly partition: number;
  readonly counts: RestoreCounts;
}

/** The topic continues other lives. */
export interface TopicLifeSet {
  readonly kind: 'topicLifeSet';
  readonly topicId: TopicId;
  readonly life: TopicLife;
}

/** Seals a topic, or opens it again. */
export interface TopicSealSet {
  readonly kind: 'topicSealSet';
  readonly topicId: TopicId;
  readonly seal: TopicSeal | undefined;
}
