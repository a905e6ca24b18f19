/** The calls with which a node learns the facts about its identity. They turn the responses and statuses into values. */
import { ErrorCode, type RpcChannel, RpcError, type RpcNetwork } from '@ottla/base';
import { unreachedText } from '@ottla/raft-node';
import { foundingService, introductionService, learnersService, MeetVerdict } from '@ottla/rpc';
import { bootstrapResponseMsMax, peerProbeMsMax, quorumJoinResponseMsMax } from '../limits.ts';
import { withPeer } from '../probes/probe-peer.ts';
import { isSameCluster } from '../probes/same-cluster.ts';
import type { FoundMember, Handshake, NodeFacts, Probe } from './facts.ts';

interface PeerFault extends Probe {
  readonly fault: string;
}

/** Makes calls to a peer on a new connection. Returns their result, or a description of their failure. */
export async function callPeer<Result extends object>(
  rpc: RpcNetwork,
  address: string,
  calls: (channel: RpcChannel) => Promise<Result>,
): Promise<Result | PeerFault> {
  try {
    return await withPeer(rpc, address, calls);
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    if (error.code === 'unimplemented') return { address, fault: `${address} is no peer port (the default is 9094)` };
    const faultReason = error.code === 'deadlineExceeded' ? 'timedOut' : error.reason;
    return { address, fault: unreachedText(error, address), faultReason };
  }
}

/** With `probesBack`, a voter of the same cluster is also asked which process it reaches under the id of this node. */
export async function probe(
  rpc: RpcNetwork,
  node: Pick<NodeFacts, 'clusterId' | 'bootstrapId' | 'nodeId'> | undefined,
  address: string,
  { deadlineMs = peerProbeMsMax, probesBack = false }: { deadlineMs?: number; probesBack?: boolean } = {},
): Promise<Probe> {
  const result = await callPeer(rpc, address, async (channel) => {
    const found = await channel.unary(introductionService.introduce, { nodeId: node?.nodeId }, { deadlineMs });
    if (!probesBack || !node || !isSameCluster(found, node) || !found.voters.includes(found.nodeId)) return { found };
    const request = { clusterId: node.clusterId, nodeId: node.nodeId };
    // It fails if that voter does not know this node as a member.
    const reached = await channel
      .unary(introductionService.probeBack, request, { deadlineMs: 2 * peerProbeMsMax })
      .catch(() => undefined);
    return { found, reached };
  });
  return { address, ...result };
}

const verdicts = new Map<MeetVerdict, Handshake['verdict']>([
  [MeetVerdict.remembered, 'remembered'],
  [MeetVerdict.otherDirectory, 'otherDirectory'],
  [MeetVerdict.otherFounders, 'otherFounders'],
  [MeetVerdict.noMemory, 'noMemory'],
]);

/** Asks another initial voter to store the directory id of this node. */
export function shakeHands(
  rpc: RpcNetwork,
  { clusterId, nodeId: from, directoryId, initialVoters: founders }: NodeFacts,
  { id: to, address }: NodeFacts['initialVoters'][number],
): Promise<Omit<Handshake, 'atMs'> | PeerFault> {
  return callPeer<Omit<Handshake, 'atMs'>>(rpc, address, async (channel) => {
    try {
      const request = { clusterId, from, to, directoryId, founders };
      const response = await channel.unary(foundingService.meet, request, { deadlineMs: bootstrapResponseMsMax });
      const verdict = response.hasOtherLog ? 'otherLog' : verdicts.get(response.verdict);
      if (verdict === undefined) throw new RpcError('unavailable', 'this version does not support its response');
      return { verdict, reason: response.reason };
    } catch (error) {
      if (!(error instanceof RpcError) || error.code !== 'failedPrecondition') throw error;
      return { verdict: 'stranger', reason: error.message };
    }
  });
}

/** Asks a member to add this node as a learner, or to change its address. Returns the reason of a failure, as part of a sentence. */
export async function askToJoin(
  rpc: RpcNetwork,
  { clusterId, nodeId, address }: NodeFacts,
  member: FoundMember,
  isNew: boolean,
): Promise<string | undefined> {
  const request = { clusterId, nodeId, address, isNew };
  const response = await callPeer(rpc, member.address, (channel) =>
    channel.unary(learnersService.joinQuorum, request, { deadlineMs: quorumJoinResponseMsMax }),
  );
  if ('fault' in response) return response.fault;
  return response.errorCode === ErrorCode.NONE ? undefined : response.message.replace(/\.$/, '');
}
