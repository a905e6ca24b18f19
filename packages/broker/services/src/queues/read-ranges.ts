/** Reads the batches of acquired records. */
import { type BufferRef, CodecId, ErrorCode, type Offset, releaseAll } from '@ottla/base';
import type { Partition } from '@ottla/partitions';
import type { AcquiredRange } from '@ottla/queue-core';
import {
  batchBaseOffset,
  batchCodec,
  batchEndOffset,
  batchRecordCount,
  RecordBatchError,
  sliceBatch,
} from '@ottla/record-batch';
import { deliveryReadsMax, queueScanBytesMax } from '../limits.ts';
import type { QueuesContext } from './context.ts';
import { batchesIn } from './scan-log.ts';
import type { ScannedBatches } from './scanned-batches.ts';

export interface RangeBatches {
  readonly batches: Uint8Array[];
  /** The caller releases them. */
  readonly bufferRefs: BufferRef[];
  bytes: number;
  /** The records in the batches. */
  readonly found: AcquiredRange[];
  /** Offsets whose batches compaction has removed. */
  readonly missing: AcquiredRange[];
  /** Records that were not read: beyond the size, below the start of the log, or behind an error. */
  left: AcquiredRange[];
  error: ErrorCode;
}

export interface ReadSize {
  /** The first batch may be larger. */
  readonly bytesMax: number;
  /** An estimate, which keeps reads small. */
  readonly bytesPerOffset: number;
  /** Asked before the log. */
  readonly scanned?: ScannedBatches;
}

/** Reads the batches that contain these ranges, which must be in ascending order. */
export async function readRanges(
  context: QueuesContext,
  { log, records }: Partition,
  ranges: readonly AcquiredRange[],
  { bytesMax, bytesPerOffset, scanned }: ReadSize,
): Promise<RangeBatches> {
  const result: RangeBatches = {
    batches: [],
    bufferRefs: [],
    bytes: 0,
    found: [],
    missing: [],
    left: [...ranges],
    error: ErrorCode.NONE,
  };
  for (
    let reads = 0, first = ranges[0];
    first !== undefined && reads < deliveryReadsMax;
    reads += 1, first = result.left[0]
  ) {
    const startOffset = first.startOffset as Offset;
    const nearOffset = startOffset + queueScanBytesMax / bytesPerOffset;
    const { endOffset } = result.left.findLast((range) => range.startOffset <= nearOffset) ?? first;
    const wantedBytes = Math.min(bytesMax, Math.ceil(1.1 * (endOffset - startOffset) * bytesPerOffset));
    const read = await (scanned ?? records).read({
      startOffset,
      endOffsetMax: log.writtenEndOffset,
      bytesMax: wantedBytes,
      minOneBatch: true,
      readAhead: false,
    });
    if (read.kind === 'damaged') result.error = read.errorCode as ErrorCode;
    if (read.kind !== 'batches') break;
    const taken = takeBatches(context, result, batchesIn(read.chunks), bytesMax);
    if (taken.usesViews) result.bufferRefs.push(...read.bufferRefs);
    else releaseAll(read.bufferRefs);
    if (taken.isFull || read.nextOffset <= startOffset) break;
    result.missing.push(...cutBelow(result.left, read.nextOffset));
  }
  return result;
}

/** Adds the batches that cover wanted ranges to `result`, up to `bytesMax`. `usesViews`: a batch was added without a copy. */
function takeBatches(
  context: QueuesContext,
  result: RangeBatches,
  batches: readonly Uint8Array[],
  bytesMax: number,
): { readonly isFull: boolean; readonly usesViews: boolean } {
  let usesViews = false;
  for (const batch of batches) {
    result.missing.push(...cutBelow(result.left, batchBaseOffset(batch, 0)));
    const inside = cutBelow(result.left, batchEndOffset(batch, 0));
    if (inside.length === 0) continue;
    const sent = sliceIfWorthwhile(context, batch, inside);
    if (result.bytes > 0 && result.bytes + sent.length > bytesMax) {
      result.left = [...inside, ...result.left];
      return { isFull: true, usesViews };
    }
    usesViews ||= sent === batch;
    result.batches.push(sent);
    result.bytes += sent.length;
    for (const range of inside) addRange(result.found, range);
  }
  return { isFull: false, usesViews };
}

/** Cuts an uncompressed batch down to the ranges if they cover at most half of it. Any other batch is sent as it is. */
function sliceIfWorthwhile({ crc32c }: QueuesContext, batch: Uint8Array, ranges: readonly AcquiredRange[]): Uint8Array {
  if (batchCodec(batch, 0) !== CodecId.none || 2 * countOf(ranges) > batchRecordCount(batch, 0)) return batch;
  try {
    return sliceBatch(batch, 0, ranges, crc32c);
  } catch (error) {
    if (error instanceof RecordBatchError) return batch;
    throw error;
  }
}

/** Removes and returns the parts of the ranges below the offset. */
function cutBelow(ranges: AcquiredRange[], offset: number): AcquiredRange[] {
  const count = ranges.findIndex(({ endOffset }) => endOffset > offset);
  const below = ranges.splice(0, count < 0 ? ranges.length : count);
  const [split] = ranges;
  if (split === undefined || split.startOffset >= offset) return below;
  ranges[0] = { ...split, startOffset: offset };
  return [...below, { ...split, endOffset: offset }];
}

function addRange(ranges: AcquiredRange[], range: AcquiredRange): void {
  const last = ranges.at(-1);
  if (
    last?.endOffset !== range.startOffset ||
    last.deliveries !== range.deliveries ||
    last.isReserved !== range.isReserved
  )
    ranges.push(range);
  else ranges[ranges.length - 1] = { ...last, endOffset: range.endOffset };
}

export function countOf(ranges: readonly AcquiredRange[]): number {
  return ranges.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0);
}
