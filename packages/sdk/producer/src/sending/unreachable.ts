/** Lists the partitions whose batches wait because they cannot be written at the moment. */
import { type ClusterView, leaderlessError, leaderOf, nodesOf, type UnreachablePartition } from '@ottla/client-core';
import type { PartitionQueue } from '../batching/partition-queue.ts';

export function unreachableOf(
  queues: Iterable<PartitionQueue>,
  view: ClusterView,
  nowMs: number,
): UnreachablePartition[] {
  const unreachable: UnreachablePartition[] = [];
  for (const { topic, partition, waiting, underWay } of queues) {
    const first = waiting[0] ?? underWay[0];
    if (first === undefined) continue;
    const forMs = nowMs - first.createdAtMs;
    // Without a failure, the partition is reachable. Its batches wait because they were split, or because of an earlier batch.
    if (leaderOf(view, topic, partition) !== undefined) {
      if (first.lastFailure !== undefined) unreachable.push({ topic, partition, forMs, ...first.lastFailure });
      continue;
    }
    const { message: reason } = leaderlessError(view, topic, partition);
    unreachable.push({ topic, partition, forMs, reason, nodeIds: nodesOf(view, topic, partition) });
  }
  return unreachable;
}
