/** What the leader of a partition must know about a move of the balancer. */
import type { BrokerId } from '@ottla/base';
import type { PartitionState, Reassignment } from '@ottla/metadata-core';

/** Whether the balancer copies the partition to this follower. */
export function isMovedTo({ reassignment, isr }: PartitionState, follower: BrokerId): boolean {
  return isOfBalancer(reassignment) && reassignment.adding.includes(follower) && !isr.includes(follower);
}

/** Whether this ISR would end a move that removes the replica of the leader. */
export function endsMoveFrom(leader: BrokerId, { reassignment }: PartitionState, isr: readonly BrokerId[]): boolean {
  if (!isOfBalancer(reassignment)) return false;
  return reassignment.removing.includes(leader) && reassignment.adding.every((id) => isr.includes(id));
}

function isOfBalancer(reassignment: Reassignment | undefined): reassignment is Reassignment {
  return reassignment?.origin !== undefined && reassignment.origin !== 'hand';
}
