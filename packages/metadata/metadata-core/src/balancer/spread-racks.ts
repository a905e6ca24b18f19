/** The third goal: no two replicas of a partition share a rack while another rack has none. */
import type { Draft } from './draft.ts';
import { countIn, type Placed, type Steps } from './layout.ts';
import { cheapest, hasRoom, isAtRest, mayReplace, sharesRack, successorCost } from './rules.ts';

export function* spreadRacks(draft: Draft): Steps {
  const { receivers, spreads } = draft.layout;
  if (receivers.every(({ rack }) => rack === undefined)) return;
  for (const { partitions } of spreads) {
    for (const placed of partitions) {
      if (draft.isFull) return;
      spread(draft, placed);
      yield receivers.length;
    }
  }
}

function spread(draft: Draft, placed: Placed): void {
  const { layout } = draft;
  const from = cheapest(placed.brokers, (broker) =>
    sharesRack(placed, broker, broker) ? [-countIn(placed.spread, broker), -broker.load] : undefined,
  );
  if (from === undefined || !isAtRest(layout, placed)) return;
  const elsewhere = layout.receivers.filter(
    (broker) =>
      broker.rack !== undefined &&
      placed.brokers.every(({ rack }) => rack !== broker.rack) &&
      mayReplace(placed, from, broker),
  );
  const to = cheapest(elsewhere, (broker) =>
    hasRoom(layout, broker, placed) ? successorCost(placed, from, broker) : undefined,
  );
  const full = elsewhere.find(({ disk }) => disk !== undefined);
  if (to !== undefined) draft.add({ placed, from, to, reason: 'rack' });
  else if (full !== undefined) draft.block('noRoom', { reason: 'rack', broker: full }, placed);
}
