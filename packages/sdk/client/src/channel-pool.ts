/**
 * The connections that the parts of a client share. Each call is an HTTP/2 stream with a flow-control window of its own, so a call that
 * is not read holds up no other. Only the number of streams is common to all, and this file keeps each connection below it.
 */
import type { RpcChannel, RpcChannelOptions, RpcNetwork } from '@ottla/base';
import { addressText, openObserved, type PartChannel, type ServerAddress } from '@ottla/client-core';
import { unaryCall } from '@ottla/rpc';
import { callsPerConnectionMax, sharedCallsPerPartMax } from './limits.ts';

/** usable → retired → closed. A retired connection gets no new calls, and closes after its last one. */
interface PooledConnection {
  readonly options: RpcChannelOptions;
  readonly channel: RpcChannel;
  /** 0 <= openCalls <= callsPerConnectionMax */
  openCalls: number;
  isRetired: boolean;
}

export class ChannelPool {
  readonly #rpc: RpcNetwork;
  readonly #connections = new Set<PooledConnection>();
  #isClosed = false;

  constructor(rpc: RpcNetwork) {
    this.#rpc = rpc;
  }

  /** The channel of one part to one address. */
  channel(options: RpcChannelOptions): PartChannel {
    let sharedCalls = 0;
    let lastUsed: PooledConnection | undefined;
    /** The part's own connection for calls above its share. A burst of 5,000 would otherwise delay other parts, or open 50 connections. */
    let overflow: RpcChannel | undefined;
    const channel: PartChannel = {
      unary: (method, request, callOptions = {}) => unaryCall(channel, method, request, callOptions),
      open: (method, handler, callOptions) => {
        if (sharedCalls >= sharedCallsPerPartMax) {
          overflow ??= this.#rpc.channel(options);
          return overflow.open(method, handler, callOptions);
        }
        const connection = this.#connectionWithRoom(options);
        const stream = openObserved(connection.channel, { method, handler, options: callOptions }, () => {
          sharedCalls -= 1;
          connection.openCalls -= 1;
          this.#closeIfDone(connection);
        });
        lastUsed = connection;
        sharedCalls += 1;
        connection.openCalls += 1;
        return stream;
      },
      // Fifteen parts may notice one after another that a node has moved. Only the first of them causes a new connection.
      retire: () => {
        if (lastUsed?.isRetired === false) this.#retire((one) => addressText(one.options) === addressText(options));
      },
      close: () => overflow?.close(),
    };
    return channel;
  }

  /** Closes the idle connections to all other addresses. The parts that have used them may be closed. */
  keepOnly(addresses: readonly ServerAddress[]): void {
    const wanted = new Set(addresses.map(addressText));
    this.#retire(({ options, openCalls }) => openCalls === 0 && !wanted.has(addressText(options)));
  }

  close(): void {
    this.#isClosed = true;
    for (const { channel } of this.#connections) channel.close();
    this.#connections.clear();
  }

  /** Finds or opens a connection. `silenceMsMax` must match, or coordination's short timeout would fail the calls of producers. */
  #connectionWithRoom(wanted: RpcChannelOptions): PooledConnection {
    for (const connection of this.#connections) {
      const { host, port, silenceMsMax } = connection.options;
      const isAlike = host === wanted.host && port === wanted.port && silenceMsMax === wanted.silenceMsMax;
      if (isAlike && !connection.isRetired && connection.openCalls < callsPerConnectionMax) return connection;
    }
    const added = { options: wanted, channel: this.#rpc.channel(wanted), openCalls: 0, isRetired: this.#isClosed };
    this.#connections.add(added);
    return added;
  }

  #retire(isChosen: (connection: PooledConnection) => boolean): void {
    for (const connection of [...this.#connections].filter(isChosen)) {
      connection.isRetired = true;
      this.#closeIfDone(connection);
    }
  }

  #closeIfDone(connection: PooledConnection): void {
    if (connection.isRetired && connection.openCalls === 0 && this.#connections.delete(connection))
      connection.channel.close();
  }
}
