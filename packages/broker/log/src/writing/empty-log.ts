/**
 * Removes all records of a log, which then continues empty at any offset. One replacement of the partition file decides:
 * a crash before it leaves the old log, a crash after it the empty one.
 *
 * 1. The partition file gets the new start offset, names no segment, and states a recovery segment above all existing
 *    ones. So recovery removes all files.
 * 2. The files are renamed. Maintenance removes them, because reads may still use them.
 * 3. The partition file gets the recovery position of a new log, so that a segment may begin at any offset.
 */

import { epochFileLocation, writePartitionFile } from '../checkpoints/checkpoint.ts';
import { snapshotLocation } from '../checkpoints/load-producers.ts';
import { epochFormat, type PartitionFile, snapshotFormat } from '../checkpoints/side-files.ts';
import { waitingForFilesAndSpace } from '../files/file-shortage.ts';
import { deletedSuffix, keysDirectoryName, partitionFileName, temporarySuffix } from '../files/paths.ts';
import { writeSideFile } from '../files/side-file.ts';
import { firstCheckpoint, type LogCore } from '../log-core.ts';
import { ProducerStates } from '../producers/producer-states.ts';
import { EpochCache } from '../segments/epoch-cache.ts';
import { HistoryScan, type LogHistory } from '../segments/log-history.ts';
import { type Segment, segmentRow } from '../segments/segment.ts';
import { makingRoom } from './deletion.ts';

/** Removes everything. Start and end of the log are then `offset`. Runs in the log's serial queue while appends are refused. */
export async function emptyLog(core: LogCore, offset: number): Promise<void> {
  const old = core.segments.all;
  const recoverySegment = Math.max(core.segments.active.baseOffset, offset) + 1;
  core.marks.clear();
  core.commit.forgetRecords();
  const nothing = { ...firstCheckpoint, offset, segment: recoverySegment };
  await waitingForFilesAndSpace(core, () => makingRoom(core, old, () => writePartitionFile(core, nothing, offset)));
  beginAt(core, offset);
  for (const { file } of old) await file?.close();
  await waitingForFilesAndSpace(core, () => removeFiles(core, old));
  for (const segment of old) {
    core.shared.indexCache.forget(segment);
    await core.shared.filePool.forget(core.pathOf(segment));
  }
  await waitingForFilesAndSpace(core, () => writePartitionFile(core, firstCheckpoint, offset));
}

/** In memory, the log is empty and continues at `offset`. The files are removed afterwards. */
function beginAt(core: LogCore, offset: number): void {
  core.tail.clear();
  core.ahead?.clear();
  core.segments.beginAt(offset);
  core.offsets.reset(offset, offset);
  core.damage.forgetDamage();
  core.epochs.replaceBy(new EpochCache());
  core.replaceProducers(new ProducerStates());
  if (offset > 0) core.producers.noteMissingBatches();
  core.marks.forgetGapsFile();
}

/** Gives an empty log the epochs and producers of the batches before its start, with a checkpoint there. */
export async function takeHistory(core: LogCore, history: LogHistory): Promise<void> {
  const offset = core.offsets.end;
  const { epochs, producers } = new HistoryScan(offset, history);
  await writeSideFile(epochFileLocation(core), epochFormat, epochs.rows());
  await writeSideFile(snapshotLocation(core, offset), snapshotFormat, history.producers);
  const rows = [segmentRow(core.segments.active)];
  await writePartitionFile(core, { offset, segment: offset, position: 0, snapshotOffset: offset, rows }, offset);
  core.epochs.replaceBy(epochs);
  core.replaceProducers(producers);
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

/** Removes all files except the partition file, durably. Unfinished files of a compaction are left to that compaction. */
async function removeFiles(core: LogCore, segments: readonly Segment[] = []): Promise<void> {
  const { files, clock } = core.shared.ports;
  const { directory } = core.location;
  const dueMs = clock.monotonicMs() + core.settings.fileDeleteDelayMs;
  const sizes = new Map(segments.map((segment) => [core.pathOf(segment), segment.sizeBytes]));
  for (const { name } of await files.list(directory)) {
    if (name === partitionFileName || name.endsWith(deletedSuffix) || name.endsWith(temporarySuffix)) continue;
    // The index by key may be writing in its directory. It discards its own files once it finds `keys.valid` missing.
    if (name === keysDirectoryName) continue;
    const path = `${directory}/${name}${deletedSuffix}`;
    await files.rename(`${directory}/${name}`, path);
    core.deletedFiles.add({ path, dueMs, bytes: sizes.get(`${directory}/${name}`) ?? 0 });
  }
  await files.syncDirectory(directory);
}
