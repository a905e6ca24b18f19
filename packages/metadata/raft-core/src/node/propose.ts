/** Proposals to the leader: commands, membership changes and leadership transfers, with the reasons for a refusal. */
import type { LogIndex, NodeId, Term } from '../ids.ts';
import { isJoint, isValidTarget, type MembershipTarget, membershipOf, membersOf } from '../membership/membership.ts';
import { hasCommittedInOwnTerm, type RaftState } from '../state/raft-state.ts';
import { appendAsLeader } from '../transitions/change-log.ts';

/**
 * `accepted`: the leader has appended the entry. It is committed if `Ready.committed` contains an entry with this index
 * and this term. If the entry at this index has another term, the proposal is lost.
 */
export type ProposeResult =
  | { readonly kind: 'accepted'; readonly index: LogIndex; readonly term: Term }
  | { readonly kind: 'refused'; readonly reason: ProposeRefusal };

/**
 * `busy`: too many entries are not committed yet, or not durable on the leader. `transferring`: a leadership transfer
 * is in progress. `changePending`: the last membership change is not complete, or the leader has not committed an entry
 * of its own term. `invalid`: the membership has no voter or exceeds a limit. `notLearner`: a new voter must be a
 * learner first.
 */
export type ProposeRefusal =
  'notLeader' | 'busy' | 'transferring' | 'tooLarge' | 'changePending' | 'invalid' | 'notLearner';

export function propose(raft: RaftState, bytes: Uint8Array): ProposeResult {
  const { role, settings, log, applying } = raft;
  const { limits } = settings;
  if (role.kind !== 'leader') return refused('notLeader');
  if (role.transfer !== undefined) return refused('transferring');
  if (bytes.byteLength > limits.proposalBytesMax) return refused('tooLarge');
  const openEntries = log.lastIndex - applying;
  const isFull = role.openBytes + bytes.byteLength > limits.openBytesMax;
  if (openEntries >= limits.openEntriesMax || (isFull && openEntries > 0)) return refused('busy');
  return { kind: 'accepted', index: appendAsLeader(raft, role, { kind: 'command', bytes }), term: raft.term };
}

export function changeMembership(raft: RaftState, target: MembershipTarget): ProposeResult {
  const { role, rules, memberships } = raft;
  if (role.kind !== 'leader') return refused('notLeader');
  if (role.transfer !== undefined) return refused('transferring');
  if (!isValidTarget(target)) return refused('invalid');
  const { current, currentIndex } = memberships;
  if (!rules.mayChangeMembership(currentIndex, raft.commit, hasCommittedInOwnTerm(raft, role)))
    return refused('changePending');
  if (isJoint(current)) return refused('changePending');
  const next = membershipOf(target, current);
  if (!next.voters.every((id) => membersOf(current).includes(id))) return refused('notLearner');
  const membership = rules.transition(current, next);
  return { kind: 'accepted', index: appendAsLeader(raft, role, { kind: 'membership', membership }), term: raft.term };
}

export type TransferResult =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'refused'; readonly reason: 'notLeader' | 'transferring' | 'notVoter' };

/**
 * Begins a leadership transfer. `target` first gets the whole log (dissertation 3.10). If the transfer has not
 * succeeded after an election timeout, the leader gives it up.
 */
export function transferTo(raft: RaftState, target: NodeId): TransferResult {
  const { role, memberships } = raft;
  if (role.kind !== 'leader') return { kind: 'refused', reason: 'notLeader' };
  if (role.transfer !== undefined) return { kind: 'refused', reason: 'transferring' };
  if (target === raft.id || !memberships.current.voters.includes(target))
    return { kind: 'refused', reason: 'notVoter' };
  role.transfer = { target, beganAt: raft.now, wasAsked: false };
  return { kind: 'accepted' };
}

function refused(reason: ProposeRefusal): ProposeResult {
  return { kind: 'refused', reason };
}
