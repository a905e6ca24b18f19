/**
 * Keeps a client from using the wrong cluster. Each call states in its gRPC metadata what the client expects. A node that does not match
 * refuses the call before it reads a record, and then counts as unreachable, so the caller tries the next address.
 *
 * | a call states        | it is refused by                     | for example                                            |
 * |----------------------|--------------------------------------|--------------------------------------------------------|
 * | "primary only"       | a standby site                       | east has become the standby in a planned switchover    |
 * | the expected cluster | a cluster outside the client's pair  | east was lost, and an empty cluster has its addresses  |
 * | the last identity    | any cluster but the one used so far  | a single node has restarted without its volume         |
 *
 * Only a client with several addresses states the first two. It cannot know whether they belong to one site or to two, so the first refusal
 * starts a *comparison*: the client asks each address which cluster it belongs to. With `east1,west1` it finds two clusters, and keeps
 * asking for the primary. With `west1,west2` it finds one, and stops asking, because its user means the standby itself, as in a drill.
 * A *drill* opens the standby to clients as a test, and discards their changes at its end.
 *
 * The *identity* is an opaque text from the cluster. Unlike the cluster id, it differs if a cluster is bootstrapped again with the same id.
 * After a refusal of the identity, `clusterChange: 'warn'` forgets the identity, so the next attempt passes. With `'refuse'`, the client
 * uses the remaining nodes of its cluster, and continues when the volume is back. A client that came by a data directory states the identity
 * in that directory from its first call on, and always refuses another one.
 */
import { type RpcCallOptions, type RpcChannel, RpcError, ThrottledLog, type Timer } from '@ottla/base';
import {
  asRpcError,
  clusterIdentityKey,
  clusterService,
  type DescribeClusterResponse,
  isChangedClusterRefusal,
  isNotPrimaryRefusal,
  isOtherClusterRefusal,
  noDrillKey,
  primaryOnlyKey,
} from '@ottla/rpc';
import { addressText, type ServerAddress } from '../arguments/address.ts';
import { ExpectedCluster, type SeenCluster } from '../cluster/expected-cluster.ts';
import { detach } from '../faults.ts';
import type { CallHooks, InterceptedCall } from '../intercept.ts';
import { comparisonGraceMs, firstResponseMsMax, onlyReachableSiteMs, primaryAddressesMax } from '../limits.ts';
import type { ClientSettings } from '../options/options.ts';
import type { ClientPlatform } from '../platform.ts';

/** The node belongs to a site that is not the primary, or to another cluster. The call has not begun there. */
export class NotPrimaryError extends RpcError {
  static override readonly ottlaName: string = 'NotPrimaryError';
  readonly isOtherCluster: boolean;

  constructor(cause: RpcError) {
    super('unavailable', cause.message, { cause, isUnprocessed: true });
    this.isOtherCluster = isOtherClusterRefusal(cause);
  }
}

/** The address leads to another cluster than before. The call has not begun there. */
export class ChangedClusterError extends RpcError {
  static override readonly ottlaName: string = 'ChangedClusterError';
}

interface ClusterCheckDeps {
  readonly settings: ClientSettings;
  readonly platform: ClientPlatform;
  /** `to` gives a channel whose calls pass this check. Those of `unchecked` state no expectation. */
  readonly channels: Record<'to' | 'unchecked', (address: ServerAddress) => RpcChannel>;
  /**
   * Whether to use a standby while the other addresses are silent, as an operator must for a failover. Those addresses may be the
   * primary's, so only the admin client does this, and never a producer or a consumer.
   */
  readonly usesOnlyReachableSite: boolean;
}

/** The calls that only read, and those that start and end a drill. The end of a drill would discard the effect of any other call. */
const safeInDrill = /\/(Describe|List|Get|Examine|Check|Find|Fetch|Propose|ChangeSite$|PairSite$)/;
/** The calls whose response has the identity of the cluster. */
const describingPaths = [clusterService.describeCluster.path, clusterService.getMetadata.path];

