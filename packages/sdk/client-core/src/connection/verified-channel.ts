/** A channel whose calls name the node that they are for. Any other node refuses them. Older nodes ignore the name. */
import { ErrorCode, type RpcChannel, RpcError } from '@ottla/base';
import { nodeIdKey, unaryCall } from '@ottla/rpc';
import { addressText, type ServerAddress } from '../address.ts';

/** The address leads to another node. The call has not begun there. */
export class WrongNodeError extends RpcError {
  static override readonly ottlaName: string = 'WrongNodeError';

  constructor(address: ServerAddress, cause: RpcError) {
    const advice = 'if this lasts, check the name in DNS and the advertised listeners';
    const message = `${addressText(address)} leads to another node (${cause.message}); ${advice}`;
    super('unavailable', message, { cause, isUnprocessed: true });
  }
}

/** `refused` is called before the call fails with a `WrongNodeError`. */
export function verifiedChannel(channel: RpcChannel, address: ServerAddress, refused: () => void): RpcChannel {
  const verified: RpcChannel = {
    unary: (method, request, options = {}) => unaryCall(verified, method, request, options),
    open: (method, handler, options = {}) =>
      channel.open(
        method,
        {
          message: (message, bufferRef) => handler.message(message, bufferRef),
          drained: () => handler.drained(),
          ended: () => handler.ended(),
          failed: (error) => {
            const isWrong = error.kafkaCode === ErrorCode.REBOOTSTRAP_REQUIRED;
            if (isWrong) refused();
            handler.failed(isWrong ? new WrongNodeError(address, error) : error);
          },
        },
        { ...options, metadata: new Map([...(options.metadata ?? []), [nodeIdKey, String(address.nodeId)]]) },
      ),
    close: () => channel.close(),
  };
  return verified;
}
