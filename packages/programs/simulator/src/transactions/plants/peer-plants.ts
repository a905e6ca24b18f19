/** Planted bugs that change the calls between coordinators and the leaders of partitions on other brokers. */
import type { RpcChannel, RpcMethod, RpcNetwork } from '@ottla/base';
import { type PeerCall, peerCallsService, peerTransactionsService } from '@ottla/rpc';
import type { Plant } from '../../world/plant.ts';
import { copiesTopic, ledgerTopic } from '../topics.ts';

/** The part of a message between brokers that the bugs change. */
interface Pack {
  readonly calls: readonly PeerCall[];
}

const { writeMarkers, enlistPartitions } = peerTransactionsService;

export const wrongMarker: Plant = {
  name: 'wrong-marker',
  mistake: 'other brokers get an abort marker for some commits',
  rpc: (rpc) =>
    rewritingCalls(rpc, writeMarkers, (request) => ({
      ...request,
      commit: request.commit && request.producerEpoch % 4 !== 3,
    })),
};

export const abortedOffsetsCount: Plant = {
  name: 'aborted-offsets-count',
  mistake: 'a group takes the offsets of an aborted transaction',
  rpc: (rpc) =>
    rewritingCalls(rpc, writeMarkers, (request) => ({
      ...request,
      commit: request.commit || request.partitions.every(({ topic }) => topic === '__consumer_offsets'),
    })),
};

export const partitionNotAdded: Plant = {
  name: 'partition-not-added',
  mistake: 'a leader accepts a write that the coordinator does not know, so no marker follows it',
  rpc: (rpc) =>
    rewritingCalls(rpc, enlistPartitions, (request) => ({
      ...request,
      partitions: request.partitions.map((one) => (one.topic === copiesTopic ? { ...one, topic: ledgerTopic } : one)),
    })),
};

function rewritingCalls<Request, Response>(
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
  return {
    listen: (options, registrations) => rpc.listen(options, registrations),
    channel: (options) => rewritingChannel(rpc.channel(options), rewritten),
  };
}

function rewritingChannel(channel: RpcChannel, rewritten: (pack: Pack) => Pack): RpcChannel {
  return {
    unary: (method, request, options) => channel.unary(method, request, options),
    close: () => channel.close(),
    open: (method, handler, options) => {
      const stream = channel.open(method, handler, options);
      if (method.path !== peerCallsService.carry.path) return stream;
      return {
        write: (pack, released) => stream.write(rewritten(pack as Pack) as typeof pack, released),
        pause: () => stream.pause(),
        resume: () => stream.resume(),
        end: () => stream.end(),
        abort: (error) => stream.abort(error),
      };
    },
  };
}
