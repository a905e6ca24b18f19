/**
 * Notices that another cluster has taken the client's addresses, as when a single node restarts without its volume. Each call carries the
 * identity of the cluster that the client has used so far, and any other cluster refuses the call before it reads a record.
 *
 * With `clusterChange: 'warn'`, the client then forgets the identity, and the next attempt passes. With `'refuse'`, the node counts as
 * unreachable. So the client uses the remaining nodes of its cluster, and continues when the volume is back.
 */
import { type RpcCallOptions, type RpcChannel, RpcError, ThrottledLog } from '@ottla/base';
import { clusterIdentityKey, clusterService, type DescribeClusterResponse, isChangedClusterRefusal } from '@ottla/rpc';
import { addressText } from '../address.ts';
import type { ClientSettings } from '../options.ts';
import type { ClientPlatform } from '../platform.ts';

/** The address leads to another cluster than before. The call has not begun there. */
export class ChangedClusterError extends RpcError {
  static override readonly ottlaName: string = 'ChangedClusterError';
}

interface KnownCluster {
  /** Undefined until a node has described its cluster. Empty if that had no identity. */
  identity: string | undefined;
  /** The number of open connections that share it. */
  users: number;
}

/** By owner, and then by bootstrap addresses. */
const knownClusters = new WeakMap<object, Map<string, KnownCluster>>();
const describingPaths = [clusterService.describeCluster.path, clusterService.getMetadata.path];

export class ClusterCheck {
  readonly #settings: ClientSettings;
  readonly #refuses: boolean;
  readonly #log: ThrottledLog;
  readonly #known: KnownCluster;
  #release: (() => void) | undefined;
  #isAsking = false;

  /** `client` is an object that all parts of one client have in common. */
  constructor(settings: ClientSettings, { logger, clock }: ClientPlatform, client: object) {
    this.#settings = settings;
    this.#refuses = settings.clusterChange === 'refuse';
    this.#log = new ThrottledLog(logger, clock);
    // A queue or stream application without `client` creates producers later, which must not begin with the other cluster. So refusing
    // connections share their knowledge across the process. The clock keeps virtual clusters apart, whose addresses are all the same.
    const owner = this.#refuses ? clock : client;
    const addresses = settings.bootstrapServers.map(addressText).join();
    const ofOwner = knownClusters.get(owner) ?? new Map<string, KnownCluster>();
    this.#known = ofOwner.get(addresses) ?? { identity: undefined, users: 0 };
    knownClusters.set(owner, ofOwner.set(addresses, this.#known));
    this.#known.users += 1;
    this.#release = () => {
      this.#known.users -= 1;
      if (this.#known.users === 0) ofOwner.delete(addresses);
    };
  }

  /** The same channel, whose calls carry the identity. */
  apply(channel: RpcChannel, address: string): RpcChannel {
    const checked: RpcChannel = {
      unary: async (method, request, options) => {
        let sent = this.#known.identity;
        const response = await channel.unary(method, request, withIdentity(options, sent)).catch((thrown: unknown) => {
          const error = thrown instanceof RpcError ? this.#failed(thrown, sent, address) : thrown;
          if (this.#refuses || !(error instanceof ChangedClusterError)) throw error;
          sent = undefined;
          return channel.unary(method, request, options);
        });
        if (describingPaths.includes(method.path)) this.#learn(response as DescribeClusterResponse, sent, address);
        else this.#askIfUnknown(checked, options);
        return response;
      },
      open: (method, handler, options) => {
        const sent = this.#known.identity;
        const observer: typeof handler = {
          message: (message, bufferRef) => handler.message(message, bufferRef),
          drained: () => handler.drained(),
          ended: () => handler.ended(),
          failed: (error) => handler.failed(this.#failed(error, sent, address)),
        };
        return channel.open(method, observer, withIdentity(options, sent));
      },
      close: () => channel.close(),
    };
    return checked;
  }

  close(): void {
    this.#release?.();
    this.#release = undefined;
  }

  /** A response counts only if its node has accepted the current identity. That changes with an upgrade, or a switch to the standby. */
  #learn({ identity }: Pick<DescribeClusterResponse, 'identity'>, sent: string | undefined, address: string): void {
    if (sent !== this.#known.identity) return;
    this.#known.identity = identity || (sent ?? '');
    if (identity !== undefined || !this.#refuses) return;
    const advice = "clusterChange: 'refuse' has no effect on this node; upgrade the cluster to 0.8.0 or later";
    this.#log.warn('unchecked', 'client.cluster.unchecked', { address, advice });
  }

  /** An admin client may never read metadata. After a failure, its next call asks again. */
  #askIfUnknown(checked: RpcChannel, options: RpcCallOptions | undefined): void {
    if (this.#known.identity !== undefined || this.#isAsking || this.#release === undefined) return;
    this.#isAsking = true;
    const done = (): void => {
      this.#isAsking = false;
    };
    const deadlineMs = this.#settings.requestTimeoutMs;
    // oxlint-disable-next-line ottla/contained-callbacks -- `done` only clears a flag
    checked.unary(clusterService.describeCluster, {}, { ...options, deadlineMs }).then(done, done);
  }

  #failed(error: RpcError, sent: string | undefined, address: string): RpcError {
    if (!isChangedClusterRefusal(error)) return error;
    const advice = this.#refuses
      ? 'the client refuses it; start the node with its former data directory, or restart the application to use the new cluster'
      : "the client now uses this cluster, which may not have the earlier records; check the node's data directory, and set clusterChange: 'refuse' to prevent this";
    if (sent === this.#known.identity) {
      if (!this.#refuses) this.#known.identity = undefined;
      this.#log.warn(sent ?? '', 'client.cluster.changed', { address, reason: error.message, advice });
    }
    const message = `the cluster at ${address} has changed (${error.message}); ${advice}`;
    return new ChangedClusterError('unavailable', message, { cause: error, isUnprocessed: true });
  }
}

function withIdentity(options: RpcCallOptions | undefined, identity: string | undefined): RpcCallOptions | undefined {
  if (!identity) return options;
  return { ...options, metadata: new Map([...(options?.metadata ?? []), [clusterIdentityKey, identity]]) };
}
