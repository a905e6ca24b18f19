/**
 * Decides from the responses of other members whether the metadata of this node is that of its cluster. Pure.
 *
 * The leader alone does not decide, because a node with forked metadata can win an election. Only a later generation, which an operator
 * has begun, or a majority of the voters makes a node give up its store.
 */
import { nodesText } from '@ottla/base';
import { isOfLaterGeneration, type RaftStatus } from '@ottla/raft-core';
import type { CompareMetadataResponse, IntroduceResponse } from '@ottla/rpc';
import { isKeptByMajority, isLeftBehindByRestore } from '../probes/removal.ts';
import type { PositionChecksum } from './checksum-history.ts';

/** This node before it asked. */
export interface OwnView extends PositionChecksum {
  readonly status: Pick<
    RaftStatus,
    'id' | 'term' | 'leader' | 'commit' | 'commitTerm' | 'hasForked' | 'membership' | 'isMembershipCommitted'
  >;
  readonly checksumAt: (position: number) => number | undefined;
}

export interface PeerView extends Pick<IntroduceResponse, 'nodeId' | 'leaderId' | 'voters' | 'members' | 'commitTerm'> {
  readonly compared: CompareMetadataResponse;
}

/**
 * `accepted`: the node may serve. `unknown`: it must ask again. `disputed`: it differs from its leader, and no majority decides.
 * `overruled`: it must copy the metadata again. `reason` is part of a sentence.
 */
export type Verdict =
  { readonly kind: 'accepted' | 'unknown' } | { readonly kind: 'disputed' | 'overruled'; readonly reason: string };

/** A member whose metadata is proven to differ from that of this node; the leader if possible. */
export function findOpponent(own: OwnView, peers: readonly PeerView[]): PeerView | undefined {
  const differing = peers.filter((peer) => differs(own, peer));
  return differing.find(leads) ?? differing[0];
}

/** `supporters`: the members that have the checksum of the opponent at its position, with the opponent itself. */
export function judge(own: OwnView, peers: readonly PeerView[], supporters: readonly number[]): Verdict {
  const { status } = own;
  if (isOfEndedGeneration(own, peers))
    return { kind: 'overruled', reason: 'the cluster was restored from a copy, and continues in a later generation' };
  const lacking = majorityWithoutOwnEntries(own, peers);
  if (lacking !== undefined) return overruledBy(lacking);
  const opponent = findOpponent(own, peers);
  // Voters that differ from the first leader of a generation give up their stores. If they overruled it too, no store would be left.
  const yields = ({ compared, commitTerm }: PeerView): boolean =>
    status.leader === status.id && compared.forkedTerm === status.term && isOfLaterGeneration(status.term, commitTerm);
  const staying = supporters.filter((id) => !peers.some((peer) => peer.nodeId === id && yields(peer)));
  if (opponent !== undefined && isMajority(staying, opponent.voters) && areOfOwnCluster(own, supporters))
    return overruledBy(supporters);
  if (status.leader === status.id) return { kind: 'accepted' };
  const leader = peers.find((peer) => leads(peer) && !isOfOtherCluster(own, peer));
  if (leader === undefined) return { kind: 'unknown' };
  if (!differs(own, leader)) return { kind: agrees(own, leader) ? 'accepted' : 'unknown' };
  const equal = peers.filter((peer) => peer.compared.requestedChecksum === own.checksum && !differs(own, peer));
  if (isMajority([status.id, ...equal.map(({ nodeId }) => nodeId)], leader.voters)) return { kind: 'accepted' };
  const reason = `the leader, node ${leader.nodeId}, has other metadata, and no majority of the voters confirms either`;
  return { kind: 'disputed', reason };
}

function overruledBy(voters: readonly number[]): Verdict {
  return { kind: 'overruled', reason: `a majority of the voters (${nodesText(voters)}) has other metadata` };
}

/**
 * Every majority has each committed entry, unless it was restored and has continued from there. Checksums cannot show that if the snapshot
 * of this node is beyond their logs. It would win the next election, and its snapshot would replace what they have committed since.
 */
function majorityWithoutOwnEntries({ status }: OwnView, peers: readonly PeerView[]): readonly number[] | undefined {
  const { voters, outgoing } = status.membership;
  // New voters may still be copying the log.
  if (!status.isMembershipCommitted || outgoing.length > 0) return undefined;
  const lacks = ({ compared }: PeerView): boolean => compared.hasCaughtUp && compared.lastIndex < status.commit;
  const lacking = voters.filter((id) => peers.some((peer) => peer.nodeId === id && lacks(peer)));
  return isMajority(lacking, voters) ? lacking : undefined;
}

/**
 * A voter that was recovered alone, or restored from a snapshot file, has its old id and address, and is the majority of its own cluster.
 * If the other voters still run, it must not make them give up their stores.
 */
function areOfOwnCluster({ status: { leader, membership } }: OwnView, supporters: readonly number[]): boolean {
  return (leader !== undefined && supporters.includes(leader)) || isMajority(supporters, membership.voters);
}

/** Whether the peer leads a separate cluster, such as a voter that was recovered alone. That is no reason to stop serving. */
function isOfOtherCluster(own: OwnView, { members, voters }: PeerView): boolean {
  return !members.includes(own.status.id) && !areOfOwnCluster(own, voters);
}

function isOfEndedGeneration({ status }: OwnView, peers: readonly PeerView[]): boolean {
  if (status.hasForked && isOfLaterGeneration(status.term, status.commitTerm)) return true;
  return peers.some((peer) => leads(peer) && isLeftBehindByRestore(status, peer)) && !isKeptByMajority(status, peers);
}

function differs({ status, checksum, checksumAt }: OwnView, peer: PeerView): boolean {
  if (status.hasForked && peer.nodeId === status.leader) return true;
  const { compared } = peer;
  if (status.leader === status.id && compared.forkedTerm === status.term) return true;
  // A leader has all entries that were committed up to its term (Raft §5.4).
  if (compared.ledTerm > 0 && compared.ledTerm >= status.term && compared.lastIndex < status.commit) return true;
  if (compared.requestedChecksum !== undefined) return compared.requestedChecksum !== checksum;
  return (checksumAt(compared.position) ?? compared.checksum) !== compared.checksum;
}

/** An equal checksum at an earlier position proves nothing, because a restored copy has that too. */
function agrees({ checksum }: OwnView, { compared }: PeerView): boolean {
  return compared.requestedChecksum === checksum;
}

function leads({ nodeId, leaderId }: PeerView): boolean {
  return nodeId === leaderId;
}

function isMajority(ids: readonly number[], voters: readonly number[]): boolean {
  return voters.filter((id) => ids.includes(id)).length > voters.length / 2;
}
