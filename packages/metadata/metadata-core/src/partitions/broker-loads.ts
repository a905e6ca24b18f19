import type { BrokerId } from '@ottla/base';
import type { BrokerRegistration } from '../state/broker.ts';

interface Load {
  readonly rack: string | undefined;
  replicas: number;
  leaders: number;
}

/** The numbers of replicas and of preferred leaders on each broker that can get replicas. */
export class BrokerLoads {
  readonly #loads = new Map<BrokerId, Load>();
  readonly #hostOf: (id: BrokerId) => BrokerId;

  /** `hostOf` also knows the brokers that cannot get replicas. */
  constructor(brokers: readonly BrokerRegistration[], hostOf: (id: BrokerId) => BrokerId) {
    this.#hostOf = hostOf;
    for (const { id, rack } of [...brokers].sort((one, other) => one.id - other.id))
      this.#loads.set(id, { rack, replicas: 0, leaders: 0 });
  }

  /** The most replicas that a partition can get, and the word for what limits them. */
  get capacity(): { readonly count: number; readonly unit: 'broker' | 'host' } {
    const count = new Set([...this.#loads.keys()].map(this.#hostOf)).size;
    return { count, unit: count < this.#loads.size ? 'host' : 'broker' };
  }

  leadersOn(id: BrokerId): number {
    return this.#loads.get(id)?.leaders ?? 0;
  }

  remove(id: BrokerId): void {
    this.#loads.delete(id);
  }

  add(replicas: readonly BrokerId[]): void {
    this.#count(replicas, 1);
  }

  /** Counts a partition with its new replicas, and returns them. */
  replace(from: readonly BrokerId[], to: readonly BrokerId[]): readonly BrokerId[] {
    if (from === to) return to;
    this.#count(from, -1);
    this.#count(to, 1);
    return to;
  }

  /**
   * The broker for another replica beside `others`, on a host without one. If possible it is on `preferredHost`, and on a rack without a
   * replica. Among those it is the one with the fewest replicas, or for the first replica with the fewest preferred leaders.
   */
  lightest(others: readonly BrokerId[], isFirst = false, preferredHost?: BrokerId): BrokerId | undefined {
    const racks = new Set(others.map((id) => this.#loads.get(id)?.rack).filter((rack) => rack !== undefined));
    const hosts = others.map(this.#hostOf);
    let best: { readonly id: BrokerId; readonly cost: readonly number[] } | undefined;
    for (const [id, { rack, replicas, leaders }] of this.#loads) {
      const host = this.#hostOf(id);
      if (hosts.includes(host)) continue;
      const isOnUsedRack = rack !== undefined && racks.has(rack) ? 1 : 0;
      const cost = [
        Number(host !== preferredHost),
        isOnUsedRack,
        ...(isFirst ? [leaders, replicas] : [replicas, leaders]),
      ];
      if (best === undefined || isLower(cost, best.cost)) best = { id, cost };
    }
    return best?.id;
  }

  #count(replicas: readonly BrokerId[], by: number): void {
    for (const [index, id] of replicas.entries()) {
      const load = this.#loads.get(id);
      if (load === undefined) continue;
      load.replicas += by;
      if (index === 0) load.leaders += by;
    }
  }
}

/** Compares two lists of costs. The first difference decides. */
export function isLower(one: readonly number[], other: readonly number[]): boolean {
  const index = one.findIndex((value, at) => value !== other[at]);
  return index >= 0 && (one[index] ?? 0) < (other[index] ?? 0);
}
