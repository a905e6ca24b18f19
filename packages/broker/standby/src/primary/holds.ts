/** Registers how a broker of the primary reports its offsets while it holds back acknowledgements for a standby's recovery point. */
import { pollUntil } from '@ottla/base';
import { type Partition, type PointKind, pointCutOf } from '@ottla/partitions';
import { PointPurpose } from '@ottla/rpc';
import type { StandbyContext } from '../context.ts';
import { pointHoldMsMax, pollMs } from '../limits.ts';

export function registerHolds(context: StandbyContext): void {
  context.holds.register(PointPurpose.standby, {
    holdMsMax: pointHoldMsMax,
    check: () => Promise.resolve(undefined),
    cuts: () => cutsOf(ledPartitions(context)),
  });
  context.holds.register(PointPurpose.handOver, {
    holdMsMax: pointHoldMsMax,
    check: () => drain(context),
    cuts() {
      const led = ledPartitions(context);
      const busy = led.find((partition) => !isDrained(partition));
      return busy === undefined ? cutsOf(led) : `${busy.topicName}-${busy.index} has not committed its last records`;
    },
  });
}

function ledPartitions({ partitions }: StandbyContext): Partition[] {
  return [...partitions].filter(({ isLeader }) => isLeader);
}

/** The range of offsets (cut) that each partition has now, or the reason why no point can be taken. */
function cutsOf(led: readonly Partition[]): ReturnType<PointKind['cuts']> {
  // Give way to another hold, such as that of a backup. The standby asks again within a second.
  if (led.some(({ currentHold }) => currentHold !== undefined)) return 'it is held for another point';
  return new Map(led.map((partition) => [partition, pointCutOf(partition)]));
}

/** Waits until the appends from before the site was closed are committed. */
async function drain(context: StandbyContext): Promise<undefined> {
  await context.metadata.caughtUp();
  await pollUntil(context, { intervalMs: pollMs, timeoutMs: pointHoldMsMax }, () =>
    ledPartitions(context).every(isDrained),
  );
  return undefined;
}

function isDrained({ mode, highWatermark, log }: Partition): boolean {
  return mode.kind === 'standby' && highWatermark === log.endOffset;
}
