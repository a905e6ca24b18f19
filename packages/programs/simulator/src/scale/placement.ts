/** The rules for the replicas of a large cluster. The racks are those of the simulation, not those that the brokers have registered. */
import type { Violation } from '../checkers/violation.ts';
import { replicationFactor } from './traffic.ts';

/** By how much the replicas of a broker may differ from the average. */
const imbalanceMax = 0.1;

export function checkPlacement(
  partitions: readonly { readonly replicas: readonly number[] }[],
  brokers: readonly { readonly id: number; readonly rack: number }[],
): Violation[] {
  const rackOf = new Map(brokers.map(({ id, rack }) => [id, rack]));
  const counts = new Map(brokers.map(({ id }) => [id, 0]));
  const violations: Violation[] = [];
  for (const { replicas } of partitions) {
    for (const id of replicas) counts.set(id, (counts.get(id) ?? 0) + 1);
    const racks = new Set(replicas.map((id) => rackOf.get(id))).size;
    if (racks < replicationFactor)
      violations.push({ invariant: 'racks', message: `the replicas ${replicas.join()} are in ${racks} racks` });
  }
  const average = (partitions.length * replicationFactor) / brokers.length;
  for (const [id, count] of counts)
    if (Math.abs(count - average) > imbalanceMax * average)
      violations.push({
        invariant: 'even-replicas',
        message: `broker ${id} has ${count} replicas, and the average is ${average}`,
      });
  return violations;
}
