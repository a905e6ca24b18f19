/**
 * Opens a log. Everything before the checkpoint is trusted. Everything after it is read, checked, truncated at a torn
 * batch, and synced before the log serves any request.
 *
 * An invalid batch after the checkpoint has one of two causes:
 *
 * - The crash tore it. Then this batch and all later ones were never synced, so they were never acknowledged. The log
 *   is truncated there, even if complete batches follow: a later disk block may have been written before an earlier
 *   one.
 * - It had been synced, and was damaged afterwards. With policy `group` this is certain if a complete batch follows
 *   more than two groups later, or in a later segment, because at most two groups are unsynced (INV-PLOG-2). It is also
 *   certain if a clean shutdown found a file of this size synced. Then nothing is truncated. The damaged range is
 *   reported, reads of it fail, and the log continues.
 *
 * INV-PLOG-7: recovery never makes the log end below the recovery offset.
 */
import { FileSystemError } from '@ottla/base';
import { partitionFileLocation, writePartitionFile } from '../checkpoints/checkpoint.ts';
import { loadIndex } from '../checkpoints/load-index.ts';
import { removeSnapshotsAbove, snapshotOffsetsIn } from '../checkpoints/load-producers.ts';
import { type PartitionFile, partitionFormat } from '../checkpoints/side-files.ts';
import { loadDamage, saveDamage } from '../damage/damage-file.ts';
import {
  damageFileName,
  gapsFileName,
  keysDirectoryName,
  type SegmentName,
  SegmentSuffix,
  segmentOfName,
} from '../files/paths.ts';
import { readSideFile } from '../files/side-file.ts';
import { SegmentIndex } from '../indexes/segment-index.ts';
import type { LogCore } from '../log-core.ts';
import { newSegment, type Segment, segmentOfRow, segmentRow } from '../segments/segment.ts';
import { quietly } from '../upkeep/log-upkeep.ts';
import { finishEmptying, isEmptying } from '../writing/empty-log.ts';
import { removeSegmentFiles } from '../writing/truncate.ts';
import {
  belongsTo,
  type CleanStopEntry,
  type FoundSegment,
  identityOf,
  type LastStop,
  type RestoredTail,
  restoreTail,
} from './clean-stop-entry.ts';
import { removeLeftovers } from './leftovers.ts';
import { recoverSegment } from './recover-segment.ts';
import {
  LogOverlapError,
  noteLostPartitionFile,
  noteLostRecords,
  noteLostTail,
  noteUnreadable,
} from './recovery-damage.ts';
import { restoreStates } from './restore-states.ts';

/** The directory is not that of this partition. */
export class LogIdentityError extends Error {
  override readonly name = 'LogIdentityError';
}

/**
 * Loads the log of a directory. Returns false if the directory is empty. If the files still match their entry of the last
 * clean shutdown, the part after the checkpoint is known to be durable and need not be read.
 */
export async function recoverLog(core: LogCore, lastStop: LastStop): Promise<boolean> {
  const entry = lastStop === 'unlisted' ? undefined : lastStop;
  let file = await readPartitionFile(core);
  let names = await removeLeftovers(core, file, await namesIn(core));
  if (file === undefined && names.length === 0) return false;
  if (file !== undefined && isEmptying(file)) {
    await finishEmptying(core, file.startOffset);
    file = await readPartitionFile(core);
    names = [];
  }
  const found = await findSegments(core, names);
  const isUnchanged = entry !== undefined && (await matchesCleanStop(core, entry, file, found));
  const tail = isUnchanged && entry.tail !== null ? restoreTail(entry.tail) : undefined;
  if (lastStop !== undefined && !isUnchanged) await syncCopiedFiles(core, names);
  // A killed process may have left file names that are not durable yet. They must be, before new changes depend on
  // them.
  if (!isUnchanged || (tail === undefined && entry.tail !== null))
    await core.shared.ports.files.syncDirectory(core.location.directory);
  if (names.includes(gapsFileName)) core.marks.noteGapsFile();
  restoreCheckpoint(core, file);
  if (names.includes(damageFileName)) await loadDamage(core);
  restoreClosedSegments(core, file, found);
  if (tail === undefined) {
    await recoverTail(core, file, found, entry);
    if (file === undefined) noteLostPartitionFile(core);
    else if (entry !== undefined) await noteLostTail(core, entry, found);
    await restoreStates(core, file, names);
  } else await takeTail(core, tail, names);
  restoreMarks(core, file);
  nameGenerations(core, file);
  const highWatermark = (isUnchanged ? entry.highWatermark : undefined) ?? file?.highWatermark ?? 0;
  core.offsets.raiseHighWatermark(highWatermark);
  core.marks.notePossiblyCommitted(Math.min(entry?.highWatermark ?? core.offsets.end, core.offsets.end));
  await saveDamage(core);
  // The partition file must contain the identity and the flush policy before the first append, because with policy `os`
  // appends are acknowledged before their sync.
  if (file?.flushPolicy !== core.commit.policy) await writePartitionFile(core, core.checkpoint, core.offsets.start);
  return true;
}

