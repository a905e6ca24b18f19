/**
 * Decides whether a standby follows the point that its primary has taken.
 *
 *     follow ── the primary lacks something ──▶ stop ── "ottla standby rewind" ──▶ rewind ──▶ follow
 *        ▲                                       │ └─── "ottla standby promote"
 *        └──── the primary has its data again ───┘
 *
 * A stop is not stored. Each round finds it again, so it ends by itself if the operator starts the primary with the right directories.
 *
 * INV-STANDBY-6: a standby removes a record only if its primary has deleted or compacted it, or after it has set the record aside.
 */
import { assert, counted, type TopicId } from '@ottla/base';
import { type MetadataImage, pendingRewind, type Site, type StandbyState, wholeMetadata } from '@ottla/metadata-core';
import type { SiteCut, TakeSitePointResponse } from '@ottla/rpc';

export type OfferedPoint = Pick<
  TakeSitePointResponse,
  'serial' | 'generation' | 'unknownTopicIds' | 'mayHaveForgottenDeletions' | 'cuts'
>;

export type Verdict =
  | { readonly kind: 'follow' }
  /** Nothing of this point may be copied or applied. `message` has the reason and both ways out. */
  | { readonly kind: 'stop'; readonly message: string }
  /** What the primary lacks is set aside first. */
  | { readonly kind: 'rewind' };

/** The simulator replaces these decisions by wrong ones, and must notice. */
export interface StandbyRules {
  readonly judgePoint: typeof judgePoint;
  readonly judgeLoss: typeof judgeLoss;
}

export const standbyRules: StandbyRules = { judgePoint, judgeLoss };

export function judgePoint(site: StandbyState, topics: MetadataImage['topics'], offered: OfferedPoint): Verdict {
  assert(site.phase === 'following', 'only a standby at rest takes points');
  if (isRewindPending(site)) return { kind: 'rewind' };
  const loss = lostHistory(site, offered) ?? lostRecords(site, topics, offered);
  if (loss !== undefined) return judgeLoss(site, offered, loss);
  const names = offered.unknownTopicIds.flatMap((id) => topics.get(id as TopicId)?.name ?? []);
  return names.length === 0 ? { kind: 'follow' } : judgeUnknownTopics(site, offered, names);
}

/** The verdict when the primary lacks something. The leaders find such a loss too, when they compare their logs with those of the primary. */
export function judgeLoss(site: Site, offered: OfferedPoint, loss: string): Exclude<Verdict, { kind: 'follow' }> {
  return stopOrRewind(site, offered, `The primary has gone backwards: ${loss}`);
}

function stopOrRewind(site: Site, offered: OfferedPoint, reason: string): Exclude<Verdict, { kind: 'follow' }> {
  if (isLossAccepted(site, offered)) return { kind: 'rewind' };
  const flags = site.point?.incomplete.length === 0 ? '--force' : '--force --accept-incomplete';
  return {
    kind: 'stop',
    message: `${reason}. The standby has stopped following it, and keeps its data. To continue with the standby's data, run "ottla standby promote ${flags}" there. To continue with the primary's data and set the rest aside, run "ottla standby rewind" on the standby.`,
  };
}

export function isRewindPending({ point }: Site): boolean {
  return point?.incomplete.includes(pendingRewind) === true;
}

/** Whether the site has had no complete point since its return from a disaster, or since a rewind. */
export function hasJustReturned({ point }: Site): boolean {
  return point?.generation === -1 && point.incomplete.includes(wholeMetadata);
}

/**
 * Whether a replaced primary is an older copy than the one that its successor had followed. Its logs may then have other records than the
 * successor's at the same offsets and leader epochs, also below the point of the promotion.
 */
export function isOlderCopy(
  { pointSerial = 0, generation }: Site,
  successor: { readonly seenSerial?: number | undefined; readonly seenGeneration?: number | undefined },
): boolean {
  return pointSerial < (successor.seenSerial ?? 0) || generation !== (successor.seenGeneration ?? generation);
}

function isLossAccepted(site: Site, { serial, generation }: OfferedPoint): boolean {
  const { point, seen } = site;
  // A site without a point cannot be promoted, so there is nothing to choose.
  if (point === undefined) return true;
  // Only a return, a rewind and a repeated `pair` set -1.
  if (point.generation !== -1) return false;
  // `pair` accepts a restore. It accepts no revert, because it is also the command that replaces the secret.
  if (seen?.generation !== generation) return true;
  // The promotion has decided against the records that only the returned site has.
  return hasJustReturned(site) && serial >= seen.serial;
}

function lostHistory({ point, seen }: Site, { serial, generation }: OfferedPoint): string | undefined {
  const known = seen?.generation ?? point?.generation ?? -1;
  if (known !== -1 && known !== generation) return 'it was restored or recovered';
  return serial < (seen?.serial ?? 0) ? 'it runs on an older copy of its data, such as a reverted snapshot' : undefined;
}

/**
 * A primary forgets old deletions, for example if it deletes 20,000 topics while its standby is offline. The serial then decides: it is
 * stored before a topic is created here, so a primary that has passed `lostHistory` has had each of these topics.
 */
function judgeUnknownTopics(site: Site, offered: OfferedPoint, names: readonly string[]): Verdict {
  const count = counted(names.length, 'topic');
  if (!offered.mayHaveForgottenDeletions)
    return judgeLoss(site, offered, `${count} vanished without a deletion, such as ${names[0]}`);
  // A returned site also has topics of its own.
  if ((site.seen?.serial ?? 0) > 0 && !hasJustReturned(site)) return { kind: 'follow' };
  const doubt = `The primary lacks ${count}, such as ${names[0]}. It may have gone backwards, or have deleted them: it remembers only its newest deletions`;
  return stopOrRewind(site, offered, doubt);
}

/** The records of a point were committed on the primary, so no clean election shortens a log below them. */
function lostRecords(
  { ranges }: StandbyState,
  topics: MetadataImage['topics'],
  { cuts }: OfferedPoint,
): string | undefined {
  for (const [index, { topicId, partition, endOffset }] of cuts.entries()) {
    const topic = topics.get(topicId as TopicId);
    if (topic === undefined) continue;
    const ownEnd = ranges.get(topic.id)?.endOffsets[partition] ?? 0;
    if (endOffset < ownEnd)
      return `${topic.name}-${partition} ends at offset ${endOffset} there, and at ${ownEnd} on the standby`;
    if (isLastOfTopic(cuts, index) && partition + 1 < topic.partitions.length)
      return `${topic.name} has ${counted(partition + 1, 'partition')} there, and ${topic.partitions.length} on the standby`;
  }
  return undefined;
}

function isLastOfTopic(cuts: readonly SiteCut[], index: number): boolean {
  return cuts[index + 1]?.topicId !== cuts[index]?.topicId;
}
