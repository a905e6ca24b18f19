/**
 * Decides what the leader of a mirror partition fetches, and which batches of a response continue its log.
 *
 *     comparing ── the source has our last batch ──▶ following ◀──▶ skipping
 *
 * The log has our leader epochs, not those of the source. So a new leader fetches its own last batch again. If the two are equal, it
 * learns the source's epoch there, and from then on the source checks each fetch for a truncation (KIP-320). If compaction has changed
 * or removed that batch, the epoch comes from the checkpoint.
 *
 * A new replica of the source learns its epochs from the batches that it copies. So it does not know an epoch whose batches were all
 * compacted away, and reports a divergence. The copy then probes whether the source has other batches at their offsets.
 * With a gap from offset 5 to 9 between two epochs, a new replica of Kafka ends the first epoch at 9, and one of Ottla at 5. For a copy that
 * ends at 7, the latter resembles an unclean election whose records were compacted. So it counts as one if the topic allows them.
 *
 * INV-MIRROR-1: each record of a mirror topic has the offset that it has in the source.
 */
import { assert } from '@ottla/base';
import { resetProducerId } from '@ottla/log';
import {
  BatchField,
  batchBaseOffset,
  batchBaseSequence,
  batchCrc,
  batchEndOffset,
  batchHasDeleteHorizon,
  batchIsControl,
  batchLastOffsetDelta,
  batchLeaderEpoch,
  batchMagic,
  batchMagic2,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  batchSizeBytes,
  forEachBatch,
} from '@ottla/record-batch';

/** `sourceEpoch` is that of the last copied batch; -1 if it is unknown. */
export type Position =
  | { readonly kind: 'comparing'; readonly lastHeader: Uint8Array; readonly sourceEpoch: number }
  | { readonly kind: 'following'; readonly sourceEpoch: number }
  /** The source must have no batch from `offset` to the end of the copy. */
  | { readonly kind: 'probing'; readonly sourceEpoch: number; readonly offset: number }
  /** The source has deleted the records between the end of the copy and `sourceStart`. */
  | { readonly kind: 'skipping'; readonly sourceStart: number };

export interface CopyFacts {
  readonly position: Position;
  /** The end of the local log. */
  readonly endOffset: number;
  /** For a compacted partition: where the last epoch of the source begins in the copy, but not before the start of the source. */
  readonly lastEpochOffset?: number | undefined;
  /** Whether the source is an Ottla, and the topic allows no unclean elections. */
  readonly mayEndEpochEarly?: boolean;
  readonly hasOpenTransactions: boolean;
  /** Whether a replica may still have records of those open transactions. A producer reset would make them appear committed. */
  readonly hasUndecidedRecords: boolean;
  /** Whether the copy is so far behind that the source's compaction may have removed tombstones or markers ahead of it. */
  readonly mayMissTombstones: boolean;
}

/** The part of a response about one partition, without an error code. */
export interface Fetched {
  /** The last batch may be incomplete. */
  readonly records: Uint8Array;
  readonly highWatermark: number;
  /** Where the epoch of the request ends in the source, if the request is beyond that; otherwise -1. */
  readonly divergingOffset: number;
}

export type StopCause = 'diverged' | 'oldFormat' | 'tombstones';

/** First a reset of the producers at `resetOffset`, if that is set, and then the batches, which may be none. */
export interface Append {
  readonly kind: 'append';
  readonly resetOffset?: number;
  readonly batches: Uint8Array;
  /** The source's epoch of the last accepted batch, with the first offset of that epoch in the response. */
  readonly lastEpoch?: { readonly baseOffset: number; readonly epoch: number };
  readonly position: Position;
}

export type Decision =
  | Append
  /** The next batch resets the producers, because the source is a mirror that has skipped records. Our undecided records must go first. */
  | { readonly kind: 'resetIsEarly' }
  /** The response had no room for this partition. */
  | { readonly kind: 'repeat' }
  /** The source may only have a new leader that does not know its high watermark yet. */
  | { readonly kind: 'sourceIsShorter' }
  | { readonly kind: 'stop'; readonly cause: StopCause; readonly offset: number };

export function fetchOffsetOf(position: Position, endOffset: number): number {
  if (position.kind === 'skipping') return position.sourceStart;
  if (position.kind === 'probing') return position.offset;
  return position.kind === 'comparing' ? endOffset - 1 : endOffset;
}

/** Decides what to do with one partition's fetch response: append its batches, change the position, fetch again, or stop the copy. */
export function decideFetched(facts: CopyFacts, { records, highWatermark, divergingOffset }: Fetched): Decision {
  const { position, endOffset } = facts;
  assertPosition(position, endOffset);
  if (divergingOffset >= 0) return afterDivergence(facts, divergingOffset);
  if (records.length > BatchField.magic && batchMagic(records, 0) < batchMagic2)
    return { kind: 'stop', cause: 'oldFormat', offset: batchBaseOffset(records, 0) };
  const { bytes, lastEpochAt, hasGaps } = scan(records, endOffset);
  if (bytes === 0) return withoutBatches(facts, highWatermark);
  const baseOffset = batchBaseOffset(records, 0);
  const overlaps = baseOffset < endOffset;
  if (position.kind === 'probing' && batchLeaderEpoch(records, 0) === position.sourceEpoch)
    // Another replica leads now, which has that epoch.
    return { kind: 'append', batches: noBatches, position: { kind: 'following', sourceEpoch: position.sourceEpoch } };
  if (contradicts(position, records, overlaps)) return { kind: 'stop', cause: 'diverged', offset: baseOffset };
  if (position.kind === 'comparing' && position.sourceEpoch >= 0) {
    const { lastHeader, sourceEpoch } = position;
    const isConfirmed = overlaps && batchCrc(lastHeader, 0) === batchCrc(records, 0);
    if (!isConfirmed) return { kind: 'append', batches: noBatches, position: { kind: 'following', sourceEpoch } };
  }
  if (!overlaps && isReset(records, 0) && facts.hasUndecidedRecords) return { kind: 'resetIsEarly' };
  if (hasGaps && facts.mayMissTombstones && position.kind !== 'skipping')
    return { kind: 'stop', cause: 'tombstones', offset: endOffset };
  const batches = records.subarray(overlaps ? batchSizeBytes(records, 0) : 0, bytes);
  const lastEpoch = {
    baseOffset: batchBaseOffset(records, lastEpochAt),
    epoch: batchLeaderEpoch(records, lastEpochAt),
  };
  const append: Append = {
    kind: 'append',
    batches,
    lastEpoch,
    position: { kind: 'following', sourceEpoch: lastEpoch.epoch },
  };
  // The deleted batches may have had the markers of our open transactions, which would then block `read_committed` for ever.
  if (position.kind === 'skipping' && facts.hasOpenTransactions && baseOffset > endOffset)
    return { ...append, resetOffset: Math.min(position.sourceStart, baseOffset) - 1 };
  return append;
}

