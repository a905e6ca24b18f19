/** The first goal: each replica of a lost broker is replaced. It needs no report, because a lost broker sends none. */
import { repairDiskPercent } from '../limits.ts';
import type { Cause, Draft } from './draft.ts';
import type { BrokerLoad, Layout, Placed, Steps } from './layout.ts';
import { cheapest, fits, isDamagedOn, leaderOf, mayReplace, successorCost } from './rules.ts';

/** Goes on when the plan is full, to find all obstacles. A partition gets one new replica at a time. */
export function* replaceLost(draft: Draft): Steps {
  const { layout } = draft;
  for (const { placed, from } of yield* mostEndangeredFirst(layout)) {
    if (!placed.isFree) continue;
    const to = successorOf(layout, placed, from);
    if (typeof to === 'string') draft.block(to, { reason: 'repair', broker: from }, placed);
    else draft.add({ placed, from, to, reason: 'repair' });
    yield layout.receivers.length;
  }
}

interface LostReplica {
  readonly placed: Placed;
  readonly from: BrokerLoad;
}

function* mostEndangeredFirst(layout: Layout): Steps<readonly LostReplica[]> {
  const byInSync: LostReplica[][] = [];
  for (const from of layout.brokers) {
    if (from.state !== 'lost') continue;
    for (const placed of from.partitions) (byInSync[placed.state.isr.length] ??= []).push({ placed, from });
    yield from.partitions.length;
  }
  return byInSync.flat();
}

function successorOf(layout: Layout, placed: Placed, from: BrokerLoad): BrokerLoad | Cause {
  const leader = leaderOf(layout, placed);
  if (leader === undefined) return 'noSource';
  if (isDamagedOn(leader, placed)) return 'damagedSource';
  const others = layout.receivers.filter((broker) => mayReplace(placed, from, broker));
  if (others.length === 0) return 'noBroker';
  const { diskPercentMax } = layout.input.settings;
  const successor = cheapest(others, (to) =>
    fits(to, placed.bytes, Math.max(diskPercentMax, repairDiskPercent))
      ? [Number(to.isSuspect), Number(!fits(to, placed.bytes, diskPercentMax)), ...successorCost(placed, from, to)]
      : undefined,
  );
  return successor ?? 'noRoom';
}
