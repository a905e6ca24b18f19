/** Lists the partitions that cannot be read at the moment. */
import type { UnreachablePartition } from '@ottla/client-core';
import type { PartitionState } from './partition-state.ts';

export function unreachableOf(states: Iterable<PartitionState>, nowMs: number): UnreachablePartition[] {
  const unreachable: UnreachablePartition[] = [];
  for (const state of states) {
    const { topic, partition, fault = state.loadFault } = state;
    if (fault === undefined) continue;
    const { sinceMs, reason, nodeIds } = fault;
    unreachable.push({ topic, partition, nodeIds, forMs: nowMs - sinceMs, reason });
  }
  return unreachable;
}
