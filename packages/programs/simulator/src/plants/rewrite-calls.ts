/** Rewrites the gRPC calls of a simulated node, to plant deliberate bugs that the simulation must find. */
import type { RpcChannel, RpcMethod, RpcNetwork, RpcRegistration } from '@ottla/base';
import { type PeerCall, peerCallsService } from '@ottla/rpc';
import { changedPort } from './changed-port.ts';

/** The part of a message between brokers that the bugs change. */
interface Pack {
  readonly calls: readonly PeerCall[];
}

/** Changes the requests of clients before the node gets them. */
export function rewritingRequests<Request, Response>(
  rpc: RpcNetwork,
  { path }: RpcMethod<Request, Response>,
  rewrite: (request: Request) => Request,
): RpcNetwork {
  const rewriting = (registration: RpcRegistration): RpcRegistration => {
    if (registration.method.path !== path) return registration;
    const handler: RpcRegistration['handler'] = (stream, call) => {
      const inner = registration.handler(stream, call);
      const message = inner.message.bind(inner);
      inner.message = (request, ...rest) => message(rewrite(request as Request), ...rest);
      return inner;
    };
    return { ...registration, handler };
  };
  return changedPort(rpc, { listen: (options, registrations) => rpc.listen(options, registrations.map(rewriting)) });
}

/** Changes the calls of the node to other brokers. */
export function rewritingCalls<Request, Response>(
  rpc: RpcNetwork,
  { path, request: codec }: RpcMethod<Request, Response>,
  rewrite: (request: Request) => Request,
): RpcNetwork {
  const rewritten = (pack: Pack): Pack => ({
    ...pack,
    calls: pack.calls.map((call) =>
      call.path === path ? { ...call, request: codec.encode(rewrite(codec.decode(call.request))) } : call,
    ),
  });
  return changedChannels(rpc, (channel) => ({
    open: (method, handler, options) => {
      const stream = channel.open(method, handler, options);
      if (method.path !== peerCallsService.carry.path) return stream;
      return changedPort(stream, {
        write: (pack, released) => stream.write(rewritten(pack as Pack) as typeof pack, released),
      });
    },
  }));
}

/** The node gets this response to each unary call of the method, which is never sent. */
export function interceptCalls<Request, Response>(
  rpc: RpcNetwork,
  { path }: RpcMethod<Request, Response>,
  respond: (request: unknown) => Promise<Response>,
): RpcNetwork {
  return changedChannels(rpc, (channel) => ({
    unary: (method, request, options) =>
      method.path === path ? (respond(request) as Promise<never>) : channel.unary(method, request, options),
  }));
}

/** Replaces functions of each channel that the node opens. */
export function changedChannels(rpc: RpcNetwork, change: (channel: RpcChannel) => Partial<RpcChannel>): RpcNetwork {
  const channel: RpcNetwork['channel'] = (options) => {
    const opened = rpc.channel(options);
    return changedPort(opened, change(opened));
  };
  return changedPort(rpc, { channel });
}
