/** Failures of the streams of workers. */
import { RpcError, type RpcNetwork } from '@ottla/base';
import { queuesService, type WorkRequest, type WorkResponse, type WorkVerdict } from '@ottla/rpc';
import type { QueueOptions } from '../src/index.ts';
import { cluster, sleep } from './virtual-queues.ts';

export type Message = Partial<WorkRequest & WorkResponse>;

export const has =
  (wanted: WorkVerdict) =>
  ({ outcomes = [] }: Message) =>
    outcomes.some(({ verdict }) => verdict === wanted);

/** A network that breaks the stream of a worker at each chosen message, which is lost. */
export function cutting(isCut: (message: Message) => boolean): QueueOptions {
  const { rpc } = cluster.clientPlatform;
  const channel: RpcNetwork['channel'] = (options) => {
    const real = rpc.channel(options);
    return {
      unary: (method, request, call) => real.unary(method, request, call),
      close: () => real.close(),
      open: (method, handler, call) => {
        if (method.path !== queuesService.work.path) return real.open(method, handler, call);
        let isBroken = false;
        const passes = (message: unknown): boolean => {
          if (isBroken || !isCut(message as Message)) return !isBroken;
          isBroken = true;
          const error = new RpcError('unavailable', 'the connection was cut');
          stream.abort(error);
          void sleep(1).then(() => handler.failed(error));
          return false;
        };
        const stream = real.open(
          method,
          { ...handler, message: (one) => (passes(one) ? handler.message(one) : undefined) },
          call,
        );
        const write = stream.write.bind(stream);
        stream.write = (one) => !passes(one) || write(one);
        return stream;
      },
    };
  };
  return { platform: { ...cluster.clientPlatform, rpc: { ...rpc, channel } } };
}
