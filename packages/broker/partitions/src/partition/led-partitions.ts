import { type MetadataImage, noBroker, replicaCountOf } from '@ottla/metadata-core';
import type { Partition } from './partition.ts';

/** Numbers of partitions that this broker leads. The metrics and `ottla doctor` report the same ones. */
export interface LedPartitions {
  leading: number;
  /** With fewer in-sync replicas than replicas. As in Kafka, replicas that a move adds are not missing until it ends. */
  underReplicated: number;
  /** With too few in-sync replicas for `acks=all`. */
  underMinIsr: number;
}

export function countLed(
  partitions: Iterable<Pick<Partition, 'isLeader' | 'state' | 'hasEnoughReplicas'>>,
): LedPartitions {
  const found = { leading: 0, underReplicated: 0, underMinIsr: 0 };
  for (const { isLeader, state, hasEnoughReplicas } of partitions) {
    if (!isLeader) continue;
    found.leading += 1;
    if (state.isr.length < replicaCountOf(state)) found.underReplicated += 1;
    if (!hasEnoughReplicas) found.underMinIsr += 1;
  }
  return found;
}

/** The number of partitions of the cluster that no broker leads, so that nobody can write or read them. */
export function countWithoutLeader({ topics }: Pick<MetadataImage, 'topics'>): number {
  let count = 0;
  for (const { partitions } of topics.values())
    for (const { leader } of partitions) if (leader === noBroker) count += 1;
  return count;
}
