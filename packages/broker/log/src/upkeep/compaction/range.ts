/**
 * Finds the part of a log that can be compacted. As in Kafka, it ends before the active segment, before the last stable
 * offset, and before the first segment with records newer than `min.compaction.lag.ms`.
 */
import type { LogCore } from '../../log-core.ts';
import type { Segment } from '../../segments/segment.ts';

/** The segments that a compaction reads. */
export interface CompactionRange {
  /** All segments from the start of the log to the end of the range. */
  readonly segments: readonly Segment[];
  /** The first offset that is not compacted. */
  readonly dirtyOffset: number;
  readonly endOffset: number;
  /** The share of uncompacted bytes. */
  readonly dirtyRatio: number;
  /** Whether records have been uncompacted for longer than `max.compaction.lag.ms`. */
  readonly isOverdue: boolean;
}

/** The range below `endOffsetMax`; undefined if there is nothing to compact. */
export function compactionRange(
  core: LogCore,
  nowMs: number,
  endOffsetMax: number = Number.POSITIVE_INFINITY,
): CompactionRange | undefined {
  const { minCompactionLagMs, maxCompactionLagMs } = core.settings;
  const { compactedOffset } = core.marks;
  const { localStart, end } = core.offsets;
  const dirtyOffset = compactedOffset > end ? localStart : Math.max(compactedOffset, localStart);
  const stableOffset = Math.min(stableEnd(core), endOffsetMax);
  const segments: Segment[] = [];
  let cleanBytes = 0;
  let dirtyBytes = 0;
  let isOverdue = false;
  for (const segment of core.segments.all) {
    if (!isClosed(core, segment) || segment.endOffset > stableOffset) break;
    const isDirty = segment.endOffset > dirtyOffset;
    if (isDirty && minCompactionLagMs > 0 && newestOf(segment) > nowMs - minCompactionLagMs) break;
    segments.push(segment);
    if (!isDirty) cleanBytes += segment.sizeBytes;
    else {
      dirtyBytes += segment.sizeBytes;
      // An append time in the future is from a clock that was ahead, and must not delay the compaction until then.
      isOverdue ||= segment.firstAppendMs >= 0 && Math.abs(nowMs - segment.firstAppendMs) > maxCompactionLagMs;
    }
  }
  const last = segments.at(-1);
  if (last === undefined || dirtyBytes === 0) return undefined;
  return {
    segments,
    dirtyOffset,
    endOffset: last.endOffset,
    dirtyRatio: dirtyBytes / (cleanBytes + dirtyBytes),
    isOverdue,
  };
}

/** Below this offset, no transaction is open and no record can disappear. */
function stableEnd({ offsets, producers, settledEnd }: LogCore): number {
  const unstable = producers.firstUnstableOffset(offsets.highWatermark) ?? Number.POSITIVE_INFINITY;
  return Math.min(settledEnd, offsets.durableEnd, Math.max(unstable, offsets.start));
}

/** Whether the segment is complete, synced, and covered by the checkpoint. */
function isClosed(core: LogCore, segment: Segment): boolean {
  return (
    segment !== core.segments.active &&
    segment.baseOffset < core.checkpoint.segment &&
    segment.file === undefined &&
    segment.syncedBytes === segment.sizeBytes
  );
}

function newestOf(segment: Segment): number {
  return segment.maxTimestampMs < 0 ? segment.lastAppendMs : segment.maxTimestampMs;
}

/**
 * Segments that are compacted into one, so that a log does not consist of more and more small segments. Their sizes
 * before the compaction count, because the result may be as large.
 */
export function groupSegments(
  segments: readonly Segment[],
  { segmentBytes, offsetsMax }: { readonly segmentBytes: number; readonly offsetsMax: number },
): Segment[][] {
  const groups: Segment[][] = [];
  let bytes = 0;
  for (const segment of segments) {
    const group = groups.at(-1);
    const offsets = segment.endOffset - (group?.[0]?.baseOffset ?? 0);
    bytes += segment.sizeBytes;
    if (group !== undefined && bytes <= segmentBytes && offsets <= offsetsMax) group.push(segment);
    else {
      groups.push([segment]);
      bytes = segment.sizeBytes;
    }
  }
  return groups;
}
