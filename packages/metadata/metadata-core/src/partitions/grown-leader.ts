/**
 * Chooses the preferred leader of a partition that grows from one replica. Otherwise the first node of a grown cluster would lead all
 * partitions for ever: the balancer spreads leaders only by moving replicas, and with three nodes, none can move.
 */
import type { PartitionState } from '../state/partition.ts';
import { isLower } from './broker-loads.ts';

/** `leadersOn` counts the preferred leaders of a broker in the topic, and in all topics. They include this partition, at `replicas[0]`. */
export function withGrownLeader<Broker>(
  before: PartitionState,
  replicas: readonly Broker[],
  leadersOn: (broker: Broker) => readonly [number, number],
): readonly Broker[] {
  if (before.replicas.length > 1 || before.placedByHand === true) return replicas;
  const [first] = replicas;
  const costOf = (broker: Broker): number[] => leadersOn(broker).map((count) => count - Number(broker === first));
  const leader = replicas.reduce((best, broker) => (isLower(costOf(broker), costOf(best)) ? broker : best));
  if (leader === first) return replicas;
  return [leader, ...replicas.filter((broker) => broker !== leader)];
}
