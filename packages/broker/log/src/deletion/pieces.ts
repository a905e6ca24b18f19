/** Lets retention delete a part of a segment. A partition with one segment of 1 GiB could otherwise free nothing on a full volume. */
import { countWhile } from '@ottla/base';
import type { SparseIndex } from '../indexes/sparse-index.ts';
import { SEGMENT_PIECES_MAX } from '../limits.ts';
import type { Segment } from '../segments/segment.ts';
import type { LocalSegment } from './facts.ts';

/** Splits a segment into virtual segments ("pieces") at entries of its index. It stays whole if the index is not loaded. */
export function piecesOf(segment: Segment): LocalSegment[] {
  const { index, firstAppendMs, lastAppendMs, hasRecordTimes } = segment;
  if (index === undefined) return [segment];
  const pieces: LocalSegment[] = [];
  let position = 0;
  const endPiece = (endOffset: number, endPosition: number, maxTimestampMs: number): void => {
    const baseOffset = pieces.at(-1)?.endOffset ?? segment.baseOffset;
    // The time index has the running maximum. A piece that does not raise it has only old timestamps, as imported historical records do.
    const isCurrent = maxTimestampMs >= firstAppendMs && maxTimestampMs > (pieces.at(-1)?.maxTimestampMs ?? -1);
    pieces.push({
      baseOffset,
      endOffset,
      sizeBytes: endPosition - position,
      maxTimestampMs,
      // Records with current timestamps arrived at about that time. Imported ones stay as long as the whole segment.
      lastAppendMs: isCurrent ? Math.min(maxTimestampMs, lastAppendMs) : lastAppendMs,
      hasRecordTimes,
    });
    position = endPosition;
  };
  const { offsets, times } = index;
  const step = Math.ceil(offsets.count / SEGMENT_PIECES_MAX);
  for (let entry = step; entry < offsets.count; entry += step)
    endPiece(offsets.key(entry), offsets.position(entry), largestTimeBefore(times, offsets.position(entry)));
  endPiece(segment.endOffset, segment.sizeBytes, segment.maxTimestampMs);
  // The piece in which old timestamps begin may have raised the maximum with its first records. It must stay as long as the old ones.
  return pieces.map((piece, at) =>
    (pieces[at + 1] ?? piece).maxTimestampMs === piece.maxTimestampMs ? { ...piece, lastAppendMs } : piece,
  );
}

/** An entry of the time index has the largest timestamp of all batches before its position. */
function largestTimeBefore(times: SparseIndex, position: number): number {
  const count = countWhile(times.count, (index) => times.position(index) <= position);
  return count === 0 ? -1 : times.key(count - 1);
}
