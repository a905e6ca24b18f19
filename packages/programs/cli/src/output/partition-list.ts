/** Partitions as text, grouped by the brokers that are responsible for them. */
import type { PartitionDescription } from '@ottla/admin';
import type { UnreachablePartition } from '@ottla/consumer';

/** `broker 2`, `brokers 2, 3`, `an unknown broker`. */
export function brokersText(nodeIds: readonly number[]): string {
  if (nodeIds.length === 0) return 'an unknown broker';
  return `broker${nodeIds.length === 1 ? '' : 's'} ${nodeIds.join(', ')}`;
}

/** Groups partitions by the brokers that are responsible for them. The key is a comma-separated list of their ids. */
export function byBrokers(
  partitions: readonly UnreachablePartition[],
): ReadonlyMap<string, readonly UnreachablePartition[]> {
  return Map.groupBy(partitions, ({ nodeIds }) => nodeIds.join());
}

/** The replicas that have all records. */
export function completeOf({
  inSyncReplicaIds,
  eligibleLeaderReplicaIds,
}: Pick<PartitionDescription, 'inSyncReplicaIds' | 'eligibleLeaderReplicaIds'>): readonly number[] {
  return [...inSyncReplicaIds, ...eligibleLeaderReplicaIds];
}
