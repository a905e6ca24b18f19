/** The second goal: no volume is fuller than its limit. It takes as few replicas as possible. */
import { assert } from '@ottla/base';
import { reliefVolumeShareMin } from '../limits.ts';
import type { Draft, Move } from './draft.ts';
import { type BrokerLoad, bytesOn, type Layout, type PartitionPlacement, type Steps } from './layout.ts';
import { cheapest, cheapestInSteps, hasRoom, isMovable, keepsRacks, successorCost } from './rules.ts';
import type { Volume } from './volumes.ts';

export function* relieveDisks(draft: Draft): Steps {
  const { layout } = draft;
  const full = [...new Set(layout.brokers.map(({ volume }) => volume))].filter(
    (volume) => excessBytesOf(layout, volume) > 0,
  );
  full.sort((one, other) => other.usedBytes / other.capacityBytes - one.usedBytes / one.capacityBytes);
  for (const volume of full) yield* relieve(draft, volume);
}

function excessBytesOf({ input }: Layout, { usedBytes, capacityBytes }: Volume): number {
  if (capacityBytes === Number.POSITIVE_INFINITY) return 0;
  return usedBytes - (capacityBytes * input.settings.diskPercentMax) / 100;
}

type Replica = Pick<Move, 'partition' | 'from'>;

/** Moves replicas off one volume until it is within its limit. If no move helps, it records the obstacle in the plan. */
function* relieve(draft: Draft, volume: Volume): Steps {
  const { layout } = draft;
  const brokers = layout.brokers.filter((broker) => broker.volume === volume);
  const [first] = brokers;
  assert(first !== undefined, 'a volume has a broker');
  const movable: Replica[] = [];
  for (const from of brokers) {
    for (const partition of from.partitions)
      if (isMovable(layout, partition) && bytesOn(from, partition) > 0) movable.push({ partition, from });
    yield from.partitions.length;
  }
  let movableBytes = movable.reduce((sum, { partition, from }) => sum + bytesOn(from, partition), 0);
  while (!draft.isFull && excessBytesOf(layout, volume) > 0) {
    const excessBytes = excessBytesOf(layout, volume);
    // If other files fill the volume, moving all replicas would not help.
    const isWorthIt = movableBytes >= Math.min(excessBytes, volume.capacityBytes * reliefVolumeShareMin);
    const move = isWorthIt ? yield* bestMove(layout, excessBytes, movable) : undefined;
    if (move === undefined) {
      const hasBroker = movable.some(({ partition }) => layout.receivers.some((to) => relieves(partition, to)));
      const withoutTarget = hasBroker ? 'noRoom' : 'noBroker';
      draft.block(isWorthIt ? withoutTarget : 'nothingToMove', { reason: 'disk', broker: first });
      return;
    }
    movableBytes -= bytesOn(move.from, move.partition);
    draft.add(move);
  }
}

/** A move within the host would leave the replica on its volume. */
function relieves({ isFree, brokers }: PartitionPlacement, to: BrokerLoad): boolean {
  return isFree && brokers.every(({ hostId }) => hostId !== to.hostId);
}

/** The smallest replica that ends the excess, or else the largest one. A partition loses a rack only if nothing else helps. */
function* bestMove(layout: Layout, excessBytes: number, movable: readonly Replica[]): Steps<Move | undefined> {
  const costOf = ({ partition, from }: Replica, to: BrokerLoad): readonly number[] => {
    const bytes = bytesOn(from, partition);
    return [Number(!keepsRacks(partition, from, to)), Number(bytes < excessBytes), Math.abs(bytes - excessBytes)];
  };
  const moves: Move[] = [];
  for (const to of layout.receivers) {
    const replica = yield* cheapestInSteps(movable, (one) =>
      relieves(one.partition, to) && hasRoom(layout, to, one.partition) ? costOf(one, to) : undefined,
    );
    if (replica !== undefined) moves.push({ ...replica, to, reason: 'disk' });
  }
  return cheapest(moves, (move) => [...costOf(move, move.to), ...successorCost(move.partition, move.from, move.to)]);
}