/** The position after the source has refused an offset. Undefined if deletion does not explain that, so the source has lost its end. */
export function positionAtStart(endOffset: number, sourceStart: number): Position | undefined {
  if (sourceStart > endOffset) return { kind: 'skipping', sourceStart };
  return sourceStart === endOffset ? { kind: 'following', sourceEpoch: -1 } : undefined;
}

/** The log start offset for the copy: that of the source, but at most the high watermark. It may lie inside a batch. */
export function startToFollow(sourceStart: number, highWatermark: number): number {
  return Math.min(sourceStart, highWatermark);
}

function afterDivergence(
  { position, endOffset, lastEpochOffset, mayEndEpochEarly = false }: CopyFacts,
  divergingOffset: number,
): Decision {
  const endsEarly = divergingOffset < endOffset;
  if (position.kind !== 'following' || lastEpochOffset === undefined || (endsEarly && !mayEndEpochEarly))
    return { kind: 'stop', cause: 'diverged', offset: divergingOffset };
  const offset = endsEarly ? divergingOffset : Math.min(lastEpochOffset, endOffset);
  return { kind: 'append', batches: noBatches, position: { ...position, kind: 'probing', offset } };
}

/** Whether the first batch of a response shows that the source has another history than the copy. */
function contradicts(position: Position, records: Uint8Array, overlaps: boolean): boolean {
  if (position.kind === 'probing' && batchLeaderEpoch(records, 0) < position.sourceEpoch) return true;
  return overlaps && !(position.kind === 'comparing' && isSameBatch(position.lastHeader, records));
}

function assertPosition(position: Position, endOffset: number): void {
  if (position.kind === 'skipping') assert(position.sourceStart > endOffset, 'a skip leads beyond the end of the copy');
  if (position.kind === 'comparing')
    assert(batchBaseOffset(position.lastHeader, 0) < endOffset, 'the compared batch is in the copy');
}

const noBatches = new Uint8Array(0);

function withoutBatches({ position, endOffset }: CopyFacts, highWatermark: number): Decision {
  if (highWatermark < endOffset) return { kind: 'sourceIsShorter' };
  if (position.kind === 'following') return { kind: 'append', batches: noBatches, position };
  if (position.kind !== 'skipping' || highWatermark !== position.sourceStart) return { kind: 'repeat' };
  // The source has no records and ends at 500. Only a batch moves the end of all replicas, so a marker takes offset 499, and is deleted.
  const resetOffset = position.sourceStart - 1;
  return { kind: 'append', resetOffset, batches: noBatches, position: { kind: 'following', sourceEpoch: -1 } };
}

/** Scans the complete batches. It stops before a producer reset, which can be judged only after the batches before it are appended. */
function scan(records: Uint8Array, endOffset: number): { bytes: number; lastEpochAt: number; hasGaps: boolean } {
  const found = { bytes: 0, lastEpochAt: 0, hasGaps: false };
  let expected = endOffset;
  forEachBatch(records, (at, size) => {
    if (batchMagic(records, at) < batchMagic2 || (at > 0 && isReset(records, at))) return false;
    const baseOffset = batchBaseOffset(records, at);
    found.bytes = at + size;
    if (batchLeaderEpoch(records, at) !== batchLeaderEpoch(records, found.lastEpochAt)) found.lastEpochAt = at;
    found.hasGaps ||= baseOffset > expected || (baseOffset === expected && lacksRecords(records, at));
    expected = batchEndOffset(records, at);
    return true;
  });
  return found;
}

function isReset(bytes: Uint8Array, at: number): boolean {
  return batchIsControl(bytes, at) && batchProducerId(bytes, at) === resetProducerId;
}

/** Compaction on either side changes the records and the CRC of a batch, but not these fields. */
const keptFields = [
  batchBaseOffset,
  batchEndOffset,
  batchProducerId,
  batchProducerEpoch,
  batchBaseSequence,
  batchIsControl,
];

function isSameBatch(one: Uint8Array, other: Uint8Array): boolean {
  if (keptFields.some((field) => field(one, 0) !== field(other, 0))) return false;
  const wasCompacted = [one, other].some((batch) => lacksRecords(batch, 0) || batchHasDeleteHorizon(batch, 0));
  return wasCompacted || batchCrc(one, 0) === batchCrc(other, 0);
}

function lacksRecords(bytes: Uint8Array, at: number): boolean {
  return batchRecordCount(bytes, at) <= batchLastOffsetDelta(bytes, at);
}
