/**
 * Recovers one segment after the checkpoint. It checks every batch, truncates the file at a torn one, skips damaged
 * ones that had been synced, and syncs the file.
 */
import type { FileHandle } from '@ottla/base';
import {
  type BatchRules,
  batchBaseOffset,
  batchEndOffset,
  batchHeaderBytes,
  batchMagic,
  batchMagic2,
  batchSizeBytes,
  storedBatchRules,
  validateBatch,
} from '@ottla/record-batch';
import type { SegmentName } from '../files/paths.ts';
import { GROUP_BYTES_MAX, RELATIVE_OFFSET_MAX, SCAN_CHUNK_BYTES, STORED_BATCH_BYTES_MAX } from '../limits.ts';
import type { LogCore } from '../log-core.ts';
import { largestTimestamp } from '../segments/batch-facts.ts';
import { type ScannedBatch, scanBatches } from '../segments/batch-scan.ts';
import type { Segment } from '../segments/segment.ts';
import type { FlushPolicy } from '../settings.ts';
import { noteLostRecords, noteUnreadable } from './recovery-damage.ts';

/**
 * `syncAnew` and the replay of the journal extend a file by one byte for a moment. Each crash in that moment leaves the
 * byte. In a completed segment, such bytes are neither damage nor a reason to remove the later segments.
 */
const strayBytesMax = 8;

/** What is known about the file. */
export interface SegmentTail {
  readonly sizeBytes: number;
  readonly laterSegments: readonly SegmentName[];
  readonly flushPolicy: FlushPolicy;
  /** Whether a clean shutdown found a file of this size synced. */
  readonly wasSynced: boolean;
}

/**
 * Checks a segment from its synced position to the end of the file. Returns true if the file was truncated; all later
 * segments are then invalid. The file is closed afterwards, because most logs receive no writes soon.
 */
export async function recoverSegment(core: LogCore, segment: Segment, tail: SegmentTail): Promise<boolean> {
  const file = await core.shared.ports.files.open(core.pathOf(segment), 'write');
  try {
    return await recoverFrom(core, segment, { file, tail });
  } finally {
    await file.close();
  }
}

/** Scans the batches. At an invalid one, it skips the damage if those bytes had been synced, and otherwise truncates the file. */
async function recoverFrom(
  core: LogCore,
  segment: Segment,
  { file, tail }: { readonly file: FileHandle; readonly tail: SegmentTail },
): Promise<boolean> {
  const { sizeBytes } = tail;
  const startPosition = segment.sizeBytes;
  let position = startPosition;
  let damagedAt: number | undefined;
  while (position < sizeBytes) {
    const end = await scanBatches(file, { from: position, to: sizeBytes }, checkAndNote(core, segment));
    // Only now is an offset after the damage known.
    if (damagedAt !== undefined) noteUnreadable(core, segment, invalidAt(damagedAt));
    position = end.position;
    if (end.reason === 'end') break;
    if (tail.laterSegments.length > 0 && sizeBytes - position <= strayBytesMax) break;
    const resume = await findSynced(core, segment, { file, position, tail });
    if (resume === undefined) {
      await cutTorn(core, segment, { file, position, sizeBytes });
      await syncAnew(core, file, { from: startPosition, to: position, flushPolicy: tail.flushPolicy });
      segment.settle(position, segment.endOffset);
      return true;
    }
    reportDamage(core, segment, { position, resume });
    if (resume === sizeBytes) noteLostRecords(core, segment, segment.endOffset, invalidAt(position));
    damagedAt = position;
    position = resume;
    segment.hasGaps = true;
  }
  await syncAnew(core, file, { from: startPosition, to: position, flushPolicy: tail.flushPolicy });
  segment.settle(position, segment.endOffset);
  return false;
}

function invalidAt(position: number): string {
  return `position ${position}: there is no valid batch`;
}

interface Unsynced {
  readonly from: number;
  readonly to: number;
  readonly flushPolicy: FlushPolicy;
}

