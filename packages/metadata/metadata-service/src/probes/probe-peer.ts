/** Asks the node at a peer port for its ids and its role in the quorum. */
import { type RpcChannel, RpcError, type RpcNetwork } from '@ottla/base';
import { peerEndpointOf } from '@ottla/raft-node';
import { type IntroduceRequest, type IntroduceResponse, introductionService } from '@ottla/rpc';
import { introductionBytesMax } from '../limits.ts';

/** Makes calls on a new connection, so that a broken one does not delay them. Fails with an `RpcError`. */
export async function withPeer<Result>(
  rpc: RpcNetwork,
  address: string,
  calls: (channel: RpcChannel) => Promise<Result>,
): Promise<Result> {
  const endpoint = peerEndpointOf(address);
  if (endpoint === undefined) throw new RpcError('invalidArgument', `"${address}" is no address of a peer port`);
  const channel = rpc.channel({ ...endpoint, messageBytesMax: introductionBytesMax });
  try {
    return await calls(channel);
  } finally {
    channel.close();
  }
}

/** Fails with an `RpcError`. */
export function probePeer(
  rpc: RpcNetwork,
  address: string,
  deadlineMs: number,
  request: IntroduceRequest = {},
): Promise<IntroduceResponse> {
  return withPeer(rpc, address, (channel) => channel.unary(introductionService.introduce, request, { deadlineMs }));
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
