/** The first goal: each replica of a lost broker is replaced. It needs no report, because a lost broker sends none. */
import { repairDiskPercent } from '../limits.ts';
import type { Cause, Draft } from './draft.ts';
import type { BrokerLoad, Layout, PartitionPlacement, Steps } from './layout.ts';
import { cheapest, fits, isDamagedOn, leaderOf, mayReplace, successorCost } from './rules.ts';

/** Plans the repairs, one per partition. It continues when the plan is full, to find all obstacles. */
export function* replaceLost(draft: Draft): Steps {
  const { layout } = draft;
  for (const { partition, from } of yield* mostEndangeredFirst(layout)) {
    if (!partition.isFree) continue;
    const to = successorOf(layout, partition, from);
    if (typeof to === 'string') draft.block(to, { reason: 'repair', broker: from }, partition);
    else draft.add({ partition, from, to, reason: 'repair' });
    yield layout.receivers.length;
  }
}

interface LostReplica {
  readonly partition: PartitionPlacement;
  readonly from: BrokerLoad;
}

function* mostEndangeredFirst(layout: Layout): Steps<readonly LostReplica[]> {
  const byInSync: LostReplica[][] = [];
  for (const from of layout.brokers) {
    if (from.state !== 'lost') continue;
    for (const partition of from.partitions) (byInSync[partition.state.isr.length] ??= []).push({ partition, from });
    yield from.partitions.length;
  }
  return byInSync.flat();
}

function successorOf(layout: Layout, partition: PartitionPlacement, from: BrokerLoad): BrokerLoad | Cause {
  const leader = leaderOf(layout, partition);
  if (leader === undefined) return 'noSource';
  if (isDamagedOn(leader, partition)) return 'damagedSource';
  const others = layout.receivers.filter((broker) => mayReplace(partition, from, broker));
  if (others.length === 0) return 'noBroker';
  const { diskPercentMax } = layout.input.settings;
  const successor = cheapest(others, (to) =>
    fits(to, partition.bytes, Math.max(diskPercentMax, repairDiskPercent))
      ? [
          Number(to.isSuspect),
          Number(!fits(to, partition.bytes, diskPercentMax)),
          ...successorCost(partition, from, to),
        ]
      : undefined,
  );
  return successor ?? 'noRoom';
}
