/**
 * A worker task that finds the record for a lookup by timestamp in one stored batch. The batch may have to be
 * decompressed.
 */
import type { WorkerTask } from '@ottla/base';
import { readRecords } from '../read/read-records.ts';
import { RecordBatchError } from '../record-batch-error.ts';

export interface FindRecordInput {
  readonly batch: Uint8Array;
  /** The range of offsets to search; the end is exclusive. */
  readonly startOffset: number;
  readonly endOffset: number;
  /** Finds the first record at or after this timestamp. Undefined: the first record with the largest timestamp. */
  readonly timestampMs: number | undefined;
  /** The limits of decompression, as in `DecompressionLimits`. */
  readonly outputBytesMax: number;
  readonly ratioMax: number;
}

/** The record; its offset is -1 if there is none. */
export interface FindRecordOutput {
  readonly offset: number;
  readonly timestampMs: number;
  /** Whether the records are invalid or exceed the limits. */
  readonly isUnreadable: boolean;
}

export const findRecordTask: WorkerTask<FindRecordInput, FindRecordOutput> = {
  name: 'record-batch.find-record',
  run({ batch, startOffset, endOffset, timestampMs, ...limits }, { compression }) {
    let found = { offset: -1, timestampMs: Number.NEGATIVE_INFINITY, isUnreadable: false };
    try {
      for (const record of readRecords(batch, 0, { compression, limits, ownership: 'borrowed' })) {
        if (record.offset >= endOffset) break;
        if (record.offset < startOffset || record.timestampMs <= found.timestampMs) continue;
        if (timestampMs !== undefined && record.timestampMs < timestampMs) continue;
        found = { offset: record.offset, timestampMs: record.timestampMs, isUnreadable: false };
        if (timestampMs !== undefined) break;
      }
      return found;
    } catch (thrown) {
      if (!(thrown instanceof RecordBatchError)) throw thrown;
      return { offset: -1, timestampMs: -1, isUnreadable: true };
    }
  },
};
