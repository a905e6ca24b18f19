/** The public state of a node. */
import type { LogIndex, NodeId, Term } from '../ids.ts';
import type { Membership } from '../membership/membership.ts';
import { commitTermOf } from '../replication/fork.ts';
import type { Progress } from '../state/progress.ts';
import type { RaftState } from '../state/raft-state.ts';
import type { Role } from '../state/ready.ts';

export interface RaftStatus {
  readonly id: NodeId;
  readonly role: Role;
  readonly term: Term;
  readonly vote: NodeId | undefined;
  readonly leader: NodeId | undefined;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly durable: LogIndex;
  readonly commit: LogIndex;
  readonly applying: LogIndex;
  readonly logBytes: number;
  readonly snapshotIndex: LogIndex;
  readonly membership: Membership;
  /** Whether the membership is committed. If a committed one does not contain this node, it was removed. */
  readonly isMembershipCommitted: boolean;
  /** Whether the entry at `commit` is of the current term. */
  readonly hasCommittedInTerm: boolean;
  /** The term of the entry at `commit`. */
  readonly commitTerm: Term;
  /** Whether the leader of this term lacks entries that this node has committed. The node then accepts no entries from it. */
  readonly hasForked: boolean;
  /** Whether the node does not campaign, because its disk has lost data or it still catches up after it has joined. */
  readonly abstains: boolean;
  /** Ticks since the last message of the leader or the last vote; 0 for the leader itself. */
  readonly electionElapsed: number;
  /** The target of the current leadership transfer. */
  readonly transferTarget: NodeId | undefined;
  /** As leader: the replication state of the other nodes. */
  readonly followers: readonly FollowerStatus[];
}

export interface FollowerStatus {
  readonly id: NodeId;
  readonly mode: Progress['mode'];
  readonly match: LogIndex;
  readonly messagesInFlight: number;
  readonly ticksSinceContact: number;
  /** The index of the snapshot that is being sent to the follower. Its bytes must stay readable. */
  readonly snapshotIndex: LogIndex | undefined;
  /** Bytes of that snapshot that the follower has confirmed as durable; 0 without a snapshot. */
  readonly snapshotBytes: number;
}

export function statusOf(raft: RaftState): RaftStatus {
  const { log, role, memberships } = raft;
  const leader = role.kind === 'leader' ? role : undefined;
  return {
    id: raft.id,
    role: role.kind,
    term: raft.term,
    vote: raft.vote,
    leader: raft.leader,
    firstIndex: (log.base.index + 1) as LogIndex,
    lastIndex: log.lastIndex,
    durable: raft.durability.durable,
    commit: raft.commit,
    applying: raft.applying,
    logBytes: log.bytes,
    snapshotIndex: raft.snapshot.index,
    membership: memberships.current,
    isMembershipCommitted: memberships.currentIndex <= raft.commit,
    hasCommittedInTerm: log.termAt(raft.commit) === raft.term,
    commitTerm: commitTermOf(raft),
    hasForked: raft.forkedInTerm === raft.term,
    abstains: raft.abstains || !raft.rules.isUpToDate(log.last, raft.joinedAt),
    electionElapsed: leader === undefined ? raft.electionElapsed : 0,
    transferTarget: leader?.transfer?.target,
    followers: [...(leader?.progress.values() ?? [])].map((progress) => followerStatusOf(raft, progress)),
  };
}

function followerStatusOf(raft: RaftState, progress: Progress): FollowerStatus {
  return {
    id: progress.id,
    mode: progress.mode,
    match: progress.match,
    messagesInFlight: progress.window.messages,
    ticksSinceContact: raft.now - progress.lastContactAt,
    snapshotIndex: progress.transfer?.snapshot.index,
    snapshotBytes: progress.transfer?.confirmed ?? 0,
  };
}
