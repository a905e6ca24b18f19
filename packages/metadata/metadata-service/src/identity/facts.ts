/**
 * The input and the result of `decideIdentity`, which decides whether a starting node bootstraps a cluster, joins one, resumes as a member,
 * waits, or refuses to start.
 */
import { OttlaError, type UnreachedReason } from '@ottla/base';
import type { EntryId, Membership, NodeId, RaftStatus } from '@ottla/raft-core';
import type { InitialVoter } from '@ottla/raft-node';
import type { IntroduceResponse, ProbeBackResponse, RaftHello } from '@ottla/rpc';
import type { Removal } from '../probes/removal.ts';
import type { ClusterIds } from '../probes/same-cluster.ts';

export interface IdentityFacts {
  readonly node: NodeFacts;
  readonly log: LogFacts;
  /** The results of the latest round of probes. */
  readonly probes: readonly Probe[];
  /** The responses of the other initial voters so far, by id. */
  readonly handshakes: ReadonlyMap<number, Handshake>;
  /** The nodes that have recently called this one as a member. */
  readonly calls: readonly Call[];
  /** The time since the peer port was opened. */
  readonly elapsedMs: number;
}

/** What the data directory and the settings say. */
export interface NodeFacts extends ClusterIds {
  readonly nodeId: NodeId;
  readonly directoryId: string;
  /** Missing if a restore or a version before 0.8.0 has created the directory. */
  readonly createdAtMs?: number | undefined;
  /** Whether its metadata has been read, and shows no restore or recovery. */
  readonly wasNeverRestored?: boolean;
  /** Whether the directory had no log before this start. */
  readonly isNew: boolean;
  /** The committed entry at which the node has joined a running cluster. */
  readonly joinedAt?: EntryId | undefined;
  /** Random, and new at every start. It tells this node from a copy of it. */
  readonly processId: string;
  /** The address of its peer port for the other nodes. */
  readonly address: string;
  /** The voters with which it would bootstrap, itself included, by ascending id. Empty if it never bootstraps. */
  readonly initialVoters: readonly InitialVoter[];
  /** Possible addresses of members. */
  readonly hints: readonly string[];
  /**
   * How it joins without a command of an operator. A `broker` never votes, a `standby` may replace a lost voter, and a `voter` also gets
   * a vote that the cluster lacks.
   */
  readonly joinsAs?: 'broker' | 'standby' | 'voter' | undefined;
  /** How long it listens for former peers before it leads as the only voter. */
  readonly listenMs: number;
  /** Whether `listenMs` is above 0 at its next start with these settings. */
  readonly listensAtRestart?: boolean;
}

/** `stored`: the log is open, but the node does not take part in Raft yet. */
export type LogFacts = { readonly kind: 'none' } | StoredLog | RunningLog;

export interface StoredLog {
  readonly kind: 'stored';
  readonly membership: Membership;
  readonly last: EntryId;
  /** Whether the node has bootstrapped this log without other voters. */
  readonly beganAlone: boolean;
}

export interface RunningLog {
  readonly kind: 'running';
  readonly status: RaftStatus;
  readonly hearsLeader: boolean;
  /** Whether its start is complete, for which it has caught up with a leader. */
  readonly hasStarted: boolean;
  /** Whether its log has had it as a member at its address since its start. If it is removed after that, it stays out. */
  readonly wasMember: boolean;
}

export interface Probe {
  readonly address: string;
  readonly found?: IntroduceResponse | undefined;
  /** The process that the other node reaches under the id of this one. */
  readonly reached?: ProbeBackResponse | undefined;
  /** Why there is no response, as part of a sentence. It is only shown. */
  readonly fault?: string;
  readonly faultReason?: UnreachedReason | 'timedOut' | undefined;
}

export interface FoundMember extends IntroduceResponse {
  readonly address: string;
}

export interface Handshake {
  /** `stranger`: the address is that of another node or cluster. `otherLog`: the settings agree, but that node has an earlier cluster. */
  readonly verdict: 'remembered' | 'otherDirectory' | 'otherFounders' | 'otherLog' | 'noMemory' | 'stranger';
  /** It is only shown. */
  readonly reason: string;
  /** On the scale of `elapsedMs`. */
  readonly atMs: number;
}

export interface Call extends RaftHello {
  /**
   * What the caller was when it called. `foreign`: of another cluster. `unknown`: this node was the only voter, and did not have it as a
   * member. `inviting`: a leader that is about to add this node.
   */
  readonly caller: 'member' | 'foreign' | 'unknown' | 'inviting';
  /** The caller has no node certificate, and this node lets nobody join without one. */
  readonly isUnverified?: boolean;
}

export type IdentityDecision =
  | { readonly kind: 'bootstrap' }
  | Join
  /** The node must not campaign, or vote for a log without that entry, until it has it. */
  | { readonly kind: 'resume'; readonly ahead?: MemberAhead | undefined }
  /** `reason` is part of a sentence. With `forMs`, only that time or a call can change the decision. */
  | { readonly kind: 'wait'; readonly reason: string; readonly forMs?: number }
  | Refusal;

export interface Join {
  readonly kind: 'join';
  /** The member with the latest commit. */
  readonly member: FoundMember;
  /** Set if the node must ask to be added. `isNew`: an earlier broker with this id has lost its replicas. */
  readonly request?: { readonly isNew: boolean } | undefined;
}

export interface MemberAhead {
  readonly member: FoundMember;
  readonly committed: EntryId;
  /** This node is the only voter of its own log, so it is an older copy. One voter among several may just have been down. */
  readonly isOlderCopy: boolean;
}

/**
 * `otherDirectory`: the node was a member with another directory. `called`: an empty node was about to create a cluster, but is a member
 * of one. `claimed`: it has created one already. `forked`: it is a copy, or was recovered, and the earlier cluster still runs.
 * `ownCluster`: it is to join, but has a cluster of its own. `olderPeer`: a member runs a version that is too old for this one.
 */
type RefusalCode =
  | Exclude<Handshake['verdict'], 'remembered' | 'otherLog'>
  | 'called'
  | 'claimed'
  | 'duplicate'
  | 'forked'
  | 'olderPeer'
  | 'ownCluster'
  | 'removed'
  | 'stopped';

export interface Refusal {
  readonly kind: 'refuse';
  readonly code: RefusalCode;
  readonly reason: string;
  /** The call that has shown it, if the next start must know of the refusal. The caller may be down then. */
  readonly call?: Call | undefined;
  readonly removal?: Removal;
}

export class IdentityError extends OttlaError<RefusalCode> {
  readonly call: Call | undefined;

  constructor({ code, reason, call }: Omit<Refusal, 'kind'>) {
    super(code, reason);
    this.call = call;
  }
}
