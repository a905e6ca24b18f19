/** The offsets of a group can be lost while its changelogs stay. All input would then be added to the state a second time. */
import { resetCommand, StreamsError } from '../errors.ts';
import { countCommitted } from './committed-records.ts';
import type { InstanceParts } from './parts.ts';
import type { Progress } from './progress.ts';
import { type Layout, partitionsOf } from './topics.ts';

/** Throws if the application has state and no offsets. Without transactions, that is also normal before the first commit. */
export async function checkOffsets(parts: InstanceParts, layout: Layout, progress: Progress): Promise<void> {
  const { plan, settings, admin } = parts;
  const changelogs = plan.changelogs();
  if (settings.guarantee !== 'exactlyOnce' || changelogs.length === 0 || (await progress.hasBegun(layout))) return;
  const ends = (await admin.listOffsets(partitionsOf(changelogs, layout), 'latest')).filter(({ offset }) => offset > 0);
  // Another instance may have made the first commit meanwhile.
  if (ends.length === 0 || (await countCommitted(parts, ends, 1)) === 0 || (await progress.hasBegun(layout))) return;
  const { applicationId } = plan;
  throw new StreamsError(
    'incompatibleTopology',
    `application ${applicationId} has state, but the offsets of its group have expired or were deleted, so its input would count twice; set them with "ottla group reset-offsets", or run ${resetCommand(applicationId)}`,
  );
}
