/** Reads the holdings of a client from the messages on its streams. Other calls pass untouched. */
import {
  isPooledId,
  type RpcCallOptions,
  type RpcChannel,
  type RpcMethod,
  type RpcStream,
  type RpcStreamHandler,
} from '@ottla/base';
import {
  type CallResponses,
  coordinationService,
  type JoinRequest,
  membershipService,
  queuesService,
  type TransactRequest,
  type TransactResponse,
  transactionsService,
  type WorkRequest,
} from '@ottla/rpc';
import type { Holding } from './holding.ts';
import type { HoldingsFile } from './holdings-file.ts';

/** Sees the messages of one stream. */
interface Watcher {
  sent?(request: never): void;
  received?(response: never): void;
}

const watchers = new Map<string, (hold: (holding: Holding) => void) => Watcher>([
  [
    membershipService.join.path,
    (hold) => ({
      sent: ({ groupId, memberId, instanceId }: JoinRequest) => hold({ kind: 'member', groupId, memberId, instanceId }),
    }),
  ],
  [
    queuesService.work.path,
    (hold) => ({
      sent: ({ start }: WorkRequest) => {
        if (start?.workerId === undefined) return;
        const { groupId, topic, memberId, workerId } = start;
        hold({ kind: 'worker', groupId, topic, memberId, workerId });
      },
    }),
  ],
  [
    coordinationService.call.path,
    (hold) => ({
      received: ({ responses }: CallResponses) => {
        for (const { answer } of responses)
          if (answer?.kind === 'sessionOpened') hold({ kind: 'session', sessionId: answer.value.sessionId });
      },
    }),
  ],
  [transactionsService.transact.path, watchTransactions],
]);

/** Each producer of the SDK has a stream of its own. */
function watchTransactions(hold: (holding: Holding) => void): Watcher {
  let transactionalId = '';
  return {
    sent: (request: TransactRequest) => {
      transactionalId = request.transactionalId;
    },
    received: ({ error, producerId, producerEpoch }: TransactResponse) => {
      if (error !== undefined || producerId < 0) return;
      const producer = isPooledId(transactionalId) ? {} : { producer: { producerId, producerEpoch } };
      hold({ kind: 'transaction', transactionalId, ...producer });
    },
  };
}

/** The same channel, which keeps the holdings of its streams in the file. */
export function watchHoldings(channel: RpcChannel, file: HoldingsFile): RpcChannel {
  return {
    unary: (method, request, options) => channel.unary(method, request, options),
    close: () => channel.close(),
    open: <Request, Response>(
      method: RpcMethod<Request, Response>,
      handler: RpcStreamHandler<Response>,
      options?: RpcCallOptions,
    ): RpcStream<Request> => {
      let held: Holding | undefined;
      let isOver = false;
      const watcher = watchers.get(method.path)?.((holding) => {
        if (isOver) return;
        if (holding.kind !== 'session') held = holding;
        file.add(holding, handler);
      });
      if (watcher === undefined) return channel.open(method, handler, options);
      const finish = (isReleased: boolean): void => {
        if (!isOver && isReleased && held !== undefined) file.remove(held, handler);
        isOver = true;
      };
      const watching: RpcStreamHandler<Response> = {
        message: (response, bufferRef) => {
          watcher.received?.(response as never);
          handler.message(response, bufferRef);
        },
        drained: () => handler.drained(),
        ended: () => {
          finish(true);
          handler.ended();
        },
        failed: (error) => {
          // Keep the holding after `unavailable`: the node has failed, and the next start must release what its application held.
          finish(error.code !== 'unavailable');
          handler.failed(error);
        },
      };
      const stream = channel.open(method, watching, options);
      return {
        write: (request, released) => {
          watcher.sent?.(request as never);
          return stream.write(request, released);
        },
        pause: () => stream.pause(),
        resume: () => stream.resume(),
        end: () => stream.end(),
        abort: (error) => {
          finish(true);
          stream.abort(error);
        },
      };
    },
  };
}
