/**
 * Removes all records of a log, which then continues empty at any offset. One replacement of the partition file decides:
 * a crash before it leaves the old log, a crash after it the empty one.
 *
 * 1. The partition file gets the new start offset, names no segment, and states a recovery segment above all existing
 *    ones. So recovery removes all files.
 * 2. The files are renamed. Maintenance removes them, because reads may still use them.
 * 3. The partition file gets the recovery position of a new log, so that a segment may begin at any offset.
 */
import type { Checkpoint, LogCore } from '../log-core.ts';
import { ProducerStates } from '../producers/producer-states.ts';
import { writePartitionFile } from '../recovery/checkpoint.ts';
import type { PartitionFile } from '../recovery/side-files.ts';
import { EpochCache } from '../segments/epoch-cache.ts';
import { deletedSuffix, partitionFileName, temporarySuffix } from '../segments/paths.ts';
import { newSegment } from '../segments/segment.ts';
import { makingRoom } from '../upkeep/deletion.ts';
import { waitingForFilesAndSpace } from './file-shortage.ts';

/** The checkpoint of a log without records. Recovery reads all segments that it finds. */
const firstCheckpoint: Checkpoint = { offset: 0, segment: 0, position: 0, snapshotOffset: -1, rows: [] };

/** Removes everything. Start and end of the log are then `offset`. Runs in the log's serial queue while appends are refused. */
export async function emptyLog(core: LogCore, offset: number): Promise<void> {
  const old = core.segments;
  const recoverySegment = Math.max(core.active.baseOffset, offset) + 1;
  core.compactedOffset = core.compactionEndOffset = core.removedTombstonesEnd = 0;
  core.recordTimesFrom = core.osEndOffset = 0;
  const nothing = { ...firstCheckpoint, offset, segment: recoverySegment };
  await waitingForFilesAndSpace(core, () => makingRoom(core, old, () => writePartitionFile(core, nothing, offset)));
  beginAt(core, offset);
  for (const { file } of old) await file?.close();
  await waitingForFilesAndSpace(core, () => removeFiles(core));
  for (const segment of old) {
    core.shared.indexCache.forget(segment);
    await core.shared.filePool.forget(core.pathOf(segment));
  }
  await waitingForFilesAndSpace(core, () => writePartitionFile(core, firstCheckpoint, offset));
}

/** Whether a crash interrupted `emptyLog`. In all other partition files, the recovery segment contains the recovery offset. */
export function isEmptying({ recoveryOffset, recoverySegment }: PartitionFile): boolean {
  return recoverySegment > recoveryOffset;
}

/** Completes an interrupted `emptyLog` before the log is recovered. */
export async function finishEmptying(core: LogCore, offset: number): Promise<void> {
  await removeFiles(core);
  await writePartitionFile(core, firstCheckpoint, offset);
}

function beginAt(core: LogCore, offset: number): void {
  core.tail.clear();
  core.ahead?.clear();
  core.segments = [newSegment(offset)];
  core.epochs = new EpochCache();
  core.producers = new ProducerStates();
  if (offset > 0) core.producers.noteMissingBatches();
  core.gapsAreNoted = false;
  core.damage = undefined;
  core.startOffset = core.endOffset = core.highWatermark = offset;
  core.writtenEndOffset = core.syncedEndOffset = core.durableEndOffset = offset;
}

/** Removes all files except the partition file, durably. Unfinished files of a compaction are left to that compaction. */
async function removeFiles(core: LogCore): Promise<void> {
  const { files, clock } = core.shared.ports;
  const { directory } = core.place;
  const dueMs = clock.monotonicMs() + core.settings.fileDeleteDelayMs;
  for (const { name } of await files.list(directory)) {
    if (name === partitionFileName || name.endsWith(deletedSuffix) || name.endsWith(temporarySuffix)) continue;
    const path = `${directory}/${name}${deletedSuffix}`;
    await files.rename(`${directory}/${name}`, path);
    core.deletions.push({ path, dueMs });
  }
  await files.syncDirectory(directory);
}
