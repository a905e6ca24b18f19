import type { TopicId } from '@ottla/base';
import type { ArchivePointer, BucketState } from '../state/archive.ts';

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
