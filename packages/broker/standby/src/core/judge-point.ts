/**
 * Decides whether a standby may copy the recovery point that its primary offers. A recovery point is one consistent moment of the
 * primary: its metadata, and a range of offsets in each partition, called a cut.
 *
 * A standby copies one point after another, and deletes what the new one no longer has. That is safe only while the primary moves forward.
 * Suppose the standby has `orders-0` up to offset 100, and an operator starts the primary from a disk snapshot that ends at 60. The standby
 * now has the only copy of 40 records, so it stops. The operator then promotes it, or rewinds it, which sets these records aside in a file.
 *
 *     follow ── the primary lacks something ──▶ stop ── "ottla standby rewind" ──▶ rewind ──▶ follow
 *        ▲                                       │ └─── "ottla standby promote"
 *        └──── the primary has its data again ───┘
 *
 * Offsets alone cannot show the revert, because producers soon pass 100 again. So each point has two more numbers, and the standby stores
 * the newest ones in `site.seen`:
 *
 * - The serial rises with each point. A primary that runs on an older snapshot offers a lower one.
 * - The generation changes when the primary is restored from a backup, or its quorum is recovered.
 *
 * A stop is not stored. Each point is judged anew, so a stop ends by itself if the operator starts the primary with the right directories.
 *
 * INV-STANDBY-6: a standby removes a record only if its primary has deleted or compacted it, or after it has set the record aside.
 */
import { assert, counted, type TopicId } from '@ottla/base';
import type { MetadataImage, Site, StandbyState } from '@ottla/metadata-core';
import type { SiteCut, TakeSitePointResponse } from '@ottla/rpc';
import { decodeSyncState } from './sync-state.ts';

/** `unknownTopicIds` are the topics of the standby that the primary neither has, nor remembers to have deleted. */
export type OfferedPoint = Pick<
  TakeSitePointResponse,
  'serial' | 'generation' | 'unknownTopicIds' | 'mayHaveForgottenDeletions' | 'cuts'
>;

export type PointDecision = { readonly kind: 'follow' } | LossDecision;

type LossDecision =
  /** Nothing of this point may be copied or applied. `message` has the reason and both ways out. */
  | { readonly kind: 'stop'; readonly message: string }
  /** The records that the primary lacks are set aside first. */
  | { readonly kind: 'rewind' };

/** The simulator replaces these decisions by wrong ones, and must notice. */
export interface StandbyRules {
  readonly judgePoint: typeof judgePoint;
  readonly judgeLoss: typeof judgeLoss;
}

export const standbyRules: StandbyRules = { judgePoint, judgeLoss };

/** `site` and `topics` are those of the standby. */
export function judgePoint(site: StandbyState, topics: MetadataImage['topics'], offered: OfferedPoint): PointDecision {
  assert(site.phase === 'following', 'only a standby at rest takes points');
  if (decodeSyncState(site).kind === 'rewinding') return { kind: 'rewind' };
  const loss = findLostHistory(site, offered) ?? findLostRecords(site, topics, offered);
  if (loss !== undefined) return judgeLoss(site, offered, loss);
  const names = offered.unknownTopicIds.flatMap((id) => topics.get(id as TopicId)?.name ?? []);
  return names.length === 0 ? { kind: 'follow' } : judgeUnknownTopics(site, offered, names);
}

/** The decision when the primary lacks something. The standby's leaders can find such a loss later too, while they copy their logs. */
export function judgeLoss(site: Site, offered: OfferedPoint, loss: string): LossDecision {
  return stopOrRewind(site, offered, `The primary has gone backwards: ${loss}`);
}

function stopOrRewind(site: Site, offered: OfferedPoint, reason: string): LossDecision {
  if (isLossAccepted(site, offered)) return { kind: 'rewind' };
  const flags = site.point?.incomplete.length === 0 ? '--force' : '--force --accept-incomplete';
  return {
    kind: 'stop',
    message: `${reason}. The standby has stopped following it, and keeps its data. To continue with the standby's data, run "ottla standby promote ${flags}" there. To continue with the primary's data and set the rest aside, run "ottla standby rewind" on the standby.`,
  };
}

/** Whether the standby may rewind without asking, because the operator has already chosen the primary's data, or has no choice. */
function isLossAccepted(site: Site, { serial, generation }: OfferedPoint): boolean {
  const { seen } = site;
  const isNewGeneration = seen?.generation !== generation;
  switch (decodeSyncState(site).kind) {
    case 'initialSync':
      // A standby without a complete point cannot be promoted.
      return true;
    case 'tracking':
      return false;
    case 'rejoined':
      // Repeating `pair` accepts a restore of the primary. It accepts no revert, because operators also run it to replace the secret.
      return isNewGeneration;
    case 'resyncing':
      // A promotion or a rewind has decided against the records that only this site has. A lower serial is a further revert since then.
      return isNewGeneration || serial >= seen.serial;
    case 'rewinding':
      return true;
  }
}

/** Describes a restore or a revert of the primary; undefined if there was none. */
function findLostHistory(site: Site, { serial, generation }: OfferedPoint): string | undefined {
  const { seen } = site;
  const state = decodeSyncState(site);
  // A standby below the feature level with serials stores no `seen`.
  const expected = seen?.generation ?? (state.kind === 'tracking' ? state.generation : undefined);
  if (expected !== undefined && expected !== generation) return 'it was restored or recovered';
  return serial < (seen?.serial ?? 0) ? 'it runs on an older copy of its data, such as a reverted snapshot' : undefined;
}

/**
 * Describes a partition that is shorter on the primary than in the standby's point, or is missing there. The records of a point were
 * committed on the primary, so no clean election shortens a log below them.
 */
function findLostRecords(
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

/**
 * A topic that the primary does not know was lost there, or was deleted long ago: a primary forgets old deletions, for example if it
 * deletes 20,000 topics while its standby is offline. The serial then decides. The standby stores it before it creates a topic, so a
 * primary whose serial is not lower has had each of these topics, and has deleted them.
 */
function judgeUnknownTopics(site: Site, offered: OfferedPoint, names: readonly string[]): PointDecision {
  const count = counted(names.length, 'topic');
  if (!offered.mayHaveForgottenDeletions)
    return judgeLoss(site, offered, `${count} vanished without a deletion, such as ${names[0]}`);
  const hasSeenSerial = (site.seen?.serial ?? 0) > 0;
  // A former primary may have created topics that its successor never had.
  const mayHaveOwnTopics = decodeSyncState(site).kind === 'resyncing';
  if (hasSeenSerial && !mayHaveOwnTopics) return { kind: 'follow' };
  const doubt = `The primary lacks ${count}, such as ${names[0]}. It may have gone backwards, or have deleted them: it remembers only its newest deletions`;
  return stopOrRewind(site, offered, doubt);
}
