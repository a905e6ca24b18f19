/**
 * Changes of a follower's log that its leader demands: truncation at the point of divergence, and a new start at another
 * offset. Appends are refused meanwhile, and the listener learns of no offset that is about to be removed.
 */
import type { Offset } from '@ottla/base';
import { snapshotOffsets } from '../checkpoints/load-producers.ts';
import { waitingForFilesAndSpace } from '../files/file-shortage.ts';
import type { LogCore } from '../log-core.ts';
import type { ProducerStates } from '../producers/producer-states.ts';
import type { LogHistory } from '../segments/log-history.ts';
import { emptyLog, takeHistory } from './empty-log.ts';
import { failLog } from './failure.ts';
import type { GroupWriter } from './group-writer.ts';
import { moveEnd, truncateFilesAt, wholeBatchesEnd } from './truncate.ts';

/**
 * Removes everything from `offset` on, and the whole batch that contains it. Returns the new end offset. If no record
 * remains, the log continues at `offset`, or at its start offset if that is lower.
 */
export async function truncateLog(core: LogCore, writer: GroupWriter, offset: number): Promise<number> {
  if (offset >= core.offsets.end && !core.status.rewinding) return keepRecords(core);
  return rewind(core, writer, offset, async () => {
    if (offset >= core.offsets.end) return keepRecords(core);
    const { start, localStart } = core.offsets;
    const end =
      offset <= localStart ? offset : await waitingForFilesAndSpace(core, () => wholeBatchesEnd(core, offset));
    writer.drop();
    const unacknowledged = statesIfUnacknowledged(core, offset);
    if (end <= localStart || (await dependsOnLater(core, end))) await emptyLog(core, Math.min(offset, start));
    else {
      moveEnd(core, end);
      await waitingForFilesAndSpace(core, () => truncateFilesAt(core, end));
    }
    if (unacknowledged !== undefined) core.producers.noteTakenBack(unacknowledged, offset);
    return core.offsets.end;
  });
}

/**
 * Whether compaction has removed records below `end` because of later ones, or batches without which the producer states
 * at `end` are unknown. This happens only after an unclean election, because compaction uses committed records only. The
 * records may have been removed on an earlier leader, whose log was copied.
 */
async function dependsOnLater(core: LogCore, end: number): Promise<boolean> {
  if (end < core.marks.compactionEndOffset) return true;
  if (end < core.settledEnd && core.segments.all.some(({ hasGaps }) => hasGaps)) return true;
  if (core.marks.compactionEndOffset === 0 || core.producers.count === 0) return false;
  const { checkpoint } = core;
  const { compactionEndOffset } = core.marks;
  const snapshot = (await snapshotOffsets(core)).find((offset) => offset <= end);
  const withoutProducers = checkpoint.snapshotOffset < 0 ? checkpoint.offset : 0;
  return (snapshot ?? withoutProducers) < compactionEndOffset;
}

/** Removes every record. Start and end of the log are then `offset`. */
export async function startLogAt(
  core: LogCore,
  writer: GroupWriter,
  offset: number,
  history?: LogHistory,
): Promise<void> {
  await rewind(core, writer, -1, async () => {
    writer.drop();
    // The retry of a rejected batch may be among the skipped batches. A history then has a state of its producer.
    if (history === undefined && offset > core.offsets.end) core.producers.forgetRefused();
    const unacknowledged = statesIfUnacknowledged(core, offset);
    await emptyLog(core, offset);
    if (history !== undefined) await waitingForFilesAndSpace(core, () => takeHistory(core, history));
    if (unacknowledged !== undefined) core.producers.noteTakenBack(unacknowledged, offset);
    return offset;
  });
}

/**
 * The producer states, if the producers will send the batches from `offset` on again (FAULT-920). They do not repeat a committed batch.
 * Nor do they repeat a batch that a standby has copied, because the primary has acknowledged it.
 */
function statesIfUnacknowledged(core: LogCore, offset: number): ProducerStates | undefined {
  return offset >= core.offsets.highWatermark && core.settings.pointEnds === undefined ? core.producers : undefined;
}

/** A truncation at the log's end: it removes only the epochs in which this log led without writing a record. */
function keepRecords(core: LogCore): number {
  core.epochs.truncateAt(core.offsets.end);
  return core.offsets.end;
}

/**
 * Runs `work` in the log's serial queue when all appends are written. Records at or above `offset` will be removed, so
 * the listener is not informed about them.
 */
async function rewind(
  core: LogCore,
  writer: GroupWriter,
  offset: number,
  work: () => Promise<number>,
): Promise<number> {
  core.status.beginRewind(offset);
  try {
    await writer.idle();
    return await core.tasks.run(() => truncateOrFail(core, writer, work));
  } finally {
    core.status.endRewind();
    if (!core.status.rewinding) writer.advanceDurable();
  }
}

async function truncateOrFail(core: LogCore, writer: GroupWriter, work: () => Promise<number>): Promise<number> {
  if (core.status.state === 'failed' || core.status.state === 'closed')
    throw core.status.fault ?? new Error('the log is closed and cannot be truncated');
  const { start: startOffset, end: endOffset } = core.offsets;
  core.status.noteTruncation();
  try {
    const end = await work();
    const { topicId, partition } = core.location;
    core.shared.ports.logger.info('log.truncated', { topicId, partition, startOffset, endOffset, newEndOffset: end });
    core.listener.onRolledBack(end as Offset, new Error(`the log was truncated to offset ${end}`));
    return end;
  } catch (failure) {
    failLog(core, writer, failure);
    throw failure;
  }
}
