/** Asks the node at a peer port for its ids and its role in the quorum. */
import { RpcError, type RpcNetwork } from '@ottla/base';
import { peerPlaceOf } from '@ottla/raft-node';
import { type IntroduceResponse, introductionService } from '@ottla/rpc';
import { introductionBytesMax } from '../limits.ts';

/** Uses a connection of its own. Fails with an `RpcError`. */
export async function probePeer(rpc: RpcNetwork, address: string, deadlineMs: number): Promise<IntroduceResponse> {
  const place = peerPlaceOf(address);
  if (place === undefined) throw new RpcError('invalidArgument', `"${address}" is no address of a peer port`);
  const channel = rpc.channel({ ...place, messageBytesMax: introductionBytesMax });
  try {
    return await channel.unary(introductionService.introduce, {}, { deadlineMs });
  } finally {
    channel.close();
  }
}

/** The same, but undefined if the node does not respond. */
export async function tryProbePeer(
  rpc: RpcNetwork,
  address: string,
  deadlineMs: number,
): Promise<IntroduceResponse | undefined> {
  try {
    return await probePeer(rpc, address, deadlineMs);
  } catch (error) {
    if (error instanceof RpcError) return undefined;
    throw error;
  }
}
