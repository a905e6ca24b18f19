/** Deletes the files of segments: they are renamed first and removed after a delay, because reads may still use them. */
import { FileSystemError, messageOf } from '@ottla/base';
import { isNoSpace } from '../files/file-shortage.ts';
import { deletedSuffix, SegmentSuffix, segmentFile } from '../files/paths.ts';
import { removeIfPresent } from '../files/side-file.ts';
import type { LogCore } from '../log-core.ts';
import type { Segment } from '../segments/segment.ts';

/** Renames the files of a deleted or replaced segment. They are removed after `file.delete.delay.ms`. */
export async function renameSegment(core: LogCore, segment: Segment): Promise<void> {
  const { files, clock } = core.shared.ports;
  core.shared.indexCache.forget(segment);
  await segment.file?.close();
  segment.file = undefined;
  const dueMs = clock.monotonicMs() + core.settings.fileDeleteDelayMs;
  for (const suffix of Object.values(SegmentSuffix)) {
    const path = segmentFile(core.location.directory, segment, suffix);
    if (await quietly(core, () => files.rename(path, path + deletedSuffix)))
      core.deletedFiles.add({
        path: path + deletedSuffix,
        dueMs,
        bytes: path === core.pathOf(segment) ? segment.sizeBytes : 0,
      });
  }
  // Only now can no read open the file again. An open file would keep its space on the volume.
  await core.shared.filePool.forget(core.pathOf(segment));
}

/**
 * Runs `work`, a write that must succeed before these segments are deleted or truncated. On a full volume it frees the reserve and the
 * segments' indexes, which can be rebuilt, and tries again. A full volume would otherwise prevent the deletions that free it.
 */
export async function makingRoom(core: LogCore, gone: readonly Segment[], work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!isNoSpace(error)) throw error;
    await core.shared.volume?.makeRoom();
    for (const segment of gone)
      for (const suffix of [SegmentSuffix.offsets, SegmentSuffix.times])
        await removeIfPresent(core.shared.ports.files, segmentFile(core.location.directory, segment, suffix));
    await work();
  }
}

/** Removes files whose delay is over, or all if the volume is short of space. */
export async function removeDue(core: LogCore): Promise<void> {
  const { files, clock } = core.shared.ports;
  const nowMs = core.shared.volume?.isShort === true ? Infinity : clock.monotonicMs();
  for (const { path } of core.deletedFiles.takeDue(nowMs)) await quietly(core, () => files.remove(path));
}

/**
 * Returns false instead of throwing. A file that cannot be removed is removed after the next start, because it is below the log's start
 * offset or has the suffix of deleted files.
 */
async function quietly(core: LogCore, work: () => Promise<void>): Promise<boolean> {
  try {
    await work();
    return true;
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
    if (error.code !== 'notFound')
      core.shared.ports.logger.warn('log.file_not_removed', { path: error.path, reason: messageOf(error) });
    return false;
  }
}
