/** Serves requests of nodes to join the quorum as learners. The metadata leader decides. */
import { ErrorCode, outcome, type ProtocolOutcome, RpcError, type RpcRegistration } from '@ottla/base';
import type { JoiningNode } from '@ottla/metadata-core';
import { isPeerAddress, peerAddressCharsMax } from '@ottla/raft-node';
import { learnersService, serveUnary } from '@ottla/rpc';

export interface LearnersServerOptions {
  readonly clusterId: string;
  /** Asks the leader. Never rejects. */
  readonly join: (node: JoiningNode) => Promise<ProtocolOutcome>;
}

/** The service for the peer port. */
export function learnersServer({ clusterId: own, join }: LearnersServerOptions): RpcRegistration {
  return serveUnary(learnersService.joinQuorum, async ({ clusterId, nodeId, address, isNew }) => {
    const { code, message } =
      clusterId === own ? await join({ id: nodeId, address, isNew }) : outcome(ErrorCode.INCONSISTENT_CLUSTER_ID);
    return { errorCode: code, message };
  });
}

/** `assign` returns undefined unless this node is the leader. */
export function nodeIdServer(own: string, assign: (address: string) => number | undefined): RpcRegistration {
  return serveUnary(learnersService.assignNodeId, ({ clusterId, address }) => {
    if (clusterId !== own || address.length > peerAddressCharsMax || !isPeerAddress(address))
      throw new RpcError('invalidArgument', 'the request is for another cluster, or has no valid address');
    const assignedId = assign(address);
    if (assignedId === undefined) throw new RpcError('unavailable', 'this node is not the metadata leader');
    return { assignedId };
  });
}
