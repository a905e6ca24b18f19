/** Decides the next *round* of a partition's leader: one unit of work on its archive, which is the partition's batches in the bucket. */
import { assert } from '@ottla/base';
import type { ArchivePointer } from '@ottla/metadata-core';
import { tinySegmentsMax } from '../limits.ts';

/** How far compaction has come. The fields are those of `PartitionLog`. */
export interface CompactionMarks {
  readonly compactedOffset: number;
  readonly removedTombstonesEnd: number;
}

/** The state of the log when the oldest segment of an archive was read from it. */
export interface ArchiveOrigin extends CompactionMarks {
  readonly uploadedAtMs: number;
}

export interface RoundFacts {
  readonly pointer: ArchivePointer;
  /** `BucketState.era`, which changes when a cluster takes the bucket over. */
  readonly era: number;
  /** Whether the topic has `remote.storage.enable`. */
  readonly wantsTiers: boolean;
  /** Whether the partition needs an archive. */
  readonly isWanted: boolean;
  /** False with `remote.log.copy.disable`, unless the backup needs the records. */
  readonly uploads: boolean;
  /** Whether objects were reported as lost, and this leader has not tried to replace them. */
  readonly hasLostObjects: boolean;
  /** The offsets for which a backup point waits. */
  readonly pin: { readonly startOffset: number; readonly endOffset: number } | undefined;
  /** The start of the partition for clients. */
  readonly startOffset: number;
  /** The first offset that is not uploaded, and an estimate of the bytes from there on. */
  readonly pendingOffset: number;
  readonly pendingBytes: number;
  readonly highWatermark: number;
  readonly isCompacted: boolean;
  readonly log: CompactionMarks & { readonly sizeBytes: number };
  /** Undefined until the committed manifest has been read. */
  readonly origin: ArchiveOrigin | undefined;
  /** The time of the newest backup point; -Infinity if there is none. */
  readonly newestPointMs: number;
  readonly wallMs: number;
  /** -Infinity while the clock is in doubt. */
  readonly expiryMs: number;
  readonly config: {
    readonly segmentBytes: number;
    readonly uploadIntervalMs: number;
    readonly backupRetentionMs: number;
  };
}

export type Round =
  /** The bucket was taken over, so it may have another archive than the metadata. */
  | 'reattach'
  /** Tiering was switched on or off, or the backup off. */
  | 'switch'
  /** Lost objects of a tiered partition are replaced. */
  | 'mend'
  /** The archive begins again with the log. */
  | 'rewrite'
  /** The oldest segment has only deleted records. */
  | 'trim'
  | 'upload'
  /** `origin` is needed to tell whether a rewrite is due. */
  | 'readOrigin';

/** The most urgent work; undefined if there is none. */
export function dueRound(facts: RoundFacts): Round | undefined {
  const { pointer, isWanted, wantsTiers } = facts;
  assert(isWanted || !wantsTiers, 'a tiered partition needs an archive');
  const hasSegments = pointer.manifest !== '';
  if (!isWanted && pointer.version === 0) return undefined;
  if (pointer.era !== facts.era) return 'reattach';
  if (pointer.isTiered !== wantsTiers) return 'switch';
  if (!isWanted) return hasSegments ? 'switch' : undefined;
  if (hasSegments && wantsTiers && facts.hasLostObjects) return 'mend';
  // A tiered archive has the only copy of some records. A point that waits may need records which compaction has removed since.
  const mayRewrite = hasSegments && !wantsTiers && facts.pin === undefined;
  if (mayRewrite && (isWasteful(facts) || mustForget(facts))) return 'rewrite';
  if (hasSegments && pointer.oldestEndOffset <= keptOffset(facts)) return 'trim';
  const hasRecords = facts.uploads && facts.highWatermark > facts.pendingOffset;
  if (hasRecords && (flushes(facts) || facts.pendingBytes >= facts.config.segmentBytes)) return 'upload';
  return mayRewrite && facts.log.compactedOffset > 0 && facts.origin === undefined ? 'readOrigin' : undefined;
}

/** Whether a small segment is due. */
export function flushes({ pin, pendingOffset, wantsTiers, wallMs, pointer, config }: RoundFacts): boolean {
  if ((pin?.endOffset ?? 0) > pendingOffset) return true;
  return wantsTiers && Math.abs(wallMs - pointer.uploadedAtMs) >= config.uploadIntervalMs;
}

/** The segments that end at or below it leave the archive. */
export function keptOffset({ startOffset, pin }: Pick<RoundFacts, 'startOffset' | 'pin'>): number {
  return Math.min(startOffset, pin?.startOffset ?? Infinity);
}

/** Whether a backup has mostly records that compaction has removed, or consists of tiny segments. */
function isWasteful({ pointer, log, isCompacted, config: { segmentBytes } }: RoundFacts): boolean {
  if (isCompacted && pointer.bytes > 2 * (log.sizeBytes + segmentBytes)) return true;
  return pointer.segments > tinySegmentsMax && pointer.bytes / pointer.segments < segmentBytes / 256;
}

/**
 * Whether to rewrite a backup because compaction has removed values from the log. Each backup point refers to all segments, so these values
 * would otherwise stay in the bucket for ever. That happens at most once in `backup.retention.ms`, and only after a point has used the
 * archive. Otherwise no point would ever complete if the retention is shorter than the upload.
 */
function mustForget({ origin, log, newestPointMs, expiryMs, config }: RoundFacts): boolean {
  if (origin === undefined || newestPointMs <= origin.uploadedAtMs) return false;
  const isOutdated =
    log.compactedOffset > origin.compactedOffset || log.removedTombstonesEnd > origin.removedTombstonesEnd;
  return isOutdated && expiryMs - origin.uploadedAtMs >= config.backupRetentionMs;
}
