/** Stepping down: a leader gives up its role if it was removed, or if its disk stalls. */
import { type NodeId, noIndex } from '../ids.ts';
import { diskStallTimeoutsMax } from '../limits.ts';
import type { LeaderState, RaftState } from '../state/raft-state.ts';
import { send } from '../state/send.ts';
import { becomeFollower } from './roles.ts';

/** Tells the voter with the longest log to start an election, without an election timeout. */
export function stepDown(raft: RaftState, leader: LeaderState): void {
  const successor = furthest(raft, leader);
  if (successor !== undefined) send(raft, successor, { kind: 'timeoutNow' });
  becomeFollower(raft, raft.term, undefined);
}

/**
 * Called at each tick. Returns whether the disk of the leader has stalled while another voter has confirmed more of the
 * log. Without such a voter, another leader would not help.
 */
export function isHeldUpByDisk(raft: RaftState, leader: LeaderState): boolean {
  const { durability, settings, now } = raft;
  if (durability.oldest !== leader.disk.write) leader.disk = { write: durability.oldest, since: now };
  if (durability.oldest === undefined || now - leader.disk.since < diskStallTimeoutsMax * settings.electionTicks)
    return false;
  const successor = furthest(raft, leader);
  return successor !== undefined && (leader.progress.get(successor)?.match ?? noIndex) > durability.durable;
}

/** The other voter with the highest confirmed index. */
function furthest(raft: RaftState, leader: LeaderState): NodeId | undefined {
  let best: NodeId | undefined;
  let bestMatch = noIndex;
  for (const id of raft.memberships.current.voters) {
    const match = leader.progress.get(id)?.match ?? noIndex;
    if (match <= bestMatch) continue;
    best = id;
    bestMatch = match;
  }
  return best;
}
