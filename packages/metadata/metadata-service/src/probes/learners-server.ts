/** Serves requests of nodes that are only brokers to join the quorum as learners. The metadata leader decides. */
import { ErrorCode, outcome, type ProtocolOutcome, type RpcRegistration } from '@ottla/base';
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

/** A node that wants to join as a learner. */
export interface JoiningNode {
  readonly id: number;
  /** The address of its peer port for the other nodes, `host:port`. */
  readonly address: string;
  /** Its data directory has no metadata yet. */
  readonly isNew: boolean;
}
