/**
 * Keeps a client with the addresses of two paired sites at their primary. Its calls ask for the primary, and the other site then looks like
 * a group of dead nodes, which all parts of the SDK already leave.
 *
 * A client with the addresses of only one site must not ask: an operator needs the standby itself, an application in a drill too, and any
 * other application gets a better error from it. So the first refusal makes the client compare the cluster ids behind its addresses.
 *
 *     unknown ──two ids──▶ both sites, asks for good
 *        └──all addresses respond with one id──▶ one site, asks no more
 *
 * The same comparison tells `ExpectedCluster` which cluster the client means.
 */
import { type RpcChannel, RpcError, type Timer } from '@ottla/base';
import {
  asRpcError,
  clusterService,
  isNotPrimaryRefusal,
  isOtherClusterRefusal,
  noDrillKey,
  primaryOnlyKey,
  unaryCall,
} from '@ottla/rpc';
import { addressText, type ServerAddress } from '../address.ts';
import type { ExpectedCluster, SeenCluster } from '../expected-cluster.ts';
import { detach } from '../faults.ts';
import { comparisonGraceMs, firstAnswerMsMax, onlyReachableSiteMs, primaryAddressesMax } from '../limits.ts';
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

export interface SiteChoiceOptions {
  readonly platform: ClientPlatform;
  readonly bootstrapServers: readonly ServerAddress[];
  /** All parts of one client have the same. */
  readonly expected: ExpectedCluster;
  /** A channel whose calls do not ask for the primary. Undefined if the client is closed. */
  readonly plainChannel: (address: ServerAddress) => RpcChannel | undefined;
  /**
   * Whether to use a standby while the other addresses are silent. They may be the primary's, so a client with records must not, and no
   * client may change a drill.
   */
  readonly usesOnlyReachableSite: boolean;
}

/** The calls that only read, and those that start and end a drill. */
const safeInDrill = /\/(Describe|List|Get|Examine|Check|Find|Fetch|Propose|ChangeSite$|PairSite$)/;

export class SiteChoice {
  readonly #options: SiteChoiceOptions;
  /** Calls do not ask for the primary before this time on the monotonic clock. */
  #asksFromMs: number;
  #knowsBothSites = false;
  #hasWarned = false;
  /** The addresses that did not respond in the last comparison. */
  #silent: readonly ServerAddress[] = [];
  #comparison: Promise<void> | undefined;
  /** The addresses that have served a call as the primary since the last switch; at most `primaryAddressesMax`. */
  readonly #primaryAddresses = new Set<string>();

  constructor(options: SiteChoiceOptions) {
    this.#options = options;
    this.#asksFromMs = options.bootstrapServers.length > 1 ? -Infinity : Infinity;
  }

  get asksForPrimary(): boolean {
    return this.#options.platform.clock.monotonicMs() >= this.#asksFromMs;
  }

  /** Resolves when calls need not wait for a comparison of the addresses. Never rejects. */
  async whenCompared(): Promise<void> {
    await this.#comparison;
  }

  /** The same channel, whose calls name the expected cluster, and ask for the primary as long as this client does. */
  apply(channel: RpcChannel, address: ServerAddress): RpcChannel {
    const { expected } = this.#options;
    if (this.#asksFromMs === Infinity && expected.metadata === undefined) return channel;
    const asking: RpcChannel = {
      unary: (method, request, options = {}) =>
        this.#afterComparison(() => unaryCall(asking, method, request, options)),
      open: (method, handler, options = {}) => {
        const key = this.#keyFor(method.path);
        const sent = expected.metadata;
        const metadata = new Map([...(options.metadata ?? []), ...Object.entries(sent ?? {})]);
        if (key !== undefined) metadata.set(key, '1');
        let provesPrimary = key === primaryOnlyKey;
        return channel.open(
          method,
          {
            message: (message, bufferRef) => {
              if (provesPrimary) this.#servedAsPrimary(address);
              provesPrimary = false;
              handler.message(message, bufferRef);
            },
            drained: () => handler.drained(),
            ended: () => handler.ended(),
            failed: (error) => handler.failed(this.#failed(error, key, address, sent !== expected.metadata)),
          },
          { ...options, metadata },
        );
      },
      close: () => channel.close(),
    };
    return asking;
  }

  /** A paired or empty cluster also refuses the first call of a client that goes on to use it. The caller must not notice that. */
  async #afterComparison<Response>(call: () => Promise<Response>): Promise<Response> {
    const { expected } = this.#options;
    const { metadata } = expected;
    try {
      return await call();
    } catch (thrown) {
      const cause = thrown instanceof RpcError ? thrown.cause : undefined;
      if (!(cause instanceof RpcError && isOtherClusterRefusal(cause))) throw thrown;
      await this.whenCompared();
      if (expected.metadata === metadata) throw thrown;
      return call();
    }
  }

  /** `isOutdated`: the expected cluster has changed since the call began. */
  #failed(error: RpcError, key: string | undefined, address: ServerAddress, isOutdated: boolean): RpcError {
    if (isOtherClusterRefusal(error)) {
      if (!isOutdated) this.#beginComparison(error, address);
      return new NotPrimaryError(error);
    }
    if (key === undefined || !isNotPrimaryRefusal(error)) return error;
    if (key === noDrillKey) return this.#refusedByDrill(error);
    if (this.#primaryAddresses.has(addressText(address))) {
      this.#primaryAddresses.clear();
      this.#options.expected.sawSwitch(this.#options.platform.clock.monotonicMs());
    }
    if (!this.#knowsBothSites && this.asksForPrimary) this.#beginComparison(error, address);
    return new NotPrimaryError(error);
  }

  #servedAsPrimary(address: ServerAddress): void {
    if (this.#primaryAddresses.size >= primaryAddressesMax) this.#primaryAddresses.clear();
    this.#primaryAddresses.add(addressText(address));
  }

  #keyFor(path: string): string | undefined {
    if (this.asksForPrimary) return primaryOnlyKey;
    return this.#asksFromMs === Infinity || safeInDrill.test(path) ? undefined : noDrillKey;
  }

