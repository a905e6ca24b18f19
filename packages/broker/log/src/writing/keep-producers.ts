import { FileSystemError, messageOf } from '@ottla/base';
import { loadProducers, snapshotLocation, snapshotOffsets } from '../checkpoints/load-producers.ts';
import { snapshotFormat } from '../checkpoints/side-files.ts';
import { isOutOfFiles } from '../files/file-shortage.ts';
import { temporarySuffix } from '../files/paths.ts';
import { removeIfPresent, writeSideFile } from '../files/side-file.ts';
import type { LogCore } from '../log-core.ts';
import { makingRoom } from './deletion.ts';

/**
 * Writes a snapshot if the producer states need the batches below `offset`, where a segment ends, and logs a warning if that fails.
 * With snapshots at 143 and 164, a truncation to 157 needs the batches from 143 on. So their deletion leaves a snapshot at 157 (FAULT-918).
 */
export async function keepProducersAt(core: LogCore, offset: number): Promise<void> {
  if (core.producers.isBlank) return;
  const lowestEnd = Math.max(offset, Math.min(core.settledEnd, core.checkpoint.offset));
  const location = snapshotLocation(core, offset);
  try {
    if ((await snapshotOffsets(core)).some((at) => offset <= at && at <= lowestEnd)) return;
    const producers = await loadProducers(core, offset, offset);
    // This forgets the transactions that have ended.
    producers.firstUnstableOffset(offset);
    await makingRoom(core, [], () => writeSideFile(location, snapshotFormat, producers.toSnapshot()));
  } catch (error) {
    // The deletion goes on, because it may be the only way out of a full volume, or to get rid of an unreadable segment.
    if (!(error instanceof FileSystemError) || isOutOfFiles(error)) throw error;
    core.shared.ports.logger.warn('producers.snapshot_not_written', { path: location.path, reason: messageOf(error) });
    await removeIfPresent(location.files, location.path + temporarySuffix);
  }
}
