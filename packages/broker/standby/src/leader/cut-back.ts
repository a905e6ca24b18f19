/** Brings a log back to the point, for a promotion, a return, or either end of a drill. The next leader can repeat each step. */
import { FormerMembers, FormerProducers } from '@ottla/coordinators';
import { batchesOf, replayLog } from '@ottla/services';
import { changeSite } from '../context.ts';
import type { LedLog } from './led-log.ts';

export async function cutBack(led: LedLog): Promise<void> {
  const { partition, cut } = led;
  const { log, topicName } = partition;
  const { context, site } = led.job;
  const { phase } = site;
  // Only `endClients` writes in the epoch of this phase, and it follows the truncation.
  if (log.endOffset > cut.endOffset && log.lastEpoch < site.leaderEpoch) {
    const isDropped = isDroppedWithUploads(led);
    if (!isDropped) led.mustNotBeUploaded(cut.endOffset);
    // Before a drill, the primary still has these records.
    if (phase === 'promoting' || phase === 'returning') await led.setAside(cut.endOffset);
    if (isDropped) return;
    await led.rewind('truncateTo', cut.endOffset);
  }
  // A former primary has emptied a log that it had compacted beyond the point. Or all replicas have lost records.
  if (log.endOffset < cut.endOffset)
    await changeSite(context, site.version, { kind: 'markIncomplete', name: topicName });
  await led.replicated();
  await led.followStart();
  if (phase !== 'promoting' && phase !== 'drillStarting') return;
  if (topicName === '__transaction_state') await endClients(led, new FormerProducers());
  if (topicName === '__consumer_offsets') await endClients(led, new FormerMembers());
}

/**
 * Tiered records cannot be truncated, but a partition that the point lacks is removed at the end of the phase. A returning site may have
 * the only copy of its records, and can set aside only those on its disk.
 */
function isDroppedWithUploads({ job: { site }, partition }: LedLog): boolean {
  const { topicId, index, tiers, log, records } = partition;
  if (tiers?.uploadedEndOffset === undefined || site.ranges.get(topicId)?.endOffsets[index] !== undefined) return false;
  return site.phase !== 'returning' || log.startOffset === records.startOffset;
}

/** The coordinator of the partition finds these records when the site opens. */
async function endClients(led: LedLog, clients: FormerProducers | FormerMembers): Promise<void> {
  const { context, isWanted } = led.job;
  const { problem } = await replayLog(led.partition.log, clients, { ...context, isWanted });
  if (problem !== undefined) throw led.error(problem);
  const records = clients.endingRecords(Math.floor(context.clock.wallMs()));
  if (records.length === 0) return;
  for (const batch of batchesOf(records, context)) await led.append(batch, 'promotion');
}
