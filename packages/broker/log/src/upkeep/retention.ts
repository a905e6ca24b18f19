/**
 * Carries out what `decideStarts` decides about the files of a log. The new start offset is durable before anything is deleted, so it never
 * decreases. Files are renamed first and removed after a delay, because reads may still use them.
 */
import { expiryMs, FileSystemError, messageOf, WorkerError } from '@ottla/base';
import { makeCheckpoint, writePartitionFile } from '../checkpoints/checkpoint.ts';
import { indexOf } from '../checkpoints/load-index.ts';
import type { Advance, DeletionFacts, DeletionRequest, Starts, StoredSegment } from '../deletion/facts.ts';
import { piecesOf } from '../deletion/pieces.ts';
import type { LogCore } from '../log-core.ts';
import { findRecord, visitBatches } from '../reading/record-scan.ts';
import type { Segment } from '../segments/segment.ts';
import { makingRoom, renameSegment } from '../writing/deletion.ts';
import type { GroupWriter } from '../writing/group-writer.ts';
import { keepProducersAt } from '../writing/keep-producers.ts';
import { rollSegment } from '../writing/roll.ts';

/** Decides the new start offsets from the log's current state. It changes nothing. */
export function startsOf(
  core: LogCore,
  { manifest, request }: Pick<DeletionFacts, 'manifest' | 'request'> = {},
): Starts {
  const { offsets, marks, shared } = core;
  const isOpen = (core.status.state === 'open' || core.status.state === 'noSpace') && !core.status.rewinding;
  if (!isOpen && request === undefined) return {};
  const owner = marks.owner ?? shared.deletion.defaultOwner;
  return shared.deletion.rule({
    config: core.settings,
    leads: owner?.appliesRetention === true,
    nowMs: expiryMs(shared.ports.clock),
    localStart: offsets.start,
    durableEnd: offsets.durableEnd,
    highWatermark: offsets.highWatermark,
    segments: deletionSteps(core),
    recordTimesFrom: marks.recordTimesFrom,
    finishedEnd: marks.finishedEnd,
    archive: owner?.archive,
    manifest,
    request,
  });
}

/** The units that retention may delete: segments, or pieces of the oldest one if space is short. A tiered log deletes only whole files. */
function deletionSteps({ segments, settings, shared }: LogCore): DeletionFacts['segments'] {
  const [oldest] = segments.all;
  if (shared.volume?.isShort !== true || settings.tiers !== undefined || oldest === undefined) return segments.all;
  // The index has the timestamps of the headers, which may be too low in a segment whose records had to be read.
  return oldest.hasRecordTimes ? segments.all : [...piecesOf(oldest), ...segments.all.slice(1)];
}

/** The oldest segment, if its index is needed to delete or to free a part of it. */
function unindexedOldest({ segments, offsets, settings, shared }: LogCore): Segment | undefined {
  const [oldest] = segments.all;
  if (shared.volume?.isShort !== true || oldest === undefined || oldest.index !== undefined) return undefined;
  const isTooLarge = settings.retentionBytes >= 0 && segments.sizeBytes > settings.retentionBytes;
  const isOld = settings.retentionMs >= 0 && expiryMs(shared.ports.clock) - oldest.firstAppendMs > settings.retentionMs;
  return isTooLarge || isOld || offsets.start > oldest.baseOffset ? oldest : undefined;
}

/** Whether `retain` has something to do. */
export function isRetentionDue(core: LogCore): boolean {
  if (core.segments.all[0]?.sizeBytes === 0) return false;
  const { files, unread } = startsOf(core);
  return files !== undefined || unread !== undefined || hasDeletedFile(core) || unindexedOldest(core) !== undefined;
}

/**
 * Deletes what exceeds the retention settings. Runs in the log's serial queue. It reads the timestamps of at most one segment, and
 * ends that early if the node `isStopped`.
 */
export async function retain(core: LogCore, writer: GroupWriter, isStopped: () => boolean): Promise<void> {
  const { unread } = startsOf(core);
  if (unread !== undefined) await readTimesOrWarn(core, core.segments.at(unread.baseOffset), isStopped);
  const { files } = startsOf(core);
  if (files !== undefined) await advanceFiles(core, writer, files);
  else if (hasDeletedFile(core)) await deleteBelow(core, writer, core.offsets.start);
  const unindexed = unindexedOldest(core);
  if (unindexed !== undefined) await indexOf(core, unindexed);
}