/**
 * Files that an operator has copied in while the node was stopped may be only in the page cache, also those before the
 * checkpoint. An error is only logged, because one bad file must not take the other segments offline.
 */
async function syncCopiedFiles(core: LogCore, names: readonly string[]): Promise<void> {
  for (const name of names)
    await quietly(core, 'log.copy_sync_failed', async () => {
      const file = await core.shared.ports.files.open(`${core.location.directory}/${name}`, 'write');
      await file.sync().finally(() => file.close());
    });
}

function restoreMarks(core: LogCore, file: PartitionFile | undefined): void {
  const isCompacted = core.segments.all.some(({ generation }) => generation > 0);
  core.marks.restore({
    recordTimesFrom: file?.recordTimesFrom ?? core.offsets.end,
    compactedOffset: file?.compactedOffset ?? 0,
    compactionEndOffset: file?.compactionEndOffset ?? (isCompacted ? core.segments.active.baseOffset : 0),
    removedTombstonesEnd: file?.removedTombstonesEnd ?? 0,
  });
}

async function matchesCleanStop(
  core: LogCore,
  entry: CleanStopEntry,
  file: PartitionFile | undefined,
  segments: readonly FoundSegment[],
): Promise<boolean> {
  if (file === undefined) return false;
  return belongsTo(entry, { file, identity: await identityOf(core, partitionFileLocation(core).path), segments });
}

/** Restores the state from the entry of the clean shutdown. The checkpoint remains the one in the log's own files. */
async function takeTail(core: LogCore, tail: RestoredTail, names: readonly string[]): Promise<void> {
  core.segments.restore(tail.segment);
  endLog(core);
  await removeSnapshotsAbove(core, core.checkpoint.offset, snapshotOffsetsIn(names));
  core.epochs.replaceBy(tail.epochs);
  core.replaceProducers(tail.producers);
}

/** Without a partition file, the next one must name the compacted segments, because recovery removes unnamed ones. */
function nameGenerations(core: LogCore, file: PartitionFile | undefined): void {
  if (file !== undefined || core.segments.all.every(({ generation }) => generation === 0)) return;
  core.noteCheckpoint({ ...core.checkpoint, rows: core.segments.all.map(segmentRow) });
}

/** Creates the log of a new, empty directory. */
export async function beginLog(core: LogCore): Promise<void> {
  endLog(core);
  await writePartitionFile(core, core.checkpoint, core.offsets.start);
}

/** The file names in the directory. Creates the directory if it is missing. */
async function namesIn(core: LogCore): Promise<readonly string[]> {
  const { files } = core.shared.ports;
  const { directory } = core.location;
  try {
    const names = (await files.list(directory)).map(({ name }) => name);
    core.marks.hadKeyIndex = names.includes(keysDirectoryName);
    return names.filter((name) => name !== keysDirectoryName);
  } catch (error) {
    if (!(error instanceof FileSystemError) || error.code !== 'notFound') throw error;
    await files.makeDirectory(directory);
    return [];
  }
}

async function readPartitionFile(core: LogCore): Promise<PartitionFile | undefined> {
  const { topicId, partition, directory } = core.location;
  const read = await readSideFile(partitionFileLocation(core), partitionFormat);
  if (read.kind === 'damaged')
    core.shared.ports.logger.error('log.partition_file_damaged', { topicId, partition, why: read.why });
  if (read.kind !== 'content') return undefined;
  if (read.content.topicId !== topicId || read.content.partition !== partition)
    throw new LogIdentityError(
      `${directory} holds partition ${read.content.topicId}-${read.content.partition}, not ${topicId}-${partition}; ` +
        'move the directory back to where it belongs',
    );
  return read.content;
}

