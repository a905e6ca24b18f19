/**
 * Raises the start of the log: by time, by size, and on request (DeleteRecords). The new start offset is durable before
 * anything is deleted, so it never decreases. Files are renamed first and removed after a delay, because reads may
 * still use them.
 *
 * INV-PLOG-8: the start offset never goes back, and retention never raises it above the high watermark.
 */
import { FileSystemError, messageOf, WorkerError } from '@ottla/base';
import { makeCheckpoint, writePartitionFile } from '../checkpoints/checkpoint.ts';
import { indexOf } from '../checkpoints/load-index.ts';
import { RECORD_TIMES_DELAY_MS } from '../limits.ts';
import type { LogCore } from '../log-core.ts';
import { findRecord, visitBatches } from '../reading/record-scan.ts';
import type { Segment } from '../segments/segment.ts';
import type { LogSettings } from '../settings.ts';
import { makingRoom, renameSegment } from '../writing/deletion.ts';
import type { GroupWriter } from '../writing/group-writer.ts';
import { rollSegment } from '../writing/roll.ts';

/** One run of retention. */
export interface RetentionRun {
  readonly nowMs: number;
  /** Whether the node is shutting down, which must not wait until a whole segment is read. */
  readonly isStopped: () => boolean;
}

/** What retention applies to the files. */
interface Limits extends Pick<LogSettings, 'retentionMs' | 'retentionBytes'> {
  /** No file with this offset or a later one is deleted. */
  readonly keptOffset: number;
  /** Whether the bucket keeps the records, so that a wrong timestamp does no harm. */
  readonly hasCopies: boolean;
}

/** Deletes what exceeds the retention settings. Runs in the log's serial queue. */
export async function retain(core: LogCore, writer: GroupWriter, run: RetentionRun): Promise<void> {
  await readTimesOfDue(core, localLimits(core), run);
  const offset = retainedFrom(core, writer, localLimits(core), run.nowMs);
  if (offset > core.offsets.start) await raiseStart(core, writer, offset);
}

/** See `PartitionLog.expiredEnd`. Runs in the log's serial queue. */
export async function expiredEnd(core: LogCore, writer: GroupWriter): Promise<number> {
  const run = { nowMs: core.shared.ports.clock.wallMs(), isStopped: (): boolean => core.state === 'closed' };
  await readTimesOfDue(core, totalLimits(core), run);
  const isOpen = (core.state === 'open' || core.state === 'noSpace') && !core.rewinding;
  return isOpen ? retainedFrom(core, writer, totalLimits(core), run.nowMs) : core.offsets.start;
}

/** Whether `retain` has something to delete. It checks only the oldest segment and changes nothing. */
export function isRetentionDue(core: LogCore, nowMs: number): boolean {
  const [oldest] = core.segments.all;
  if (oldest === undefined || oldest.sizeBytes === 0) return false;
  const limits = localLimits(core);
  if (!isDeletable(core, limits, oldest)) return false;
  const { retentionBytes } = limits;
  if (isTooOld(core, limits, oldest, { nowMs })) return true;
  return retentionBytes >= 0 && oldest !== core.active && core.segments.sizeBytes - retentionBytes >= oldest.sizeBytes;
}

function totalLimits({ settings, marks }: LogCore): Limits {
  const { retentionMs, retentionBytes, keepsUnfinished } = settings;
  const keptOffset = keepsUnfinished === true ? marks.finishedEnd : Infinity;
  return { retentionMs, retentionBytes, keptOffset, hasCopies: false };
}

function localLimits(core: LogCore): Limits {
  const { tiers } = core.settings;
  const { archive } = core.marks;
  if (tiers !== undefined) return { ...tiers, keptOffset: archive?.keptOffset ?? 0, hasCopies: tiers.uploads };
  const total = totalLimits(core);
  return archive === undefined ? total : { ...total, keptOffset: Math.min(total.keptOffset, archive.keptOffset) };
}

function isDeletable({ offsets }: LogCore, { keptOffset }: Limits, segment: Segment): boolean {
  return segment.sizeBytes > 0 && segment.endOffset <= Math.min(keptOffset, offsets.highWatermark, offsets.durableEnd);
}

/**
 * Whether the age of a segment has exceeded the limit for `delayMs`. Records that arrive with old timestamps, as in a
 * backfill, stay for a while, so that consumers can read them. An append time far in the future is from a wrong clock and
 * keeps nothing.
 */
function isTooOld(
  { settings }: LogCore,
  { retentionMs }: Limits,
  segment: Segment,
  { nowMs, delayMs = 0 }: { readonly nowMs: number; readonly delayMs?: number },
): boolean {
  if (retentionMs < 0 || nowMs - ageOf(segment, nowMs) <= retentionMs + delayMs) return false;
  return Math.abs(nowMs - segment.lastAppendMs) >= Math.min(settings.retentionCheckIntervalMs, retentionMs) + delayMs;
}

/**
 * Whether the largest timestamp of a segment was read from its records. Earlier releases stored the one that producers
 * stated.
 */
