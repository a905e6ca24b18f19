/** Offsets of a stopped group expire, and changelogs do not. All input would then be added to the state a second time. */
import { Consumer, type PartitionPosition } from '@ottla/consumer';
import { StreamsError } from '../errors.ts';
import { pollMsMax } from '../limits.ts';
import type { InstanceParts } from './parts.ts';
import type { Progress } from './progress.ts';
import { type Layout, partitionsOf } from './topics.ts';

/** Throws if the application has state and no offsets. Without transactions, that is also normal before the first commit. */
export async function checkOffsets(parts: InstanceParts, layout: Layout, progress: Progress): Promise<void> {
  const { plan, settings, admin } = parts;
  const changelogs = plan.stages.flatMap(({ stores }) => stores.map((spec) => plan.changelogOf(spec)));
  if (settings.guarantee !== 'exactlyOnce' || changelogs.length === 0 || (await progress.hasBegun(layout))) return;
  const ends = (await admin.listOffsets(partitionsOf(changelogs, layout), 'latest')).filter(({ offset }) => offset > 0);
  // Another instance may have made the first commit meanwhile.
  if (ends.length === 0 || !(await hasCommittedRecord(parts, ends)) || (await progress.hasBegun(layout))) return;
  const { applicationId } = plan;
  throw new StreamsError(
    'incompatibleTopology',
    `application ${applicationId} has state, but the offsets of its group have expired or were deleted, so its input would count twice; set them with "ottla group reset-offsets", or run "ottla streams reset ${applicationId}"`,
  );
}

async function hasCommittedRecord(
  { settings, isClosing }: InstanceParts,
  ends: readonly PartitionPosition[],
): Promise<boolean> {
  const consumer = new Consumer({ ...settings.client, isolationLevel: 'read_committed', autoOffsetReset: 'earliest' });
  try {
    consumer.assign(ends.map(({ topic, partition }) => ({ topic, partition })));
    while (!isClosing() && ends.some((end) => (consumer.positionNow(end) ?? 0) < end.offset))
      if ((await consumer.poll(pollMsMax)).length > 0) return true;
    return false;
  } finally {
    await consumer.close();
  }
}
