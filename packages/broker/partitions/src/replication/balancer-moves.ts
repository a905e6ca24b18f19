/** What the leader of a partition must know about a move of the balancer. */
import type { BrokerId } from '@ottla/base';
import type { PartitionState, Reassignment } from '@ottla/metadata-core';

/** Whether the balancer copies the partition to this follower. */
export function isMovedTo({ reassignment, isr }: PartitionState, follower: BrokerId): boolean {
  return isOfBalancer(reassignment) && reassignment.adding.includes(follower) && !isr.includes(follower);
}

function isOfBalancer(reassignment: Reassignment | undefined): reassignment is Reassignment {
  return reassignment?.origin !== undefined && reassignment.origin !== 'hand';
}
