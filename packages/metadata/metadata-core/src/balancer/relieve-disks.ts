/** The second goal: no volume is fuller than its limit. It takes as few replicas as possible. */
import { reliefVolumeShareMin } from '../limits.ts';
import type { Draft, Move } from './draft.ts';
import { bytesOn, type Host, type Layout, type Placed, type Steps } from './layout.ts';
import { cheapest, cheapestInSteps, hasRoom, isMovable, keepsRacks, successorCost } from './rules.ts';

export function* relieveDisks(draft: Draft): Steps {
  const { layout } = draft;
  const full = layout.hosts.filter((host) => excessBytesOf(layout, host) > 0);
  full.sort((one, other) => other.usedBytes / other.capacityBytes - one.usedBytes / one.capacityBytes);
  for (const from of full) yield* relieve(draft, from);
}

function excessBytesOf({ input }: Layout, { usedBytes, capacityBytes }: Host): number {
  if (capacityBytes === Number.POSITIVE_INFINITY) return 0;
  return usedBytes - (capacityBytes * input.settings.diskPercentMax) / 100;
}

function* relieve(draft: Draft, from: Host): Steps {
  const { layout } = draft;
  const movable = from.partitions.filter((placed) => isMovable(layout, placed) && bytesOn(from, placed) > 0);
  let movableBytes = movable.reduce((sum, placed) => sum + bytesOn(from, placed), 0);
  yield from.partitions.length;
  while (!draft.isFull && excessBytesOf(layout, from) > 0) {
    // If other files fill the volume, moving all replicas would not help.
    const isWorthIt = movableBytes >= Math.min(excessBytesOf(layout, from), from.capacityBytes * reliefVolumeShareMin);
    const move = isWorthIt ? yield* bestMove(layout, from, movable) : undefined;
    if (move === undefined) {
      const hasBroker = movable.some(
        ({ isFree, hosts }) => isFree && layout.receivers.some((to) => !hosts.includes(to)),
      );
      const withoutTarget = hasBroker ? 'noRoom' : 'noBroker';
      draft.block(isWorthIt ? withoutTarget : 'nothingToMove', { reason: 'disk', host: from });
      return;
    }
    movableBytes -= bytesOn(from, move.placed);
    draft.add(move);
  }
}

/** The smallest replica that ends the excess, or else the largest one. A partition loses a rack only if nothing else helps. */
function* bestMove(layout: Layout, from: Host, movable: readonly Placed[]): Steps<Move | undefined> {
  const excessBytes = excessBytesOf(layout, from);
  const costOf = (placed: Placed, to: Host): readonly number[] => {
    const bytes = bytesOn(from, placed);
    return [Number(!keepsRacks(placed, from, to)), Number(bytes < excessBytes), Math.abs(bytes - excessBytes)];
  };
  const moves: Move[] = [];
  for (const to of layout.receivers) {
    const placed = yield* cheapestInSteps(movable, (one) =>
      one.isFree && !one.hosts.includes(to) && hasRoom(layout, to, one) ? costOf(one, to) : undefined,
    );
    if (placed !== undefined) moves.push({ placed, from, to, reason: 'disk' });
  }
  return cheapest(moves, ({ placed, to }) => [...costOf(placed, to), ...successorCost(placed, from, to)]);
}