async function findSegments(core: LogCore, names: readonly string[]): Promise<FoundSegment[]> {
  const { files } = core.shared.ports;
  const found: FoundSegment[] = [];
  for (const name of names) {
    const named = name.endsWith(SegmentSuffix.log) ? segmentOfName(name, SegmentSuffix.log) : undefined;
    if (named === undefined) continue;
    const stat = await files.stat(`${core.location.directory}/${name}`);
    found.push({ ...named, sizeBytes: stat?.size ?? 0, identity: stat?.identity ?? '' });
  }
  found.sort((left, right) => left.baseOffset - right.baseOffset || right.generation - left.generation);
  // Several generations are found only if the partition file is missing. The newest one is complete.
  return found.filter(({ baseOffset }, index) => baseOffset !== found[index - 1]?.baseOffset);
}

function restoreCheckpoint(core: LogCore, file: PartitionFile | undefined): void {
  if (file === undefined) return;
  core.offsets.reset(file.startOffset, file.startOffset);
  core.noteCheckpoint({
    offset: file.recoveryOffset,
    segment: file.recoverySegment,
    position: file.recoveryPosition,
    snapshotOffset: file.snapshotOffset,
    rows: file.segments,
  });
}

/** Restores the segments before the recovery position from the partition file, without reading them. */
function restoreClosedSegments(core: LogCore, file: PartitionFile | undefined, found: readonly FoundSegment[]): void {
  if (file === undefined) return;
  const sizes = new Map(found.map(({ baseOffset, sizeBytes }) => [baseOffset, sizeBytes]));
  for (const row of file.segments) {
    const segment = segmentOfRow(row);
    if (segment.baseOffset >= file.recoverySegment) continue;
    const size = sizes.get(segment.baseOffset) ?? 0;
    // Retention first saves the new start offset and then removes files, so the partition file may still list removed
    // segments.
    if (size === 0 && segment.endOffset <= core.offsets.localStart) continue;
    if (size < segment.sizeBytes) {
      noteUnreadable(core, segment, `it has ${size} bytes instead of ${segment.sizeBytes}`);
      core.shared.ports.logger.error('log.segment_short', {
        topicId: core.location.topicId,
        partition: core.location.partition,
        baseOffset: segment.baseOffset,
        sizeBytes: size,
        expectedBytes: segment.sizeBytes,
      });
    }
    core.segments.restore(segment);
  }
}

/** Reads what follows the checkpoint. */
async function recoverTail(
  core: LogCore,
  file: PartitionFile | undefined,
  found: readonly FoundSegment[],
  entry: CleanStopEntry | undefined,
): Promise<void> {
  const rest = found.filter(({ baseOffset }) => baseOffset >= core.checkpoint.segment);
  let changed = false;
  let isTorn = false;
  addLostSegment(core, file, rest);
  for (const [index, found] of rest.entries()) {
    const { baseOffset, sizeBytes } = found;
    if (isReplacedBefore(core, baseOffset)) continue;
    const segment = await startSegment(core, file, found, entry === undefined);
    isTorn ||= isBehindHole(core, file, baseOffset);
    if (isTorn) {
      await removeSegmentFiles(core, segment);
      continue;
    }
    core.segments.restore(segment);
    if (sizeBytes === segment.sizeBytes) continue;
    if (sizeBytes < segment.sizeBytes)
      noteLostRecords(
        core,
        segment,
        segment.endOffset,
        `it has ${sizeBytes} bytes instead of ${segment.sizeBytes} or more`,
      );
    changed = true;
    const laterSegments = rest.slice(index + 1);
    const wasSynced = entry?.baseOffset === baseOffset && entry.sizeBytes === sizeBytes;
    const flushPolicy = file?.flushPolicy ?? 'group';
    isTorn = await recoverSegment(core, segment, { sizeBytes, laterSegments, flushPolicy, wasSynced });
  }
  if (isTorn || changed) await core.shared.ports.files.syncDirectory(core.location.directory);
  endLog(core);
}

/**
 * Whether the compacted segment before contains the offset. Without a partition file, the segments that it replaced may
 * still be there.
 */
function isReplacedBefore(core: LogCore, baseOffset: number): boolean {
  const last = core.segments.all.at(-1);
  return last !== undefined && last.generation > 0 && baseOffset < last.endOffset;
}

