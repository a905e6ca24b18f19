/** Responds to probes with the ids of this node, its role in the quorum and its metadata level. Every node serves this, so that a wrong address is detected. */
import type { RpcRegistration } from '@ottla/base';
import { metadataLevel } from '@ottla/metadata-core';
import { isVoter, membersOf, type RaftStatus } from '@ottla/raft-core';
import {
  type IntroduceRequest,
  type IntroduceResponse,
  introductionService,
  PeerStanding,
  serveUnary,
} from '@ottla/rpc';

export interface IntroductionServerOptions {
  readonly clusterId: string;
  readonly nodeId: number;
  /** Default: none is reported. */
  readonly processId?: string | undefined;
  /** `alone`: the node is a cluster of its own. Undefined: it does not take part yet. */
  readonly status: () => RaftStatus | 'alone' | undefined;
  /** Whether the node has only the role `broker`. Default: false. */
  readonly onlyBroker?: boolean;
  /** The generation that the node has, or would begin as the leader. Undefined: not known yet. */
  readonly generation?: () => number | undefined;
  /** Gets each request, and returns more fields of the response. */
  readonly details?: ((request: IntroduceRequest) => Partial<IntroduceResponse>) | undefined;
}

/** The service for the peer port. */
export function introductionServer(options: IntroductionServerOptions): RpcRegistration {
  return serveUnary(introductionService.introduce, (request) => ({
    ...introductionOf(options),
    ...options.details?.(request),
  }));
}

/** The response to a probe. `leaderId` is -1 without a known leader, and `commitTerm` until an entry of the current term is committed. */
function introductionOf(options: IntroductionServerOptions): IntroduceResponse {
  const { clusterId, nodeId, status, onlyBroker = false, processId = '' } = options;
  const node = {
    clusterId,
    nodeId,
    processId,
    onlyBroker,
    metadataLevelMax: metadataLevel,
    generation: options.generation?.(),
  };
  const known = status();
  if (known === undefined || known === 'alone') {
    const standing = known === 'alone' ? PeerStanding.alone : PeerStanding.starting;
    return {
      ...node,
      standing,
      voters: [],
      members: [],
      settled: false,
      commit: 0,
      commitTerm: -1,
      lastCommitTerm: 0,
      leaderId: -1,
    };
  }
  const { membership, commit, leader, isMembershipCommitted: settled } = known;
  const members = membersOf(membership);
  const voters = members.filter((id) => isVoter(membership, id));
  const commitTerm = known.hasCommittedInTerm ? known.term : -1;
  return {
    ...node,
    standing: standingOf(known),
    voters,
    members,
    settled,
    commit,
    commitTerm,
    lastCommitTerm: known.commitTerm,
    leaderId: leader ?? -1,
  };
}

function standingOf({ id, membership }: RaftStatus): PeerStanding {
  const members = membersOf(membership);
  if (members.length === 0) return PeerStanding.waiting;
  return members.includes(id) ? PeerStanding.member : PeerStanding.left;
}
