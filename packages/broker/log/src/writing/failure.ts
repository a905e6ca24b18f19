/**
 * The reaction of a log to a failing disk. After a failed sync or write, the log stops and keeps what was durable
 * (fail-stop). It never retries the operation. A full volume is an exception: the current group is removed, the file is
 * truncated, and the log continues when there is space.
 */
import { messageOf, type Offset } from '@ottla/base';
import { waitingForFilesAndSpace } from '../files/file-shortage.ts';
import { SPACE_RESUME_BYTES } from '../limits.ts';
import type { LogCore } from '../log-core.ts';
import type { GroupWriter } from './group-writer.ts';
import { moveEnd, truncateFilesAt } from './truncate.ts';

function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(messageOf(thrown));
}

/**
 * Stops the log until the next start. Its end becomes the durable end, and nothing more is written. This also applies
 * while the log is being closed, because bytes that were queued after a failed write must not be written.
 */
export function failLog(core: LogCore, writer: GroupWriter, thrown: unknown): void {
  if (core.status.state === 'failed') return;
  const error = asError(thrown);
  core.status.fail(error);
  writer.drop();
  dropUndurable(core);
  core.shared.ports.logger.error('log.failed', {
    topicId: core.location.topicId,
    partition: core.location.partition,
    durableEndOffset: core.offsets.durableEnd,
    reason: error.message,
  });
  core.listener.onFailed(core.offsets.durableEnd as Offset, error);
}

/** In memory, the log ends at its durable end. */
function dropUndurable(core: LogCore): void {
  const end = core.offsets.durableEnd;
  while (core.segments.all.length > 1 && core.segments.active.baseOffset >= end) {
    // No valid data was written through this file, so an error of `close` loses nothing.
    void core.segments.active.file?.close().catch(() => undefined);
    core.segments.removeActive();
  }
  const { active } = core.segments;
  const bytes = active.syncedEndOffset === end ? active.syncedBytes : active.writtenBytes;
  active.settle(bytes, Math.max(end, active.baseOffset));
  moveEnd(core, end);
  core.epochs.truncateAt(end);
  core.epochs.keepLeading(core.offsets.end);
}

/** A write found a full volume. The log ends before this write, and the file is truncated there. */
export async function rewindAfterNoSpace(core: LogCore, writer: GroupWriter, thrown: unknown): Promise<void> {
  const error = asError(thrown);
  const end = core.offsets.writtenEnd;
  core.status.waitForSpace(error);
  core.status.beginRewind();
  writer.drop();
  moveEnd(core, end);
  core.shared.ports.logger.error('log.no_space', {
    topicId: core.location.topicId,
    partition: core.location.partition,
    endOffset: end,
    reason: error.message,
  });
  core.listener.onRolledBack(end as Offset, error);
  try {
    await core.tasks.run(async () => {
      const before = core.producers;
      await waitingForFilesAndSpace(core, () => truncateFilesAt(core, end));
      core.epochs.keepLeading(core.offsets.end);
      core.producers.noteTakenBack(before, end);
    });
    core.status.endRewind();
  } catch (failure) {
    failLog(core, writer, failure);
  }
}

/** Accepts appends again when the volume has space. */
export async function probeSpace(core: LogCore): Promise<void> {
  if (!waitsForSpace(core)) return;
  const free = await core.shared.ports.files.freeBytes(core.location.directory);
  if (free < SPACE_RESUME_BYTES || !waitsForSpace(core)) return;
  core.status.resume();
  core.shared.ports.logger.info('log.space_again', {
    topicId: core.location.topicId,
    partition: core.location.partition,
    freeBytes: free,
  });
}

function waitsForSpace(core: LogCore): boolean {
  return core.status.state === 'noSpace' && !core.status.rewinding;
}