/** Each connection has one. */
export class ClusterCheck {
  /** All parts of one client share it. */
  readonly expected: ExpectedCluster;
  readonly #deps: ClusterCheckDeps;
  readonly #log: ThrottledLog;
  readonly #identity: SharedIdentity;
  /** Calls ask for the primary from this time on the monotonic clock. Infinity if all addresses belong to one site. */
  #asksForPrimaryFromMs: number;
  #knowsBothSites = false;
  /** Set while a comparison runs. */
  #comparison: Promise<void> | undefined;
  /** The addresses that did not respond in the last comparison, separated by commas. */
  #silentAddresses = '';
  /** The addresses that have served a call as the primary since the last switch; at most `primaryAddressesMax`. */
  readonly #primaryAddresses = new Set<string>();
  #hasWarnedOfSilence = false;
  #isFetchingIdentity = false;
  #isClosed = false;

  constructor(deps: ClusterCheckDeps) {
    const { settings, platform } = deps;
    this.#deps = deps;
    this.#log = new ThrottledLog(platform.logger, platform.clock);
    this.expected = settings.shared?.expectedCluster ?? new ExpectedCluster(settings.bootstrapServers, platform.logger);
    this.#asksForPrimaryFromMs = settings.bootstrapServers.length > 1 ? -Infinity : Infinity;
    // A queue or stream application without `client` creates producers later, which must not begin with the other cluster. So refusing
    // connections share the identity across the process. Their key is the clock object, because virtual clusters all have the same
    // addresses, but each has its own clock.
    this.#identity = shareIdentity(this.#refusesChange ? platform.clock : this.expected, settings.bootstrapServers);
  }

  get asksForPrimary(): boolean {
    return this.#deps.platform.clock.monotonicMs() >= this.#asksForPrimaryFromMs;
  }

  /** Resolves when calls need not wait for a comparison of the addresses. Never rejects. */
  async whenCompared(): Promise<void> {
    await this.#comparison;
  }

  /** The interceptor for calls to this address. */
  intercept(address: ServerAddress, { path, options, isUnary }: InterceptedCall): CallHooks {
    const siteKey = this.#siteKeyFor(path);
    const expectation = this.expected.metadata;
    const identity = this.#deps.settings.clusterIdentity ?? this.#identity.value;
    return {
      metadata: {
        ...expectation,
        ...(siteKey && { [siteKey]: '1' }),
        ...(identity && { [clusterIdentityKey]: identity }),
      },
      responded: (response) => {
        if (siteKey === primaryOnlyKey) this.#servedAsPrimary(address);
        if (describingPaths.includes(path)) this.#learnIdentity(response as DescribeClusterResponse, identity);
        else if (isUnary) this.#fetchIdentity(address, options);
      },
      failed: (error) => {
        if (isChangedClusterRefusal(error)) return this.#refusedIdentity(error, identity, address);
        if (isOtherClusterRefusal(error)) {
          // If the expectation has changed since the call began, a comparison has already dealt with this refusal.
          if (expectation === this.expected.metadata) this.#startComparison(error, address);
          return new NotPrimaryError(error);
        }
        if (siteKey === undefined || !isNotPrimaryRefusal(error)) return error;
        return siteKey === noDrillKey ? this.#refusedByDrill(error) : this.#refusedByStandby(error, address);
      },
      // The caller must not notice a refusal by a cluster that the client goes on to use.
      shouldRepeat: async (error) => {
        if (error instanceof ChangedClusterError) return !this.#refusesChange;
        if (!(error instanceof NotPrimaryError && error.isOtherCluster)) return false;
        await this.whenCompared();
        return expectation !== this.expected.metadata;
      },
    };
  }

