/**
 * Truncates one log to its end in the site's complete recovery point: for a promotion, for the return of a former primary, and at both ends
 * of a drill. If the point ends at offset 100 and the standby has copied 150, a promotion saves the last 50 records in a file, removes them,
 * and waits until the followers have done so too. The next leader can repeat each step.
 *
 * Before a site opens, the transactions and group sessions that clients had on the other site are ended as well.
 */
import { FormerMembers, FormerProducers } from '@ottla/coordinators';
import { batchesOf, replayLog } from '@ottla/services';
import { decideCutBack } from '../core/log-rules.ts';
import type { LedLog } from './led-log.ts';

export async function cutBack(led: LedLog): Promise<void> {
  const { partition, cut } = led;
  const { log, topicName } = partition;
  const { site } = led.job;
  const { phase } = site;
  const { setsAside, removal } = decideCutBack(site, cut, led.facts);
  if (removal === 'truncate') led.mustNotBeUploaded(cut.endOffset);
  if (setsAside) await led.setAside(cut.endOffset);
  if (removal === 'drop') return;
  if (removal === 'truncate') await led.truncate('truncateTo', cut.endOffset);
  // The log is shorter than the point if a former primary had compacted it beyond the point and so had to empty it, or if all replicas
  // have lost records.
  if (log.endOffset < cut.endOffset) await led.markIncomplete();
  await led.replicated();
  await led.followStart();
  if (phase !== 'promoting' && phase !== 'drillStarting') return;
  // After a planned switch, no producer has written more than this site has. So its transaction goes on, as after a failover.
  const isPlanned = phase === 'promoting' && site.point?.isFinal === true;
  if (topicName === '__transaction_state' && !isPlanned) await endClients(led, new FormerProducers());
  if (topicName === '__consumer_offsets') await endClients(led, new FormerMembers());
}

/** Appends records that end the open transactions, or the group sessions. Their coordinator loads them when the site opens. */
async function endClients(led: LedLog, clients: FormerProducers | FormerMembers): Promise<void> {
  const { context, isWanted } = led.job;
  const { problem } = await replayLog(led.partition.log, clients, { ...context, isWanted });
  if (problem !== undefined) throw led.error(problem);
  const records = clients.endingRecords(Math.floor(context.clock.wallMs()));
  if (records.length === 0) return;
  for (const batch of batchesOf(records, context)) await led.append(batch, 'promotion');
}
