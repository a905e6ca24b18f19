/** Measures segments against a limit of age and one of size, for `decideStarts`. The oldest segment that stays keeps all later ones. */
import type { DeletionFacts, LocalSegment, StoredSegment } from './facts.ts';

/** -1: no limit. */
interface Limits {
  readonly retentionMs: number;
  readonly retentionBytes: number;
}

export interface Expired {
  /** The end of the last segment that exceeds a limit; 0 if none does. */
  readonly endOffset: number;
  /** The limit that this segment exceeds. */
  readonly limit: 'age' | 'size';
  /** See `Starts.unread`. */
  readonly unread?: LocalSegment;
}

const nothing: Expired = { endOffset: 0, limit: 'age' };

/** Finds the expired local files. With `hasCopies` the bucket keeps the records, so a wrong timestamp in a header does no harm. */
export function expiredFiles(
  facts: DeletionFacts,
  { retentionMs, retentionBytes }: Limits,
  { keptOffset, hasCopies = false }: { readonly keptOffset: number; readonly hasCopies?: boolean },
): Expired {
  const { segments } = facts;
  const endOffsetMax = Math.min(keptOffset, facts.highWatermark, facts.durableEnd);
  let excessBytes = retentionBytes < 0 ? -1 : sizeFrom(segments, 0) - retentionBytes;
  let expired = nothing;
  for (const segment of segments) {
    const { endOffset, sizeBytes } = segment;
    if (sizeBytes === 0 || endOffset > endOffsetMax) break;
    excessBytes -= sizeBytes;
    const hasTimes = hasCopies || segment.hasRecordTimes || segment.baseOffset >= facts.recordTimesFrom;
    const isOld = isTooOld(facts, segment, segments, { retentionMs, hasCopies });
    if (hasTimes && isOld) expired = { endOffset, limit: 'age' };
    else if (excessBytes >= 0 && segment !== segments.at(-1)) expired = { endOffset, limit: 'size' };
    else return isOld ? { ...expired, unread: segment } : expired;
  }
  return expired;
}

/** Finds the expired segments in the bucket. The size of a tiered partition is that of its archive, and of the files above it. */
export function expiredInBucket(facts: DeletionFacts, startOffset: number, keptOffset: number): Expired {
  const { manifest, config } = facts;
  if (manifest === undefined) return nothing;
  const totalBytes = manifest.sizeBytes + sizeFrom(facts.segments, manifest.endOffset);
  let excessBytes = config.retentionBytes < 0 ? -1 : totalBytes - config.retentionBytes;
  let expired = nothing;
  for (const segment of manifest.segments) {
    const { endOffset } = segment;
    excessBytes -= segment.sizeBytes;
    if (endOffset <= startOffset) continue;
    if (endOffset > Math.min(keptOffset, facts.highWatermark)) break;
    if (isTooOld(facts, segment, manifest.segments, config)) expired = { endOffset, limit: 'age' };
    else if (excessBytes >= 0) expired = { endOffset, limit: 'size' };
    else break;
  }
  return expired;
}

/**
 * Whether the age of a segment exceeds the limit. The age counts from the largest timestamp, or from the last append if that timestamp is
 * unknown or in the future. The segment also stays for the whole retention after its last append: an import of last year's records into a
 * topic with seven days keeps them for seven days. An append time far in the future is from a wrong clock and keeps nothing.
 */
function isTooOld(
  { nowMs, config }: DeletionFacts,
  segment: StoredSegment,
  all: readonly StoredSegment[],
  { retentionMs, hasCopies = false }: { readonly retentionMs: number; readonly hasCopies?: boolean },
): boolean {
  if (retentionMs < 0 || nowMs === -Infinity) return false;
  const { maxTimestampMs, lastAppendMs } = segment;
  const sinceMs = maxTimestampMs >= 0 && maxTimestampMs <= nowMs ? maxTimestampMs : writtenByMs(segment, all, nowMs);
  if (nowMs - sinceMs <= retentionMs) return false;
  const briefMs = Math.min(config.retentionCheckIntervalMs, retentionMs);
  // Files whose records the bucket has stay only until current consumers have read them.
  const keptMs = hasCopies ? briefMs : retentionMs;
  return nowMs - lastAppendMs >= keptMs || lastAppendMs - nowMs >= briefMs;
}

/**
 * A time at which the segment had all its records. One that was stamped by a clock 30 days ahead would keep itself and all later segments
 * for 30 days more, so it takes the first time after it that is not in the future.
 */
function writtenByMs(segment: StoredSegment, all: readonly StoredSegment[], nowMs: number): number {
  if (segment.lastAppendMs <= nowMs) return segment.lastAppendMs;
  const later = all.find(
    ({ endOffset, lastAppendMs }) => endOffset > segment.endOffset && lastAppendMs >= 0 && lastAppendMs <= nowMs,
  );
  return (later ?? segment).lastAppendMs;
}

/** The bytes of the files that begin at or above an offset. */
function sizeFrom(segments: readonly LocalSegment[], offset: number): number {
  let bytes = 0;
  for (const { baseOffset, sizeBytes } of segments) if (baseOffset >= offset) bytes += sizeBytes;
  return bytes;
}
