/**
 * Prepares the records of a produced batch for the append: validates them if the log cannot do that itself, and
 * compresses them as the topic demands. The `BatchOpener` does that work.
 */
import { type Clock, CodecId } from '@ottla/base';
import type { LogSettings } from '@ottla/log';
import {
  batchBaseTimestamp,
  batchCodec,
  batchHeaderBytes,
  batchMagic,
  batchMagic2,
  batchMaxTimestamp,
  batchRecordCount,
  batchSizeBytes,
} from '@ottla/record-batch';
import { recordFaultsMax, trustedTimeAheadMsMax } from '../limits.ts';
import type { BatchOpener } from './batch-opener.ts';
import { type PreparedBatch, withTimes } from './prepared-batch.ts';

export interface PreparationContext {
  readonly clock: Clock;
  readonly opener: BatchOpener;
}

/** Decompresses and validates the batch if necessary. Undefined if the log can take it as it is. A promise never rejects. */
export function prepareBatch(
  context: PreparationContext,
  batch: Uint8Array,
  settings: LogSettings,
): PreparedBatch | Promise<PreparedBatch> | undefined {
  if (!isPreparable(batch, settings)) return undefined;
  const ownCodec = batchCodec(batch, 0);
  const codec = settings.compressionCodec ?? ownCodec;
  const isCompressed = ownCodec !== CodecId.none;
  // The key index would skip a batch that it cannot decompress, and conditional appends would miss its writes. So check it now.
  const isIndexed = settings.indexesKeys === true && isCompressed;
  if (codec === ownCodec && !isIndexed && !settings.compacted) {
    if (!isCompressed) return undefined;
    // The batch of a trusted producer is not decompressed. The log still checks its CRC and its header.
    if (settings.trustsProducers === true && hasPlausibleHeader(batch, settings, context.clock.wallMs()))
      return withTimes(batchBaseTimestamp(batch, 0), batchMaxTimestamp(batch, 0));
  }
  const keylessMax = settings.compacted ? recordFaultsMax : 0;
  return context.opener.open({ batch, codec, batchBytesMax: settings.maxMessageBytes, keylessMax });
}

/** Whether the header is valid enough for the preparation. The log rejects any other batch with a precise error. */
export function isPreparable(batch: Uint8Array, { maxMessageBytes }: LogSettings): boolean {
  if (batch.length < batchHeaderBytes || batch.length > maxMessageBytes) return false;
  return (
    batchMagic(batch, 0) === batchMagic2 && batchSizeBytes(batch, 0) === batch.length && isCodec(batchCodec(batch, 0))
  );
}

function isCodec(codec: number): boolean {
  return codec <= CodecId.zstd;
}

/**
 * With `batch.validation=relaxed`, the header of a compressed batch can stand in for its records.
 * Returns whether its timestamps and record count are plausible. If they are not, the broker reads the records, so a wrong
 * timestamp in the header never gets a batch rejected.
 *
 * Old versions of sarama leave the maximum at -1. A maximum in seconds would hide the batch from a search by time, and
 * one in microseconds would keep it for ever.
 */
function hasPlausibleHeader(batch: Uint8Array, settings: LogSettings, nowMs: number): boolean {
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
