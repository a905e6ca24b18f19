/** The conditions that the goals share: which partitions may move, and which brokers can take them. */
import { diskMarginPercent, replicasComparedAtOnceMax, reservesKept } from '../limits.ts';
import { isLower } from '../partitions/broker-loads.ts';
import { type BrokerLoad, countIn, type Layout, leadersIn, type PartitionPlacement, type Steps } from './layout.ts';

export function isInService({ awayMs }: BrokerLoad): boolean {
  return awayMs === undefined;
}

/** Undefined if nothing can be copied, because no replica in service has all records. */
export function leaderOf(layout: Layout, { state }: PartitionPlacement): BrokerLoad | undefined {
  const leader = state.leader < 0 ? undefined : layout.broker(state.leader);
  return leader !== undefined && isInService(leader) ? leader : undefined;
}

export function isDamagedOn({ disk }: BrokerLoad, { topicPlacement, index }: PartitionPlacement): boolean {
  return disk?.damaged.get(topicPlacement.topic.id)?.includes(index) === true;
}

/** Whether a partition may move for any goal but a repair. A move would delete damaged files that may have the only copy of a batch. */
export function isMovable(layout: Layout, partition: PartitionPlacement): boolean {
  if (!partition.isFree || partition.state.placedByHand === true || leaderOf(layout, partition) === undefined)
    return false;
  return !partition.brokers.some((broker) => isDamagedOn(broker, partition));
}

/** A move that is not urgent also waits for followers that catch up, because it would compete with them. */
export function isAtRest(layout: Layout, partition: PartitionPlacement): boolean {
  return partition.state.isr.length === partition.state.replicas.length && isMovable(layout, partition);
}

/** Whether the volume stays within this share, and clients can still write. True if the volume is unknown. */
export function fits({ volume }: BrokerLoad, bytes: number, percent: number): boolean {
  const { peakBytes, capacityBytes, reserveBytes } = volume;
  const limitBytes = Math.min((capacityBytes * percent) / 100, capacityBytes - reservesKept * reserveBytes);
  return peakBytes + bytes <= limitBytes;
}

/** The share of its volume up to which a broker gets replicas, unless they replace lost ones. */
export function fillPercentOf({ input }: Layout): number {
  return input.settings.diskPercentMax - diskMarginPercent;
}

/** Whether the broker has room for the replica, with a margin so that it need not move on soon. A move within a host needs none. */
export function hasRoom(layout: Layout, broker: BrokerLoad, { bytes, brokers }: PartitionPlacement): boolean {
  const isWithinHost = brokers.some(({ hostId }) => hostId === broker.hostId);
  const percent = isWithinHost ? layout.input.settings.diskPercentMax : fillPercentOf(layout);
  return broker.disk !== undefined && !broker.isSuspect && fits(broker, bytes, percent);
}

/** Whether another replica than that on `from` is on the rack of `broker`. A broker without a rack shares none. */
export function sharesRack({ brokers }: PartitionPlacement, from: BrokerLoad, { rack }: BrokerLoad): boolean {
  return rack !== undefined && brokers.some((other) => other !== from && other.rack === rack);
}

/** Whether `to` has no replica yet, and its host has none but that on `from` (INV-HOST-1). No goal overrides this. */
export function mayReplace({ brokers }: PartitionPlacement, from: BrokerLoad, to: BrokerLoad): boolean {
  return to !== from && brokers.every((other) => other === from || other.hostId !== to.hostId);
}

/** Whether `to` may replace `from`, and the partition would be on as many racks as before. */
export function keepsRacks(partition: PartitionPlacement, from: BrokerLoad, to: BrokerLoad): boolean {
  return mayReplace(partition, from, to) && (!sharesRack(partition, from, to) || sharesRack(partition, from, from));
}

/** How well a broker suits as the successor of `from`. It avoids the moves that later goals would make. */
export function successorCost(partition: PartitionPlacement, from: BrokerLoad, to: BrokerLoad): readonly number[] {
  const leaders = partition.brokers[0] === from ? leadersIn(partition.topicPlacement, to) : 0;
  return [Number(sharesRack(partition, from, to)), countIn(partition.topicPlacement, to), leaders, to.load];
}

/** The first item with the lowest cost. An earlier number of a cost outweighs all later ones. Undefined excludes an item. */
export function cheapest<Item>(
  items: Iterable<Item>,
  costOf: (item: Item) => readonly number[] | undefined,
): Item | undefined {
  let best: { readonly item: Item; readonly cost: readonly number[] } | undefined;
  for (const item of items) {
    const cost = costOf(item);
    if (cost !== undefined && (best === undefined || isLower(cost, best.cost))) best = { item, cost };
  }
  return best?.item;
}

/** Like `cheapest`, for all partitions of a broker. */
export function* cheapestInSteps<Item>(
  partitions: readonly Item[],
  costOf: (item: Item) => readonly number[] | undefined,
): Steps<Item | undefined> {
  let best: Item | undefined;
  for (let at = 0; at < partitions.length; at += replicasComparedAtOnceMax) {
    const some = partitions.slice(at, at + replicasComparedAtOnceMax);
    best = cheapest(best === undefined ? some : [best, ...some], costOf);
    yield some.length;
  }
  return best;
}