  close(): void {
    if (!this.#isClosed) this.#identity.release();
    this.#isClosed = true;
  }

  // The site

  /**
   * The metadata key that determines which sites may serve this call. An admin client may use a standby because the other addresses are silent.
   * Its changes then carry `noDrillKey`, so that a standby in a drill rejects them instead of discarding them later.
   */
  #siteKeyFor(path: string): string | undefined {
    if (this.#asksForPrimaryFromMs === Infinity) return undefined;
    if (this.asksForPrimary) return primaryOnlyKey;
    return safeInDrill.test(path) ? undefined : noDrillKey;
  }

  #servedAsPrimary(address: ServerAddress): void {
    if (this.#primaryAddresses.size >= primaryAddressesMax) this.#primaryAddresses.clear();
    this.#primaryAddresses.add(addressText(address));
  }

  #refusedByStandby(refusal: RpcError, address: ServerAddress): RpcError {
    if (this.#primaryAddresses.has(addressText(address))) {
      // The former primary has become the standby. During such a switch, the connection logs at the level `info` instead of `warn`.
      this.#primaryAddresses.clear();
      this.expected.sawSwitch(this.#deps.platform.clock.monotonicMs());
    }
    if (!this.#knowsBothSites && this.asksForPrimary) this.#startComparison(refusal, address);
    return new NotPrimaryError(refusal);
  }

  #refusedByDrill(refusal: RpcError): RpcError {
    // The primary may be back, so the next call searches for it.
    if (this.#asksForPrimaryFromMs !== Infinity) this.#asksForPrimaryFromMs = -Infinity;
    const message = `${refusal.message} Nothing was changed, because the end of the drill would discard it, and the primary may be at ${this.#silentAddresses}, which does not respond. Try again later, or remove these addresses to change the drill.`;
    return new RpcError('failedPrecondition', message, { cause: refusal, isUnprocessed: true });
  }

  // The comparison of the addresses

  #startComparison(refusal: RpcError, refusing: ServerAddress): void {
    this.#comparison ??= new Promise<void>((release) => {
      detach(this.#deps.platform.timers, this.#compare(refusal, refusing, release).finally(release));
    }).then(() => {
      this.#comparison = undefined;
    });
  }

