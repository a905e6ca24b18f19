/**
 * Decides what the leader of a mirror partition stores in the metadata for the next leader. That happens at rare events, such as an
 * election in the source, and never for each batch.
 *
 * A checkpoint has the source's last leader epoch, the last time at which the copy was complete, and the number of skipped offsets. A
 * *skip* is a jump over records that the source deleted before they were copied.
 *
 * INV-MIRROR-3: a skip, and a new source epoch of a compacted partition, are in the checkpoint before their batches are in the log.
 */
import { assert } from '@ottla/base';
import type { MirrorCheckpoint } from '@ottla/metadata-core';
import { checkpointsPerRetention, compactedLagMsMin } from '../limits.ts';
import type { Append, Position } from './position.ts';

export interface CheckpointFacts {
  readonly stored: MirrorCheckpoint | undefined;
  readonly isCompacted: boolean;
  readonly deleteRetentionMs: number;
  readonly startOffset: number;
  readonly highWatermark: number;
  readonly endOffset: number;
  readonly wallMs: number;
}

const blank: MirrorCheckpoint = Object.freeze({
  sourceEpoch: -1,
  sourceEpochOffset: 0,
  completeAtMs: -1,
  completeEndOffset: 0,
  skippedOffsets: 0,
  skippedEndOffset: 0,
});

/** The checkpoint that must be stored before this append from the position `from`; undefined if the stored one covers it. */
export function checkpointBefore(
  facts: CheckpointFacts,
  from: Position,
  { lastEpoch }: Pick<Append, 'lastEpoch'>,
): MirrorCheckpoint | undefined {
  const { stored = blank, startOffset, endOffset, wallMs } = facts;
  assert(startOffset <= endOffset, 'the copy begins before it ends');
  let next = from.kind === 'skipping' ? withSkip(facts, from.sourceStart) : stored;
  // A tracked epoch must stay true if the topic is not compacted for a while.
  if (lastEpoch !== undefined && (facts.isCompacted || stored.sourceEpoch >= 0)) {
    if (lastEpoch.epoch > stored.sourceEpoch)
      next = { ...next, sourceEpoch: lastEpoch.epoch, sourceEpochOffset: lastEpoch.baseOffset };
    // A copy that keeps no earlier record needs no earlier tombstone.
    const beginsAnew = from.kind === 'skipping' || startOffset === endOffset;
    if (stored.completeAtMs < 0 || (beginsAnew && isOutdated(facts, wallMs))) next = completeAt(next, facts, wallMs);
  }
  assert(next.sourceEpoch >= stored.sourceEpoch, 'the stored epoch of the source does not go back');
  assert(next.skippedOffsets >= stored.skippedOffsets, 'no skipped offset is forgotten');
  if (from.kind === 'skipping')
    assert(
      Math.max(endOffset, next.skippedEndOffset) >= from.sourceStart,
      'a skip is stored before its batches (INV-MIRROR-3)',
    );
  return next === stored ? undefined : next;
}

/** The checkpoint that is due for a copy that has all that the source had `lagMs` ago; undefined if none is. No append waits for it. */
export function renewedCheckpoint(facts: CheckpointFacts, lagMs: number): MirrorCheckpoint | undefined {
  const { stored, isCompacted, endOffset, wallMs } = facts;
  // An idle partition needs a time too, after a resume or a change of its policy.
  if (isCompacted && (stored ?? blank).completeAtMs < 0) return completeAt(stored ?? blank, facts, wallMs);
  // The copy of an empty partition has begun, which its log cannot show.
  if (stored === undefined) return endOffset === 0 ? blank : undefined;
  const atMs = wallMs - lagMs;
  return stored.completeAtMs >= 0 && isOutdated(facts, atMs) ? completeAt(stored, facts, atMs) : undefined;
}

/** Whether the source's compaction may have removed tombstones or markers that the copy has not reached. */
export function mayMissTombstones(facts: CheckpointFacts): boolean {
  const { stored = blank, isCompacted, startOffset, endOffset, wallMs } = facts;
  if (!isCompacted || startOffset === endOffset || stored.completeAtMs < 0) return false;
  // After an unclean election or a restore in this cluster, the age of the log is unknown.
  return endOffset < stored.completeEndOffset || wallMs - stored.completeAtMs > lagMsMax(facts);
}

/** The source's epoch of the last copied batch; -1 if it is unknown. */
export function lastSourceEpoch({ stored = blank, endOffset }: CheckpointFacts): number {
  return endOffset > stored.sourceEpochOffset ? stored.sourceEpoch : -1;
}

/** The first offset of that epoch that the source has not deleted; undefined if the epoch is unknown. */
export function lastEpochOffset(facts: CheckpointFacts, sourceStart: number): number | undefined {
  return lastSourceEpoch(facts) < 0 ? undefined : Math.max(sourceStart, facts.stored?.sourceEpochOffset ?? 0);
}

function withSkip({ stored, endOffset }: CheckpointFacts, sourceStart: number): MirrorCheckpoint {
  const before = stored ?? blank;
  const count = sourceStart - Math.max(endOffset, before.skippedEndOffset);
  if (count <= 0) return before;
  // A new mirror begins at the start of its source, and has missed nothing.
  const isNew = stored === undefined && endOffset === 0;
  return { ...before, skippedOffsets: isNew ? 0 : before.skippedOffsets + count, skippedEndOffset: sourceStart };
}

/** Whether the stored `completeAtMs` must be renewed: it is too old, is from a clock that was ahead, or the log has become shorter. */
function isOutdated(facts: CheckpointFacts, atMs: number): boolean {
  const { stored = blank, endOffset, wallMs } = facts;
  const errorMs = Math.max(atMs - stored.completeAtMs, stored.completeAtMs - wallMs);
  return endOffset < stored.completeEndOffset || errorMs > lagMsMax(facts) / checkpointsPerRetention;
}

function completeAt(checkpoint: MirrorCheckpoint, { highWatermark }: CheckpointFacts, atMs: number): MirrorCheckpoint {
  return { ...checkpoint, completeAtMs: Math.floor(atMs), completeEndOffset: highWatermark };
}

function lagMsMax({ deleteRetentionMs }: CheckpointFacts): number {
  return Math.max(deleteRetentionMs, compactedLagMsMin);
}
