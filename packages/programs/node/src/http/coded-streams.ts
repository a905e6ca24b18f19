/** The two directions of a call whose messages travel as bytes. */
import type { MessageCodec, RpcError, RpcStream, RpcStreamHandler } from '@ottla/base';
import { asRpcError } from '@ottla/rpc';

export function encoding<Message>(stream: RpcStream<Uint8Array>, codec: MessageCodec<Message>): RpcStream<Message> {
  return {
    write: (message, released) => {
      const bytes = codec.encode(message);
      released?.();
      return stream.write(bytes);
    },
    pause: () => stream.pause(),
    resume: () => stream.resume(),
    end: () => stream.end(),
    abort: (error) => stream.abort(error),
  };
}

export function decoding<Message>(
  handler: RpcStreamHandler<Message>,
  codec: MessageCodec<Message>,
  abort: (error: RpcError) => void,
): RpcStreamHandler<Uint8Array> {
  return {
    message: (bytes) => {
      let message: Message;
      try {
        message = codec.decode(bytes);
      } catch (error) {
        abort(asRpcError(error));
        handler.failed(asRpcError(error));
        return;
      }
      handler.message(message);
    },
    drained: () => handler.drained(),
    ended: () => handler.ended(),
    failed: (error) => handler.failed(error),
    closing: () => handler.closing?.(),
  };
}