  #refusedByDrill(refusal: RpcError): RpcError {
    // The primary may be back, so the next call looks for it.
    if (this.#asksFromMs !== Infinity) this.#asksFromMs = -Infinity;
    const silent = this.#silent.map(addressText).join(',');
    const message = `${refusal.message} Nothing was changed, because the end of the drill would discard it, and the primary may be at ${silent}, which does not respond. Try again later, or remove these addresses to change the drill.`;
    return new RpcError('failedPrecondition', message, { cause: refusal, isUnprocessed: true });
  }

  #beginComparison(refusal: RpcError, refusing: ServerAddress): void {
    if (this.#comparison !== undefined) return;
    const { timers } = this.#options.platform;
    this.#comparison = new Promise<void>((release) => {
      detach(timers, this.#compare(refusal, refusing, release).finally(release));
    }).then(() => {
      this.#comparison = undefined;
    });
  }

  /**
   * The refusing node is asked too, because all bootstrap addresses may be silent, or lead to older nodes. `release` lets calls continue
   * before a silent address has timed out.
   */
  async #compare(refusal: RpcError, refusing: ServerAddress, release: () => void): Promise<void> {
    const { bootstrapServers, expected, platform } = this.#options;
    const seen: SeenCluster[] = [];
    let grace: Timer | undefined;
    const decide = (): void => {
      expected.learn(seen);
      release();
    };
    const responds = async (address: ServerAddress): Promise<boolean> => {
      const cluster = await this.#clusterAt(address);
      if (cluster === undefined) return false;
      seen.push(cluster);
      if (expected.isSettledBy(cluster)) decide();
      else if (isOtherClusterRefusal(refusal)) grace ??= platform.timers.after(comparisonGraceMs, decide);
      return true;
    };
    const responded = await Promise.all([refusing, ...bootstrapServers].map(responds));
    grace?.cancel();
    const silent = bootstrapServers.filter((_, index) => !responded[index + 1]);
    expected.learn(seen, silent.length === 0);
    if (silent.length === bootstrapServers.length) return;
    this.#silent = silent;
    if (seen.some(({ clusterId }) => clusterId !== seen[0]?.clusterId)) this.#knowsBothSites = true;
    else if (silent.length === 0) this.#asksFromMs = Infinity;
    else if (isNotPrimaryRefusal(refusal)) this.#onlyStandbyResponds(refusal.message);
  }

  #onlyStandbyResponds(reason: string): void {
    const { platform, usesOnlyReachableSite } = this.#options;
    if (usesOnlyReachableSite) this.#asksFromMs = platform.clock.monotonicMs() + onlyReachableSiteMs;
    else if (!this.#hasWarned) {
      this.#hasWarned = true;
      platform.logger.warn('client.primary.unreachable', {
        reason,
        silent: this.#silent.map(addressText).join(','),
        advice:
          'the client waits, because a silent address may be that of the primary; add the addresses of the primary to bootstrapServers, or for a drill remove the silent ones',
      });
    }
  }

  /** Undefined if the address does not respond, or its cluster has not formed yet. */
  async #clusterAt(address: ServerAddress): Promise<SeenCluster | undefined> {
    const describe = (metadata: ReadonlyMap<string, string>) =>
      this.#options
        .plainChannel(address)
        ?.unary(clusterService.describeCluster, {}, { deadlineMs: firstAnswerMsMax, metadata });
    const asked = await describe(new Map([[primaryOnlyKey, '1']]))?.catch(asRpcError);
    const isPrimary = !(asked instanceof RpcError);
    if (!isPrimary && !isNotPrimaryRefusal(asked)) return undefined;
    const cluster = isPrimary ? asked : await describe(new Map())?.catch(() => undefined);
    if (cluster === undefined || cluster.clusterId === '') return undefined;
    // A standby of version 0.6.0 reports only its origin, and refuses no call.
    const { clusterId, originClusterId, pairId = originClusterId } = cluster;
    return { clusterId, pairId, isPrimary: isPrimary && pairId === cluster.pairId };
  }
}
