/**
 * Places replicas round-robin on the brokers. The order of the brokers alternates between racks and between hosts. The replicas of a
 * partition are on different hosts, and on as many racks as possible. The result depends only on the arguments.
 */

import type { BrokerId } from '@ottla/base';
import type { BrokerRegistration } from '../state/broker.ts';
import { hostOfBroker } from '../state/broker-hosts.ts';

export interface PlacementOptions {
  /** The brokers that can get replicas, on at least `replicationFactor` hosts. */
  readonly brokers: readonly BrokerRegistration[];
  readonly replicationFactor: number;
  readonly count: number;
  /** The index of the first partition to place. */
  readonly firstPartition: number;
  /** An integer >= 0. It selects the first leader, and which brokers follow each leader. */
  readonly start: number;
}

/** The replicas of each partition, the preferred leader first. */
export function placeReplicas(options: PlacementOptions): BrokerId[][] {
  const ordered = alternatingRacks(options.brokers);
  const assignments: BrokerId[][] = [];
  for (let index = 0; index < options.count; index += 1) {
    const partition = options.firstPartition + index;
    const first = (options.start + partition) % ordered.length;
    // `shift` varies the followers of a leader. Without `start` in it, broker 2 would follow broker 1 in every topic with few partitions.
    const shift = Math.floor(options.start / ordered.length) + Math.floor(partition / ordered.length);
    assignments.push(pick(rotated(ordered, first, shift), options.replicationFactor));
  }
  return assignments;
}

/** The brokers from `first` on. Those after the first are rotated by `shift`, so that followers are distributed too. */
function rotated(ordered: readonly BrokerRegistration[], first: number, shift: number): BrokerRegistration[] {
  const turned = [...ordered.slice(first), ...ordered.slice(0, first)];
  const [leader, ...rest] = turned;
  if (leader === undefined || rest.length === 0) return turned;
  const by = shift % rest.length;
  return [leader, ...rest.slice(by), ...rest.slice(0, by)];
}

/** Selects brokers in order, at most one of each host. Prefers brokers on racks that are not used yet. */
function pick(candidates: readonly BrokerRegistration[], count: number): BrokerId[] {
  const chosen: BrokerRegistration[] = [];
  let waiting = candidates;
  while (chosen.length < count && waiting.length > 0) {
    const racks = new Set<string | undefined>();
    const passed: BrokerRegistration[] = [];
    for (const broker of waiting) {
      if (chosen.length === count) break;
      if (chosen.some((other) => hostOfBroker(other) === hostOfBroker(broker))) continue;
      if (broker.rack === undefined || !racks.has(broker.rack)) {
        chosen.push(broker);
        racks.add(broker.rack);
      } else passed.push(broker);
    }
    waiting = passed;
  }
  return chosen.map((broker) => broker.id);
}

function alternatingRacks(brokers: readonly BrokerRegistration[]): BrokerRegistration[] {
  const racks = Map.groupBy(alternatingHosts(brokers), ({ rack }) => rack ?? '');
  const rows = [...racks].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, members]) => members);
  return interleaved(rows);
}

function alternatingHosts(brokers: readonly BrokerRegistration[]): BrokerRegistration[] {
  const byId = brokers.toSorted((a, b) => a.id - b.id);
  const hosts = Map.groupBy(byId, hostOfBroker);
  return interleaved([...hosts.values()]);
}

/** The first broker of each row, then the second one of each, and so on. */
function interleaved(rows: readonly (readonly BrokerRegistration[])[]): BrokerRegistration[] {
  const ordered: BrokerRegistration[] = [];
  const rounds = Math.max(...rows.map((row) => row.length));
  for (let round = 0; round < rounds; round += 1)
    for (const row of rows) {
      const broker = row[round];
      if (broker !== undefined) ordered.push(broker);
    }
  return ordered;
}
