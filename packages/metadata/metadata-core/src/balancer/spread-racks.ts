/** The third goal: no two replicas of a partition share a rack while another rack has none. */
import type { Draft } from './draft.ts';
import { countIn, type Placed, type Steps } from './layout.ts';
import { cheapest, hasRoom, isAtRest, sharesRack, successorCost } from './rules.ts';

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
  const from = cheapest(placed.hosts, (host) =>
    sharesRack(placed, host, host) ? [-countIn(placed.spread, host), -host.load] : undefined,
  );
  if (from === undefined || !isAtRest(layout, placed)) return;
  const elsewhere = layout.receivers.filter(
    ({ rack }) => rack !== undefined && placed.hosts.every((host) => host.rack !== rack),
  );
  const to = cheapest(elsewhere, (host) =>
    hasRoom(layout, host, placed) ? successorCost(placed, from, host) : undefined,
  );
  const full = elsewhere.find(({ disk }) => disk !== undefined);
  if (to !== undefined) draft.add({ placed, from, to, reason: 'rack' });
  else if (full !== undefined) draft.block('noRoom', { reason: 'rack', host: full }, placed);
}
