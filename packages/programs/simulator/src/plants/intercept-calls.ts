/** Replaces the response to a gRPC call of a node, for planted bugs. */
import type { RpcChannel, RpcMethod, RpcNetwork } from '@ottla/base';

/** The node gets this response to each unary call of the method, which is never sent. */
export function interceptCalls<Request, Response>(
  rpc: RpcNetwork,
  { path }: RpcMethod<Request, Response>,
  response: Response,
): RpcNetwork {
  const intercepting = (channel: RpcChannel): RpcChannel => ({
    ...channel,
    unary: (method, request, options) =>
      method.path === path ? Promise.resolve(response as never) : channel.unary(method, request, options),
  });
  return { ...rpc, channel: (options) => intercepting(rpc.channel(options)) };
}
