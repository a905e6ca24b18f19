/**
 * The safety rules of Raft, one function each, with the section of the paper. All decisions of this kind are here, so
 * that a rule can be read and tested alone. The simulation also replaces single rules by wrong ones, to test whether it
 * finds the bug.
 *
 * "Raft" is the paper (extended version), "dissertation" is Ongaro's.
 */
import { type LogIndex, lower, type NodeId, type Term } from '../ids.ts';
import type { EntryId } from '../log/entry.ts';
import { type Membership, towards } from '../membership/membership.ts';
import { voterGroups } from '../membership/quorum.ts';
import type { MessageKind } from '../messages/message.ts';

export interface RaftRules {
  /** Raft §5.4.1: the log whose last entry has the later term is more up to date; with equal terms the longer one. */
  readonly isUpToDate: (candidate: EntryId, own: EntryId) => boolean;
  /** Raft §5.2: one vote per term, first come first served. */
  readonly mayVoteFor: (candidate: NodeId, vote: NodeId | undefined) => boolean;
  /** Dissertation 9.6: a pre-vote must be for a later term than the own one. */
  readonly mayPreVoteIn: (requested: Term, own: Term) => boolean;
  /** The vote that applies after a restart: the stored one. */
  readonly rememberedVote: (vote: NodeId | undefined) => NodeId | undefined;
  /** Dissertation 4.2.3: a node with a live leader ignores vote requests, except those of the leader itself. */
  readonly ignoresVoteRequest: (
    leader: NodeId | undefined,
    candidate: NodeId,
    electionElapsed: number,
    electionTicks: number,
  ) => boolean;
  /** Raft Figure 2: persistent state is durable before a response. Whether messages of this kind depend on it. */
  readonly waitsForDisk: (kind: MessageKind) => boolean;
  /** The groups of voters of which a majority each must agree: one, or two in a joint configuration (Raft §6). */
  readonly groupsOf: (membership: Membership) => readonly (readonly NodeId[])[];
  /** Raft §6: a change of the voters goes through a joint membership. */
  readonly transition: (from: Membership, to: Membership) => Membership;
  /** The index up to which the leader counts itself for the commit index: its durable index (dissertation 10.2.1). */
  readonly ownMatch: (durable: LogIndex, last: LogIndex) => LogIndex;
  /** Raft §5.4.2: only entries of the leader's own term are committed by counting replicas. */
  readonly mayCommit: (entryTerm: Term, ownTerm: Term) => boolean;
  /**
   * Raft Figure 2, AppendEntries 5: the lower one of the leader's commit index and the last entry that is known to
   * match. That is the last entry of the append. For a heartbeat, it is the last match of an earlier append of this
   * leader.
   */
  readonly followerCommit: (leaderCommit: LogIndex, agreed: LogIndex, last: LogIndex) => LogIndex;
  /**
   * The commit index for a message without a previous entry: at most the last entry that the follower has confirmed.
   */
  readonly sentCommit: (commit: LogIndex, match: LogIndex) => LogIndex;
  /**
   * Raft Figure 2, AppendEntries 3: an entry with the same index and another term conflicts. It and all later ones are
   * deleted.
   */
  readonly conflicts: (ownTerm: Term | undefined, entryTerm: Term) => boolean;
  /** Dissertation 6.4: a leader serves reads only after an entry of its own term is committed. */
  readonly mayBeginRead: (hasCommittedInOwnTerm: boolean) => boolean;
  /** Dissertation 6.4: the round of heartbeats that confirms a read. It starts after the read has arrived. */
  readonly roundOfRead: (lastRound: number) => number;
  /** Dissertation 6.2: a leader that does not hear from a quorum for an election timeout steps down. */
  readonly hasLostQuorum: (ticksSinceQuorum: number, electionTicks: number) => boolean;
  /**
   * Ongaro 2015 (raft-dev) and Raft §6: the last change and an entry of the leader's own term must be committed first.
   */
  readonly mayChangeMembership: (pending: LogIndex, commit: LogIndex, hasCommittedInOwnTerm: boolean) => boolean;
  /** Raft §7: a snapshot that is not after the commit index is ignored. */
  readonly isNewSnapshot: (snapshot: EntryId, commit: LogIndex) => boolean;
  /** Raft Figure 13, rule 6: if the log contains the last entry of the snapshot, the later entries are kept. */
  readonly keepsLog: (holdsSnapshot: boolean) => boolean;
}

/** Messages that do not depend on a write, so they are sent immediately. */
const freeKinds: ReadonlySet<MessageKind> = new Set<MessageKind>([
  'append',
  'heartbeat',
  'heartbeatReply',
  'commitNotice',
  'snapshotChunk',
  'preVote',
  'preVoteReply',
  'newerTerm',
  'timeoutNow',
  'readRequest',
  'readReply',
]);

/** The correct rules. */
export const raftRules: RaftRules = {
  isUpToDate: (candidate, own) =>
    candidate.term > own.term || (candidate.term === own.term && candidate.index >= own.index),
  mayVoteFor: (candidate, vote) => vote === undefined || vote === candidate,
  mayPreVoteIn: (requested, own) => requested > own,
  rememberedVote: (vote) => vote,
  ignoresVoteRequest: (leader, candidate, electionElapsed, electionTicks) =>
    leader !== undefined && leader !== candidate && electionElapsed < electionTicks,
  waitsForDisk: (kind) => !freeKinds.has(kind),
  groupsOf: voterGroups,
  transition: towards,
  ownMatch: (durable) => durable,
  mayCommit: (entryTerm, ownTerm) => entryTerm === ownTerm,
  followerCommit: (leaderCommit, agreed) => lower(leaderCommit, agreed),
  sentCommit: (commit, match) => lower(commit, match),
  conflicts: (ownTerm, entryTerm) => ownTerm !== undefined && ownTerm !== entryTerm,
  mayBeginRead: (hasCommittedInOwnTerm) => hasCommittedInOwnTerm,
  roundOfRead: (lastRound) => lastRound + 1,
  hasLostQuorum: (ticksSinceQuorum, electionTicks) => ticksSinceQuorum >= electionTicks,
  mayChangeMembership: (pending, commit, hasCommittedInOwnTerm) => hasCommittedInOwnTerm && pending <= commit,
  isNewSnapshot: (snapshot, commit) => snapshot.index > commit,
  keepsLog: (holdsSnapshot) => holdsSnapshot,
};
