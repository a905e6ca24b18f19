/** The work of the phases that lead to another one. Another coordinator can repeat each from its beginning. */
import { emptyImage, type MetadataRecord } from '@ottla/metadata-core';
import { sitesService } from '@ottla/rpc';
import { isOlderCopy } from '../core/roles.ts';
import { pointAfterReturn, pointDuringRewind } from '../core/sync-state.ts';
import { cutOf, rangeChanges } from '../cuts.ts';
import { changesBetween, pagesOf, withPage } from '../followed-metadata.ts';
import { setMetadataAside } from '../set-aside-files.ts';
import type { SiteClient } from '../site-client.ts';
import type { Round } from './round.ts';

export async function promote(round: Round): Promise<void> {
  await cutAllBack(round);
  await round.enter('primary');
}

export async function startDrill(round: Round): Promise<void> {
  const { context } = round;
  const pages = await pagesOf(changesBetween(emptyImage, context.metadata.image()), context);
  await round.apply(pages.map((page, index): MetadataRecord => ({ kind: 'pointPageSaved', index, page })));
  await cutAllBack(round);
  await round.enter('drill');
}

/** It needs no primary, which may have been lost during the drill. */
export async function endDrill(round: Round): Promise<void> {
  await cutAllBack(round);
  await round.apply(changesBetween(round.context.metadata.image(), round.site.saved.reduce(withPage, emptyImage)));
  await round.enter('following');
}

/** A replaced primary takes the point of the promotion as its own. Up to there, both sites have the same records, unless this one is an older copy. */
export async function learnPoint(round: Round, client: SiteClient): Promise<void> {
  const { site, context } = round;
  const successor = await client.call(sitesService.describeEra, {});
  const { era, takenAtMs, isFinal, cuts } = successor;
  if (era <= site.era) throw new Error('The other site has not taken over yet.');
  if (era > site.era + 1)
    throw new Error(
      `This site is an old copy from era ${site.era}, and the primary is in era ${era}. Pair an empty cluster instead.`,
    );
  if (!isFinal) await setMetadataAside(context, `era-${era}`, context.metadata.image());
  const point = pointAfterReturn(takenAtMs, isFinal);
  await round.apply(rangeChanges(site, cuts), {
    point: isOlderCopy(site, successor) ? pointDuringRewind(point) : point,
  });
  await round.enter('returning');
}

export async function finishReturn(round: Round): Promise<void> {
  await cutAllBack(round);
  await round.enter('following');
}

function cutAllBack(round: Round): Promise<void> {
  const topics = [...round.context.metadata.image().topics.values()];
  return round.reach(
    topics.flatMap(({ id, partitions }) => partitions.map((_, index) => cutOf(id, index, round.site.ranges.get(id)))),
  );
}
