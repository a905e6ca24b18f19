/**
 * Counts votes and confirmations. A decision needs a majority of each group of voters. There is one group, or two in a
 * joint membership. Nodes outside of the groups do not count.
 */
import type { NodeId } from '../ids.ts';
import type { Membership } from './membership.ts';

/** The groups of voters. A majority of each must agree. */
export function voterGroups(membership: Membership): readonly (readonly NodeId[])[] {
  return membership.outgoing.length === 0 ? [membership.voters] : [membership.voters, membership.outgoing];
}

/**
 * The highest value that a majority of each group has reached. For example, match indexes 7, 5 and 3 give 5. It is used
 * for the commit index, for rounds of heartbeats, and for the last contact to a quorum. Undefined without voters.
 */
export function reachedByQuorum<Value extends number>(
  groups: readonly (readonly NodeId[])[],
  valueOf: (id: NodeId) => Value,
): Value | undefined {
  let reached: Value | undefined;
  for (const group of groups) {
    if (group.length === 0) return undefined;
    const value = reachedByMajority(group, valueOf);
    if (reached === undefined || value < reached) reached = value;
  }
  return reached;
}

/** The result of an election. `lost`: the missing votes cannot give a majority any more. */
export type Verdict = 'won' | 'lost' | 'open';

/** Counts the votes of the nodes in the groups. */
export function verdictOf(groups: readonly (readonly NodeId[])[], votes: ReadonlyMap<NodeId, boolean>): Verdict {
  let verdict: Verdict = 'won';
  for (const group of groups) {
    const needed = majorityOf(group.length);
    const granted = group.filter((id) => votes.get(id) === true).length;
    const possible = group.filter((id) => votes.get(id) !== false).length;
    if (possible < needed || group.length === 0) return 'lost';
    if (granted < needed) verdict = 'open';
  }
  return verdict;
}

function majorityOf(size: number): number {
  return Math.floor(size / 2) + 1;
}

/** Insertion sort: for a few numbers it is faster than `sort` with a callback. */
function reachedByMajority<Value extends number>(group: readonly NodeId[], valueOf: (id: NodeId) => Value): Value {
  const descending: Value[] = [];
  for (const id of group) {
    const value = valueOf(id);
    let position = descending.length;
    while (position > 0 && (descending[position - 1] as Value) < value) {
      descending[position] = descending[position - 1] as Value;
      position -= 1;
    }
    descending[position] = value;
  }
  return descending[majorityOf(group.length) - 1] as Value;
}