/** The file in which recovery should start is missing. Its offsets stay reserved, and reads of them fail. */
function addLostSegment(core: LogCore, file: PartitionFile | undefined, rest: readonly FoundSegment[]): void {
  const { segment, position, offset, rows } = core.checkpoint;
  if (file === undefined || position === 0 || rest[0]?.baseOffset === segment) return;
  const row = rows.find(([base]) => base === segment);
  const lost = row === undefined ? newSegment(segment) : segmentOfRow(row);
  lost.settle(position, offset);
  lost.index = new SegmentIndex();
  lost.nameIsDurable = false;
  core.segments.restore(lost);
  // If the next segment has the same base offset, no new one is added, because both would use the same file.
  if (rest[0]?.baseOffset !== offset) core.segments.restore(newSegment(offset));
  noteLostRecords(core, lost, offset, 'it is missing');
  core.shared.ports.logger.error('log.segment_lost', {
    topicId: core.location.topicId,
    partition: core.location.partition,
    baseOffset: segment,
    endOffset: offset,
  });
}

/**
 * Whether there is a gap in the offsets before a segment because the records between were never synced. Overlapping
 * segments cannot result from a crash.
 */
function isBehindHole(core: LogCore, file: PartitionFile | undefined, baseOffset: number): boolean {
  const last = core.segments.all.at(-1);
  if (last === undefined || baseOffset === last.endOffset) return false;
  const { topicId, partition, directory } = core.location;
  if (baseOffset < last.endOffset)
    throw new LogOverlapError(
      `${directory} has a segment that starts at ${baseOffset} while the one before ends at ${last.endOffset}; ` +
        'restore the partition from a replica',
    );
  // Retention renames several files without a sync, so a power loss can bring back an older one alone. Maintenance deletes it again.
  if (baseOffset <= core.offsets.start) return false;
  core.shared.ports.logger.error('log.offsets_missing', { topicId, partition, from: last.endOffset, to: baseOffset });
  if (file?.flushPolicy === 'os') return true;
  noteLostRecords(core, last, baseOffset, `the offsets from ${last.endOffset} to ${baseOffset} are missing after it`);
  return false;
}

/** A segment up to the checkpoint, with its index up to there. */
async function startSegment(
  core: LogCore,
  file: PartitionFile | undefined,
  { baseOffset, generation }: SegmentName,
  hasCrashed: boolean,
): Promise<Segment> {
  const row = core.checkpoint.rows.find(([base]) => base === baseOffset);
  const isCheckpointed = file !== undefined && baseOffset === core.checkpoint.segment;
  const segment = row === undefined ? newSegment(baseOffset, generation) : segmentOfRow(row);
  segment.nameIsDurable = true;
  const position = isCheckpointed ? core.checkpoint.position : 0;
  segment.settle(position, isCheckpointed ? core.checkpoint.offset : baseOffset);
  try {
    segment.index = position === 0 ? new SegmentIndex() : await loadIndex(core, segment, position, hasCrashed);
    if (position > 0 && segment.index.covered === position) segment.index.resume(segment.maxTimestampMs);
  } catch (error) {
    if (!(error instanceof FileSystemError) || error.code !== 'notFound') throw error;
    segment.index = new SegmentIndex();
  }
  return segment;
}

/**
 * Sets the end of the log. If the disk lost data that a checkpoint had recorded, its offsets are not used again. A
 * segment that was closed at the checkpoint stays closed, even if the next one was empty and has no file.
 */
function endLog(core: LogCore): void {
  const last = core.segments.all.at(-1);
  const least = Math.max(core.checkpoint.offset, core.offsets.start);
  const isClosed = last !== undefined && last.baseOffset < core.checkpoint.segment;
  if (last === undefined || last.endOffset < least || isClosed) {
    if (last !== undefined && last.endOffset < core.checkpoint.offset) {
      noteLostRecords(core, last, least, `the log ends at ${last.endOffset} instead of ${least} or later`);
      core.shared.ports.logger.error('log.end_lost', {
        topicId: core.location.topicId,
        partition: core.location.partition,
        foundEndOffset: last.endOffset,
        recoveryOffset: least,
      });
    }
    core.segments.restore(newSegment(least));
  }
  core.segments.restored();
  const end = core.segments.active.endOffset;
  // The files have all records of the log, so it starts where they start.
  const filesStart = Math.min(core.segments.all[0]?.baseOffset ?? end, end);
  core.offsets.reset(Math.max(core.offsets.start, filesStart), end);
}
