/** Checks that the node at an address is the new member, and that it can be added. Pure. */
import type { RpcError } from '@ottla/base';
import { unreachedText } from '@ottla/raft-node';
import { type IntroduceResponse, PeerStanding } from '@ottla/rpc';
import { clusterIdCharsShown } from '../limits.ts';
import { isOtherBootstrap } from './same-cluster.ts';

/** A new member as the operator has named it. */
export interface NewMember {
  readonly id: number;
  readonly address: string;
  /** Whether it is a voter already and only gets a new address. */
  readonly votes: boolean;
  /** Whether it joins as a learner and never votes. Such a node joins while it starts. Default: false. */
  readonly learns?: boolean;
}

/** The quorum that adds the new member. */
export interface ProbingQuorum {
  readonly clusterId: string;
  readonly bootstrapId: string | undefined;
  readonly leaderAddress: string;
  /** The voters in the format of the setting `metadata.nodes`. */
  readonly members: string;
  readonly commit: number;
  readonly leaderId: number;
}

/** `again`: the result may change soon. Sentences have no full stop. */
export type NewMemberVerdict =
  { readonly kind: 'fine' } | { readonly kind: 'again' | 'refused'; readonly sentence: string };

/** Checks the probe response of a node: its ids and roles, and that it has no quorum or longer log of its own. */
export function validateNewMember(
  { id, address, votes, learns = false }: NewMember,
  found: IntroduceResponse,
  { clusterId, bootstrapId, leaderAddress, members, commit, leaderId }: ProbingQuorum,
): NewMemberVerdict {
  const who = `node ${found.nodeId} at ${address}`;
  const isOfOtherCluster = found.clusterId !== clusterId;
  const fresh = 'stop it, and start it with an empty data directory, under an id that was never used';
  if (isOfOtherCluster)
    return refused(
      `the node at ${address} is node ${found.nodeId} of cluster ${printable(found.clusterId)}, and this is cluster ${clusterId}: correct the address, or ${fresh}, with --cluster-id ${clusterId} --metadata-nodes ${members}`,
    );
  if (found.nodeId !== id)
    return refused(`the node at ${address} is node ${found.nodeId}, not node ${id}: correct the id or the address`);
  if (found.standing !== PeerStanding.alone && isOtherBootstrap(found, { bootstrapId }))
    return refused(
      `${who} belongs to another cluster with the same id: stop it, move its data directory away, and start it with --join ${leaderAddress}`,
    );
  if (found.onlyBroker && !learns)
    return refused(
      `${who} has only the role broker, so it receives the metadata without a vote: restart it with --roles metadata,broker to make it a voter`,
    );
  switch (found.standing) {
    case PeerStanding.starting:
      if (learns) break;
      return {
        kind: 'again',
        sentence: `${who} is still starting, or waits for other initial voters: see its log and its /readyz; a new member must not be in its own metadata.nodes`,
      };
    case PeerStanding.alone:
      return refused(
        `${who} is a cluster of its own, also with the id ${clusterId}: it was started without metadata.nodes. Stop it, empty its data directory, and start it with --metadata-nodes ${members}`,
      );
    case PeerStanding.waiting:
    case PeerStanding.left:
    case PeerStanding.member:
      break;
    default:
      return refused(`${who} has a state that this version does not support: it runs a later version`);
  }
  if (votes && (found.standing !== PeerStanding.member || !found.members.includes(leaderId)))
    return refused(`${who} is not the voter with that id: it is not a member of this cluster; correct the address`);
  if (!votes && found.voters.includes(id))
    return refused(
      `${who} already belongs to a quorum (its voters are ${found.voters.join(', ')}), but is not a member of this one: it was removed while it was down, or it belongs to another cluster with the same id; ${fresh}`,
    );
  if (found.commit > commit)
    return refused(
      `${who} has a longer log (${found.commit} entries) than this cluster (${commit}), so it belongs to another cluster with the same id; ${fresh}`,
    );
  return { kind: 'fine' };
}

/** The verdict about a node that has not responded. */
export function validateUnreached({ id, address }: NewMember, error: RpcError): NewMemberVerdict {
  if (error.code === 'unimplemented')
    return refused(
      `${address} is not the peer port of a node of this version: use the peer port of node ${id} (default: 9094)`,
    );
  const todo = `start node ${id} there, or correct the address (that of its peer port)`;
  return { kind: 'again', sentence: `${unreachedText(error, address)}: ${todo}` };
}

function refused(sentence: string): NewMemberVerdict {
  return { kind: 'refused', sentence };
}

/** Limits and cleans the name of another cluster, because it is shown in a terminal. */
function printable(name: string): string {
  return name.slice(0, clusterIdCharsShown).replace(/[^\x20-\x7e]/g, '?');
}
