import type { TopicId } from '@ottla/base';
import type { PartitionState } from './partition.ts';

/** A topic. The index of a partition is its position in the list. */
export interface TopicState {
  readonly id: TopicId;
  readonly name: string;
  readonly partitions: readonly PartitionState[];
}
