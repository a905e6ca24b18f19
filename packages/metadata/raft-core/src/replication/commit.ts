/**
 * Advances the commit index. When a membership is committed, the leader continues the change, or steps down if it was
 * removed.
 */
import { type LogIndex, lower, noIndex } from '../ids.ts';
import { isJoint, isVoter, withoutOutgoing } from '../membership/membership.ts';
import { reachedByQuorum } from '../membership/quorum.ts';
import { hasCommittedInOwnTerm, type LeaderState, type RaftState } from '../state/raft-state.ts';
import { appendAsLeader, recipientsOf } from '../transitions/change-log.ts';
import { stepDown } from '../transitions/step-down.ts';
import { sendTo } from './send-appends.ts';

/** As follower: advances the commit index to the leader's, at most to the end of the log. */
export function commitTo(raft: RaftState, index: LogIndex): void {
  const known = lower(index, raft.log.lastIndex);
  if (known > raft.commit) raft.commit = known;
}

/**
 * As leader: advances the commit index to the last entry that is durable on a majority, if it is of the current term
 * (Raft Figure 2, Leaders, last rule). The leader counts only what its own disk has confirmed.
 */
export function advanceCommit(raft: RaftState, leader: LeaderState): void {
  const { rules, log, durability } = raft;
  const reached = reachedByQuorum(rules.groupsOf(raft.memberships.current), (id) =>
    id === raft.id ? rules.ownMatch(durability.durable, log.lastIndex) : (leader.progress.get(id)?.match ?? noIndex),
  );
  if (reached === undefined || reached <= raft.commit) return;
  const term = log.termAt(reached);
  if (term === undefined || !rules.mayCommit(term, raft.term)) return;
  const before = raft.commit;
  raft.commit = reached;
  // With its first commit, a leader also continues a membership change of an earlier leader.
  if (raft.memberships.currentIndex > before || before < leader.firstIndex) onMembershipCommitted(raft, leader);
}

/**
 * When a joint membership is committed, the leader appends the final one. When that is committed, removed members get a
 * last message, and a leader that is not a voter steps down (Raft §6).
 */
function onMembershipCommitted(raft: RaftState, leader: LeaderState): void {
  const { current, currentIndex } = raft.memberships;
  if (currentIndex > raft.commit || !hasCommittedInOwnTerm(raft, leader)) return;
  if (isJoint(current)) appendAsLeader(raft, leader, { kind: 'membership', membership: withoutOutgoing(current) });
  else {
    notifyRemovedMembers(raft, leader);
    if (!isVoter(current, raft.id)) stepDown(raft, leader);
  }
}

/** Sends a last append with the commit index to removed members. The leader does not wait for their responses. */
function notifyRemovedMembers(raft: RaftState, leader: LeaderState): void {
  const recipients = recipientsOf(raft);
  for (const [id, progress] of leader.progress) {
    if (recipients.has(id)) continue;
    progress.mustSendAppend = true;
    sendTo(raft, progress);
    leader.progress.delete(id);
  }
}
