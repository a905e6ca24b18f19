/** Combines the requests of one turn of the event loop into one message, and separates the responses. */
import type { RpcChannel, Timers } from '@ottla/base';
import type { OpensStream } from '@ottla/client-core';
import { asRpcError, type CallRequest, type CallResponse, coordinationService, PackWriter } from '@ottla/rpc';

const { call } = coordinationService;

/** The prefix of a gRPC message. */
const framingBytes = 5;

/** The size of a request that has a message of its own. Throws if it cannot be encoded. */
export function bytesOfCall(request: CallRequest): number {
  return call.request.encode({ requests: [request] }).byteLength + framingBytes;
}

export function packedCalls(channel: RpcChannel, timers: Timers): OpensStream<CallRequest, CallResponse> {
  return (handler, options) => {
    let isWritable = true;
    const inner = channel.open(
      call,
      {
        message: ({ responses }) => {
          for (const response of responses) handler.message(response);
        },
        drained: () => {
          isWritable = true;
          handler.drained();
        },
        ended: () => {
          writer.drop();
          handler.ended();
        },
        failed: (error) => {
          writer.drop();
          handler.failed(error);
        },
      },
      options,
    );
    const writer = new PackWriter<CallRequest>({
      timers,
      // A request that cannot be encoded is refused alone and does not affect the others.
      bytesOf: bytesOfCall,
      write: (requests) => {
        isWritable = inner.write({ requests });
      },
      failed: (error) => handler.failed(asRpcError(error)),
    });
    return {
      write: (request) => {
        writer.add(request);
        return isWritable;
      },
      pause: () => inner.pause(),
      resume: () => inner.resume(),
      end: () => {
        writer.flush();
        inner.end();
      },
      abort: (error) => {
        writer.drop();
        inner.abort(error);
      },
    };
  };
}
