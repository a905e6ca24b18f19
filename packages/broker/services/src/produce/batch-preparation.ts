/**
 * Prepares the records of a produced batch for the append: validates them if the log cannot do that itself, and
 * compresses them as the topic demands. Small batches are prepared in place, large ones by the worker pool.
 */
import { type Clock, CodecId, ErrorCode, type TaskTools, WorkerError, type WorkerPool } from '@ottla/base';
import type { LogSettings } from '@ottla/log';
import {
  batchBaseTimestamp,
  batchCodec,
  batchHeaderBytes,
  batchMagic,
  batchMagic2,
  batchMaxTimestamp,
  batchSizeBytes,
  DECOMPRESSION_LIMITS,
  IN_PLACE_BATCH_BYTES_MAX,
  IN_PLACE_OPENED_BYTES_MAX,
  type PrepareBatchInput,
  type PrepareBatchOutput,
  prepareBatchTask,
} from '@ottla/record-batch';
import { recordFaultsMax } from '../limits.ts';
import { hasPlausibleTimes } from './trusted-batch.ts';

/** A batch to append, or the reason why it is rejected. */
export type PreparedBatch = Omit<PrepareBatchOutput, 'isTooLargeToOpen'>;

export interface PreparationContext extends TaskTools {
  readonly workerPool: WorkerPool;
  readonly clock: Clock;
}

/** Undefined if the log can take the batch as it is. A promise never rejects. */
export function prepareBatch(
  context: PreparationContext,
  batch: Uint8Array,
  settings: LogSettings,
): PreparedBatch | Promise<PreparedBatch> | undefined {
  if (!isPreparable(batch, settings)) return undefined;
  const ownCodec = batchCodec(batch, 0);
  const codec = settings.compressionCodec ?? ownCodec;
  const isTimed = ownCodec !== CodecId.none && settings.messageTimestampType === 'CreateTime';
  // The index would skip a batch that it cannot open, so conditions would miss its writes. The log itself reads uncompressed ones with CreateTime.
  const isIndexed = settings.indexesKeys === true && (isTimed || settings.messageTimestampType !== 'CreateTime');
  if (codec === ownCodec && !isIndexed && !settings.compacted) {
    if (!isTimed) return undefined;
    if (settings.trustsProducers === true && hasPlausibleTimes(batch, settings, context.clock.wallMs()))
      return fromHeader(batch);
  }
  const input: PrepareBatchInput = {
    batch,
    codec,
    batchBytesMax: settings.maxMessageBytes,
    keylessMax: settings.compacted ? recordFaultsMax : 0,
    ...DECOMPRESSION_LIMITS,
  };
  if (batch.length <= IN_PLACE_BATCH_BYTES_MAX) {
    const prepared = prepareBatchTask.run({ ...input, outputBytesMax: IN_PLACE_OPENED_BYTES_MAX }, context);
    if (!prepared.isTooLargeToOpen) return prepared;
  }
  return context.workerPool.run(prepareBatchTask, input).catch(unprepared);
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

const noKeyless: readonly number[] = [];

/** The result for a trusted batch, which is not opened. The log still checks its CRC and its header. */
function fromHeader(batch: Uint8Array): PreparedBatch {
  return {
    faultCode: ErrorCode.NONE,
    faultMessage: '',
    earliestMs: batchBaseTimestamp(batch, 0),
    latestMs: batchMaxTimestamp(batch, 0),
    keyless: noKeyless,
    recompressed: undefined,
  };
}

/** The batch was not stored, so the client may send it again. */
function unprepared(error: unknown): PreparedBatch {
  if (!(error instanceof WorkerError)) throw error;
  const faultCode = error.code === 'closed' ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.KAFKA_STORAGE_ERROR;
  return { faultCode, faultMessage: error.message, earliestMs: -1, latestMs: -1, keyless: [], recompressed: undefined };
}
