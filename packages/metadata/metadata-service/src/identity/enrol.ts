/** Gets the ids for an empty machine that is to join a cluster. It changes nothing: `decideIdentity` then treats it like any new node. */
import type { RpcNetwork } from '@ottla/base';
import { type IntroduceResponse, learnersService, PeerStanding } from '@ottla/rpc';
import { peerProbeMsMax } from '../limits.ts';
import { isSameCluster } from '../probes/same-cluster.ts';
import type { Probe } from './facts.ts';
import { callPeer, probe } from './peer-calls.ts';
import { withNextStep } from './reasons.ts';

interface EnrolOptions {
  /** The peer addresses of some members. */
  readonly targets: readonly string[];
  /** The peer address of this machine. */
  readonly address: string;
  /** The ids in its settings. */
  readonly clusterId: string | undefined;
  readonly nodeId: number | undefined;
}

interface Enrolment {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly leaderId: number;
  /** The address that the leader gives to other nodes. */
  readonly leaderAddress: string;
}

/**
 * Finds a member that knows the leader, and asks the leader for a node id unless the settings have one. It makes one attempt, and returns
 * the reason of a failure as part of a sentence.
 */
export async function enrol(rpc: RpcNetwork, options: EnrolOptions): Promise<Enrolment | string> {
  const { targets, address, clusterId: wanted } = options;
  const probes = await Promise.all(targets.map((target) => probe(rpc, undefined, target)));
  const members = membersAmong(probes, wanted);
  const member = members.find(({ leaderId }) => leaderId >= 0);
  if (member === undefined) return withNextStep(probes, wanted === undefined ? undefined : { clusterId: wanted });
  const other = members.find((one) => !isSameCluster(one, member));
  if (other !== undefined) return `${member.at} and ${other.at} belong to different clusters; name only one of them`;
  const { clusterId, leaderId, leaderAddress = member.at } = member;
  if (member.bootstrapId === undefined)
    return `cluster ${clusterId} is below feature level 13; upgrade its nodes, and run \`ottla cluster upgrade --execute\``;
  const found = { clusterId, leaderId, leaderAddress };
  if (options.nodeId !== undefined) return { ...found, nodeId: options.nodeId };
  const response = await callPeer(rpc, member.nodeId === leaderId ? member.at : leaderAddress, (channel) =>
    channel.unary(learnersService.assignNodeId, { clusterId, address }, { deadlineMs: peerProbeMsMax }),
  );
  return 'fault' in response ? withNextStep([response]) : { ...found, nodeId: response.assignedId };
}

/** Whether one of the targets is a member of this cluster, or of any cluster if the id is undefined. It need not have a leader. */
export async function findsMember(
  rpc: RpcNetwork,
  targets: readonly string[],
  clusterId: string | undefined,
): Promise<boolean> {
  const probes = await Promise.all(targets.map((target) => probe(rpc, undefined, target)));
  return membersAmong(probes, clusterId).length > 0;
}

function membersAmong(probes: readonly Probe[], wanted: string | undefined): (IntroduceResponse & { at: string })[] {
  return probes.flatMap(({ address: at, found }) =>
    found?.standing === PeerStanding.member && (wanted ?? found.clusterId) === found.clusterId
      ? [{ ...found, at }]
      : [],
  );
}