/**
 * Makes the recovered bytes durable. A sync alone is not sufficient. If a sync failed before the restart, the operating
 * system may keep the bytes in its page cache, treat them as clean, and never write them. So all bytes that may be
 * affected are written again unchanged, and the file size is set again. These are the last `unsyncedBytesMax`, or with
 * policy `os` everything after the checkpoint.
 */
async function syncAnew(core: LogCore, file: FileHandle, what: Unsynced): Promise<void> {
  const { to, flushPolicy } = what;
  const unsyncedBytes = flushPolicy === 'os' ? to : unsyncedBytesMax(core);
  const chunk = new Uint8Array(Math.min(SCAN_CHUNK_BYTES, to));
  for (let from = Math.max(what.from, to - unsyncedBytes); from < to; from += chunk.length) {
    const part = chunk.subarray(0, Math.min(chunk.length, to - from));
    await file.write([part.subarray(0, await file.read(part, from))], from);
  }
  await file.truncate(to + 1);
  await file.truncate(to);
  await file.sync();
}

/** Accepts valid batches with successive offsets, and adds them to the segment and its index. */
function checkAndNote(core: LogCore, segment: Segment): (batch: ScannedBatch) => boolean {
  const rules = storedBatchRules(core.shared.ports.crc32c);
  const nowMs = core.shared.ports.clock.wallMs();
  return ({ bytes, at, position, sizeBytes }) => {
    const baseOffset = batchBaseOffset(bytes, at);
    const mayHaveGaps = segment.hasGaps || core.settings.compacted || core.marks.gapsAreNoted;
    const isNext = baseOffset === segment.endOffset || (mayHaveGaps && baseOffset > segment.endOffset);
    if (!isNext || validateBatch(bytes, at, at + sizeBytes, rules) !== undefined) return false;
    segment.hasGaps ||= baseOffset > segment.endOffset;
    const maxTimestampMs = largestTimestamp(bytes, at);
    segment.index?.note({ baseOffset, position, sizeBytes, maxTimestampMs }, core.settings.indexIntervalBytes);
    segment.maxTimestampMs = Math.max(segment.maxTimestampMs, maxTimestampMs);
    segment.noteAppended(position + sizeBytes, batchEndOffset(bytes, at), nowMs);
    return true;
  };
}

interface Break {
  readonly file: FileHandle;
  readonly position: number;
  readonly tail: SegmentTail;
}

/**
 * The position of the next valid batch if the damage is in bytes that had been synced; otherwise undefined. With policy
 * `os`, nothing after the checkpoint is known to be synced, unless a clean shutdown came later.
 */
async function findSynced(core: LogCore, segment: Segment, at: Break): Promise<number | undefined> {
  const { wasSynced, flushPolicy } = at.tail;
  if (flushPolicy === 'os' && !wasSynced) return undefined;
  const next = await findBatch(core, segment, at);
  if (wasSynced) return next ?? at.tail.sizeBytes;
  const last = next === undefined ? undefined : await findLast(core, segment, { ...at, position: next });
  const isSynced =
    (last ?? 0) > at.position + unsyncedBytesMax(core) || (await hasLaterBatch(core, at.tail.laterSegments));
  if (!isSynced) return undefined;
  return next ?? at.tail.sizeBytes;
}

/**
 * The maximum number of bytes that policy `group` leaves unsynced. A group is the appends that are written and synced together. One can be
 * in its sync while the next is written (INV-PLOG-2).
 */
function unsyncedBytesMax(core: LogCore): number {
  return 2 * Math.max(GROUP_BYTES_MAX, core.settings.maxMessageBytes);
}

/**
 * The end of the complete batches from a position on, that is, how far the file was written. Only the order of their
 * offsets is checked.
 */
async function findLast(core: LogCore, segment: Segment, at: Break): Promise<number> {
  const range = { from: at.position, to: at.tail.sizeBytes };
  const rules = storedBatchRules(core.shared.ports.crc32c);
  let end = at.position;
  await scanBatches(at.file, range, (batch) => {
    if (batchBaseOffset(batch.bytes, batch.at) < segment.endOffset) return false;
    if (validateBatch(batch.bytes, batch.at, batch.at + batch.sizeBytes, rules) === undefined)
      end = batch.position + batch.sizeBytes;
    return true;
  });
  return end;
}

