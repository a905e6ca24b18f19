/**
 * The members of the quorum. A change of voters goes through a joint membership, in which a majority of the new and of
 * the old voters must agree (Raft §6). Learners get the log and do not vote.
 *
 * INV-RAFT-MEM-1: voters and learners have no member in common; each list ascends without repetition.
 */
import type { NodeId } from '../ids.ts';
import { labelCharsMax, membersMax } from '../limits.ts';

export interface Membership {
  readonly voters: readonly NodeId[];
  /** The old voters in a joint membership, otherwise empty. One of them may be a learner of the new membership. */
  readonly outgoing: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** The addresses of the members. Raft does not interpret them. */
  readonly labels: ReadonlyMap<NodeId, string>;
  /**
   * The id of each voter's data directory, as in KIP-853; missing if none is known. INV-DIRECTORY-2: it does not change while the node
   * votes. A learner has none, so it may return with an empty disk.
   */
  readonly directories?: ReadonlyMap<NodeId, string>;
}

/** The requested membership. */
export interface MembershipTarget {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** New or other labels; members keep those that they have. */
  readonly labels?: ReadonlyMap<NodeId, string>;
  /** For the voters that have none yet. */
  readonly directories?: ReadonlyMap<NodeId, string>;
}

/** The membership of a node that has not joined a cluster. */
export const emptyMembership: Membership = { voters: [], outgoing: [], learners: [], labels: new Map() };

/**
 * Creates a membership that is not joint. Order and repetition in the target do not matter. A node that is listed as
 * voter and as learner becomes a voter. Members keep their labels and directories of `known`.
 */
export function membershipOf(target: MembershipTarget, known: Membership = emptyMembership): Membership {
  const voters = sorted(target.voters);
  const learners = sorted(target.learners.filter((id) => !voters.includes(id)));
  const labels = new Map([...known.labels, ...(target.labels ?? [])]);
  const directories = new Map([...(target.directories ?? []), ...(known.directories ?? [])]);
  return withOwnLabels({ voters, outgoing: [], learners, labels, directories });
}

/** The first step of a change: a joint membership if the voters differ, otherwise the new one. */
export function towards(from: Membership, to: Membership): Membership {
  if (sameMembers(from.voters, to.voters)) return to;
  const labels = new Map([...from.labels, ...to.labels]);
  const directories = new Map([...(to.directories ?? []), ...(from.directories ?? [])]);
  return withOwnLabels({ ...to, outgoing: from.voters, labels, directories });
}

/** The final membership after a joint one. */
export function withoutOutgoing(membership: Membership): Membership {
  return withOwnLabels({ ...membership, outgoing: [] });
}

export function isJoint(membership: Membership): boolean {
  return membership.outgoing.length > 0;
}

/** Whether this node's vote counts, in the new membership or in the old one. */
export function isVoter(membership: Membership, id: NodeId): boolean {
  return membership.voters.includes(id) || membership.outgoing.includes(id);
}

/** All nodes that get the log, each once. */
export function membersOf(membership: Membership): readonly NodeId[] {
  return sorted([...membership.voters, ...membership.outgoing, ...membership.learners]);
}

/** Whether a requested membership has a voter and is within the limits. */
export function isValidTarget(target: MembershipTarget): boolean {
  const ids = [...target.voters, ...target.learners];
  return (
    target.voters.length > 0 &&
    ids.length <= membersMax &&
    ids.every((id) => Number.isSafeInteger(id) && id >= 0) &&
    [...(target.labels?.values() ?? [])].every((label) => label.length <= labelCharsMax)
  );
}

function sameMembers(one: readonly NodeId[], other: readonly NodeId[]): boolean {
  return one.length === other.length && one.every((id, position) => id === other[position]);
}

/** Keeps only the labels of members and the directories of voters, in the order of their ids. */
function withOwnLabels({ directories: known, ...membership }: Membership): Membership {
  const labels = valuesOf(membersOf(membership), membership.labels);
  const directories = valuesOf(sorted([...membership.voters, ...membership.outgoing]), known);
  return { ...membership, labels, ...(directories.size > 0 && { directories }) };
}

function valuesOf(ids: readonly NodeId[], all: ReadonlyMap<NodeId, string> | undefined): ReadonlyMap<NodeId, string> {
  const values = new Map<NodeId, string>();
  for (const id of ids) {
    const value = all?.get(id);
    if (value !== undefined) values.set(id, value);
  }
  return values;
}

function sorted(ids: readonly NodeId[]): readonly NodeId[] {
  return [...new Set(ids)].sort((one, other) => one - other);
}
