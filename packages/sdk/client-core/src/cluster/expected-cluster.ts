/**
 * What a client with several addresses has learned about the cluster that it means. `ClusterCheck` sends `metadata` with each call, and
 * reports here which cluster it has found behind each address.
 *
 * The case: a client has the addresses of two paired sites, east and west. East is lost, west is promoted, and someone starts an empty
 * cluster at east's addresses. That cluster must not acknowledge records. So once the client has seen a site of the pair, its calls state
 * the id of the pair, and the empty cluster refuses them.
 *
 *     lists its addresses ──a comparison finds no paired site──▶ expects any unpaired cluster
 *         └──a comparison finds a paired site──▶ expects that pair, and one primary at a time ◀──┘
 *
 * Most clients never leave the first state: only a paired or an empty cluster refuses it, and only if it lacks one of the addresses.
 * A client whose addresses all lead to one cluster expects nothing.
 */
import type { Logger } from '@ottla/base';
import { expectedClusterKeys } from '@ottla/rpc';
import { addressText, type ServerAddress } from '../arguments/address.ts';
import { addressesHeaderCharsMax, switchGraceMs } from '../limits.ts';

/** The response of one address. */
export interface SeenCluster {
  readonly clusterId: string;
  /** See `DescribeClusterResponse`. */
  readonly pairId: string | undefined;
  /** Also true for an unpaired cluster. */
  readonly isPrimary: boolean;
}

export class ExpectedCluster {
  readonly #logger: Logger;
  #metadata: Readonly<Record<string, string>> | undefined;
  #pairId: string | undefined;
  /** Both sites accept writes after both have been unpaired. The client stays with this one while it responds as a primary. */
  #primaryId: string | undefined;
  #lastMetadataId: string | undefined;
  #lastWarning = '';
  #switchBeganMs = -Infinity;

  constructor(bootstrapServers: readonly ServerAddress[], logger: Logger) {
    this.#logger = logger;
    if (bootstrapServers.length < 2) return;
    const addresses = encodeURI(bootstrapServers.map(addressText).join(','));
    // No cluster advertises `*`.
    this.#metadata = { [expectedClusterKeys.addresses]: addresses.length > addressesHeaderCharsMax ? '*' : addresses };
  }

  /** The metadata of each call: the same object until the choice changes. Undefined if any cluster may serve it. */
  get metadata(): Readonly<Record<string, string>> | undefined {
    return this.#metadata;
  }

  /** Whether no other response can change the choice after this one. */
  isSettledBy({ clusterId, pairId, isPrimary }: SeenCluster): boolean {
    return isPrimary && !!pairId && pairId === (this.#pairId ?? pairId) && clusterId === (this.#primaryId ?? clusterId);
  }

  /**
   * Chooses the cluster that later calls expect, from a comparison: the responses of all addresses to `describeCluster`, in arrival order.
   * The client keeps the first pair it finds, and prefers its current primary. `isComplete` means that every address has responded.
   */
  learn(seen: readonly SeenCluster[], isComplete = false): void {
    if (seen.length === 0) return;
    if (isComplete && seen.every(({ clusterId }) => clusterId === seen[0]?.clusterId)) {
      this.#metadata = undefined;
      this.#pairId = undefined;
      this.#primaryId = undefined;
      return;
    }
    const primaries = seen.filter(({ isPrimary }) => isPrimary);
    // A new standby has an empty id, because it does not know its pair yet.
    this.#pairId ??= [...primaries, ...seen].find(({ pairId }) => pairId)?.pairId;
    const own = primaries.filter(({ pairId }) => pairId && pairId === this.#pairId).map(({ clusterId }) => clusterId);
    if (!own.some((id) => id === this.#primaryId)) this.#primaryId = own[0] ?? this.#primaryId;
    const { unpaired, pairId, clusterId } = expectedClusterKeys;
    const next: Record<string, string> = this.#pairId ? { [pairId]: encodeURI(this.#pairId) } : { [unpaired]: '1' };
    if (this.#primaryId !== undefined) next[clusterId] = encodeURI(this.#primaryId);
    if (JSON.stringify(next) !== JSON.stringify(this.#metadata)) this.#metadata = next;
    this.#warnIfSeveral(primaries.map((primary) => primary.clusterId));
  }

  /** Unrelated clusters with data cause no comparison, so only their metadata tells them apart. */
  sawMetadataOf(clusterId: string): void {
    if (this.#metadata === undefined || this.#pairId !== undefined || clusterId === '') return;
    this.#warnIfSeveral([this.#lastMetadataId ?? clusterId, clusterId]);
    this.#lastMetadataId = clusterId;
  }

  /** A node that has served this client reports that its site is no longer the primary. A lost site reports nothing. */
  sawSwitch(nowMs: number): void {
    this.#switchBeganMs = nowMs;
  }

  isSwitching(nowMs: number): boolean {
    return nowMs - this.#switchBeganMs < switchGraceMs;
  }

  #warnIfSeveral(clusterIds: readonly string[]): void {
    const ids = [...new Set(clusterIds)].sort();
    const fields = { clusters: ids.join(','), uses: this.#primaryId ?? 'any of them' };
    if (ids.length < 2 || JSON.stringify(fields) === this.#lastWarning) return;
    this.#lastWarning = JSON.stringify(fields);
    this.#logger.warn('client.clusters.differ', {
      ...fields,
      advice: 'bootstrapServers leads to clusters that accept writes independently; keep the addresses of only one',
    });
  }
}
