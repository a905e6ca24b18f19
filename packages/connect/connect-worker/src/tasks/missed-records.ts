/** Records that were deleted before a sink had read them. The loss is kept in the metadata of the group's offset, so that its warning outlives the task. */
import { counted } from '@ottla/base';
import type { TopicPartition } from '@ottla/connect';
import { missedWarningMs } from '../limits.ts';

/** What a sink's commit records about a partition, beside the offset. */
export interface ReadHistory {
  /** The offset after the last record that the sink was given. Up to the committed offset, only markers or skipped records follow. */
  readonly putOffset: number;
  /** The number of deleted offsets, the offset behind the last of them, and when that was noticed. */
  readonly missedCount: number;
  readonly missedEndOffset: number;
  readonly missedAtMs: number;
  /** The removal of a tombstone below this offset is harmless, or is reported already. */
  readonly tombstonesEnd: number;
  /** When the removal of an unread tombstone was noticed, or 0. */
  readonly tombstonesMissedAtMs: number;
  /** When the sink began to read the partition, and the end of the log at that time. Commits have them until it has read that far. */
  readonly firstReadAtMs: number;
  readonly firstReadEnd: number;
}

/** Parses the metadata of a committed offset. All fields are 0 if there is none, or another program wrote it. */
export function historyOf(metadata = ''): ReadHistory {
  const numbers = /^put=(\d+)(?: missed=(\d+),(\d+),(\d+))?(?: tombstones=(\d+),(\d+))?(?: first=(\d+),(\d+))?$/.exec(
    metadata,
  );
  const at = (group: number): number => Number(numbers?.[group] ?? 0);
  return {
    putOffset: at(1),
    missedCount: at(2),
    missedEndOffset: at(3),
    missedAtMs: at(4),
    tombstonesEnd: at(5),
    tombstonesMissedAtMs: at(6),
    firstReadAtMs: at(7),
    firstReadEnd: at(8),
  };
}

export function metadataOf(history: ReadHistory): string {
  const { putOffset, missedCount, missedEndOffset, missedAtMs, tombstonesEnd, tombstonesMissedAtMs } = history;
  const parts = [`put=${putOffset}`];
  if (missedCount > 0) parts.push(`missed=${missedCount},${missedEndOffset},${missedAtMs}`);
  if (tombstonesEnd > putOffset || tombstonesMissedAtMs > 0)
    parts.push(`tombstones=${tombstonesEnd},${tombstonesMissedAtMs}`);
  if (history.firstReadEnd > putOffset) parts.push(`first=${history.firstReadAtMs},${history.firstReadEnd}`);
  return parts.join(' ');
}

/**
 * How far a sink that resumes at `offset` has read. One that stores offsets resumes behind its last record, for example at 10, while the group has
 * committed 11, behind a transaction's marker. If the log then begins at 11, nothing is lost.
 */
export function readEndOf({ putOffset }: ReadHistory, offset: number, committedOffset: number): number {
  return offset >= putOffset ? Math.max(offset, committedOffset) : offset;
}

/** The history after the consumer has skipped from `offset` to `continuesAt`. */
export function withGap(
  history: ReadHistory,
  { offset, continuesAt }: { readonly offset: number; readonly continuesAt: number },
  committedOffset: number,
  wallMs: number,
): ReadHistory {
  const count = continuesAt - Math.max(readEndOf(history, offset, committedOffset), history.missedEndOffset);
  if (count <= 0) return history;
  return { ...history, missedCount: history.missedCount + count, missedEndOffset: continuesAt, missedAtMs: wallMs };
}

/**
 * The history after compaction has removed unread tombstones below `removedEnd`. The values of a key are removed `retentionMs` before its
 * tombstone. So a sink that began to read within that time has none of those values, and needs none of those tombstones.
 */
export function withRemovedTombstones(
  history: ReadHistory,
  { removedEnd, retentionMs }: { readonly removedEnd: number; readonly retentionMs: number },
  wallMs: number,
): ReadHistory {
  const isHarmless = history.firstReadAtMs > 0 && wallMs - history.firstReadAtMs < retentionMs;
  const tombstonesMissedAtMs = isHarmless ? history.tombstonesMissedAtMs : wallMs;
  return { ...history, tombstonesEnd: removedEnd, tombstonesMissedAtMs };
}

/** The warning about a partition's missed records or tombstones; undefined if there is no recent loss. */
export function missedWarningOf(
  { topic, partition }: TopicPartition,
  history: ReadHistory,
  wallMs: number,
): string | undefined {
  const isRecent = (atMs: number): boolean => wallMs - atMs < missedWarningMs;
  if (history.missedCount > 0 && isRecent(history.missedAtMs))
    return `The sink lacks up to ${counted(history.missedCount, 'record')} of ${topic}, partition ${partition}, before offset ${history.missedEndOffset}. They were deleted before it had read them. Raise the retention of the topic, and publish them again, as with ottla connect snapshot at the source. That repeats no deletion, so mend the table of an sql-sink with ottla connect rebuild.`;
  if (history.tombstonesMissedAtMs === 0 || !isRecent(history.tombstonesMissedAtMs)) return undefined;
  return `The sink may keep deleted keys of ${topic}, partition ${partition}. Compaction has removed tombstones or transaction markers before it had read them. Raise delete.retention.ms of the topic. Then mend the table of an sql-sink with ottla connect rebuild, or empty the target and reset the offsets of the sink.`;
}
