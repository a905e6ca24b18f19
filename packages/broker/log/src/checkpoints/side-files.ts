/** The formats of a log's side files, the small JSON files beside its segments: `partition.json`, leader epochs and producer snapshots. */

import { asObject, isInteger, isIntegerRows, type SideFileFormat } from '../files/side-file.ts';
import { type ProducerSnapshot, ProducerStates } from '../producers/producer-states.ts';
import { EpochCache } from '../segments/epoch-cache.ts';
import type { FlushPolicy } from '../settings.ts';

/**
 * The identity of the log, and what of it is on stable storage. Everything below `recoveryOffset` was synced before the
 * file was written (INV-PLOG-3).
 */
export interface PartitionFile {
  readonly topicId: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly recoveryOffset: number;
  /** The base offset of the segment in which recovery starts, and the position in it. */
  readonly recoverySegment: number;
  readonly recoveryPosition: number;
  /** The flush policy under which the bytes after the checkpoint may have been written. */
  readonly flushPolicy: FlushPolicy;
  /** The offset of the checkpoint's producer snapshot; -1 if there were no producers. */
  readonly snapshotOffset: number;
  /**
   * See `LogMarks.recordTimesFrom`. Undefined in files of earlier releases, whose batch headers may contain other
   * timestamps.
   */
  readonly recordTimesFrom: number | undefined;
  /** See `LogMarks.compactedOffset`. Undefined in files of earlier releases. */
  readonly compactedOffset: number | undefined;
  /** See `LogMarks.compactionEndOffset`. Undefined in files of earlier releases. */
  readonly compactionEndOffset: number | undefined;
  /** See `PartitionLog.removedTombstonesEnd`. Undefined in files of earlier releases. */
  readonly removedTombstonesEnd: number | undefined;
  /**
   * INV-PLOG-12: at most `recoveryOffset`. A truncation below that offset replaces this file, so records that are
   * appended after the truncation never count as committed. Undefined in files of earlier releases.
   */
  readonly highWatermark: number | undefined;
  /** See `segmentRow` for the columns. */
  readonly segments: readonly (readonly number[])[];
}

/** The number of columns in a segment's row. */
export const segmentColumns = 8;

export const partitionFormat: SideFileFormat<PartitionFile> = {
  name: 'ottla-partition',
  version: 1,
  parse: parsePartition,
};

export const epochFormat: SideFileFormat<EpochCache> = {
  name: 'ottla-leader-epochs',
  version: 1,
  parse: (value) => (isIntegerRows(value, 2) ? EpochCache.of(value) : undefined),
};

export const snapshotFormat: SideFileFormat<ProducerStates> = {
  name: 'ottla-producers',
  version: 1,
  parse: (value) => {
    const snapshot = parseSnapshot(value);
    return snapshot === undefined ? undefined : ProducerStates.fromSnapshot(snapshot);
  },
};

const isNatural = (value: unknown): boolean => isInteger(value, 0);
const isNaturalOrAbsent = (value: unknown): boolean => value === undefined || isNatural(value);

const partitionFields: Readonly<Record<keyof PartitionFile, (value: unknown) => boolean>> = {
  topicId: (value) => typeof value === 'string',
  partition: isNatural,
  startOffset: isNatural,
  recoveryOffset: isNatural,
  recoverySegment: isNatural,
  recoveryPosition: isNatural,
  flushPolicy: (value) => value === 'group' || value === 'os',
  snapshotOffset: (value) => isInteger(value, -1),
  recordTimesFrom: isNaturalOrAbsent,
  compactedOffset: isNaturalOrAbsent,
  compactionEndOffset: isNaturalOrAbsent,
  removedTombstonesEnd: isNaturalOrAbsent,
  highWatermark: isNaturalOrAbsent,
  segments: (value) => isIntegerRows(value, segmentColumns),
};

function parsePartition(value: unknown): PartitionFile | undefined {
  const fields = asObject(value);
  const checks = Object.entries(partitionFields);
  if (fields === undefined || !checks.every(([name, isValid]) => isValid(fields.get(name)))) return undefined;
  return Object.fromEntries(checks.map(([name]) => [name, fields.get(name)])) as unknown as PartitionFile;
}

/** The producer states, if `value` has the right form; otherwise undefined. */
export function parseSnapshot(value: unknown): ProducerSnapshot | undefined {
  const fields = asObject(value);
  const hasForgotten = fields?.get('hasForgotten');
  const producers = fields?.get('producers');
  if (typeof hasForgotten !== 'boolean' || !Array.isArray(producers)) return undefined;
  const parsed: ProducerSnapshot['producers'][number][] = [];
  for (const producer of producers as unknown[]) {
    const entry = asObject(producer);
    const of = entry?.get('of');
    const batches = entry?.get('batches');
    if (!isIntegerRows([of], 5) || !isIntegerRows(batches, 5)) return undefined;
    const transactionStartMs = entry?.get('transactionStartMs');
    parsed.push({
      of: of as readonly number[],
      batches,
      ...(isInteger(transactionStartMs, 0) && { transactionStartMs }),
    });
  }
  const ending = fields?.get('ending');
  if (ending === undefined) return { hasForgotten, producers: parsed };
  if (!isIntegerRows(ending, 2)) return undefined;
  return { hasForgotten, producers: parsed, ending: ending.map(([start = 0, marker = 0]) => [start, marker]) };
}
