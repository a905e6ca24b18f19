/**
 * Decides which objects a sweep, the garbage collection of the bucket, deletes. A sweep starts by writing a claim, the numbered object
 * that shows who owns the bucket. `image` is the metadata at that moment.
 *
 * An object that nothing lists is not always garbage, because a leader uploads first and commits afterwards. So its name has the commit for
 * which it was uploaded. If a partition's manifest is at version 7, an unlisted object for version 8 may still be committed, and stays.
 * One for version 7, or from an earlier leader epoch, never will be (`isAbandoned`). Eras count the same way: each take-over of the bucket
 * starts a new one.
 */
import type { TopicId } from '@ottla/base';
import { archiveKey, type BucketState, type MetadataImage, wasDeleted } from '@ottla/metadata-core';
import { numberInKey, type PartitionObject } from '../bucket/layout.ts';
import type { TierRules } from '../rules.ts';

type Image = Pick<MetadataImage, 'topics' | 'deletedTopics' | 'archives' | 'bucket'>;

/**
 * The keys of the points, snapshots, objections and claims to delete; `keys` are in ascending order. All take their numbers from one
 * counter, so those from the sweep's claim on are newer than the image, and stay. The claim before it stays too, so that the owner and
 * the names of the points are still known if one claim is lost.
 */
export function catalogGarbage(keys: readonly string[], { claim, era, points }: BucketState): string[] {
  const earlier = keys.filter((key) => (numberInKey(key) ?? Infinity) < claim);
  const previousClaim = earlier.findLast((key) => key.startsWith('claims/'));
  return earlier.filter((key) => {
    if (key.startsWith('points/')) return !points.some(({ id }) => id === numberInKey(key));
    if (key.startsWith('snapshots/')) return !points.some(({ snapshot }) => key.includes(snapshot));
    if (key.startsWith('objections/')) return (numberInKey(key) ?? era) < era;
    return key !== previousClaim;
  });
}

/** What the sweep has read about an object. */
export interface Reachability {
  /** Whether the partition's committed manifest or a kept backup point lists it. */
  readonly isListed: boolean;
  /** False if a lost list may have it. The operator may still put that list back. */
  readonly areListsWhole: boolean;
  /** The era of the last take-over that has left records of the partition out, or 0. Earlier objects stay for the operator. */
  readonly keptEra: number;
}

/** `unknown` objects stay too: the metadata does not have their partition, or a take-over has left them out. */
export function judgeObject(
  object: PartitionObject,
  { isListed, areListsWhole, keptEra }: Reachability,
  image: Image,
  rules: Pick<TierRules, 'isAbandoned'>,
): 'keep' | 'unknown' | 'delete' {
  const { topicId, partition } = object;
  if (isListed || !areListsWhole) return 'keep';
  if (isDeletedTopic(image, topicId)) return 'delete';
  const { era, restored } = image.bucket;
  const state = image.topics.get(topicId)?.partitions[partition];
  const pointer = image.archives.get(archiveKey(topicId, partition));
  // A restore gives up all that came after its point. If the partition has no pointer to a manifest, it was created after that point.
  const isGivenUp = restored !== undefined && restored.firstEra <= object.era && object.era < restored.era;
  if (isGivenUp && pointer === undefined && object.era >= keptEra) return 'delete';
  if (object.era < keptEra || state === undefined || pointer?.era !== era) return 'unknown';
  return rules.isAbandoned(object, { era, leaderEpoch: state.leaderEpoch, version: pointer.version })
    ? 'delete'
    : 'keep';
}

/** A topic that the metadata has never seen is not deleted: the metadata may be from an older copy. */
export function isDeletedTopic({ topics, deletedTopics }: Image, topicId: TopicId): boolean {
  return !topics.has(topicId) && wasDeleted(deletedTopics, topicId);
}
