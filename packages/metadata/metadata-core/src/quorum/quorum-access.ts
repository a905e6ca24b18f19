/**
 * The interface for operators to the Raft quorum of the metadata. For example, an operator sees in `describe` that voter 2 is silent, and
 * replaces it with `changeMembers`. Positions are inclusive indexes of log entries.
 */
import type { ProtocolOutcome } from '@ottla/base';
import { flag, integer, list, object, type TypeOf, text, union, variant } from '../checks.ts';

/** A member of the quorum, as its leader sees it. */
export interface QuorumMember {
  readonly id: number;
  /** The peer address, `host:port`; undefined if it is unknown. */
  readonly address: string | undefined;
  /** `outgoing`: votes until the current change of members is complete. `learner`: gets the log and does not vote. */
  readonly role: 'voter' | 'outgoing' | 'learner';
  /** The last entry that the member has confirmed as durable. */
  readonly lastPosition: number | undefined;
  /** Milliseconds since its last message to the leader; 0 for the leader itself. */
  readonly silentMs: number | undefined;
}

/** The quorum as its leader sees it. */
export interface QuorumDescription {
  /** -1 without a leader. */
  readonly leaderId: number;
  readonly term: number;
  readonly commit: number;
  /** In the order of their ids. */
  readonly members: readonly QuorumMember[];
  /** Whether a change of members is in progress. */
  readonly isChanging: boolean;
}

/** `outsider`: the node is not a member. */
export type QuorumRole = 'leader' | 'follower' | 'candidate' | 'preCandidate' | 'learner' | 'outsider';

/** The state of the quorum that a node knows itself. */
export interface LocalQuorum {
  readonly nodeId: number;
  readonly role: QuorumRole;
  readonly term: number;
  /** -1 if the leader is unknown. */
  readonly leaderId: number;
  readonly commit: number;
  /** The last entry that the image contains. */
  readonly applied: number;
  readonly lastPosition: number;
  /** The first entry in the log. The snapshot contains the earlier ones. */
  readonly firstPosition: number;
  /** The last entry that the newest snapshot contains; 0 without a snapshot. */
  readonly snapshotPosition: number;
}

/** A requested change of members. */
export const MemberChange = object({
  /** New voters. An existing voter gets the new address. */
  add: list(object({ id: integer(), address: text() })),
  remove: list(integer()),
});
export type MemberChange = TypeOf<typeof MemberChange>;

/** A node that wants to join as a learner. */
export const JoiningNode = object({
  id: integer(),
  /** The address of its peer port for the other nodes, `host:port`. */
  address: text(),
  /** Its data directory has no metadata yet. */
  isNew: flag(),
});
export type JoiningNode = TypeOf<typeof JoiningNode>;

/** An operation on the quorum, which a node forwards to the leader. */
export const QuorumCommand = union(
  variant('describeQuorum', {}),
  variant('changeMembers', { change: MemberChange }),
  variant('transferLeadership', { to: integer() }),
  variant('admitLearner', { node: JoiningNode }),
);
export type QuorumCommand = TypeOf<typeof QuorumCommand>;

/** Operations on the quorum. The promises never reject. */
export interface QuorumAccess {
  /** The state that this node knows itself. Cheap, and works without a leader. */
  local(): LocalQuorum;
  /** The state that the leader knows; an error without a leader. */
  describe(): Promise<QuorumDescription | ProtocolOutcome>;
  /**
   * Changes the members and resolves when the change is complete. New members are probed before anything is written,
   * and are removed again if they make no progress. A repeated request for a member of the running change continues that change.
   * After REQUEST_TIMED_OUT some steps may be complete; a repeated request continues from there.
   */
  changeMembers(change: MemberChange): Promise<ProtocolOutcome>;
  /** Transfers the leadership to a voter. Resolves when that node is the leader. */
  transferLeadership(to: number): Promise<ProtocolOutcome>;
  /**
   * The highest feature level of the metadata that each controller-only member supports. Brokers report theirs when they register.
   * The level is 0 if the member's version does not report it, or if the member does not respond.
   */
  metadataLevels(): Promise<ReadonlyMap<number, number>>;
  /** Writes a snapshot of this node's metadata. `position` is the last entry that the newest snapshot contains. */
  takeSnapshot(): Promise<SnapshotTaken>;
}

export interface SnapshotTaken {
  readonly outcome: ProtocolOutcome;
  readonly position: number;
}
