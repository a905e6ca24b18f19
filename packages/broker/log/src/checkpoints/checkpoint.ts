/**
 * Checkpoints record how much of the log is on stable storage, with the indexes, epochs and producer states of that
 * moment. Recovery reads only the log after the last checkpoint. Completed segments are also closed here.
 *
 * INV-PLOG-3: the recovery offset in the partition file is never above what was synced before the file was written.
 */
import { FileSystemError, messageOf } from '@ottla/base';
import { epochFileName, partitionFileName } from '../files/paths.ts';
import { type SideFileLocation, writeSideFile } from '../files/side-file.ts';
import { SNAPSHOTS_KEPT } from '../limits.ts';
import type { Checkpoint, LogCore } from '../log-core.ts';
import type { ProducerSnapshot } from '../producers/producer-states.ts';
import { segmentRow } from '../segments/segment.ts';
import { indexLocation } from './load-index.ts';
import { snapshotLocation, snapshotOffsets } from './load-producers.ts';
import { epochFormat, type PartitionFile, partitionFormat, snapshotFormat } from './side-files.ts';
import { persistAborted } from './transaction-index.ts';

interface Captured {
  readonly checkpoint: Checkpoint;
  readonly epochs: number[][];
  readonly producers: ProducerSnapshot | undefined;
}

/** The location of `partition.json`, which stores the checkpoint and the list of segments. */
export function partitionFileLocation(core: LogCore): SideFileLocation {
  return sideFileLocation(core, partitionFileName);
}

export function epochFileLocation(core: LogCore): SideFileLocation {
  return sideFileLocation(core, epochFileName);
}

function sideFileLocation(core: LogCore, name: string): SideFileLocation {
  const { files, crc32c } = core.shared.ports;
  const { directory } = core.location;
  return { files, crc32c, directory, path: `${directory}/${name}` };
}

/** Writes the partition file with a checkpoint and the start offset. Runs in the log's serial queue. */
export async function writePartitionFile(core: LogCore, checkpoint: Checkpoint, startOffset: number): Promise<void> {
  const live = new Set(core.segments.all.map((segment) => segment.baseOffset));
  const content: PartitionFile = {
    topicId: core.location.topicId,
    partition: core.location.partition,
    startOffset,
    recoveryOffset: checkpoint.offset,
    recoverySegment: checkpoint.segment,
    recoveryPosition: checkpoint.position,
    flushPolicy: core.commit.policyFrom(checkpoint.offset, core.settings.flushPolicy),
    snapshotOffset: checkpoint.snapshotOffset,
    recordTimesFrom: core.marks.recordTimesFrom,
    compactedOffset: core.marks.compactedOffset,
    compactionEndOffset: core.marks.compactionEndOffset,
    removedTombstonesEnd: core.marks.removedTombstonesEnd,
    highWatermark: Math.min(core.offsets.highWatermark, checkpoint.offset),
    segments: checkpoint.rows.filter(([baseOffset = -1]) => live.has(baseOffset)),
  };
  await writeSideFile(partitionFileLocation(core), partitionFormat, content);
  core.noteCheckpoint(checkpoint);
}

/** Copies the state for a checkpoint, because appends may change the log while it is synced and written. */
function capture(core: LogCore): Captured {
  const { active } = core.segments;
  const hasProducers = !core.producers.isBlank && !core.isUnwritten;
  const snapshotOffset = hasProducers ? core.offsets.end : -1;
  const rows = core.segments.all.map(segmentRow);
  const current = { offset: core.offsets.end, segment: active.baseOffset, position: active.sizeBytes, rows };
  // The first segment of a log without records may still get a lower base offset, see `isUnwritten`.
  const checkpoint = { ...(core.isUnwritten ? core.checkpoint : current), snapshotOffset };
  return {
    checkpoint,
    epochs: core.epochs.rows(),
    producers: hasProducers ? core.producers.toSnapshot() : undefined,
  };
}

/** Thrown if a truncation has begun while the checkpoint was queued. It is not a fault; the checkpoint is made later. */
export class CheckpointPostponed extends Error {
  override readonly name = 'CheckpointPostponed';

  constructor() {
    super('the log is being truncated; a checkpoint follows afterwards');
  }
}

/**
 * Makes a checkpoint at the current end of the log. Runs in the log's serial queue. Fails if the log or a side file
 * cannot be written, and while the end of the log is being truncated, because the segments then still contain removed
 * batches. A failed log gets none either: its producer states still have the batches that it has dropped. After a restart, their
 * retries would be acknowledged as duplicates, and never stored (FAULT-910).
 */
export async function makeCheckpoint(core: LogCore, writer: { flush(): Promise<void> }): Promise<void> {
  if (core.status.rewinding || core.status.hasFailed) throw core.status.fault ?? new CheckpointPostponed();
  const captured = capture(core);
  await writer.flush();
  await persistIndexes(core);
  await writeSideFile(epochFileLocation(core), epochFormat, captured.epochs);
  if (captured.producers !== undefined) {
    const location = snapshotLocation(core, captured.checkpoint.offset);
    await writeSideFile(location, snapshotFormat, captured.producers);
  }
  await writePartitionFile(core, captured.checkpoint, core.offsets.start);
  await closeDone(core);
  await removeOldSnapshots(core);
}

async function persistIndexes(core: LogCore): Promise<void> {
  for (const segment of core.segments.all) {
    // The file of a segment after the last checkpoint may be closed for a while. Such a segment still needs a
    // checkpoint.
    if (segment.file === undefined && segment.baseOffset < core.checkpoint.segment) continue;
    if (segment.index?.isDirty === true) await segment.index.persist(indexLocation(core, segment));
    if (segment.aborted !== undefined && segment.aborted.length > 0) await persistAborted(core, segment);
  }
}

/** Closes the files of completed segments that are synced and covered by the checkpoint. */
async function closeDone(core: LogCore): Promise<void> {
  for (const segment of core.segments.all) {
    if (segment.syncedBytes < segment.sizeBytes || segment.baseOffset >= core.checkpoint.segment) continue;
    const { file } = segment;
    if (file === undefined && (segment.index === undefined || core.shared.indexCache.has(segment))) continue;
    segment.file = undefined;
    core.shared.indexCache.used(segment);
    if (segment.abortedCount > 0) segment.aborted = undefined;
    await file?.close();
  }
}

/**
 * Removes old producer snapshots. The newest one at or below the lowest end that a truncation can leave stays. The
 * older ones are not needed, so it does no harm if their removal fails.
 */
async function removeOldSnapshots(core: LogCore): Promise<void> {
  try {
    const offsets = await snapshotOffsets(core);
    // A standby with a full volume deletes beyond its point.
    const committed = offsets.find((offset) => offset <= Math.max(core.settledEnd, core.offsets.start));
    const old = offsets.slice(SNAPSHOTS_KEPT).filter((offset) => offset !== committed);
    for (const offset of old) await core.shared.ports.files.remove(snapshotLocation(core, offset).path);
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
    core.shared.ports.logger.warn('producers.snapshot_not_removed', { reason: messageOf(error) });
  }
}
