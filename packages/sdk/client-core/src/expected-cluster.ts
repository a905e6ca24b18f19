/**
 * Decides which cluster a client with several addresses means. Each call says so, and any other cluster refuses it. An empty cluster that
 * replaces a lost site at the same addresses would otherwise acknowledge records that the real primary never gets.
 *
 *     addresses ──all lead to one cluster──▶ any: the cluster may be replaced, as in tests
 *        │   └────one unpaired cluster, and silent addresses──▶ clusterId ──it is paired──┐
 *        └────────a paired site──▶ pairId, for good ◀─────────────────────────────────────┘
 *
 * A cluster that advertises all the addresses accepts the first state, so most clients never leave it.
 */
import { expectedClusterKeys } from '@ottla/rpc';
import { addressText, type ServerAddress } from './address.ts';
import { addressesHeaderCharsMax } from './limits.ts';

/** The response of one address. */
export interface SeenCluster {
  readonly address: string;
  readonly clusterId: string;
  /** See `DescribeClusterResponse`. */
  readonly pairId: string | undefined;
}

type Header = readonly [key: string, value: string];

export class ExpectedCluster {
  readonly #addressesHeader: Header;
  #header: Header | undefined;
  /** The responses of the cluster that the client uses, while that is unpaired. */
  #unpaired: readonly SeenCluster[] = [];
  #conflict: string | undefined;

  constructor(bootstrapServers: readonly ServerAddress[]) {
    const addresses = encodeURI(bootstrapServers.map(addressText).join(','));
    // No cluster advertises `*`, so the client compares its addresses.
    this.#addressesHeader = [
      expectedClusterKeys.addresses,
      addresses.length > addressesHeaderCharsMax ? '*' : addresses,
    ];
    this.#header = bootstrapServers.length > 1 ? this.#addressesHeader : undefined;
  }

  /** The metadata entry of each call. Undefined if any cluster may serve it. */
  get header(): Header | undefined {
    return this.#header;
  }

  /** Whether no further comparison can change the choice. */
  get isFinal(): boolean {
    return this.#header?.[0] === expectedClusterKeys.pairId;
  }

  /** The message for a client whose addresses lead to unrelated clusters, before it has used one of them. */
  get conflict(): string | undefined {
    return this.#conflict;
  }

  /** `isComplete`: every address has responded. */
  learn(all: readonly SeenCluster[], isComplete: boolean): void {
    if (this.isFinal) return;
    if (isComplete && idsOf(all).length === 1) {
      this.#choose(undefined);
      return;
    }
    // A new standby belongs to a pair whose id it does not know yet.
    const seen = all.filter(({ pairId }) => pairId !== '');
    const pairId = this.#pairIdIn(seen);
    if (pairId !== undefined) this.#choose([expectedClusterKeys.pairId, encodeURI(pairId)]);
    else if (!this.#staysUnpaired(seen)) this.#chooseUnpaired(seen, isComplete);
  }

  #pairIdIn(seen: readonly SeenCluster[]): string | undefined {
    const usedId = this.#unpaired[0]?.clusterId;
    const pairs = seen.filter(({ pairId }) => pairId !== undefined);
    const own = pairs.find(({ clusterId, pairId }) => clusterId === usedId || pairId === usedId);
    if (own !== undefined || this.#staysUnpaired(seen)) return own?.pairId;
    return new Set(pairs.map(({ pairId }) => pairId)).size === 1 ? pairs[0]?.pairId : undefined;
  }

  /** The client leaves an unpaired cluster only for one that has taken over its addresses. */
  #staysUnpaired(seen: readonly SeenCluster[]): boolean {
    const usedId = this.#unpaired[0]?.clusterId;
    if (usedId === undefined) return false;
    const isReplaced = this.#unpaired.some((used) => seen.some(({ address }) => address === used.address));
    return idsOf(seen).includes(usedId) || !isReplaced;
  }

  #chooseUnpaired(seen: readonly SeenCluster[], isComplete: boolean): void {
    const [first, ...others] = idsOf(seen);
    if (others.length > 0) {
      this.#choose(this.#addressesHeader);
      this.#conflict = conflictText(seen);
    } else if (first !== undefined && (this.#conflict === undefined || isComplete)) {
      this.#choose([expectedClusterKeys.clusterId, encodeURI(first)]);
      this.#unpaired = seen;
    }
  }

  #choose(header: Header | undefined): void {
    this.#header = header;
    this.#unpaired = [];
    this.#conflict = undefined;
  }
}

function idsOf(seen: readonly SeenCluster[]): string[] {
  return [...new Set(seen.map(({ clusterId }) => clusterId))];
}

function conflictText(seen: readonly SeenCluster[]): string {
  const places = idsOf(seen).map((id) => `${seen.find(({ clusterId }) => clusterId === id)?.address} to cluster ${id}`);
  return `bootstrapServers leads to clusters that are not paired with each other: ${places.join(', ')}. Keep the addresses of only one of them, or pair them with "ottla standby pair"`;
}