  /**
   * The refusing node is asked too, because all bootstrap addresses may be silent. `release` lets calls continue
   * before a silent address has timed out.
   */
  async #compare(refusal: RpcError, refusing: ServerAddress, release: () => void): Promise<void> {
    const { bootstrapServers } = this.#deps.settings;
    const seen: SeenCluster[] = [];
    let grace: Timer | undefined;
    const decide = (): void => {
      this.expected.learn(seen);
      release();
    };
    const responds = async (address: ServerAddress): Promise<boolean> => {
      const cluster = await this.#identify(address);
      if (cluster === undefined) return false;
      seen.push(cluster);
      if (this.expected.isSettledBy(cluster)) decide();
      else if (isOtherClusterRefusal(refusal)) grace ??= this.#deps.platform.timers.after(comparisonGraceMs, decide);
      return true;
    };
    const [, ...responded] = await Promise.all([refusing, ...bootstrapServers].map(responds));
    grace?.cancel();
    const silent = bootstrapServers.filter((_, index) => !responded[index]);
    this.expected.learn(seen, silent.length === 0);
    if (silent.length === bootstrapServers.length) return;
    this.#silentAddresses = silent.map(addressText).join(',');
    if (seen.some(({ clusterId }) => clusterId !== seen[0]?.clusterId)) this.#knowsBothSites = true;
    else if (silent.length === 0) this.#asksForPrimaryFromMs = Infinity;
    else if (isNotPrimaryRefusal(refusal)) this.#onlyStandbyResponds(refusal.message);
  }

  /** Undefined if the address does not respond, or its cluster has not formed yet. */
  async #identify(address: ServerAddress): Promise<SeenCluster | undefined> {
    const describe = async (metadata: ReadonlyMap<string, string>): Promise<DescribeClusterResponse | undefined> => {
      if (this.#isClosed) return undefined;
      const options = { deadlineMs: firstResponseMsMax, metadata };
      return this.#deps.channels.unchecked(address).unary(clusterService.describeCluster, {}, options);
    };
    const asPrimary = await describe(new Map([[primaryOnlyKey, '1']])).catch(asRpcError);
    const isPrimary = !(asPrimary instanceof RpcError);
    if (!isPrimary && !isNotPrimaryRefusal(asPrimary)) return undefined;
    const cluster = isPrimary ? asPrimary : await describe(new Map()).catch(() => undefined);
    if (cluster === undefined || cluster.clusterId === '') return undefined;
    return { clusterId: cluster.clusterId, pairId: cluster.pairId, isPrimary };
  }

  #onlyStandbyResponds(reason: string): void {
    const { platform, usesOnlyReachableSite } = this.#deps;
    if (usesOnlyReachableSite) this.#asksForPrimaryFromMs = platform.clock.monotonicMs() + onlyReachableSiteMs;
    else if (!this.#hasWarnedOfSilence) {
      this.#hasWarnedOfSilence = true;
      platform.logger.warn('client.primary.unreachable', {
        reason,
        silent: this.#silentAddresses,
        advice:
          'the client waits, because a silent address may be that of the primary; add the addresses of the primary to bootstrapServers, or for a drill remove the silent ones',
      });
    }
  }

  // The identity

  get #refusesChange(): boolean {
    const { clusterChange, clusterIdentity } = this.#deps.settings;
    return clusterChange === 'refuse' || clusterIdentity !== undefined;
  }

  /** Adopts a response's identity if the call has stated the current one. The two differ after an upgrade, or a switch to the standby. */
  #learnIdentity({ identity }: DescribeClusterResponse, sent: string | undefined): void {
    if (sent !== this.#identity.value) return;
    this.#identity.value = identity || (sent ?? '');
  }

  /** An admin client may never read metadata, so it asks for the identity after its first call. After a failure, its next call asks again. */
  #fetchIdentity(address: ServerAddress, options: RpcCallOptions): void {
    const known = this.#deps.settings.clusterIdentity ?? this.#identity.value;
    if (known !== undefined || this.#isFetchingIdentity || this.#isClosed) return;
    this.#isFetchingIdentity = true;
    const done = (): void => {
      this.#isFetchingIdentity = false;
    };
    const { channels, settings, platform } = this.#deps;
    const deadlineMs = settings.requestTimeoutMs;
    const call = channels.to(address).unary(clusterService.describeCluster, {}, { ...options, deadlineMs });
    detach(platform.timers, call.then(done, done));
  }

  #refusedIdentity(refusal: RpcError, sent: string | undefined, server: ServerAddress): RpcError {
    const address = addressText(server);
    if (this.#deps.settings.clusterIdentity !== undefined) {
      const message = `the node at ${address} belongs to another data directory; start the node of your directory again, and then connect again`;
      return new ChangedClusterError('unavailable', message, { cause: refusal, isUnprocessed: true });
    }
    const advice = this.#refusesChange
      ? 'the client refuses it; start the node with its former data directory, or restart the application to use the new cluster'
      : "the client now uses this cluster, which may not have the earlier records; check the node's data directory, and set clusterChange: 'refuse' to prevent this";
    if (sent === this.#identity.value) {
      if (!this.#refusesChange) this.#identity.value = undefined;
      this.#log.warn(sent ?? '', 'client.cluster.changed', { address, reason: refusal.message, advice });
    }
    const message = `the cluster at ${address} has changed (${refusal.message}); ${advice}`;
    return new ChangedClusterError('unavailable', message, { cause: refusal, isUnprocessed: true });
  }
}

interface SharedIdentity {
  /** Undefined until a node has described its cluster. Empty if that had no identity. */
  value: string | undefined;
  /** The number of open connections that share it. */
  users: number;
  /** The identity is forgotten when its last user has called this. */
  release(): void;
}

/** By owner, and then by bootstrap addresses. */
const identities = new WeakMap<object, Map<string, SharedIdentity>>();

function shareIdentity(owner: object, bootstrapServers: readonly ServerAddress[]): SharedIdentity {
  const key = bootstrapServers.map(addressText).join();
  const ofOwner = identities.getOrInsert(owner, new Map());
  const release = (): void => {
    identity.users -= 1;
    if (identity.users === 0) ofOwner.delete(key);
  };
  const identity: SharedIdentity = ofOwner.getOrInsert(key, { value: undefined, users: 0, release });
  identity.users += 1;
  return identity;
}