/** Deletes the records below the request's offset. Runs in the log's serial queue. */
export async function deleteOnRequest(core: LogCore, writer: GroupWriter, request: DeletionRequest): Promise<void> {
  const { files } = startsOf(core, { request });
  if (files !== undefined) await advanceFiles(core, writer, files);
}

/**
 * Logs and counts an advance that is durable. Clients see the start of the `log`; that of the `files` differs only with tiers. The
 * `segments` are those from before the advance.
 */
export function reportAdvance(
  core: LogCore,
  start: 'log' | 'files',
  advance: Advance,
  segments: readonly StoredSegment[],
): void {
  const { topicId, partition } = core.location;
  const { metrics, ports } = core.shared;
  const topic = core.marks.owner?.topicName ?? '';
  metrics.deletedOffsets.with({ start, reason: advance.reason }).add(advance.to - advance.from);
  ports.logger.info('log.start_advanced', { topic, topicId, partition, start, ...advance });
  const last = advance.reason === 'size' ? segments.findLast(({ endOffset }) => endOffset <= advance.to) : undefined;
  // Take the earlier time: a new replica or an upload stores old records late, and a producer's clock may be ahead.
  if (last !== undefined) core.marks.deletedForSizeUntilMs = Math.min(last.lastAppendMs, last.maxTimestampMs);
}

/** Whether the oldest file lies wholly below the start offset, as an earlier release could leave it after DeleteRecords. */
function hasDeletedFile({ segments, offsets, status }: LogCore): boolean {
  const [oldest] = segments.all;
  const isDeleted = oldest !== undefined && oldest.sizeBytes > 0 && oldest.endOffset <= offsets.start;
  return isDeleted && status.state === 'open' && !status.rewinding;
}

async function readTimesOrWarn(core: LogCore, unknown: Segment, isStopped: () => boolean): Promise<void> {
  try {
    await readTimes(core, unknown, isStopped);
  } catch (error) {
    if (!(error instanceof FileSystemError || error instanceof WorkerError)) throw error;
    // Such a segment is not deleted because of its age, but `retention.bytes` still applies.
    core.shared.ports.logger.warn('log.times_not_read', { topicId: core.location.topicId, reason: messageOf(error) });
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

async function advanceFiles(core: LogCore, writer: GroupWriter, advance: Advance): Promise<void> {
  const segments = core.segments.below(advance.to);
  try {
    await deleteBelow(core, writer, advance.to);
  } finally {
    if (core.offsets.start > advance.from) {
      reportAdvance(core, core.settings.tiers === undefined ? 'log' : 'files', advance, segments);
      core.marks.owner?.onStartMoved();
    }
  }
}

/** Makes `offset` the start of the log, durably, and deletes the segments below it. */
async function deleteBelow(core: LogCore, writer: GroupWriter, offset: number): Promise<void> {
  const canRoll = (core.status.state === 'open' || core.status.state === 'noSpace') && !core.status.rewinding;
  if (canRoll && offset === core.offsets.end && core.segments.active.sizeBytes > 0) rollSegment(core, writer, offset);
  const isBehindCheckpoint = core.segments
    .below(offset)
    .some(({ baseOffset }) => baseOffset >= core.checkpoint.segment);
  // A checkpoint appends to the indexes of the later segments, so these must stay.
  const withCompleteIndex = core.segments.below(Math.min(offset, core.checkpoint.segment));
  if (isBehindCheckpoint) await makingRoom(core, withCompleteIndex, () => makeCheckpoint(core, writer));
  if (offset === core.offsets.end && core.segments.active.sizeBytes === 0) await createFile(core, core.segments.active);
  const gone = core.segments.below(offset);
  const { baseOffset } = core.segments.all[gone.length] ?? core.segments.active;
  if (gone.length > 0) await keepProducersAt(core, baseOffset);
  await makingRoom(core, gone, () => writePartitionFile(core, core.checkpoint, offset));
  core.offsets.raiseStart(offset);
  // Keep the leader epochs of records that only tiered storage has, because clients still ask for them.
  const tieredStart = core.settings.tiers === undefined ? offset : (core.marks.owner?.archive?.startOffset ?? 0);
  core.epochs.startAt(Math.min(offset, tieredStart));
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
    topicId: core.location.topicId,
    partition: core.location.partition,
    segments: gone.length,
    startOffset: core.offsets.start,
  });
}
