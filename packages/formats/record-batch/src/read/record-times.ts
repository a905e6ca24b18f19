/**
 * Reads only the timestamps of the records in a batch. A broker does this for each produced batch, so it is a loop over
 * two varints in each record, without calls or allocations.
 */
import { CodecId } from '@ottla/base';
import { batchHeaderBytes } from '../layout.ts';
import { RECORD_BYTES_MIN } from '../limits.ts';
import { batchBaseTimestamp, batchCodec, batchRecordCount, batchSizeBytes } from '../view/batch-view.ts';
import { openRecords, type RecordReading } from './open-records.ts';
import { malformed, VarintReader } from './varint-reader.ts';

/**
 * The earliest and the latest timestamp, in milliseconds since the Unix epoch. Records without a timestamp (-1) are
 * ignored. Both are -1 if no record has one.
 */
export interface RecordTimes {
  readonly earliestMs: number;
  readonly latestMs: number;
}

/**
 * The timestamps of the batch at `at`, which must be valid. Throws a `RecordBatchError` if its records cannot be read.
 */
export function readRecordTimes(bytes: Uint8Array, at: number, reading: RecordReading): RecordTimes {
  const baseTimestampMs = batchBaseTimestamp(bytes, at);
  const recordCount = batchRecordCount(bytes, at);
  if (batchCodec(bytes, at) === CodecId.none) {
    const endsAt = at + batchSizeBytes(bytes, at);
    return timesOfRecords(bytes, { at: at + batchHeaderBytes, endsAt, baseTimestampMs, recordCount });
  }
  const records = openRecords(bytes, at, reading);
  return timesOfRecords(records, { at: 0, endsAt: records.length, baseTimestampMs, recordCount });
}

/** The position of decompressed records, and the relevant fields of their batch. */
export interface OpenedRecords {
  readonly at: number;
  readonly endsAt: number;
  readonly baseTimestampMs: number;
  readonly recordCount: number;
}

/**
 * The same for decompressed records. Nearly every length and delta is a small integer. Longer ones are read again by
 * the general function.
 */
export function timesOfRecords(bytes: Uint8Array, batch: OpenedRecords): RecordTimes {
  const { endsAt } = batch;
  let { at } = batch;
  let earliestDelta = Number.POSITIVE_INFINITY;
  let latestDelta = Number.NEGATIVE_INFINITY;
  const noTimestampDelta = -1 - batch.baseTimestampMs;
  for (let left = batch.recordCount; left > 0; left -= 1) {
    if (at + RECORD_BYTES_MIN > endsAt) throw malformed('the records end too early');
    let byte = bytes[at++] as number;
    let coded = byte & 0x7f;
    for (let shift = 7; byte >= 0x80 && shift <= 28; shift += 7) {
      byte = bytes[at++] as number;
      coded |= (byte & 0x7f) << shift;
    }
    const next = at + (coded >>> 1);
    // The length is followed by one byte of attributes and the timestamp.
    if ((coded & 1) !== 0 || byte >= 0x80 || next > endsAt || next < at + RECORD_BYTES_MIN - 1)
      throw malformed('the length of a record is impossible');
    const timeAt = at + 1;
    byte = bytes[timeAt] as number;
    coded = byte & 0x7f;
    if (byte >= 0x80) {
      byte = bytes[timeAt + 1] as number;
      coded |= (byte & 0x7f) << 7;
      if (byte >= 0x80) {
        byte = bytes[timeAt + 2] as number;
        coded |= (byte & 0x7f) << 14;
      }
    }
    const delta = byte < 0x80 ? (coded >>> 1) ^ -(coded & 1) : new VarintReader(bytes, timeAt, next).varlong();
    if (delta > latestDelta) latestDelta = delta;
    if (delta < earliestDelta && delta !== noTimestampDelta) earliestDelta = delta;
    at = next;
  }
  if (at !== endsAt) throw malformed('bytes follow behind the last record');
  const latestMs = Math.max(-1, batch.baseTimestampMs + latestDelta);
  const earliestMs = earliestDelta === Number.POSITIVE_INFINITY ? -1 : batch.baseTimestampMs + earliestDelta;
  if (!Number.isSafeInteger(latestMs) || !Number.isSafeInteger(earliestMs))
    throw malformed('a timestamp lies outside of the safe integers');
  return { earliestMs, latestMs };
}
