/** Decides what a leader of a closed site does with its log. Every removal of records by this package has its rule here. */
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
  /** Whether the records from the end of the cut on are set aside. That comes first. */
  readonly setsAside: boolean;
  /** `drop`: the log stays as it is, and its partition is removed at the end of the phase. */
  readonly removal: 'none' | 'truncate' | 'drop';
}

export interface NewStart {
  readonly offset: number;
  /** Whether the newest complete point has records below `offset`. The topic must then be marked as incomplete first (INV-STANDBY-4). */
  readonly breaksPoint: boolean;
}

/** For a promotion, a return, or either end of a drill. */
export function decideCutBack(site: StandbyState, cut: SiteCut, log: LogFacts): CutBack {
  const { phase } = site;
  assert(phase !== 'primary' && phase !== 'drill', 'a site that is open to clients cuts no log back');
  // A record in the epoch of this phase ends a former client, and was written after the truncation.
  if (log.endOffset <= cut.endOffset || log.lastEpoch >= site.leaderEpoch) return { setsAside: false, removal: 'none' };
  // Tiered records cannot be truncated. A returning site may have the only copy of them, and can set aside only those on its disk.
  const isDropped =
    log.uploadedEndOffset !== undefined &&
    rangeOf(site, cut) === undefined &&
    (phase !== 'returning' || log.localStartOffset === log.startOffset);
  // Before a drill, the primary still has these records. After a drill, they are its writes.
  return { setsAside: phase === 'promoting' || phase === 'returning', removal: isDropped ? 'drop' : 'truncate' };
}

/**
 * The start that a log gets now, or undefined if it stays. It is the start in the newest complete point. On a full volume it is the start in
 * the next point, because that point cannot be completed without the space.
 */
export function decideStart(
  site: StandbyState,
  cut: SiteCut,
  log: LogFacts,
  freesSpace: boolean,
): NewStart | undefined {
  assert(!freesSpace || site.phase === 'following', 'only a following site has a next point');
  // The point may be from another history than this log, so its start says nothing about these records.
  if (decodeSyncState(site).kind === 'rewinding') return undefined;
  const range = rangeOf(site, cut) ?? { startOffset: 0, endOffset: 0 };
  const offset = Math.min(Math.max(range.startOffset, freesSpace ? cut.startOffset : 0), log.highWatermark);
  if (offset <= log.startOffset) return undefined;
  const breaksPoint = offset > range.startOffset && range.startOffset < range.endOffset;
  assert(freesSpace || !breaksPoint, 'a standby with space keeps all records of its point');
  return { offset, breaksPoint };
}

/**
 * A former primary may have deleted records after the point that the new one still has. A log cannot grow at its start, so only a whole
 * copy brings them back. That costs no protection while the site has no complete point.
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
