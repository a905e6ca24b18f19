/**
 * What the metadata knows about the bucket, the object store for tiered segments and backup points. The lists of segments are in the
 * bucket, so this state does not grow with them.
 *
 * A claim is an object in the bucket that names the cluster which owns it. A take-over changes the owner, and begins a new era.
 */
import type { TopicId } from '@ottla/base';

/** The committed state of a partition's archive, which is its batches in the bucket. */
export interface ArchivePointer {
  /** Increases by one with each change, except one of `startOffset` alone. */
  readonly version: number;
  /** The `BucketState.era` in which it was committed. */
  readonly era: number;
  /** Whether clients read from the archive, so that local files may go. Otherwise it only serves the backup. */
  readonly isTiered: boolean;
  /** The start of the partition for clients, if it is tiered. It never falls then. */
  readonly startOffset: number;
  /** The name of the object that lists the segments; empty if there are none. */
  readonly manifest: string;
  /** The segments have all offsets from here to `endOffset`. */
  readonly firstOffset: number;
  readonly endOffset: number;
  /** The beginning or the end of a segment. Each transaction with a batch below it has its marker in the archive. */
  readonly stableOffset: number;
  /** The leader epoch of the last batch; -1 if there is none. */
  readonly lastEpoch: number;
  /** If compaction removed records before their upload, the newer records of their keys are below this offset. Otherwise 0. */
  readonly completeOffset: number;
  readonly bytes: number;
  readonly segments: number;
  /** The end of the oldest segment, and a time that is not after the one from which its age counts. */
  readonly oldestEndOffset: number;
  readonly oldestMs: number;
  readonly uploadedAtMs: number;
}

/** The pointer of a partition that has none in the metadata. */
export const noArchive: ArchivePointer = Object.freeze({
  version: 0,
  era: 0,
  isTiered: false,
  startOffset: 0,
  manifest: '',
  firstOffset: 0,
  endOffset: 0,
  stableOffset: 0,
  lastEpoch: -1,
  completeOffset: 0,
  bytes: 0,
  segments: 0,
  oldestEndOffset: 0,
  oldestMs: 0,
  uploadedAtMs: 0,
});

export function archiveKey(topicId: TopicId, partition: number): string {
  return `${topicId}/${partition}`;
}

/** A backup point whose objects must stay. */
export interface KeptPoint {
  readonly id: number;
  readonly takenAtMs: number;
  /** The name that its objects in `snapshots/` begin with. */
  readonly snapshot: string;
  /** Whether the bucket is known to list it, so that a restore finds it. */
  readonly isComplete: boolean;
  /** A point with a name does not expire. */
  readonly name?: string | undefined;
  /** Whether it is the last point with a topic or with records that were then deleted. */
  readonly precedesDeletion?: boolean | undefined;
  /** It does not expire before this time, because a node checks it for the restore of a topic. */
  readonly heldUntilMs?: number | undefined;
  /** When a node last read all its objects, and found them intact. */
  readonly provedAtMs?: number | undefined;
  /** That check has read each object after this time. An object that earlier points share was read during their checks. */
  readonly readSinceMs?: number | undefined;
  /** One of its objects that is missing or damaged. */
  readonly damage?: string | undefined;
}

/** A restore with a take-over. It has given up everything that was written between its point and its era. */
export interface BucketRestore {
  readonly era: number;
  readonly pointId: number;
  /** The first era that has such objects. */
  readonly firstEra: number;
}

/** The cluster's hold on its bucket. */
export interface BucketState {
  /** Increases with each change. Claims and points take their numbers from it. */
  readonly version: number;
  /** A random id, which the claims in the bucket repeat. Empty before the first claim, and after a new generation. */
  readonly owner: string;
  /** The number of the last claim; 0 before the first. */
  readonly claim: number;
  /** The claim with which the cluster took the bucket over, or 0. Pointers of an earlier era may be outdated. */
  readonly era: number;
  /** The oldest first. */
  readonly points: readonly KeptPoint[];
  /** The last restore from which this cluster descends. */
  readonly restored?: BucketRestore | undefined;
}

export const noBucket: BucketState = Object.freeze({ version: 0, owner: '', claim: 0, era: 0, points: [] });

/** The feature in the registration of a broker that has `remote.storage.url`. */
export const bucketFeature = 'remote.storage';

/** Whether the point counts towards `deletionPointsMax`. One with a name stays in any case. */
export function isKeptForDeletion({ precedesDeletion, name }: KeptPoint): boolean {
  return precedesDeletion === true && name === undefined;
}
