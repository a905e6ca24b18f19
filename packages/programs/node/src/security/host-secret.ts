/**
 * Closes the peer ports of a host that is a cluster of its own. Calls there pass logins and ACLs, and any program on the machine reaches
 * 127.0.0.1. So each call carries a secret, which the supervisor draws at its start and gives only to its brokers.
 */
import { createHash, timingSafeEqual } from 'node:crypto';
import { type RpcCallOptions, RpcError, type RpcNetwork, type RpcRegistration } from '@ottla/base';

const secretKey = 'ottla-host-secret';

/** The same network, whose calls carry the secret, if there is one. */
export function sendingSecret(rpc: RpcNetwork, secret: string | undefined): RpcNetwork {
  if (secret === undefined) return rpc;
  const withSecret = (options: RpcCallOptions = {}): RpcCallOptions => ({
    ...options,
    metadata: new Map(options.metadata).set(secretKey, secret),
  });
  return {
    listen: (options, registrations) => rpc.listen(options, registrations),
    channel: (address) => {
      const channel = rpc.channel(address);
      return {
        unary: (method, request, options) => channel.unary(method, request, withSecret(options)),
        open: (method, handler, options) => channel.open(method, handler, withSecret(options)),
        close: () => channel.close(),
      };
    },
  };
}

/** The same service, which refuses a call without the secret, if there is one. */
export function requiringSecret(registration: RpcRegistration, secret: string | undefined): RpcRegistration {
  if (secret === undefined) return registration;
  return {
    ...registration,
    handler: (stream, call) => {
      if (timingSafeEqual(digestOf(call.metadata.get(secretKey) ?? ''), digestOf(secret)))
        return registration.handler(stream, call);
      const reason = 'This host is a cluster of its own; to let other nodes join, start it with --metadata-nodes.';
      stream.abort(new RpcError('permissionDenied', reason));
      const ignore = (): void => undefined;
      return { message: ignore, drained: ignore, ended: ignore, failed: ignore };
    },
  };
}

function digestOf(text: string): Uint8Array {
  return createHash('sha256').update(text).digest();
}
