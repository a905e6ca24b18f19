/**
 * The interface between the metadata service and its log. Entries have one order and are durable before they are
 * committed. `QuorumLog` implements it with Raft. The log does not interpret the bytes of an entry.
 */
import type { Branded, MetadataOffset } from '@ottla/base';
import type { PeerState, QuorumNode } from '@ottla/raft-node';

/** The term of a leader. */
export type Term = Branded<number, 'Term'>;

/** Whether this node is the leader, and otherwise the leader if it is known. Only the leader may propose. */
export type Leadership =
  | { readonly kind: 'leader'; readonly term: Term }
  | { readonly kind: 'follower'; readonly term: Term; readonly leader: number | undefined };

/**
 * A committed entry. It is durable and never changes. Positions increase with gaps, because Raft's own entries (no-ops and
 * memberships) are left out.
 */
export interface CommittedEntry {
  readonly position: MetadataOffset;
  readonly term: Term;
  readonly bytes: Uint8Array;
}

/** A snapshot of the metadata after all entries below `position`. */
export interface LogSnapshot {
  /** Exclusive: the first entry that is not part of it. */
  readonly position: MetadataOffset;
  readonly term: Term;
  /** The encoded records, in pieces. */
  readonly pieces: readonly Uint8Array[];
}

/**
 * The outcome of a proposal. `committed`: the entry is in the log at this position. `refused`: it is not in the log and
 * never will be. `unknown`: it may be committed now or later.
 */
export type ProposalResult =
  | { readonly kind: 'committed'; readonly position: MetadataOffset }
  | { readonly kind: 'refused'; readonly reason: 'notLeader' | 'busy' | 'tooLarge' | 'failed' | 'stopped' }
  | { readonly kind: 'unknown'; readonly reason: 'leadershipLost' | 'failed' | 'stopped' };

/**
 * Receives the events of the log, one at a time and in order. The service implements it on every node. This is not the
 * role `follower` of Raft.
 */
export interface LogFollower {
  /** Replaces the whole state by this snapshot. */
  installSnapshot(snapshot: LogSnapshot): void;
  /** Whether a snapshot that another node has sent can be read. Changes nothing. */
  isReadable(pieces: readonly Uint8Array[]): boolean;
  /** Applies the next committed entries. Called before the promises of their proposals settle. */
  committed(entries: readonly CommittedEntry[]): void;
  /** The leader or the term has changed. A new leader gets this call after all entries of earlier terms. */
  leadershipChanged(leadership: Leadership): void;
  /** The connection to another member was opened or lost, or the process of that member has ended. */
  peerChanged(id: number, state: PeerState): void;
  /** The generation that this node would begin as the leader, in whose terms it campaigns. Default: 0, none. */
  pendingGeneration?(): number;
  /** The log has failed, for example in a sync. This is the last call, and the node stops. */
  failed(error: Error): void;
}

/** This node as a member of the Raft quorum. */
export type LogMember = Pick<
  QuorumNode,
  'status' | 'applied' | 'tickMs' | 'changeMembership' | 'hasUnrecordedVoters' | 'transferTo'
>;

export interface ReplicatedLog {
  /** Undefined before the start. */
  readonly member: LogMember | undefined;
  /**
   * Reads the stored log and begins to call `follower`. Rejects with a `MetadataLogError` if stored data is damaged or
   * missing. In that case nothing is changed.
   */
  start(follower: LogFollower): Promise<void>;
  /**
   * Proposes an entry. Entries are committed in the order of the calls. Each may depend on the one before, so after a
   * refusal all further proposals are refused until the promise of the refused one has settled. It settles after all
   * earlier proposals, so that the next command is planned on their results. Never rejects.
   */
  propose(bytes: Uint8Array): Promise<ProposalResult>;
  /** Resolves with true when this node has applied all entries that were acknowledged before the call; false without a leader. */
  caughtUp(): Promise<boolean>;
  /** Stores a snapshot and deletes the entries before it. Returns whether it was stored. Failures are reported to the follower. */
  saveSnapshot(snapshot: LogSnapshot): Promise<boolean>;
  leadership(): Leadership;
  /** The peer address of another member, `host:port`; undefined if it is unknown. */
  addressOf(id: number): string | undefined;
  /** Finishes the current write, refuses further proposals, and closes the log. */
  stop(): Promise<void>;
}