/**
 * Whether a later segment begins with a valid batch. Such a segment was only written after this one had been synced.
 */
async function hasLaterBatch(core: LogCore, segments: readonly SegmentName[]): Promise<boolean> {
  for (const segment of segments) if (await startsWithValidBatch(core, segment)) return true;
  return false;
}

async function startsWithValidBatch(core: LogCore, segment: SegmentName): Promise<boolean> {
  const rules = storedBatchRules(core.shared.ports.crc32c);
  const path = core.pathOf(segment);
  const range = { from: 0, to: (await core.shared.ports.files.stat(path))?.size ?? 0 };
  const found: boolean[] = [];
  await core.shared.filePool.use(path, (file) =>
    scanBatches(file, range, ({ bytes, at, sizeBytes }) => {
      const isValid = validateBatch(bytes, at, at + sizeBytes, rules) === undefined;
      found.push(isValid && batchBaseOffset(bytes, at) >= segment.baseOffset);
      return false;
    }),
  );
  return found.includes(true);
}

/** Searches byte by byte for a valid batch with a later offset. This happens only after damage. */
async function findBatch(core: LogCore, segment: Segment, at: Break): Promise<number | undefined> {
  const rules = storedBatchRules(core.shared.ports.crc32c);
  for (let from = at.position + 1; from + batchHeaderBytes <= at.tail.sizeBytes;) {
    const chunk = new Uint8Array(Math.min(SCAN_CHUNK_BYTES, at.tail.sizeBytes - from));
    const got = await at.file.read(chunk, from);
    if (got < batchHeaderBytes) return undefined;
    for (let candidate = 0; candidate + batchHeaderBytes <= got; candidate += 1) {
      if (
        !resemblesBatch(chunk, candidate, { least: segment.endOffset, bytesLeft: at.tail.sizeBytes - from - candidate })
      )
        continue;
      if (await isValidBatchAt(at.file, from + candidate, { size: batchSizeBytes(chunk, candidate), rules }))
        return from + candidate;
    }
    from += got - batchHeaderBytes + 1;
  }
  return undefined;
}

function resemblesBatch(
  bytes: Uint8Array,
  at: number,
  bounds: { readonly least: number; readonly bytesLeft: number },
): boolean {
  if (batchMagic(bytes, at) !== batchMagic2) return false;
  const size = batchSizeBytes(bytes, at);
  if (size < batchHeaderBytes || size > bounds.bytesLeft || size > STORED_BATCH_BYTES_MAX) return false;
  const baseOffset = batchBaseOffset(bytes, at);
  return baseOffset >= bounds.least && baseOffset - bounds.least <= RELATIVE_OFFSET_MAX;
}

async function isValidBatchAt(
  file: FileHandle,
  position: number,
  what: { readonly size: number; readonly rules: BatchRules },
): Promise<boolean> {
  const bytes = new Uint8Array(what.size);
  if ((await file.read(bytes, position)) < what.size) return false;
  return validateBatch(bytes, 0, what.size, what.rules) === undefined;
}

async function cutTorn(
  core: LogCore,
  segment: Segment,
  at: { readonly file: FileHandle; readonly position: number; readonly sizeBytes: number },
): Promise<void> {
  core.shared.ports.logger.warn('log.torn_tail_cut', {
    topicId: core.location.topicId,
    partition: core.location.partition,
    segment: segment.baseOffset,
    endOffset: segment.endOffset,
    position: at.position,
    bytes: at.sizeBytes - at.position,
  });
  await at.file.truncate(at.position);
}

function reportDamage(
  core: LogCore,
  segment: Segment,
  at: { readonly position: number; readonly resume: number },
): void {
  core.shared.ports.logger.error('log.damaged_behind_checkpoint', {
    topicId: core.location.topicId,
    partition: core.location.partition,
    segment: segment.baseOffset,
    offset: segment.endOffset,
    position: at.position,
    bytes: at.resume - at.position,
  });
}
