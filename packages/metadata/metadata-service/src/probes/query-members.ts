/** Asks the nodes at some addresses for their view of the quorum. Only members of this cluster that know a leader count. */
import type { RpcNetwork } from '@ottla/base';
import { type IntroduceResponse, PeerStanding } from '@ottla/rpc';
import { peerProbeMsMax } from '../limits.ts';
import { tryProbePeer } from './probe-peer.ts';

export async function queryMembers(
  rpc: RpcNetwork,
  clusterId: string,
  addresses: readonly string[],
): Promise<readonly IntroduceResponse[]> {
  const responses = await Promise.all(addresses.map((address) => tryProbePeer(rpc, address, peerProbeMsMax)));
  return responses.flatMap((found) =>
    found?.clusterId === clusterId && found.standing === PeerStanding.member && found.leaderId >= 0 ? [found] : [],
  );
}
