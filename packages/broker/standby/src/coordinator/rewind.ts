/**
 * Makes a standby follow a primary that has lost data. Suppose the primary was started from an old snapshot: it lacks the last 40 records of
 * `orders`, and the whole topic `refunds`. The standby sets both aside, which means that it saves them in files, and then removes them.
 *
 * 1. The state `rewinding` is stored, because the next step removes records of the standby's recovery point.
 * 2. The leaders set aside all records that the primary does not have, and the coordinator sets the metadata aside.
 * 3. One commit removes the topics and partitions that the primary does not have. It also stores the primary's serial and generation as
 *    seen, so that its next point no longer resembles a revert. The usual copying does the rest.
 *
 * If the coordinating broker fails, the next one repeats the rewind from its start.
 */
import type { TopicId } from '@ottla/base';
import type { MetadataRecord } from '@ottla/metadata-core';
import type { SiteCut, TakeSitePointResponse } from '@ottla/rpc';
import { decodeSyncState, pointAfterRewind, pointDuringRewind } from '../core/sync-state.ts';
import { cutOf, cutsByTopic, rangeChanges } from '../cuts.ts';
import { rewindPrefix, setMetadataAside } from '../set-aside-files.ts';
import type { Round } from './round.ts';

/** `taken` is the point that the primary offers now. Its cuts are the ranges of offsets that the primary has. */
export async function rewind(round: Round, taken: TakeSitePointResponse): Promise<void> {
  const { site, context } = round;
  const { point } = site;
  if (point !== undefined && decodeSyncState(site).kind !== 'rewinding')
    await round.apply([], { point: pointDuringRewind(point) });
  const image = context.metadata.image();
  const offered = cutsByTopic(taken.cuts);
  const cuts: SiteCut[] = [];
  const removals: MetadataRecord[] = [];
  for (const { id: topicId, partitions } of image.topics.values()) {
    const ofPrimary = offered.get(topicId) ?? [];
    // A topic that the primary has deleted is set aside too, because the primary may have had fewer records in it than this site.
    for (const index of partitions.keys()) cuts.push(ofPrimary[index] ?? cutOf(topicId, index, undefined));
    if (ofPrimary.length === 0) removals.push({ kind: 'topicDeleted', topicId });
    else if (ofPrimary.length < partitions.length)
      removals.push({ kind: 'partitionsRemoved', topicId, count: ofPrimary.length });
  }
  await round.reachCuts(cuts, { nodes: taken.nodes, rewinds: true });
  if (point !== undefined)
    await setMetadataAside(context, rewindPrefix(context.metadata.image().standby ?? site), image);
  // The cut of a partition that the primary lacks has no leader.
  const kept = cuts.filter(({ topicId, leaderId }) => leaderId >= 0 && site.ranges.has(topicId as TopicId));
  await round.apply([...removals, ...rangeChanges(site, kept)], {
    point: point && pointAfterRewind(point),
    seen: { serial: taken.serial, generation: taken.generation },
  });
}
