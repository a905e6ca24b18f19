/** The conditions that the goals share: which partitions may move, and which brokers can take them. */
import { diskMarginPercent, replicasComparedAtOnceMax, reservesKept } from '../limits.ts';
import { countIn, type Host, type Layout, leadersIn, type Placed, type Steps } from './layout.ts';

export function isInService({ awayMs }: Host): boolean {
  return awayMs === undefined;
}

/** Undefined if nothing can be copied, because no replica in service has all records. */
export function leaderOf(layout: Layout, { state }: Placed): Host | undefined {
  const leader = state.leader < 0 ? undefined : layout.host(state.leader);
  return leader !== undefined && isInService(leader) ? leader : undefined;
}

export function isDamagedOn({ disk }: Host, { spread, index }: Placed): boolean {
  return disk?.damaged.get(spread.topic.id)?.includes(index) === true;
}

/** For all goals but the replacement of lost replicas. A move would delete damaged files that may have the only copy of a batch. */
export function isMovable(layout: Layout, placed: Placed): boolean {
  if (!placed.isFree || placed.state.placedByHand === true || leaderOf(layout, placed) === undefined) return false;
  return !placed.hosts.some((host) => isDamagedOn(host, placed));
}

/** A move that is not urgent also waits for followers that catch up, because it would compete with them. */
export function isAtRest(layout: Layout, placed: Placed): boolean {
  return placed.state.isr.length === placed.state.replicas.length && isMovable(layout, placed);
}

/** Whether the volume stays within this share, and clients can still write. True if the volume is unknown. */
export function fits({ peakBytes, capacityBytes, disk }: Host, bytes: number, percent: number): boolean {
  const limitBytes = Math.min(
    (capacityBytes * percent) / 100,
    capacityBytes - reservesKept * (disk?.reserveBytes ?? 0),
  );
  return peakBytes + bytes <= limitBytes;
}

/** The share of its volume up to which a broker gets replicas, unless they replace lost ones. */
export function fillPercentOf({ input }: Layout): number {
  return input.settings.diskPercentMax - diskMarginPercent;
}

/** With a margin below the limit of disks, so that the replica need not move on soon. */
export function hasRoom(layout: Layout, host: Host, { bytes }: Placed): boolean {
  return host.disk !== undefined && !host.isSuspect && fits(host, bytes, fillPercentOf(layout));
}

/** Whether another replica than that on `from` is on the rack of `host`. A broker without a rack shares none. */
export function sharesRack({ hosts }: Placed, from: Host, { rack }: Host): boolean {
  return rack !== undefined && hosts.some((other) => other !== from && other.rack === rack);
}

/** Whether `to` has no replica yet, and the partition would be on as many racks as before. */
export function keepsRacks(placed: Placed, from: Host, to: Host): boolean {
  return !placed.hosts.includes(to) && (!sharesRack(placed, from, to) || sharesRack(placed, from, from));
}

/** How well a broker suits as the successor of `from`. It avoids the moves that later goals would make. */
export function successorCost(placed: Placed, from: Host, to: Host): readonly number[] {
  const leaders = placed.hosts[0] === from ? leadersIn(placed.spread, to) : 0;
  return [Number(sharesRack(placed, from, to)), countIn(placed.spread, to), leaders, to.load];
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
export function* cheapestInSteps(
  partitions: readonly Placed[],
  costOf: (placed: Placed) => readonly number[] | undefined,
): Steps<Placed | undefined> {
  let best: Placed | undefined;
  for (let at = 0; at < partitions.length; at += replicasComparedAtOnceMax) {
    const some = partitions.slice(at, at + replicasComparedAtOnceMax);
    best = cheapest(best === undefined ? some : [best, ...some], costOf);
    yield some.length;
  }
  return best;
}

function isLower(one: readonly number[], other: readonly number[]): boolean {
  const at = one.findIndex((value, index) => value !== other[index]);
  return at >= 0 && (one[at] ?? 0) < (other[at] ?? 0);
}
