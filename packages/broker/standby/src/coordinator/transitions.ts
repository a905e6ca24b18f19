/**
 * The work of the phases in which a site (one cluster of the pair) changes its role. Each truncates all logs to the site's recovery point,
 * and then enters the next phase. If the coordinating broker fails, the next one repeats the work from its start.
 *
 * A *recovery point*, or point, is one consistent moment of the primary: its metadata, and a range of offsets in each partition, called a
 * *cut*. A standby has one complete point, and its logs may already have records of the next one.
 *
 * For example, east fails. West is promoted at its point, where `orders-0` ends at 100 (`promote`). East comes back with 120 records, and
 * learns of that point (`adoptPromotionPoint`). It saves the last 20 in a file, truncates its log, and follows west (`finishReturn`).
 *
 * A drill opens the standby for a test, and afterwards discards all that was written.
 */
import { emptyImage, leaderEpochSum, type MetadataRecord } from '@ottla/metadata-core';
import { sitesService } from '@ottla/rpc';
import { isOlderCopy } from '../core/roles.ts';
import { pointAfterReturn, pointDuringRewind } from '../core/sync-state.ts';
import { cutOf, rangeChanges } from '../cuts.ts';
import { changesBetween, pagesOf, withPage } from '../followed-metadata.ts';
import { setMetadataAside } from '../set-aside-files.ts';
import type { SiteClient } from '../site-client.ts';
import type { Round } from './round.ts';

export async function promote(round: Round): Promise<void> {
  await round.enter('primary', await truncateLogsToPoint(round));
}

/** Saves the metadata of the point first, because clients can change it during the drill. */
export async function startDrill(round: Round): Promise<void> {
  const { context } = round;
  const pages = await pagesOf(changesBetween(emptyImage, context.metadata.image()), context);
  await round.apply(pages.map((page, index): MetadataRecord => ({ kind: 'pointPageSaved', index, page })));
  await round.enter('drill', await truncateLogsToPoint(round));
}

/** Restores the metadata that `startDrill` has saved. That needs no primary, which may have been lost during the drill. */
export async function endDrill(round: Round): Promise<void> {
  const epochs = await truncateLogsToPoint(round);
  await round.apply(changesBetween(round.context.metadata.image(), round.site.saved.reduce(withPage, emptyImage)));
  await round.enter('following', epochs);
}

/**
 * On a replaced primary: fetches and stores the point at which its successor was promoted. Up to there, both sites have the same records,
 * unless this one was started from an older snapshot. It is then marked for a *rewind*, which compares the batches of both sites and
 * removes those that differ. The era counts promotions.
 */
export async function adoptPromotionPoint(round: Round, client: SiteClient): Promise<void> {
  const { site, context } = round;
  const successor = await client.call(sitesService.describeEra, {});
  const { era, takenAtMs, isFinal, cuts } = successor;
  if (era <= site.era) throw new Error('The other site has not taken over yet.');
  if (era > site.era + 1)
    throw new Error(
      `This site is an old copy from era ${site.era}, and the primary is in era ${era}. Pair an empty cluster instead.`,
    );
  // Only a planned switch has a final point. After a failover, this site may have metadata that its successor never got.
  if (!isFinal) await setMetadataAside(context, `era-${era}`, context.metadata.image());
  const point = pointAfterReturn(takenAtMs, isFinal);
  await round.apply(rangeChanges(site, cuts), {
    point: isOlderCopy(site, successor) ? pointDuringRewind(point) : point,
  });
  await round.enter('returning');
}

export async function finishReturn(round: Round): Promise<void> {
  await round.enter('following', await truncateLogsToPoint(round));
}

/** Resolves with the `leaderEpochSum` of the leaders that have truncated their logs. */
async function truncateLogsToPoint(round: Round): Promise<number> {
  const image = round.context.metadata.image();
  const topics = [...image.topics.values()];
  await round.reachCuts(
    topics.flatMap(({ id, partitions }) => partitions.map((_, index) => cutOf(id, index, round.site.ranges.get(id)))),
  );
  return leaderEpochSum(image);
}