function hasRecordTimes(core: LogCore, { hasCopies }: Limits, segment: Segment): boolean {
  return hasCopies || segment.hasRecordTimes || segment.baseOffset >= core.marks.recordTimesFrom;
}

/**
 * Reads the timestamps of one segment whose age exceeds the limit for some time, if they are unknown. Deleted records are
 * skipped. The next maintenance run reads the next segment.
 */
async function readTimesOfDue(core: LogCore, limits: Limits, { nowMs, isStopped }: RetentionRun): Promise<void> {
  const unknown = core.segments.all.find((segment) => !hasRecordTimes(core, limits, segment));
  if (unknown === undefined || !isDeletable(core, limits, unknown)) return;
  if (!isTooOld(core, limits, unknown, { nowMs, delayMs: RECORD_TIMES_DELAY_MS })) return;
  try {
    await readTimes(core, unknown, isStopped);
  } catch (error) {
    if (!(error instanceof FileSystemError || error instanceof WorkerError)) throw error;
    // Such a segment is not deleted because of its age, but `retention.bytes` still applies.
    core.shared.ports.logger.warn('log.times_not_read', { topicId: core.place.topicId, reason: messageOf(error) });
  }
}

async function readTimes(core: LogCore, unknown: Segment, isStopped: () => boolean): Promise<void> {
  const from = (await indexOf(core, unknown)).positionOfOffset(core.offsets.localStart);
  await visitBatches(core, unknown, from, async (batches) => {
    for (const batch of batches) {
      const { isUnreadable, timestampMs } = await findRecord(core.shared.ports, batch, wholeBatch);
      if (!isUnreadable && timestampMs > unknown.maxTimestampMs) unknown.maxTimestampMs = timestampMs;
    }
    return !isStopped();
  });
  unknown.hasRecordTimes = !isStopped();
}

const wholeBatch = { startOffset: 0, endOffset: Number.MAX_SAFE_INTEGER, timestampMs: undefined } as const;

/** The new start offset according to the retention settings. */
function retainedFrom(core: LogCore, writer: GroupWriter, limits: Limits, nowMs: number): number {
  const { retentionBytes } = limits;
  let excess = retentionBytes < 0 ? -1 : core.segments.sizeBytes - retentionBytes;
  let offset = core.offsets.start;
  for (const segment of core.segments.all.slice()) {
    if (!isDeletable(core, limits, segment)) break;
    const isTooMuch = retentionBytes >= 0 && excess - segment.sizeBytes >= 0;
    const isExpired = hasRecordTimes(core, limits, segment) && isTooOld(core, limits, segment, { nowMs });
    if (!isExpired && !(isTooMuch && segment !== core.active)) break;
    if (segment === core.active) rollSegment(core, writer, core.offsets.end);
    excess -= segment.sizeBytes;
    offset = segment.endOffset;
  }
  return offset;
}

/**
 * The time that defines a segment's age: its largest timestamp. If that is unknown or in the future, the time of the
 * last append counts.
 */
function ageOf(segment: Segment, nowMs: number): number {
  const isUsable = segment.maxTimestampMs >= 0 && segment.maxTimestampMs <= nowMs;
  return isUsable ? segment.maxTimestampMs : segment.lastAppendMs;
}

/** Makes `offset` the start of the log, durably, and deletes the segments below it. Runs in the log's serial queue. */
export async function raiseStart(core: LogCore, writer: GroupWriter, offset: number): Promise<void> {
  if (offset <= core.offsets.start) return;
  const isBehindCheckpoint = core.segments
    .below(offset)
    .some(({ baseOffset }) => baseOffset >= core.checkpoint.segment);
  if (isBehindCheckpoint) await makeCheckpoint(core, writer);
  if (offset === core.offsets.end && core.active.sizeBytes === 0) await createFile(core, core.active);
  const gone = core.segments.below(offset);
  await makingRoom(core, gone, () => writePartitionFile(core, core.checkpoint, offset));
  core.offsets.raiseStart(offset);
  core.epochs.startAt(
    core.settings.tiers === undefined ? offset : Math.min(offset, core.marks.archive?.startOffset ?? 0),
  );
  await dropBelowLocalStart(core);
}

/**
 * Creates the file of an empty segment. Its name is the only record of the end offset if the log has no other segment
 * and the partition file is damaged.
 */
async function createFile(core: LogCore, segment: Segment): Promise<void> {
  const file = await core.shared.ports.files.open(core.pathOf(segment), 'write');
  await file.close();
}

/** Removes the segments that are completely below the local start: from memory immediately, their files later. */
export async function dropBelowLocalStart(core: LogCore): Promise<void> {
  const gone = core.segments.removeBelow(core.offsets.localStart);
  if (gone.length === 0) return;
  for (const segment of gone) await renameSegment(core, segment);
  core.shared.ports.logger.info('log.segments_deleted', {
    topicId: core.place.topicId,
    partition: core.place.partition,
    segments: gone.length,
    startOffset: core.offsets.start,
  });
}
