/** Decides whether the header of a compressed batch can stand in for its records, with `batch.validation=relaxed`. */
import type { LogSettings } from '@ottla/log';
import { batchBaseTimestamp, batchMaxTimestamp, batchRecordCount } from '@ottla/record-batch';
import { trustedTimeAheadMsMax } from '../limits.ts';

/**
 * Whether the timestamps and the record count in the header are plausible. If they are not, the broker reads the records, so a wrong
 * timestamp in the header never gets a batch rejected.
 *
 * Old versions of sarama leave the maximum at -1. A maximum in seconds would hide the batch from a search by time, and
 * one in microseconds would keep it for ever.
 */
export function hasPlausibleHeader(batch: Uint8Array, settings: LogSettings, nowMs: number): boolean {
  // A queue would try to deliver each of two billion records that 100 bytes claim to have.
  if (batchRecordCount(batch, 0) > batch.length) return false;
  if (settings.messageTimestampType === 'LogAppendTime') return true;
  const baseMs = batchBaseTimestamp(batch, 0);
  const maxMs = batchMaxTimestamp(batch, 0);
  if (baseMs <= 0 || maxMs < baseMs) return false;
  if (nowMs - baseMs > settings.messageTimestampBeforeMaxMs) return false;
  if (maxMs - nowMs > Math.min(settings.messageTimestampAfterMaxMs, trustedTimeAheadMsMax)) return false;
  return settings.retentionMs < 0 || nowMs - maxMs <= settings.retentionMs;
}
