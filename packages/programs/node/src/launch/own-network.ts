/**
 * The network of the clients from `node.connect()`. They call their node in memory, through the same services, permissions and limits as
 * its gRPC port. Messages are still encoded, so the two sides share no memory. Each message waits for the next turn of the event loop, so
 * a busy client does not starve the application's I/O.
 *
 * Channels to other nodes of the cluster stay as they are.
 */
import { AsyncResource } from 'node:async_hooks';
import { isIP } from 'node:net';
import type { RpcChannel, RpcChannelOptions, RpcNetwork, Timers } from '@ottla/base';
import { createMemoryRpc } from '@ottla/rpc';
import type { HoldingsFile } from '../holdings/holdings-file.ts';
import { watchHoldings } from '../holdings/watch-holdings.ts';
import type { AssembledNode } from '../node/assemble.ts';
import { advertisedOf } from '../node/client-listeners.ts';
import { type ClientListener, interBrokerListener } from '../settings/client-listeners.ts';
import type { NodeSettings } from '../settings/node-settings.ts';

export class OwnNetwork {
  /** The node listens here too. Undefined if its clients keep the socket. */
  readonly memory: RpcNetwork | undefined;
  readonly #listener: ClientListener;
  /** The async context of the node's start. The node's side of each call runs in it, whichever request has made the call. */
  readonly #nodeContext = new AsyncResource('OttlaNode');

  /** `socketHost` is set if the gRPC port is closed. */
  constructor({ listeners }: NodeSettings, timers: Timers, socketHost: string | undefined) {
    const listener = interBrokerListener(listeners.grpc);
    this.#listener = { ...listener, host: socketHost ?? listener.host };
    const { securityProtocol } = listener;
    const host = socketHost === undefined ? listener.host : '127.0.0.1';
    // TLS and logins belong to a connection. With a host name, only a connection shows which address ACLs apply to.
    if (securityProtocol !== 'PLAINTEXT' || isIP(host) === 0) return;
    const context = this.#nodeContext;
    this.memory = createMemoryRpc({
      peerHost: sourceAddressFor(host),
      timers: {
        after: (delayMs, fire) => context.runInAsyncScope(() => timers.after(delayMs, fire)),
        soon: (task) => context.runInAsyncScope(() => timers.soon(task)),
        next: (task) => context.runInAsyncScope(() => timers.next(task)),
      },
    });
  }

  /** Wraps the network of one client. `keepsSocket`: it has a platform of its own, which may watch or disturb its connections. */
  around(rpc: RpcNetwork, { node, holdings, keepsSocket }: OwnClientParts): RpcNetwork {
    const bound = { host: this.#listener.host, port: node.grpc.port };
    const advertised = advertisedOf({ listener: this.#listener, address: node.grpc });
    holdings?.open();
    return {
      listen: (options, registrations) => rpc.listen(options, registrations),
      channel: (options) => {
        const isBound = hasAddress(options, bound);
        const memory = isBound && options.tls === undefined && !keepsSocket ? this.memory : undefined;
        const channel = memory === undefined ? rpc.channel(options) : this.#keepingContexts(memory.channel(options));
        const isOwn = isBound || hasAddress(options, advertised);
        return holdings !== undefined && isOwn ? watchHoldings(channel, holdings) : channel;
      },
    };
  }

  /** As with a socket, the client's side of a call runs in the async context in which the call was opened. */
  #keepingContexts(inner: RpcChannel): RpcChannel {
    return {
      unary: (method, request, options) => inner.unary(method, request, options),
      open: (method, handler, options) => {
        const opener = new AsyncResource('OttlaCall');
        const run = (callback: () => void): void => opener.runInAsyncScope(callback);
        const stream = inner.open(
          method,
          {
            message: (message) => run(() => handler.message(message)),
            drained: () => run(() => handler.drained()),
            ended: () => run(() => handler.ended()),
            failed: (error) => run(() => handler.failed(error)),
          },
          options,
        );
        // The end of a call passes a waiting one to the node at once.
        return { ...stream, abort: (error) => this.#nodeContext.runInAsyncScope(() => stream.abort(error)) };
      },
      close: () => inner.close(),
    };
  }
}

interface OwnClientParts {
  readonly node: AssembledNode;
  readonly holdings: HoldingsFile | undefined;
  readonly keepsSocket: boolean;
}

function hasAddress(
  options: RpcChannelOptions,
  { host, port }: { readonly host: string; readonly port: number },
): boolean {
  return options.host === host && options.port === port;
}

/** The address from which this machine connects to one of its own. */
function sourceAddressFor(host: string): string {
  if (host === '::') return '::1';
  return host === '0.0.0.0' || host.startsWith('127.') ? '127.0.0.1' : host;
}
