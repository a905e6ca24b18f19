/** Decides which objects a sweep deletes. `image` is the metadata as it was at the claim with which the sweep began. */
import type { TopicId } from '@ottla/base';
import { archiveKey, type BucketState, type MetadataImage, wasDeleted } from '@ottla/metadata-core';
import { numberInKey, type PartitionObject } from '../bucket/layout.ts';
import type { TierRules } from '../rules.ts';

type Image = Pick<MetadataImage, 'topics' | 'deletedTopics' | 'archives' | 'bucket'>;

/**
 * The keys of points, snapshots, objections and claims that go; `keys` are in ascending order. Those from the sweep's claim on are newer than the
 * image. The claim before it stays too, so that the owner and the names of the points are still known if one claim is lost.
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
export interface Reach {
  /** Whether the committed archive or a kept point lists it. */
  readonly isListed: boolean;
  /** False if a lost list may have it. The operator may still put that list back. */
  readonly areListsWhole: boolean;
  /** The era of the highest `keptMarkKey` of its partition, or 0. */
  readonly keptEra: number;
}

/** `unknown` objects stay too: the metadata says nothing about their partition, or a take-over has left them out. */
export function fateOf(
  object: PartitionObject,
  { isListed, areListsWhole, keptEra }: Reach,
  image: Image,
  rules: Pick<TierRules, 'isAbandoned'>,
): 'stays' | 'unknown' | 'goes' {
  const { topicId, partition } = object;
  if (isListed || !areListsWhole) return 'stays';
  if (isDeletedTopic(image, topicId)) return 'goes';
  const { era, restored } = image.bucket;
  const state = image.topics.get(topicId)?.partitions[partition];
  const pointer = image.archives.get(archiveKey(topicId, partition));
  // The topic or the partition was created after the point from which this cluster was restored.
  const isGivenUp = restored !== undefined && restored.firstEra <= object.era && object.era < restored.era;
  if (isGivenUp && pointer === undefined && object.era >= keptEra) return 'goes';
  if (object.era < keptEra || state === undefined || pointer?.era !== era) return 'unknown';
  return rules.isAbandoned(object, { era, leaderEpoch: state.leaderEpoch, version: pointer.version })
    ? 'goes'
    : 'stays';
}

/** A topic that the metadata has never seen is not deleted: the metadata may be from an older copy. */
export function isDeletedTopic({ topics, deletedTopics }: Image, topicId: TopicId): boolean {
  return !topics.has(topicId) && wasDeleted(deletedTopics, topicId);
}
