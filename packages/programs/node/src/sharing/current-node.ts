/** Where the clients and the mounted console of one process find a shared node: in this process, in another one, or nowhere for a moment. */
import { type NetworkAddress, type RpcChannel, type RpcChannelOptions, RpcError, type RpcNetwork } from '@ottla/base';
import { unaryCall } from '@ottla/rpc';
import type { MountPoint } from '../http/mount/mount-point.ts';
import { holdCall } from './held-call.ts';

/** The way to one run of the node. */
export interface Route extends Pick<MountPoint, 'handleMounted'> {
  readonly address: NetworkAddress;
  /** Wraps the network of a client. `keepsSocket`: that client has a platform of its own. */
  around(rpc: RpcNetwork, keepsSocket: boolean): RpcNetwork;
}

export class CurrentNode {
  /** Undefined during a hand-over. */
  #route: Route | undefined;
  /** Pending exactly while `#route` is undefined and no failure is known. */
  #next = this.#expectRoute();

  /** Resolves at once, or at the end of a hand-over. */
  get route(): Promise<Route> {
    return this.#next.promise;
  }

  get isServed(): boolean {
    return this.#route !== undefined;
  }

  set(route: Route): void {
    this.#route = route;
    this.#next.resolve(route);
  }

  /** From now on, new calls wait for `set`. */
  lose(): void {
    if (this.#route !== undefined) this.#next = this.#expectRoute();
    this.#route = undefined;
  }

  /** No further node will come, so waiting calls and later ones fail. */
  end(reason: string): void {
    this.lose();
    this.#next.reject(new RpcError('unavailable', reason, { isUnprocessed: true }));
  }

  /** A shared node is the only one of its cluster, so each channel leads to it, whatever its address is. */
  around(rpc: RpcNetwork, keepsSocket: boolean): RpcNetwork {
    return {
      listen: (options, registrations) => rpc.listen(options, registrations),
      channel: (options) => this.#channel((route) => route.around(rpc, keepsSocket), options),
    };
  }

  #channel(networkOf: (route: Route) => RpcNetwork, options: RpcChannelOptions): RpcChannel {
    let last: { readonly route: Route; readonly channel: RpcChannel } | undefined;
    let isClosed = false;
    const channelTo = (route: Route): RpcChannel => {
      if (isClosed) throw new RpcError('cancelled', 'the channel is closed', { isUnprocessed: true });
      if (last?.route === route) return last.channel;
      last?.channel.close();
      last = { route, channel: networkOf(route).channel({ ...options, ...route.address }) };
      return last.channel;
    };
    const channel: RpcChannel = {
      unary: (method, request, callOptions = {}) => unaryCall(channel, method, request, callOptions),
      open: (method, handler, callOptions = {}) =>
        this.#route === undefined
          ? holdCall(this.#next.promise.then(channelTo), { method, handler, options: callOptions })
          : channelTo(this.#route).open(method, handler, callOptions),
      close: () => {
        isClosed = true;
        last?.channel.close();
      },
    };
    return channel;
  }

  #expectRoute(): PromiseWithResolvers<Route> {
    const next = Promise.withResolvers<Route>();
    // No call may be waiting when it rejects.
    next.promise.catch(() => undefined);
    return next;
  }
}
