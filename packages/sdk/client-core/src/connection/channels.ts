/** The channels to the servers that were used so far, by address. */

import type { RpcChannel, RpcMethod, Timers } from '@ottla/base';
import { addressText, type ServerAddress } from '../address.ts';
import { ExpectedCluster } from '../expected-cluster.ts';
import { withContainedHandlers } from '../faults.ts';
import { messageBytesMax } from '../limits.ts';
import type { ClientPlatform } from '../platform.ts';
import type { PartChannel, SharedResources } from '../shared-resources.ts';
import type { ClusterCheck } from './cluster-check.ts';
import { FirstContact } from './first-contact.ts';
import type { OpensStream } from './request-stream.ts';
import { SiteChoice, type SiteChoiceOptions } from './site-choice.ts';
import { verifiedChannel } from './verified-channel.ts';

interface ChannelsOptions
  extends Partial<Pick<SiteChoiceOptions, 'bootstrapServers' | 'expected' | 'usesOnlyReachableSite'>> {
  readonly silenceMsMax?: number;
  readonly clusterCheck?: ClusterCheck;
}

export class Channels {
  readonly sites: SiteChoice;
  readonly #rpc: Pick<SharedResources, 'channel'>;
  readonly #silenceMsMax: number | undefined;
  readonly #timers: Timers;
  readonly #firstContact: FirstContact;
  readonly #clusterCheck: ClusterCheck | undefined;
  readonly #byAddress = new Map<string, PartChannel>();
  #isClosed = false;

  constructor(rpc: Pick<SharedResources, 'channel'>, platform: ClientPlatform, options: ChannelsOptions = {}) {
    const { silenceMsMax, bootstrapServers = [], usesOnlyReachableSite = false } = options;
    const { expected = new ExpectedCluster(bootstrapServers, platform.logger) } = options;
    const plainChannel = (address: ServerAddress) => (this.#isClosed ? undefined : this.#channelTo(address));
    this.sites = new SiteChoice({ platform, bootstrapServers, expected, usesOnlyReachableSite, plainChannel });
    this.#firstContact = new FirstContact(platform);
    this.#timers = platform.timers;
    this.#clusterCheck = options.clusterCheck;
    this.#rpc = rpc;
    this.#silenceMsMax = silenceMsMax;
  }

  /** The channel to an address. It connects at its first use. If the address has a node id, calls fail at any other node. */
  to(address: ServerAddress): RpcChannel {
    const channel = this.#toNode(address);
    return this.#clusterCheck?.apply(channel, addressText(address)) ?? channel;
  }

  #toNode(address: ServerAddress): RpcChannel {
    const channel = this.#channelTo(address);
    const contained = withContainedHandlers(this.#timers, channel);
    const watched = this.sites.apply(this.#firstContact.watch(contained, addressText(address)), address);
    if (address.nodeId === undefined) return watched;
    return verifiedChannel(watched, address, () => {
      if (this.#byAddress.get(addressText(address)) === channel) this.reconnect(address);
    });
  }

  /** The next call to this address looks the host up again. Open calls may continue on the old connection. */
  reconnect(address: ServerAddress): void {
    const channel = this.#byAddress.get(addressText(address));
    this.#byAddress.delete(addressText(address));
    channel?.retire?.();
    channel?.close();
  }

  #channelTo({ host, port }: ServerAddress): RpcChannel {
    const key = addressText({ host, port });
    const known = this.#byAddress.get(key);
    if (known !== undefined) return known;
    const channel = this.#rpc.channel({
      ...{ host, port },
      messageBytesMax,
      ...(this.#silenceMsMax === undefined ? {} : { silenceMsMax: this.#silenceMsMax }),
    });
    this.#byAddress.set(key, channel);
    return channel;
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
    this.#isClosed = true;
    this.#firstContact.end();
    this.#clusterCheck?.close();
    for (const channel of this.#byAddress.values()) channel.close();
    this.#byAddress.clear();
  }
}
