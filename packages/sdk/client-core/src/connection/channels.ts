/**
 * The channels of one connection, by address. Each call passes three interceptors: `FirstContact` warns if no node responds at all,
 * `ClusterCheck` makes sure that the node belongs to the right cluster, and `#checkNode` that it is the right node.
 */

import { ErrorCode, type RpcChannel, RpcError, type RpcMethod, type Timers } from '@ottla/base';
import { nodeIdKey } from '@ottla/rpc';
import { addressText, type ServerAddress } from '../arguments/address.ts';
import { withContainedHandlers } from '../faults.ts';
import { type CallHooks, intercept } from '../intercept.ts';
import { messageBytesMax } from '../limits.ts';
import type { ClientSettings } from '../options/options.ts';
import type { PartChannel, SharedResources } from '../parts/shared-resources.ts';
import type { ClientPlatform } from '../platform.ts';
import { ClusterCheck } from './cluster-check.ts';
import { FirstContact } from './first-contact.ts';
import type { OpensStream } from './request-stream.ts';
import { withWatchChannels } from './watch-channels.ts';

/** The address leads to another node. The call has not begun there. */
export class WrongNodeError extends RpcError {
  static override readonly ottlaName: string = 'WrongNodeError';

  constructor(address: ServerAddress, cause: RpcError) {
    const advice = 'if this lasts, check the name in DNS and the advertised listeners';
    const message = `${addressText(address)} leads to another node (${cause.message}); ${advice}`;
    super('unavailable', message, { cause, isUnprocessed: true });
  }
}

export interface ChannelsOptions {
  /**
   * The maximum time without any data from a node while a call to it is open, in milliseconds. Default: the limit of
   * the network, which is long.
   */
  readonly silenceMsMax?: number;
  /** A method whose calls never end. Any number of them can be open. */
  readonly watchPath?: string;
  /** Whether to use a standby site while the other addresses are silent. Default: false. */
  readonly usesOnlyReachableSite?: boolean;
}

export class Channels {
  readonly cluster: ClusterCheck;
  readonly #rpc: Pick<SharedResources, 'channel'>;
  readonly #options: ChannelsOptions;
  readonly #timers: Timers;
  readonly #firstContact: FirstContact;
  readonly #byAddress = new Map<string, PartChannel>();

  constructor(
    rpc: Pick<SharedResources, 'channel'>,
    settings: ClientSettings,
    platform: ClientPlatform,
    options: ChannelsOptions = {},
  ) {
    const { usesOnlyReachableSite = false } = options;
    this.cluster = new ClusterCheck({ settings, platform, channels: this, usesOnlyReachableSite });
    this.#firstContact = new FirstContact(platform);
    this.#timers = platform.timers;
    this.#rpc = rpc;
    this.#options = options;
  }

  /** The channel to an address. It connects at its first use. If the address has a node id, calls fail at any other node. */
  to(address: ServerAddress): RpcChannel {
    const channel = this.unchecked(address);
    const contained = withContainedHandlers(this.#timers, channel);
    return intercept(
      contained,
      () => this.#firstContact.intercept(address, contained),
      (call) => this.cluster.intercept(address, call),
      () => this.#checkNode(address, channel),
    );
  }

  /** Nodes may swap their IP addresses, as pods do. So a call states the id of its node, and any other node refuses it. */
  #checkNode(address: ServerAddress, channel: RpcChannel): CallHooks | undefined {
    if (address.nodeId === undefined) return undefined;
    return {
      metadata: { [nodeIdKey]: String(address.nodeId) },
      failed: (error) => {
        if (error.kafkaCode !== ErrorCode.REBOOTSTRAP_REQUIRED) return error;
        if (this.#byAddress.get(addressText(address)) === channel) this.reconnect(address);
        return new WrongNodeError(address, error);
      },
    };
  }

  /** The next call to this address looks the host up again. Open calls may continue on the old connection. */
  reconnect(address: ServerAddress): void {
    const channel = this.#byAddress.get(addressText(address));
    this.#byAddress.delete(addressText(address));
    channel?.retire?.();
    channel?.close();
  }

  /** The channel without the interceptors. */
  unchecked({ host, port }: ServerAddress): RpcChannel {
    return this.#byAddress.getOrInsertComputed(addressText({ host, port }), () => {
      const { silenceMsMax, watchPath } = this.#options;
      const options = { host, port, messageBytesMax, ...(silenceMsMax !== undefined && { silenceMsMax }) };
      const newChannel = (): PartChannel => this.#rpc.channel(options);
      return watchPath === undefined ? newChannel() : withWatchChannels(watchPath, newChannel);
    });
  }

  /**
   * Opens streams of a method to an address. Each stream uses the current channel: the earlier one was closed if the node was missing from
   * the metadata, for example during its restart.
   */
  streams<Request, Response>(
    address: ServerAddress,
    method: RpcMethod<Request, Response>,
  ): OpensStream<Request, Response> {
    return (handler, options) => this.to(address).open(method, handler, options);
  }

  /** Closes the channels to all other addresses. */
  keepOnly(addresses: readonly ServerAddress[]): void {
    const wanted = new Set(addresses.map(addressText));
    for (const [key, channel] of this.#byAddress) {
      if (wanted.has(key)) continue;
      channel.retire?.();
      channel.close();
      this.#byAddress.delete(key);
    }
  }

  close(): void {
    this.#firstContact.end();
    this.cluster.close();
    for (const channel of this.#byAddress.values()) channel.close();
    this.#byAddress.clear();
  }
}
