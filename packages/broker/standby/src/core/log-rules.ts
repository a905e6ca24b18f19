/**
 * Decides which records the leader of a partition removes on a site that is closed to clients, such as a standby. Every removal of records
 * by this package has its rule here.
 *
 * A standby has one complete recovery point, and copies the next. A point has a range of offsets in each partition, called a cut. Suppose the
 * complete point has the offsets 10 to 99, the next one 60 to 199, and the log has reached 150:
 *
 * - The log keeps 10 to 59 until the next point is complete, because a promotion would use the complete one (`decideStart`).
 * - A promotion truncates the log at 100, because other partitions may lack the records that belong with 100 to 149 (`decideCutBack`). It
 *   first sets them aside, which means that it saves them in a file.
 */
import { assert, type TopicId } from '@ottla/base';
import type { StandbyState } from '@ottla/metadata-core';
import type { SiteCut } from '@ottla/rpc';
import { copiedAgainBytesMax } from '../limits.ts';
import { decodeSyncState } from './sync-state.ts';

export interface LogFacts {
  /** Of all records, including those that are only in the bucket. */
  readonly startOffset: number;
  /** Of the records on the disk. */
  readonly localStartOffset: number;
  readonly highWatermark: number;
  readonly endOffset: number;
  readonly lastEpoch: number;
  readonly sizeBytes: number;
  /** Undefined if the bucket has no tiered records of this log. */
  readonly uploadedEndOffset: number | undefined;
}

export interface CutBack {
  /** Whether the records after the cut are set aside before their removal. */
  readonly setsAside: boolean;
  /** `drop`: the log stays as it is, and its partition is removed at the end of the phase. */
  readonly removal: 'none' | 'truncate' | 'drop';
}

export interface NewStart {
  readonly offset: number;
  /** Whether the newest complete point has records below `offset`. The topic must then be marked as incomplete first (INV-STANDBY-4). */
  readonly breaksPoint: boolean;
}

/** For a promotion, the return of a former primary as the standby, or either end of a drill. `cut` is that of the complete point. */
export function decideCutBack(site: StandbyState, cut: SiteCut, log: LogFacts): CutBack {
  const { phase } = site;
  assert(phase !== 'primary' && phase !== 'drill', 'a site that is open to clients cuts no log back');
  // The step may be repeated. Records in the leader epoch of this phase were written after the truncation, to end the transactions and
  // the group sessions of the other site's clients.
  if (log.endOffset <= cut.endOffset || log.lastEpoch >= site.leaderEpoch) return { setsAside: false, removal: 'none' };
  // Records in the bucket cannot be truncated, so a tiered partition that is newer than the point is dropped whole. A returning site may
  // have the only copy of its records, and can set aside only those on its disk, so it drops the partition only if all are there.
  const isDropped =
    log.uploadedEndOffset !== undefined &&
    rangeOf(site, cut) === undefined &&
    (phase !== 'returning' || log.localStartOffset === log.startOffset);
  // A drill sets nothing aside. At its start the primary still has these records, and at its end they are only test writes.
  return { setsAside: phase === 'promoting' || phase === 'returning', removal: isDropped ? 'drop' : 'truncate' };
}

/**
 * The new start of a log, or undefined if it stays. It is the start in the newest complete point. With `freesSpace`, it is the start of
 * `cut`, which is from the next point: a volume is full, and that point cannot be completed without the space.
 */
export function decideStart(
  site: StandbyState,
  cut: SiteCut,
  log: LogFacts,
  freesSpace: boolean,
): NewStart | undefined {
  assert(!freesSpace || site.phase === 'following', 'only a following site has a next point');
  // The point may be from another history than this log, so its start proves nothing about these records.
  if (decodeSyncState(site).kind === 'rewinding') return undefined;
  const range = rangeOf(site, cut) ?? { startOffset: 0, endOffset: 0 };
  const offset = Math.min(Math.max(range.startOffset, freesSpace ? cut.startOffset : 0), log.highWatermark);
  if (offset <= log.startOffset) return undefined;
  const breaksPoint = offset > range.startOffset && range.startOffset < range.endOffset;
  assert(freesSpace || !breaksPoint, 'a standby with space keeps all records of its point');
  return { offset, breaksPoint };
}

/**
 * Whether a log is emptied and copied anew, because it starts later than the primary's. A former primary may have deleted old records that
 * its successor still has, and a log cannot grow at its start. Emptying it costs no protection while the site has no complete point.
 */
export function isCopiedAgain(site: StandbyState, cut: SiteCut, log: LogFacts): boolean {
  if (log.startOffset <= cut.startOffset) return false;
  if (log.startOffset === log.endOffset) return true;
  return (
    decodeSyncState(site).kind === 'resyncing' &&
    log.endOffset <= cut.endOffset &&
    log.sizeBytes <= copiedAgainBytesMax &&
    log.uploadedEndOffset === undefined
  );
}

/** Whether nothing is left to copy. A log with the same end in another leader epoch has other records, and must still be compared. */
export function endsAtCut(cut: SiteCut, log: LogFacts): boolean {
  return log.endOffset === cut.endOffset && (cut.startOffset === cut.endOffset || log.lastEpoch === cut.lastEpoch);
}

/** The records of this partition in the newest complete point. Undefined if it was created after that point. */
export function rangeOf(
  { ranges }: StandbyState,
  { topicId, partition }: SiteCut,
): { readonly startOffset: number; readonly endOffset: number } | undefined {
  const ofTopic = ranges.get(topicId as TopicId);
  const endOffset = ofTopic?.endOffsets[partition];
  return endOffset === undefined ? undefined : { startOffset: ofTopic?.startOffsets[partition] ?? 0, endOffset };
}
