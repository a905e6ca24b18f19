/** Asks the nodes at some addresses for their view of the quorum. Only members of this cluster that know a leader count. */
import { RpcError, type RpcNetwork } from '@ottla/base';
import type { RaftStatus } from '@ottla/raft-core';
import { unreachedText } from '@ottla/raft-node';
import { type IntroduceResponse, PeerStanding } from '@ottla/rpc';
import { leaderSilenceMsMax, wipedDiskAnswerMsMax } from '../limits.ts';
import type { LogMember } from '../log/replicated-log.ts';
import { probePeer } from './probe-peer.ts';

/** The response of a member, with the address at which it responded. */
export interface FoundMember extends IntroduceResponse {
  readonly address: string;
}

export interface FoundMembers {
  readonly members: readonly FoundMember[];
  /** One part of a sentence for each other address. */
  readonly faults: readonly string[];
}

export async function queryMembers(
  rpc: RpcNetwork,
  clusterId: string,
  addresses: readonly string[],
): Promise<FoundMembers> {
  const answers = await Promise.all(addresses.map((address) => ask(rpc, clusterId, address)));
  return {
    members: answers.flatMap((answer) => (typeof answer === 'string' ? [] : [answer])),
    faults: answers.filter((answer) => typeof answer === 'string'),
  };
}

/** Whether a node has a reason to ask the others: it knows no leader, or has not heard from it for a while. */
export function hasNoLeaderContact(member: LogMember): boolean {
  const { leader, electionElapsed } = member.status();
  return leader === undefined || electionElapsed * member.tickMs >= leaderSilenceMsMax;
}

/** The hints, and the addresses of the other voters. Learners are left out, because each of a hundred brokers would ask all others. */
export function voterAddresses({ id, membership }: RaftStatus, hints: readonly string[]): readonly string[] {
  const labels = membership.voters
    .filter((voter) => voter !== id)
    .flatMap((voter) => membership.labels.get(voter) ?? []);
  return [...new Set([...hints, ...labels])];
}

async function ask(rpc: RpcNetwork, clusterId: string, address: string): Promise<FoundMember | string> {
  try {
    const response = await probePeer(rpc, address, wipedDiskAnswerMsMax);
    return faultWith(response, clusterId, address) ?? { ...response, address };
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    return unreachedText(error, address);
  }
}

/** The reason to ignore a response. Undefined if it counts. */
function faultWith(response: IntroduceResponse, clusterId: string, address: string): string | undefined {
  if (response.clusterId !== clusterId) return `the node at ${address} belongs to another cluster`;
  if (response.standing === PeerStanding.alone)
    return `node ${response.nodeId} at ${address} is a cluster of its own, because it was started without metadata.nodes`;
  if (response.standing !== PeerStanding.member) return `node ${response.nodeId} at ${address} is no member itself`;
  return response.leaderId < 0 ? `node ${response.nodeId} at ${address} knows no leader now` : undefined;
}
