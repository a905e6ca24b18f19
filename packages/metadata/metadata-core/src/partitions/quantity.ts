/** Checks new partitions against the limits of a topic, of one command, of the cluster, and of the heap. */
import { ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import { HeapBudget, partitionsHeapBytes } from '../heap-budget.ts';
import type { MetadataImage } from '../image.ts';
import { partitionsPerClusterMax, partitionsPerCommandMax, partitionsPerTopicMax } from '../limits.ts';
import type { PartitionState } from '../state/partition.ts';

/** The reason to refuse a topic with `count` partitions, or undefined. */
export function topicSizeProblem(count: number): ProtocolOutcome | undefined {
  if (Number.isInteger(count) && count >= 1 && count <= partitionsPerTopicMax) return undefined;
  const sentence = `A topic has from 1 to ${partitionsPerTopicMax} partitions, not ${count}.`;
  return outcome(ErrorCode.INVALID_PARTITIONS, sentence);
}

/** The number of partitions that a command adds, and the limits for it. */
export interface Growth {
  readonly added: number;
  /** Partitions that the same command has already added. */
  readonly inCommand: number;
  /** The replicas of the added partitions. */
  readonly addedReplicas: number;
  /** The heap for the name and the configs of a new topic. */
  readonly topicBytes?: number;
  /** See `PlanContext`. */
  readonly heapBytesMax: number | undefined;
}

/** The number of replicas of these partitions. */
export function replicasOf(partitions: readonly PartitionState[]): number {
  return partitions.reduce((count, { replicas }) => count + replicas.length, 0);
}

/** The reason to refuse additional partitions, or undefined. */
export function clusterSizeProblem(image: MetadataImage, growth: Growth): ProtocolOutcome | undefined {
  const { added, inCommand } = growth;
  if (image.partitionCount + added > partitionsPerClusterMax)
    return outcome(
      ErrorCode.POLICY_VIOLATION,
      `The cluster has ${image.partitionCount} partitions and may have ${partitionsPerClusterMax}; ${added} more are too many.`,
    );
  if (inCommand + added > partitionsPerCommandMax)
    return outcome(
      ErrorCode.POLICY_VIOLATION,
      `One request creates at most ${partitionsPerCommandMax} partitions; create the rest with another one.`,
    );
  return heapProblem(image, growth);
}

function heapProblem(image: MetadataImage, growth: Growth): ProtocolOutcome | undefined {
  const { added, addedReplicas, topicBytes = 0 } = growth;
  const change = `The cluster has ${image.partitionCount} partitions; with ${added} more`;
  const bytes = topicBytes + partitionsHeapBytes(image, added, addedReplicas);
  return new HeapBudget(image, growth).take('partitions', bytes, change);
}
